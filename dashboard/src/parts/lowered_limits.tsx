// Asks before a limit of a queue or stream is lowered below what it holds.

import { useState } from "react";
import { callV5 } from "../api";
import { bytes, count, duration } from "../format";
import { type Translate, useText } from "../i18n";
import type { Queue, Stream } from "../types";
import { Note } from "./basics";

type Edits = Partial<Record<string, string>>;

const SIZE_UNITS = { "": 1, kb: 2 ** 10, mb: 2 ** 20, gb: 2 ** 30 };
const TIME_UNITS = { "": 1, ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5, w: 6048e5 };

const LIMITS = [
  { field: "max_shard_message_count", figure: "messages", units: { "": 1 }, format: count },
  { field: "max_shard_message_bytes", figure: "bytes", units: SIZE_UNITS, format: bytes },
  {
    field: "data_retention_period",
    figure: "ageMs",
    units: TIME_UNITS,
    format: (ms: number) => duration(ms / 1000),
  },
] as const;

/** Reads `512MB` or `1h30m`. Zero means no limit, and unreadable text gives NaN. */
function limitOf(value: string | number | undefined, units: Record<string, number>): number {
  const text = String(value).trim().toLowerCase();
  if (text === "infinity") return Number.POSITIVE_INFINITY;
  const terms = [...text.matchAll(/(\d+(?:\.\d+)?)([a-z]*)/g)];
  if (!text || terms.map(([term]) => term).join("") !== text) return Number.NaN;
  const sum = terms.reduce(
    (all, [, digits, unit = ""]) => all + Number(digits) * (units[unit] ?? Number.NaN),
    0,
  );
  return sum === 0 ? Number.POSITIVE_INFINITY : sum;
}

function contentsOf({ stats }: Queue | Stream) {
  if (!stats) return undefined;
  if ("oldest_age_ms" in stats) return { ...stats, ageMs: stats.oldest_age_ms };
  return { ...stats, ageMs: Date.now() - stats.first_ts / 1000, dead_letters: 0 };
}

/** The comparisons are negated, so that an unreadable limit counts as a lower one. */
function warningsFor(stored: Queue | Stream, edits: Edits, dropsOldest: boolean, t: Translate): string[] {
  const held = contentsOf(stored);
  const current: Record<string, string | number | undefined> = {
    ...stored.limits,
    data_retention_period: stored.data_retention_period,
  };
  return LIMITS.flatMap(({ field, figure, units, format }) => {
    const limit = limitOf(edits[field], units);
    if (edits[field] === undefined || limit >= limitOf(current[field], units)) return [];
    const values = { label: t(`queues.${field}`), limit: edits[field] ?? "" };
    if (!held) return [t("limits.unknown", values)];
    const lines = [];
    if (held.messages > 0 && !(held[figure] <= limit)) {
      const effect = figure === "ageMs" ? "limits.expires" : dropsOldest ? "limits.drops" : "limits.refuses";
      lines.push(
        t(Number.isNaN(limit) ? "limits.unknown" : effect, { ...values, held: format(held[figure]) }),
      );
    }
    // The API gives the number of dead letters, but not their size or age.
    if (held.dead_letters > (figure === "messages" ? limit : 0))
      lines.push(t("limits.deadLetters", { ...values, n: count(held.dead_letters) }));
    return lines;
  });
}

/** `mayProceed` is false once for edits that need a warning. `target` is the API's path of `stored`. */
export function useLoweredLimits(
  target: string,
  stored: Queue | Stream | undefined,
  edits: Edits,
  dropsOldest: boolean,
) {
  const t = useText();
  const [checking, setChecking] = useState(false);
  const [asked, setAsked] = useState<{ edits: Edits; warnings: string[] } | null>(null);
  const warnings = asked?.edits === edits ? asked.warnings : [];
  const mayProceed = async () => {
    if (!stored || warnings.length > 0) return true;
    setChecking(true);
    const { stats: _outdated, ...declared } = stored;
    const fresh = await callV5<Queue | Stream>("GET", target).catch(() => declared);
    setChecking(false);
    const found = warningsFor(fresh, edits, dropsOldest, t);
    setAsked({ edits, warnings: found });
    return found.length === 0;
  };
  const notes = warnings.map((line) => (
    <Note key={line} tone="warn">
      {line}
    </Note>
  ));
  return {
    mayProceed,
    checking,
    notes,
    submitLabel: t(notes.length > 0 ? "policy.saveAnyway" : "common.save"),
  };
}
