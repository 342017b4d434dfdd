// For the topic tree: the stream that keeps a topic or branch, or the button that starts keeping it.

import { callV5 } from "../../api";
import { useText } from "../../i18n";
import { ActButton, useAct } from "../../parts/basics";
import { useViewer } from "../../session";
import { covers, unusedName, useStreams } from "./model";

/** `canKeep`: no stream covers `filter`, and one could. */
export function useStreamOf(filter: string) {
  const viewer = useViewer();
  const { data: streams } = useStreams();
  if (!streams || viewer || filter.startsWith("$")) return { stream: undefined, canKeep: false };
  const stream = streams.find((one) => covers(one.topic_filter, filter));
  return { stream, canKeep: !stream };
}

export function KeepHistory({ branch }: { branch: string }) {
  const t = useText();
  const { data: streams = [] } = useStreams();
  const { act, busy } = useAct([["streams"]]);
  // One stray click must not put all traffic on disk.
  if (branch === "#") return null;
  const body = { name: unusedName(branch, streams), topic_filter: branch };
  return (
    <>
      <ActButton
        variant="default"
        loading={busy}
        onClick={() => act(() => callV5("POST", "streams", { body }))}
      >
        {t("streams.keep")}
      </ActButton>
      <span className="hint">{t("streams.keepHelp", { filter: branch })}</span>
    </>
  );
}
