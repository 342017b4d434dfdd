// The live feed: the nodes' recent history, an update every two seconds, and the rates computed from them.

import { useMemo, useSyncExternalStore } from "react";
import { RateWindow, WINDOW_S } from "./rate_window";
import { loginIsOver, onSession, session } from "./session";
import type { LiveNode, LiveUpdate, RateHistory } from "./types";

type Drawn = Exclude<keyof RateHistory["nodes"][number], "node">;

/** Per second, but for sizes. `NaN`: not known yet. */
export interface Point {
  connections: number;
  subscriptions: number;
  topics: number;
  received: number;
  sent: number;
  dropped: number;
  bytesIn: number;
  bytesOut: number;
  forwarded: number;
  /** Messages to each other node. */
  links: Map<string, number>;
  /** Of the whole machine, 0 to 1. */
  cpu: number;
  /** Of the process, in processors. */
  process: number;
  memory: number;
}

export interface Sample {
  /** Seconds since 1970. */
  at: number;
  cluster: Point;
  nodes: Map<string, Point>;
}

export interface Live {
  state: "connecting" | "open" | "closed";
  snapshot: LiveUpdate | null;
  history: Sample[];
}

/** Of the charts. */
const SPAN_S = 600;
const LOGIN_OVER = 4401;

let live: Live = { state: "closed", snapshot: null, history: [] };
let socket: WebSocket | null = null;
let attempts = 0;
let timer: ReturnType<typeof setTimeout> | undefined;
const windows = new Map<string, RateWindow>();
/** Each node's last point from before this page was connected. */
const earlier = new Map<string, Point>();
const listeners = new Set<() => void>();

function change(next: Partial<Live>): void {
  live = { ...live, ...next };
  for (const listener of listeners) listener();
}

function windowWith(report: LiveNode): RateWindow {
  if (windows.get(report.node)?.continuesWith(report) === false) {
    windows.delete(report.node);
    earlier.delete(report.node);
  }
  const recent = windows.get(report.node) ?? new RateWindow();
  windows.set(report.node, recent);
  recent.add(report);
  return recent;
}

function pointOf(now: LiveNode, recent: RateWindow): Point {
  const before = earlier.get(now.node);
  const linkRate = (to: string) =>
    recent.rate(({ links }) => links.find(({ node }) => node === to)?.forwarded);
  return {
    connections: now.connections,
    subscriptions: now.subscriptions,
    topics: now.topics,
    received: recent.rate((node) => node.received, before?.received),
    sent: recent.rate((node) => node.sent, before?.sent),
    dropped: recent.rate((node) => node.dropped + node.delivery_dropped, before?.dropped),
    bytesIn: recent.rate((node) => node.bytes_received, before?.bytesIn),
    bytesOut: recent.rate((node) => node.bytes_sent, before?.bytesOut),
    forwarded: recent.rate((node) => node.forwarded, before?.forwarded),
    links: new Map(now.links.map(({ node }) => [node, linkRate(node)])),
    cpu: recent.rate((node) => node.cpu_busy_ticks) / recent.rate((node) => node.cpu_ticks),
    process: recent.rate((node) => node.cpu_ms) / 1000,
    memory: now.memory_used,
  };
}

/** Of the nodes whose rates are known. Every node knows all topics. */
function total(points: Point[]): Point {
  const sum = (of: (point: Point) => number) => {
    const known = points.map(of).filter((value) => !Number.isNaN(value));
    return known.length === 0 ? Number.NaN : known.reduce((a, b) => a + b, 0);
  };
  return {
    connections: sum((p) => p.connections),
    subscriptions: sum((p) => p.subscriptions),
    topics: points.length === 0 ? Number.NaN : Math.max(...points.map((p) => p.topics)),
    received: sum((p) => p.received),
    sent: sum((p) => p.sent),
    dropped: sum((p) => p.dropped),
    bytesIn: sum((p) => p.bytesIn),
    bytesOut: sum((p) => p.bytesOut),
    forwarded: sum((p) => p.forwarded),
    links: new Map(),
    cpu: sum((p) => p.cpu) / Math.max(1, points.length),
    process: sum((p) => p.process),
    memory: sum((p) => p.memory),
  };
}

/** A node that stopped while it was asked did not answer either. */
function withoutDoubles(snapshot: LiveUpdate): LiveUpdate {
  const { stopped, unanswered } = snapshot;
  return { ...snapshot, unanswered: unanswered.filter((node) => !stopped.includes(node)) };
}

function sampleOf(at: number, nodes: Map<string, Point>): Sample {
  return { at, cluster: total([...nodes.values()]), nodes };
}

function take(snapshot: LiveUpdate): void {
  const at = snapshot.at / 1000;
  const nodes = new Map(snapshot.nodes.map((node) => [node.node, pointOf(node, windowWith(node))]));
  const recent = live.history.filter((sample) => sample.at > at - SPAN_S);
  change({ snapshot, history: [...recent, sampleOf(at, nodes)] });
}

