// Rates over a sliding window. Devices publish in bursts, so the difference between two updates of the live feed
// jumps even when the traffic is steady.

import type { LiveNode } from "./types";

/** A multiple of the usual publishing intervals: 1, 2, 5 and 10 seconds. */
export const WINDOW_S = 10;

/** One node's recent reports. */
export class RateWindow {
  private reports: LiveNode[] = [];
  private initial: LiveNode | undefined;

  /** False if the node has restarted or its clock was set back, so that `report` needs a new window. */
  continuesWith(report: LiveNode): boolean {
    const last = this.reports.at(-1);
    return !last || (report.at >= last.at && report.uptime_s >= last.uptime_s);
  }

  add(report: LiveNode): void {
    this.initial ??= report;
    const distances = this.reports.map(({ at }) => Math.abs(report.at - at - WINDOW_S * 1000));
    this.reports = [...this.reports.slice(distances.indexOf(Math.min(...distances))), report];
  }

  /** Per second, or `NaN`. `earlier` is the rate before the first report; it fills the rest of the window. */
  rate(counter: (report: LiveNode) => number | undefined, earlier = Number.NaN): number {
    const first = this.reports.find((report) => counter(report) !== undefined);
    const last = this.reports.at(-1);
    if (!first || !last) return earlier;
    const increase = (counter(last) ?? Number.NaN) - (counter(first) ?? Number.NaN);
    const seconds = (last.at - first.at) / 1000;
    if (increase < 0) return Number.NaN;
    if (first === this.initial && seconds < WINDOW_S && !Number.isNaN(earlier))
      return (increase + earlier * (WINDOW_S - seconds)) / WINDOW_S;
    return seconds > 0 ? increase / seconds : Number.NaN;
  }
}
