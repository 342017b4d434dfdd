// The top of the overview: what needs attention, and the state of nodes, replicas, backlogs and sinks.

import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { Link } from "wouter";
import { get } from "../api";
import { useErrorText, useServerText, useText } from "../i18n";
import { Note, Tag } from "../parts/basics";
import { type Area, type Facts, findProblems, type Problem, summaries } from "../safety";
import type { Alarm, ConfigRow, LiveUpdate, Queue, Sink } from "../types";

const REFRESH_MS = 5000;
const LISTED_MAX = 6;
const PAGES: [Area, string][] = [
  ["nodes", "/nodes"],
  ["replicas", "/nodes"],
  ["backlogs", "/sinks"],
  ["sinks", "/sinks"],
];

/** Requested when the feed reports other nodes or alarms, and periodically only while it can change without that. */
function useFact<Data>(target: string, cluster: LiveUpdate, changing: (data: Data) => boolean) {
  const { data, error } = useQuery({
    queryKey: ["safety", target, cluster.nodes.map(({ node, alarms }) => `${node} ${alarms}`).sort()],
    queryFn: () => get<Data>(target),
    placeholderData: keepPreviousData,
    gcTime: 0,
    refetchOnWindowFocus: true,
    refetchInterval: ({ state: { data, error } }) =>
      error || data?.meta.unanswered?.length || (data && changing(data.data)) ? REFRESH_MS : false,
  });
  return {
    data: error ? undefined : data?.data,
    error,
    complete: !!data && !error && !data.meta.unanswered?.length,
  };
}

function useFacts(cluster: LiveUpdate) {
  const alarms = useFact<{ node: string; alarms: Alarm[] }[]>("alarms/activated", cluster, (nodes) =>
    nodes.some((node) => node.alarms.length > 0),
  );
  const sinks = useFact<Sink[]>("sinks", cluster, (all) => all.length > 0);
  const queues = useFact<Queue[]>("../v5/queues?limit=10000", cluster, (all) => all.length > 0);
  const replicas = useFact<ConfigRow>("configs/cluster.session_copies", cluster, () => false);
  const facts: Facts = {
    cluster,
    alarms: alarms.data?.flatMap(({ node, alarms }) => alarms.map((alarm) => ({ ...alarm, node }))),
    sinks: sinks.data,
    queues: queues.data,
    replicas: replicas.data && Number(replicas.data.value),
  };
  const complete = alarms.complete && sinks.complete && cluster.unanswered.length === 0;
  return { facts, complete, error: alarms.error ?? sinks.error ?? queues.error ?? replicas.error };
}

function Banner({ problems }: { problems: Problem[] }) {
  const t = useText();
  const serverText = useServerText();
  if (!problems[0]) return null;
  return (
    <Note tone={problems[0].tone}>
      <strong>{t("safety.attention")}</strong>
      <ul className="problems">
        {problems.slice(0, LISTED_MAX).map(({ area, subject, page, text }) => (
          <li key={`${area} ${subject} ${text}`}>
            <Link to={page}>{subject}</Link>: {serverText(text)}
          </li>
        ))}
        {problems.length > LISTED_MAX && <li>{t("safety.more", { n: problems.length - LISTED_MAX })}</li>}
      </ul>
    </Note>
  );
}

/** Nothing is reported as healthy on outdated or partial information. */
export function DataSafety({ cluster, connected }: { cluster: LiveUpdate; connected: boolean }) {
  const t = useText();
  const errorText = useErrorText();
  const { facts, complete, error } = useFacts(cluster);
  const problems = findProblems(facts, t);
  const queued = facts.queues?.some(({ stats }) => !stats || stats.messages + stats.dead_letters > 0);
  return (
    <section className="stack" aria-label={t("safety.title")}>
      {!connected && <Note tone="bad">{t("safety.disconnected", { node: cluster.node })}</Note>}
      {connected && error && <Note tone="warn">{t("safety.failed", { text: errorText(error) })}</Note>}
      <Banner problems={problems} />
      <div className="grid-safety">
        {PAGES.map(([area, page]) => {
          const { value, detail, state } = summaries[area](facts, t);
          const shown =
            problems.find((one) => one.area === area)?.tone ?? (connected && complete ? state : "unknown");
          return (
            <Link
              key={area}
              to={area === "backlogs" && queued ? "/queues" : page}
              className="card safety-card"
            >
              <div className="row" style={{ justifyContent: "space-between" }}>
                <span className="tile-label">{t(`safety.${area}`)}</span>
                <Tag tone={shown === "unknown" || shown === "unused" ? "plain" : shown}>
                  {t(`safety.state.${shown}`)}
                </Tag>
              </div>
              <div className="tile-value">{value}</div>
              <div className="hint">{detail}</div>
            </Link>
          );
        })}
      </div>
    </section>
  );
}
