import { Select, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { get, path, post } from "../api";
import { bytes, count, given } from "../format";
import { textKeysBelow, useText } from "../i18n";
import {
  ActButton,
  Card,
  ErrorNote,
  Exact,
  FormButton,
  Loading,
  Meter,
  Note,
  Page,
  Pairs,
  Refresh,
  Tag,
  useAct,
} from "../parts/basics";
import { Mono, NodeLink } from "../parts/links";
import { DataTable } from "../parts/table";
import type { Client, ConfigRow, Subscription } from "../types";
import { BanForm } from "./banned";
import { KickButton, version } from "./clients";
import { RecentConnections } from "./connection_history";
import { BacklogTable } from "./queues/backlog";
import { ClientRefusals } from "./refusals";

function Fill({ label, value, max, limit }: { label: string; value: number; max: number; limit?: string }) {
  const t = useText();
  return (
    <div>
      <div className="row" style={{ justifyContent: "space-between", fontSize: 13, marginBottom: 5 }}>
        <span className="hint">{label}</span>
        <span>
          {count(value)} / {limit ?? (max === 0 ? t("common.noLimit") : count(max))}
        </span>
      </div>
      <Meter value={max === 0 ? 0 : value / max} label={label} />
    </div>
  );
}

/** A queue is limited in bytes too, unless `max_mqueue_len` is 0. The API reports only the limit in messages. */
function QueueFill({ client }: { client: Client }) {
  const t = useText();
  const { zone, max_mqueue: max } = client;
  // These are the settings of the serving node. If the client's node has others, config_drift is raised.
  const _prefix = `zone.${zone}.max_mqueue_`;
  const found = useQuery({
    queryKey: ["configs", _prefix],
    queryFn: () => get<ConfigRow[]>("configs", { _prefix }),
  });
  const [length, size] = ["len", "bytes"].map(
    (name) => found.data?.data.find(({ key }) => key === _prefix + name)?.value,
  );
  const limits = [
    max > 0 && count(max),
    length !== "0" && t("clients.queueBytes", { size: size ?? "max_mqueue_bytes" }),
  ];
  const limit = limits.filter(Boolean).join(", ") || t("common.noLimit");
  return <Fill label={t("clients.queue")} value={client.mqueue_len} max={max} limit={limit} />;
}

function Subscriptions({ id }: { id: string }) {
  const t = useText();
  const key = ["subscriptions", "of", id];
  const { act, busy } = useAct([key, ["client", id]]);
  const [topic, setTopic] = useState("");
  const [qos, setQos] = useState("0");
  const found = useQuery({ queryKey: key, queryFn: () => get<Subscription[]>(path("subscriptions", id)) });
  return (
    <div className="stack">
      <strong>{t("clients.subscriptions")}</strong>
      <DataTable
        label={t("clients.subscriptions")}
        rows={found.data?.data}
        error={found.error}
        rowKey={(row) => row.topic}
        columns={[
          {
            title: t("subs.filter"),
            sort: (row) => row.topic,
            cell: (row) => <Mono>{row.topic}</Mono>,
          },
          { title: t("common.qos"), kind: "num", sort: (row) => row.qos, cell: (row) => row.qos },
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (row) => (
              <ActButton
                size="xs"
                variant="default"
                onClick={() => act(() => post("mqtt/unsubscribe", { clientid: id, topic: row.topic }))}
              >
                {t("clients.unsubscribe")}
              </ActButton>
            ),
          },
        ]}
      />
      <form
        className="card fields"
        onSubmit={(event) => {
          event.preventDefault();
          void act(() => post("mqtt/subscribe", { clientid: id, topic, qos: Number(qos) }));
        }}
      >
        <TextInput
          className="grow"
          label={t("subs.filter")}
          value={topic}
          onChange={(event) => setTopic(event.currentTarget.value)}
        />
        <Select
          w={80}
          label={t("common.qos")}
          data={["0", "1", "2"]}
          allowDeselect={false}
          value={qos}
          onChange={(value) => setQos(value ?? "0")}
        />
        <ActButton type="submit" variant="default" loading={busy} disabled={!topic}>
          {t("clients.subscribe")}
        </ActButton>
      </form>
    </div>
  );
}

