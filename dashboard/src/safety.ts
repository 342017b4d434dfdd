// Decides from the live feed, the alarms, the sinks and the queues whether the cluster's data is safe.

import { nodePage, sinkPage } from "./address";
import { bytes, count, duration } from "./format";
import type { Translate } from "./i18n";
import type { Alarm, LiveUpdate, Queue, Sink } from "./types";

export type Area = "nodes" | "replicas" | "backlogs" | "sinks";

/** `undefined`: not loaded, or the request failed. */
export interface Facts {
  cluster: LiveUpdate;
  alarms: (Alarm & { node: string })[] | undefined;
  sinks: Sink[] | undefined;
  queues: Queue[] | undefined;
  /** `cluster.session_copies` */
  replicas: number | undefined;
}

export interface Problem {
  area: Area | undefined;
  tone: "bad" | "warn";
  /** The node, sink or alarm, and the page that shows it. */
  subject: string;
  page: string;
  text: string;
}

export interface Summary {
  value: string;
  detail: string;
  /** Applies if the area has no problem. */
  state: "good" | "unused" | "unknown";
}

/** Other alarms are listed too, as warnings without an area. */
const ALARM_AREAS: [RegExp, Area][] = [
  [/^(partition|cluster_links|nodes_missing|changes_lost|store_failing|(session_)?store_damaged)$/, "nodes"],
  [/^(minority_paused|node_unreachable\/.*)$/, "nodes"],
  [/^session_copies_missing$/, "replicas"],
  [/^(messages_evicted|session_store_full|sink\/.*\/backlog|queue\/.*)$/, "backlogs"],
  [/^(rules_unsupported|rules_invalid|rule\/.*|resource\/.*\/down|sink\/.*)$/, "sinks"],
];

const UNKNOWN: Summary = { value: "–", detail: "", state: "unknown" };
const sum = (values: number[]) => values.reduce((a, b) => a + b, 0);
const members = ({ nodes, stopped, unanswered }: LiveUpdate) =>
  nodes.length + stopped.length + unanswered.length;

function nodeProblems({ cluster }: Facts, t: Translate): Problem[] {
  const about = (nodes: string[], tone: Problem["tone"], text: string) =>
    nodes.map((node): Problem => ({ area: "nodes", tone, subject: node, page: nodePage(node), text }));
  const problems = [
    ...about(cluster.stopped, "bad", t("safety.nodeDown")),
    ...about(cluster.unanswered, "warn", t("safety.nodeSilent")),
  ];
  if (cluster.partitions.length === 0) return problems;
  const subject = t("overview.cluster");
  return [{ area: "nodes", tone: "bad", subject, page: "/nodes", text: t("overview.split") }, ...problems];
}

/** The alarm is raised only by a node that has durable sessions. */
function replicaProblems({ cluster, replicas = 0 }: Facts, t: Translate): Problem[] {
  const others = members(cluster) - 1;
  if (others - cluster.stopped.length >= Math.min(replicas, others)) return [];
  const subject = t("safety.replicas");
  return [{ area: "replicas", tone: "warn", subject, page: "/nodes", text: t("safety.tooFewNodes") }];
}

function sinkProblems(sink: Sink, t: Translate): Problem[] {
  const about = { subject: sink.id, page: sink.state === "undefined" ? "/sinks" : sinkPage(sink.id) };
  const text = t("safety.sinkState", { state: t(`sinks.state.${sink.state}`), n: count(sink.backlog) });
  const idle = sink.state === "standby" || (sink.state === "stopped" && sink.backlog === 0);
  const problems: Problem[] = [];
  if (sink.full) problems.push({ ...about, area: "backlogs", tone: "bad", text: t("safety.sinkFull") });
  if (sink.state !== "connected" && !idle)
    problems.push({ ...about, area: "sinks", tone: sink.state === "failing" ? "bad" : "warn", text });
  if (sink.dead_letters)
    problems.push({
      ...about,
      area: "sinks",
      tone: "warn",
      text: t("safety.deadLetters", { n: count(sink.dead_letters) }),
    });
  return problems;
}

function queueProblems({ name, stats }: Queue, t: Translate): Problem[] {
  const about = { area: "backlogs", subject: name, page: "/queues" } as const;
  if (!stats) return [{ ...about, tone: "bad", text: t("safety.queueUnavailable") }];
  const problems: Problem[] = [];
  if (stats.full) problems.push({ ...about, tone: "bad", text: t("safety.queueFull") });
  if (stats.dead_letters)
    problems.push({
      ...about,
      tone: "warn",
      text: t("safety.deadLetters", { n: count(stats.dead_letters) }),
    });
  return problems;
}