/** The points of the nodes that have one, `back` intervals before the last. Rates are means of `width` intervals. */
function pointsAt(nodes: RateHistory["nodes"], back: number, width = 1): Map<string, Point> {
  const points = new Map<string, Point>();
  for (const node of nodes) {
    const value = (of: Drawn) => node[of][node[of].length - 1 - back] ?? Number.NaN;
    if (Number.isNaN(value("connections"))) continue;
    const mean = (of: Drawn) => {
      const end = node[of].length - back;
      const known = node[of].slice(Math.max(0, end - width), end).filter((rate) => rate !== null);
      return known.reduce((a, b) => a + b, 0) / known.length;
    };
    points.set(node.node, {
      connections: value("connections"),
      subscriptions: value("subscriptions"),
      topics: value("topics"),
      received: mean("received"),
      sent: mean("sent"),
      dropped: mean("dropped"),
      forwarded: mean("forwarded"),
      bytesIn: mean("bytes_received"),
      bytesOut: mean("bytes_sent"),
      links: new Map(),
      cpu: Number.NaN,
      process: Number.NaN,
      memory: Number.NaN,
    });
  }
  return points;
}

/** A sample for every interval, so that charts have a gap where no node was running. */
export function storedSamples({ at, interval_ms, nodes }: RateHistory): Sample[] {
  const length = nodes[0]?.connections.length ?? 0;
  const samples = Array.from({ length }, (_, back) =>
    sampleOf((at - back * interval_ms) / 1000, pointsAt(nodes, back)),
  ).reverse();
  // Early in the last interval, some nodes have no sample yet, which would look like a drop.
  return pointsAt(nodes, 0).size < pointsAt(nodes, 1).size ? samples.slice(0, -1) : samples;
}

/** Adds the samples from before this page was connected. */
function remember({ at, interval_ms, nodes }: RateHistory): void {
  const step = interval_ms / 1000;
  const length = Math.max(0, ...nodes.map((node) => node.connections.length));
  const samples: Sample[] = [];
  windows.clear();
  earlier.clear();
  for (let back = length - 1; back >= 0; back -= 1) {
    const points = pointsAt(nodes, back, Math.ceil(WINDOW_S / step));
    for (const [node, point] of points) earlier.set(node, point);
    // The last step has just begun: not every node may have noted it yet.
    if (back === 0 && points.size < nodes.length) continue;
    const then = at / 1000 - Math.max(back, 0.5) * step;
    const seen = live.history.some((sample) => Math.abs(sample.at - then) < step);
    if (points.size > 0 && !seen) samples.push(sampleOf(then, points));
  }
  change({ history: [...samples, ...live.history].sort((a, b) => a.at - b.at) });
}

function connect(): void {
  const login = session();
  if (!login || socket) return;
  const url = new URL("api/v4/live", document.baseURI.split("#")[0]);
  url.protocol = url.protocol === "https:" ? "wss:" : "ws:";
  const opened = new WebSocket(url);
  socket = opened;
  change({ state: "connecting" });
  opened.onopen = () => opened.send(JSON.stringify({ token: login.token }));
  opened.onmessage = (event) => {
    attempts = 0;
    const message = JSON.parse(event.data) as
      | ({ type: "live" } & LiveUpdate)
      | ({ type: "history" } & RateHistory);
    if (message.type === "history") return remember(message);
    if (live.state !== "open") change({ state: "open" });
    take(withoutDoubles(message));
  };
  opened.onclose = (event) => {
    if (socket !== opened) return;
    socket = null;
    change({ state: "closed" });
    if (event.code === LOGIN_OVER && session()?.token === login.token) return loginIsOver();
    attempts += 1;
    timer = setTimeout(connect, Math.min(15_000, 500 * 2 ** attempts));
  };
}

function disconnect(): void {
  clearTimeout(timer);
  const old = socket;
  socket = null;
  old?.close();
  change({ state: "closed", snapshot: null, history: [] });
}

/** Follows the login. */
export function startLive(): void {
  let token = session()?.token;
  if (token) connect();
  onSession(() => {
    if (session()?.token === token) return;
    token = session()?.token;
    disconnect();
    attempts = 0;
    connect();
  });
}

function listen(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function useLive(): Live {
  return useSyncExternalStore(listen, () => live);
}

/** One figure of it: a page that needs no more is drawn again only when that has changed. */
export function useLiveValue<Value extends string | number>(of: (live: Live) => Value): Value {
  return useSyncExternalStore(listen, () => of(live));
}

export function activeAlarms({ snapshot }: Live): number {
  return (snapshot?.nodes ?? []).reduce((sum, node) => sum + node.alarms, 0);
}

/** The node that this page is of. */
export function useHere(): string {
  return useLiveValue(({ snapshot }) => snapshot?.node ?? "");
}

/** Those that run. */
export function useNodeNames(): string[] {
  const names = useLiveValue(({ snapshot }) =>
    (snapshot?.nodes ?? [])
      .map(({ node }) => node)
      .sort()
      .join(" "),
  );
  return useMemo(() => (names === "" ? [] : names.split(" ")), [names]);
}