/** Its counters move while one looks. */
const FRESH_MS = 2000;

/** Counters that have a text, in the order of the texts. Those of the socket are missing while the client is away. */
function Traffic({ client }: { client: Client }) {
  const t = useText();
  const values = new Map<string, unknown>(Object.entries(client));
  const items: [string, string][] = [];
  for (const [name, text] of textKeysBelow("clients.counter.")) {
    const value = values.get(name);
    if (typeof value === "number") items.push([t(text), name.endsWith("_oct") ? bytes(value) : count(value)]);
  }
  return (
    <Card title={t("clients.traffic")} hint={t("clients.trafficHelp")}>
      <Pairs items={items} />
    </Card>
  );
}

export function ClientDetail({ id }: { id: string }) {
  const t = useText();
  const found = useQuery({
    queryKey: ["client", id],
    queryFn: () => get<Client[]>(path("clients", id)),
    refetchInterval: FRESH_MS,
  });
  const client = found.data?.data[0];
  return (
    <Page
      title={<Mono>{id}</Mono>}
      aside={
        <div className="row">
          <Refresh
            keys={[
              ["client", id],
              ["refusals", id],
              ["subscriptions", "of", id],
            ]}
          />
          {client && (
            <FormButton label={t("queues.backlog")} variant="default" dialogSize="60rem">
              {() => <BacklogTable owner={path("clients", id)} />}
            </FormButton>
          )}
          <FormButton label={t("clients.ban")} variant="default">
            {(close) => <BanForm initial={{ as: "clientid", who: id }} done={close} />}
          </FormButton>
          {client && <KickButton client={client} size="sm" />}
        </div>
      }
    >
      {found.error && <ErrorNote error={found.error} />}
      {!found.data && !found.error && <Loading />}
      {found.data && !client && <Note>{t("clients.gone")}</Note>}
      <ClientRefusals id={id} />
      {client && (
        <>
          <div className="grid-two">
            <div className="stack">
              <Card title={t("clients.connection")}>
                <Pairs
                  items={[
                    [
                      t("clients.state"),
                      <Tag key="state" tone={client.connected ? "good" : "plain"} dot>
                        {t(client.connected ? "clients.connected" : "clients.away")}
                      </Tag>,
                    ],
                    [t("common.node"), <NodeLink key="node" node={client.node} />],
                    [t("clients.username"), <Exact key="username">{given(client.username)}</Exact>],
                    [
                      t("clients.address"),
                      <span key="address" className="mono">{`${client.ip_address}:${client.port}`}</span>,
                    ],
                    [t("clients.protocol"), `MQTT ${version(client)}`],
                    [t("clients.connectedAt"), client.connected_at],
                    ...(client.disconnected_at
                      ? ([[t("clients.disconnectedAt"), client.disconnected_at]] as [string, string][])
                      : []),
                    [t("clients.keepalive"), `${client.keepalive} s`],
                    [t("clients.zone"), client.zone],
                  ]}
                />
              </Card>
              <Traffic client={client} />
            </div>
            <Card title={t("clients.session")}>
              <div className="stack">
                <Fill label={t("clients.inflight")} value={client.inflight} max={client.max_inflight} />
                <QueueFill client={client} />
                <Fill
                  label={t("clients.awaitingRel")}
                  value={client.awaiting_rel}
                  max={client.max_awaiting_rel}
                />
                <Fill
                  label={t("clients.subscriptions")}
                  value={client.subscriptions_cnt}
                  max={client.max_subscriptions}
                />
                <Pairs
                  items={[
                    [t("clients.createdAt"), client.created_at],
                    [t("clients.expiry"), `${count(client.expiry_interval)} s`],
                    [t("clients.clean"), t(client.clean_start ? "common.yes" : "common.no")],
                    [t("clients.queueDropped"), count(client.mqueue_dropped)],
                    [
                      t("clients.kept"),
                      client.kept === "copy"
                        ? `${t("clients.keptCopy")} ${client.copies_at}`
                        : t(client.kept === "disk" ? "clients.keptDisk" : "clients.keptMemory"),
                    ],
                  ]}
                />
              </div>
            </Card>
          </div>
          <Subscriptions id={id} />
        </>
      )}
      <RecentConnections id={id} />
    </Page>
  );
}
