// The time range of charts: the live feed's ten minutes, or the history that the nodes store.

import { Select } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { get } from "../api";
import { useText } from "../i18n";
import { type Live, storedSamples } from "../live";
import type { RateHistory } from "../types";
import { ErrorNote, Note } from "./basics";
import { useHistoryState } from "./history_state";

const SPANS = ["live", "1h", "6h", "24h", "7d"] as const;
const REFRESH_MS = 30_000;

export function useTimeRange(live: Live) {
  const t = useText();
  const [span, setSpan] = useHistoryState("charts.span", "live");
  const { data, error } = useQuery({
    queryKey: ["history", span],
    enabled: span !== "live",
    refetchInterval: REFRESH_MS,
    queryFn: async () => {
      const answer = await get<RateHistory>("history", { span });
      return { samples: storedSamples(answer.data), unanswered: answer.meta.unanswered ?? [] };
    },
  });
  const absent = data ? [...new Set([...data.unanswered, ...(live.snapshot?.stopped ?? [])])] : [];
  return {
    samples: span === "live" ? live.history : (data?.samples ?? []),
    select: (
      <Select
        w={180}
        aria-label={t("range.title")}
        allowDeselect={false}
        data={SPANS.map((value) => ({ value, label: t(`range.${value}`) }))}
        value={span}
        onChange={(value) => value && setSpan(value)}
      />
    ),
    note: error ? (
      <ErrorNote error={error} />
    ) : (
      absent.length > 0 && <Note tone="warn">{t("common.unanswered", { nodes: absent.join(", ") })}</Note>
    ),
  };
}
