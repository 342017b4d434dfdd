// Sinks and bridges: each resource with its state and its backlog.

import { useQuery } from "@tanstack/react-query";
import { Link } from "wouter";
import { sinkPage } from "../../address";
import { get, path, remove } from "../../api";
import { bytes, count, duration, moment } from "../../format";
import { useServerText, useText } from "../../i18n";
import { ConfirmButton, Page, Refresh, Tag, useAct } from "../../parts/basics";
import { type Column, DataTable } from "../../parts/table";
import type { Sink, SinkFigures } from "../../types";
import { EnabledSwitch, KEYS, NewButton, useResources } from "./common";

const tones = {
  connected: "good",
  connecting: "warn",
  failing: "bad",
  stopped: "plain",
  standby: "plain",
  undefined: "warn",
} as const;

export function useSinks() {
  return useQuery({ queryKey: ["sinks"], queryFn: () => get<Sink[]>("sinks") });
}

/** The columns of a sink, in the cluster or on one node. */
export function useFigureColumns(): Column<SinkFigures>[] {
  const t = useText();
  const serverText = useServerText();
  return [
    {
      title: t("common.status"),
      sort: (row) => row.state,
      cell: (row) => (
        <Tag tone={tones[row.state]} dot>
          {t(`sinks.state.${row.state}`)}
        </Tag>
      ),
    },
    {
      title: t("sinks.backlog"),
      kind: "num",
      sort: (row) => row.backlog,
      cell: (row) => (
        <>
          {row.full && <Tag tone="bad">{t("sinks.full")}</Tag>} <span>{count(row.backlog)}</span>
          <div className="hint">{bytes(row.backlog_bytes)}</div>
        </>
      ),
    },
    {
      title: t("sinks.oldest"),
      kind: "num",
      sort: (row) => row.oldest_age_ms,
      cell: (row) => (row.backlog > 0 ? duration(row.oldest_age_ms / 1000) : "–"),
    },
    ...(["written", "rejected"] as const).map((name) => counterColumn(t(`sinks.${name}`), name)),
    {
      title: t("sinks.deadLetters"),
      kind: "num",
      sort: (row) => row.dead_letters ?? 0,
      cell: (row) => (row.dead_letters ? <Tag tone="warn">{count(row.dead_letters)}</Tag> : count(0)),
    },
    {
      title: t("sinks.lastError"),
      kind: "wrap",
      cell: (row) => (
        <>
          {serverText(row.last_error) || "–"}
          {row.last_error && <div className="hint">{moment(row.last_error_at)}</div>}
        </>
      ),
    },
  ];
}

export function counterColumn(
  title: string,
  name: "written" | "rejected" | "retried" | "dropped" | "received",
): Column<SinkFigures> {
  return { title, kind: "num", sort: (row) => row[name], cell: (row) => count(row[name]) };
}

function SinkName({ sink }: { sink: Sink }) {
  if (sink.type === "") return <span className="mono">{sink.id}</span>;
  return (
    <>
      <Link to={sinkPage(sink.id)} className="link mono">
        {sink.id}
      </Link>
      <div className="hint">{sink.type}</div>
    </>
  );
}

export function Sinks() {
  const t = useText();
  const sinks = useSinks();
  const resources = useResources();
  const figures = useFigureColumns();
  const { act } = useAct(KEYS);
  const resourceOf = (sink: Sink) => resources.data?.data.find(({ id }) => id === sink.id);
  return (
    <Page
      title={t("nav.sinks")}
      aside={
        <div className="row">
          <Refresh keys={KEYS} />
          <NewButton page="/sinks" label={t("sinks.new")} />
        </div>
      }
    >
      <DataTable<Sink>
        label={t("nav.sinks")}
        rows={sinks.data?.data}
        error={sinks.error ?? resources.error}
        meta={sinks.data?.meta}
        rowKey={(row) => row.id}
        columns={[
          { title: "ID", sort: (row) => row.id, cell: (row) => <SinkName sink={row} /> },
          {
            title: t("users.enabled"),
            cell: (row) => {
              const resource = resourceOf(row);
              return resource && <EnabledSwitch kind="resources" item={resource} />;
            },
          },
          ...figures,
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (row) => (
              <div className="row" style={{ justifyContent: "flex-end" }}>
                <ConfirmButton
                  label={t("sinks.discard")}
                  help={t("sinks.discardHelp", { id: row.id, n: count(row.backlog) })}
                  disabled={row.backlog === 0}
                  onConfirm={() => act(() => remove(path("sinks", row.id, "backlog")))}
                />
                <ConfirmButton
                  label={t("common.delete")}
                  help={t("sinks.deleteHelp", { id: row.id })}
                  disabled={resourceOf(row)?.configured ?? true}
                  onConfirm={() => act(() => remove(path("resources", row.id)))}
                />
              </div>
            ),
          },
        ]}
      />
    </Page>
  );
}
