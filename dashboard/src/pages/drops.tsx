// The messages that the cluster has dropped or refused, by reason.

import { useQuery } from "@tanstack/react-query";
import { get } from "../api";
import { clock, count } from "../format";
import { textKeysBelow, useText } from "../i18n";
import { Card, ErrorNote, Note, Pairs, Refresh } from "../parts/basics";

const DISCARDS = "discards.";
const REASONS = new Map(textKeysBelow("drops.reason."));

interface NodeMetrics {
  metrics: Record<string, number>;
}

/** The reasons that occurred, the most frequent first. */
function totalsByReason(nodes: NodeMetrics[]): [string, number][] {
  const totals = new Map<string, number>();
  const add = (reason: string, n: number) => totals.set(reason, (totals.get(reason) ?? 0) + n);
  for (const { metrics } of nodes) {
    for (const [name, n] of Object.entries(metrics)) {
      if (name.startsWith(DISCARDS)) add(name.slice(DISCARDS.length), n);
    }
    const denied = metrics["packets.publish.auth_error"] ?? 0;
    add("publish_denied", denied);
    add("publish_refused", (metrics["packets.publish.dropped"] ?? 0) - denied);
  }
  return [...totals].filter(([, n]) => n > 0).sort(([, a], [, b]) => b - a);
}

/** The live feed lacks these counters, so they are read on demand. */
export function Drops() {
  const t = useText();
  const { data, error, dataUpdatedAt } = useQuery({
    queryKey: ["drops"],
    queryFn: () => get<NodeMetrics[]>("metrics"),
    refetchOnWindowFocus: true,
  });
  const items = totalsByReason(data?.data ?? []).map(([reason, n]): [string, string] => {
    // A newer node may report a reason that has no text here.
    const text = REASONS.get(reason);
    return [count(n), text ? t(text) : DISCARDS + reason];
  });
  const unanswered = data?.meta.unanswered?.join(", ");
  return (
    <Card title={t("drops.title")} hint={data && t("drops.asOf", { time: clock(dataUpdatedAt) })}>
      <div className="stack">
        {error && <ErrorNote error={error} />}
        {unanswered && <Note tone="warn">{t("common.unanswered", { nodes: unanswered })}</Note>}
        <div className="fields" style={{ justifyContent: "space-between" }}>
          {items.length > 0 ? (
            <Pairs items={items} />
          ) : (
            <span className="hint">{data && t("drops.none")}</span>
          )}
          <Refresh keys={[["drops"]]} />
        </div>
      </div>
    </Card>
  );
}
