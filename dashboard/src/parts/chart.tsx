// A line chart over time, drawn by uPlot in the colours of the theme.

import { useComputedColorScheme } from "@mantine/core";
import { useEffect, useRef } from "react";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { clock, compact, moment } from "../format";

export interface Series {
  label: string;
  values: number[];
  /** Of the palette, 1 to 4. */
  color: 1 | 2 | 3 | 4;
}

const HEIGHT = 170;
/** Seconds that are shown at first; more when there is more. */
const SPAN = { least: 120, step: 60, leastFitted: 20 };
const DAY_S = 86_400;

function variable(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

/** Whole numbers between the lines. */
const steps = Array.from({ length: 13 }, (_, power) => [1, 2, 5].map((digit) => digit * 10 ** power)).flat();

function span(times: number[], fitted: boolean): number {
  const seconds = (times.at(-1) ?? 0) - (times[0] ?? 0);
  if (fitted) return Math.max(SPAN.leastFitted, seconds);
  return Math.max(SPAN.least, Math.ceil(seconds / SPAN.step) * SPAN.step);
}

/** The time of day; in long ranges without seconds, and the date at midnight. */
function tickLabel(at: number, seconds: number): string {
  const time = clock(at * 1000);
  if (seconds < DAY_S / 48) return time;
  return time === "00:00:00" ? moment(at * 1000).slice(5, 10) : time.slice(0, 5);
}

/** Values between two gaps have no line, so they are drawn as dots. */
function isolated(plot: uPlot, series: number): number[] {
  const values = Array.from(plot.data[series] ?? [], (value) => value !== null);
  return values.flatMap((known, at) => (known && !values[at - 1] && !values[at + 1] ? [at] : []));
}

/** In pixels. uPlot first calls this without labels. */
function labelWidth(_: uPlot, labels: string[] | null): number {
  return 20 + 7 * Math.max(2, ...(labels ?? []).map((label) => label.length));
}

function options(
  width: number,
  series: Series[],
  format: (value: number) => string,
  seconds: () => number,
  fitted: boolean,
): uPlot.Options {
  const dimmed = variable("--mantine-color-dimmed");
  const grid = { stroke: variable("--line"), width: 1 };
  const axis: uPlot.Axis = { stroke: dimmed, font: "11px system-ui", ticks: { show: false } };
  return {
    width,
    height: HEIGHT,
    legend: { show: false },
    cursor: { points: { size: 6 }, drag: { x: false, y: false } },
    padding: [10, 26, 0, 0],
    scales: {
      x: { time: true, range: (_, __, last) => [last - seconds(), last] },
      y: fitted ? {} : { range: (_, min, max) => [Math.min(0, min * 1.15), Math.max(4, max * 1.15)] },
    },
    axes: [
      {
        ...axis,
        grid: { show: false },
        space: 64,
        size: 28,
        // Where no tick fits uPlot has one behind the end.
        values: (plot, ticks) =>
          ticks.map((at) => (at > (plot.scales.x?.max ?? at) ? "" : tickLabel(at, seconds()))),
      },
      {
        ...axis,
        grid,
        ...(fitted ? { size: labelWidth } : { incrs: steps, size: 52 }),
        values: (_, ticks) => ticks.map(format),
      },
    ],
    series: [
      {},
      ...series.map((one) => {
        const color = variable(`--chart-${one.color}`);
        return {
          label: one.label,
          stroke: color,
          width: 1.75,
          ...(fitted ? {} : { fill: `${color}1f` }),
          points: { show: false, filter: isolated },
        };
      }),
    ],
  };
}

export function Chart({
  label,
  times,
  series,
  format = compact,
  fitted = false,
}: {
  label: string;
  times: number[];
  series: Series[];
  format?: (value: number) => string;
  /** For measurements: both axes fit the data. Otherwise the chart shows counts, from zero. */
  fitted?: boolean;
}) {
  const holder = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const scheme = useComputedColorScheme("light");
  const data = [
    times,
    ...series.map((one) => one.values.map((v) => (Number.isNaN(v) ? null : v))),
  ] as uPlot.AlignedData;
  const newest = useRef({ data, times, series, format });
  newest.current = { data, times, series, format };
  const names = series.map((one) => one.label).join("|");

  // biome-ignore lint/correctness/useExhaustiveDependencies: another theme or other names need another plot
  useEffect(() => {
    const element = holder.current;
    if (!element) return;
    const now = newest.current;
    const seconds = () => span(newest.current.times, fitted);
    plot.current = new uPlot(
      options(element.clientWidth || 300, now.series, now.format, seconds, fitted),
      now.data,
      element,
    );
    const observer = new ResizeObserver(() =>
      plot.current?.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    observer.observe(element);
    return () => {
      observer.disconnect();
      plot.current?.destroy();
      plot.current = null;
    };
  }, [scheme, names, fitted]);

  useEffect(() => {
    plot.current?.setData(data);
  });

  const last = (values: number[]) => values.at(-1) ?? Number.NaN;
  return (
    <>
      <div className="legend">
        {series.map((one) => (
          <span key={one.label}>
            <i style={{ background: `var(--chart-${one.color})` }} />
            {one.label} <b>{format(last(one.values))}</b>
          </span>
        ))}
      </div>
      <div ref={holder} className="plot" role="img" aria-label={label} style={{ height: HEIGHT }} />
    </>
  );
}
