// For the topic tree: the history of a topic or branch, or the button that starts keeping it.

import { callV5 } from "../../api";
import { useText } from "../../i18n";
import { ActButton, useAct } from "../../parts/basics";
import { useViewer } from "../../session";
import { covers, unusedName, useStreams } from "./model";
import { PastMessages } from "./past_messages";

/** `filter` is what is shown, and `branch` what a new stream would keep. */
export function TopicHistory({ filter, branch }: { filter: string; branch: string }) {
  const t = useText();
  const viewer = useViewer();
  const { data: streams } = useStreams();
  const { act, busy } = useAct([["streams"]]);
  if (!streams || viewer || filter.startsWith("$")) return null;
  const stream = streams.find((one) => covers(one.topic_filter, filter));
  if (stream) return <PastMessages stream={stream.name} filter={filter} />;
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
