// Says what a live view does not show, and why.

import { useText } from "../i18n";
import { useViewer } from "../session";
import type { TapStatus } from "../tap";
import { ErrorNote, Note } from "./basics";

const CAUSES = [
  ["refused", "tap.refused"],
  ["unsupported", "tap.unsupported"],
  ["unanswered", "common.unanswered"],
] as const;

export function TapNotes({ status: { error, missing, sampled, interrupted } }: { status: TapStatus }) {
  const t = useText();
  const viewer = useViewer();
  return (
    <>
      {!!error && <ErrorNote error={error} />}
      {CAUSES.map(
        ([cause, text]) =>
          !!missing?.[cause].length && (
            <Note key={cause} tone="warn">
              {t(text, { nodes: missing[cause].join(", ") })}
            </Note>
          ),
      )}
      {sampled && <Note>{t("tap.sampled")}</Note>}
      {interrupted && <Note>{t("tap.interrupted")}</Note>}
      {viewer && <Note>{t("tap.viewer")}</Note>}
    </>
  );
}
