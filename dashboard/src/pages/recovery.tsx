// What the nodes copy, buffer or wait for after a fault.

import { bytes, count } from "../format";
import { useText } from "../i18n";
import { useLive } from "../live";
import { Card, Tag } from "../parts/basics";

const kinds = ["buffering", "replaying", "replicating", "promoting", "waiting", "moving"] as const;

export function Recovery() {
  const t = useText();
  const tasks = useLive().snapshot?.recovery ?? [];
  if (tasks.length === 0) return null;
  return (
    <Card title={t("recovery.title")}>
      <div className="stack">
        {kinds.flatMap((kind) =>
          tasks
            .filter(({ task }) => task === kind)
            .map(({ node, peer, sessions_left, bytes_left, bytes_done }) => (
              <div key={`${kind} ${node} ${peer}`} className="row">
                <span>{t(`recovery.${kind}`, { node, peer })}</span>
                {sessions_left > 0 && (
                  <Tag tone="warn">{t("recovery.sessions", { count: count(sessions_left) })}</Tag>
                )}
                {bytes_left > 0 && <Tag tone="warn">{t("recovery.left", { size: bytes(bytes_left) })}</Tag>}
                {bytes_done > 0 && <Tag tone="good">{t("recovery.done", { size: bytes(bytes_done) })}</Tag>}
              </div>
            )),
        )}
      </div>
    </Card>
  );
}
