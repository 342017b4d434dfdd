// A chart of the numbers in a topic's payloads, one JSON field at a time.

import { Select } from "@mantine/core";
import { useState } from "react";
import { useText } from "../i18n";
import { Chart } from "./chart";

export interface Reading {
  seconds: number;
  /** See `numbersIn`. */
  numbers: Map<string, number>;
}

/** A pause is a gap if it exceeds both this many seconds and this multiple of the median interval. */
const GAP = { seconds: 5, factor: 4 };

type Point = [seconds: number, value: number];

/** Adds an unknown value to each gap, so that no line is drawn through an outage. */
function withGaps(points: Point[]): Point[] {
  const pauses = points.map(([seconds], at) => seconds - (points[at - 1]?.[0] ?? seconds));
  const sorted = pauses.slice(1).sort((a, b) => a - b);
  const longest = Math.max(GAP.seconds, GAP.factor * (sorted[sorted.length >> 1] ?? 0));
  return points.flatMap((point, at): Point[] => {
    const pause = pauses[at] ?? 0;
    return pause > longest ? [[point[0] - pause / 2, Number.NaN], point] : [point];
  });
}

/** `readings` are in the order of time. */
export function ValueChart({ label, readings }: { label: string; readings: Reading[] }) {
  const t = useText();
  const [chosen, setChosen] = useState<string | null>(null);
  const fields = [...new Set(readings.slice(-20).flatMap((one) => [...one.numbers.keys()]))];
  const field = chosen ?? fields[0];
  if (field === undefined) return null;
  const labelOf = (name: string) => name || t("streams.value");
  const points = withGaps(
    readings.flatMap(({ seconds, numbers }): Point[] => {
      const value = numbers.get(field);
      return value === undefined ? [] : [[seconds, value]];
    }),
  );
  return (
    <>
      <div>
        <Chart
          fitted
          label={label}
          times={points.map(([seconds]) => seconds)}
          series={[{ label: labelOf(field), values: points.map(([, value]) => value), color: 1 }]}
          format={String}
        />
      </div>
      {fields.length > 1 && (
        <Select
          label={t("streams.field")}
          allowDeselect={false}
          data={fields.map((value) => ({ value, label: labelOf(value) }))}
          value={field}
          onChange={setChosen}
        />
      )}
    </>
  );
}