/** Alarms whose cause is listed with its node, sink or queue. */
function coveredAlarms({ cluster, sinks = [], queues = [] }: Facts): string[] {
  return [
    ...cluster.stopped.map((node) => `node_unreachable/${node}`),
    ...sinks.filter(({ state }) => state === "failing").map(({ type, id }) => `resource/${type}/${id}/down`),
    ...sinks.map(({ id }) => `sink/${id}/dead_letters`),
    ...queues.flatMap(({ name }) => [`queue/${name}/full`, `queue/${name}/dead_letters`]),
  ];
}

/** One for each alarm name, however many nodes have raised it. */
function alarmProblems(facts: Facts): Problem[] {
  const byName = new Map(facts.alarms?.map((alarm) => [alarm.name, alarm]));
  for (const name of coveredAlarms(facts)) byName.delete(name);
  return [...byName.values()].map(({ name, message }) => {
    const area = ALARM_AREAS.find(([pattern]) => pattern.test(name))?.[1];
    return { area, tone: area ? "bad" : "warn", subject: name, page: "/alarms", text: message };
  });
}

/** The serious ones come first. */
export function findProblems(facts: Facts, t: Translate): Problem[] {
  return [
    ...nodeProblems(facts, t),
    ...replicaProblems(facts, t),
    ...(facts.sinks ?? []).flatMap((sink) => sinkProblems(sink, t)),
    ...(facts.queues ?? []).flatMap((queue) => queueProblems(queue, t)),
    ...alarmProblems(facts),
  ].sort((a, b) => Number(b.tone === "bad") - Number(a.tone === "bad"));
}

function nodeSummary({ cluster }: Facts, t: Translate): Summary {
  const sessions = sum(cluster.nodes.map((node) => node.sessions));
  const offline = sum(cluster.nodes.map((node) => Math.max(0, node.sessions - node.connections)));
  return {
    value: `${cluster.nodes.length} / ${members(cluster)}`,
    detail: t("safety.sessions", { n: count(sessions), offline: count(offline) }),
    state: "good",
  };
}

function replicaSummary({ cluster, alarms, replicas }: Facts, t: Translate): Summary {
  if (!alarms || replicas === undefined) return UNKNOWN;
  const lacking = alarms.filter(({ name }) => name === "session_copies_missing").map(({ node }) => node);
  if (lacking.length > 0) return { value: t("safety.missing"), detail: lacking.join(", "), state: "unknown" };
  if (members(cluster) === 1) return { value: "0", detail: t("safety.singleNode"), state: "unused" };
  if (replicas === 0) return { value: "0", detail: t("safety.replicationOff"), state: "unused" };
  return {
    value: count(Math.min(replicas, cluster.nodes.length - 1)),
    detail: t("safety.perSession"),
    state: "good",
  };
}

function backlogSummary({ sinks, queues }: Facts, t: Translate): Summary {
  if (!sinks || !queues) return UNKNOWN;
  const backlogs = [
    ...sinks.map((sink) => ({ ...sink, messages: sink.backlog, bytes: sink.backlog_bytes })),
    ...queues.flatMap(({ stats }) => stats ?? []),
  ];
  const records = sum(backlogs.map((one) => one.messages));
  const size = bytes(sum(backlogs.map((one) => one.bytes)));
  const age = duration(Math.max(0, ...backlogs.map((one) => one.oldest_age_ms)) / 1000);
  const detail = records > 0 ? t("safety.waiting", { size, age }) : t("safety.noBacklog");
  return { value: count(records), detail, state: "good" };
}

function sinkSummary({ sinks }: Facts, t: Translate): Summary {
  if (!sinks) return UNKNOWN;
  if (sinks.length === 0) return { value: "0", detail: t("safety.noSinks"), state: "unused" };
  const connected = sinks.filter((sink) => sink.state === "connected").length;
  const total = (name: "rejected" | "dropped") => count(sum(sinks.map((sink) => sink[name])));
  return {
    value: `${connected} / ${sinks.length}`,
    detail: t("safety.undelivered", { rejected: total("rejected"), dropped: total("dropped") }),
    state: connected > 0 ? "good" : "unused",
  };
}

export const summaries: Record<Area, (facts: Facts, t: Translate) => Summary> = {
  nodes: nodeSummary,
  replicas: replicaSummary,
  backlogs: backlogSummary,
  sinks: sinkSummary,
};
