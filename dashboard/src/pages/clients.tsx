import { Select, TextInput } from "@mantine/core";
import { path, remove } from "../api";
import { given, roughly } from "../format";
import { useText } from "../i18n";
import { useNodeNames } from "../live";
import { ConfirmButton, Exact, Page, Refresh, Tag, useAct } from "../parts/basics";
import { useHistoryState } from "../parts/history_state";
import { ClientLink, NodeLink } from "../parts/links";
import { useList } from "../parts/list";
import { DataTable } from "../parts/table";
import type { Client } from "../types";

/** Of MQTT. */
export function version(client: Client): string {
  const versions: Record<number, string> = { 3: "3.1", 4: "3.1.1", 5: "5.0" };
  return versions[client.proto_ver] ?? String(client.proto_ver);
}

/** The API call always deletes the session. The label says so whenever the session would outlive a disconnect. */
export function KickButton({ client, size }: { client: Client; size: "xs" | "sm" }) {
  const t = useText();
  const { act } = useAct([["client", client.clientid], ["clients"]]);
  const persistent = !client.connected || client.expiry_interval > 0;
  const done = t(persistent ? "clients.deleted" : "clients.kicked");
  return (
    <ConfirmButton
      size={size}
      label={t(persistent ? "clients.delete" : "clients.kick")}
      help={t(persistent ? "clients.deleteHelp" : "clients.kickHelp", { client: client.clientid })}
      onConfirm={() => act(() => remove(path("clients", client.clientid)), done)}
    />
  );
}

export function Clients() {
  const t = useText();
  const nodes = useNodeNames();
  const [node, setNode] = useHistoryState<string | null>("clients.node", null);
  const list = useList<Client>("clients", node ? `${path("nodes", node)}/clients` : "clients");
  const text = (name: string) => ({
    value: list.filters[name] ?? "",
    onChange: (event: { currentTarget: { value: string } }) =>
      list.setFilter(name, event.currentTarget.value),
  });
  return (
    <Page title={t("nav.clients")} aside={<Refresh keys={[["clients"]]} />}>
      <div className="card fields">
        <TextInput
          className="grow"
          label={t("clients.clientid")}
          placeholder={t("clients.searchHelp")}
          {...text("_like_clientid")}
        />
        <TextInput
          className="grow"
          label={t("clients.username")}
          placeholder={t("clients.searchHelp")}
          {...text("_like_username")}
        />
        <TextInput w={120} label={t("clients.address")} placeholder="10.0.0.7" {...text("ip_address")} />
        <Select
          w={130}
          label={t("clients.state")}
          placeholder={t("common.all")}
          clearable
          data={[
            { value: "connected", label: t("clients.connected") },
            { value: "disconnected", label: t("clients.away") },
          ]}
          value={list.filters.conn_state || null}
          onChange={(value) => list.setFilter("conn_state", value)}
        />
        <Select
          w={130}
          label={t("clients.protocol")}
          placeholder={t("common.all")}
          clearable
          data={[
            { value: "5", label: "MQTT 5.0" },
            { value: "4", label: "MQTT 3.1.1" },
            { value: "3", label: "MQTT 3.1" },
          ]}
          value={list.filters.proto_ver || null}
          onChange={(value) => list.setFilter("proto_ver", value)}
        />
        <Select
          w={190}
          label={t("common.node")}
          placeholder={t("common.all")}
          clearable
          data={nodes}
          value={node}
          onChange={(value) => {
            setNode(value);
            list.paging.set(1, list.paging.limit);
          }}
        />
      </div>
      <DataTable
        label={t("nav.clients")}
        rows={list.rows}
        error={list.error}
        meta={list.answer?.meta}
        paging={list.paging}
        empty={t("common.noMatch")}
        rowKey={(row) => `${row.node} ${row.clientid}`}
        columns={[
          {
            title: t("clients.clientid"),
            sort: (row) => row.clientid,
            cell: (row) => <ClientLink id={row.clientid} />,
          },
          {
            title: t("clients.username"),
            sort: (row) => row.username,
            cell: (row) => <Exact>{given(row.username)}</Exact>,
          },
          {
            title: t("clients.state"),
            sort: (row) => row.connected,
            cell: (row) => (
              <Tag tone={row.connected ? "good" : "plain"} dot>
                {t(row.connected ? "clients.connected" : "clients.away")}
              </Tag>
            ),
          },
          {
            title: t("clients.address"),
            sort: (row) => row.ip_address,
            cell: (row) => <span className="mono">{`${row.ip_address}:${row.port}`}</span>,
          },
          { title: t("common.node"), sort: (row) => row.node, cell: (row) => <NodeLink node={row.node} /> },
          { title: "MQTT", sort: (row) => row.proto_ver, cell: version },
          {
            title: t("clients.subscriptions"),
            kind: "num",
            sort: (row) => row.subscriptions_cnt,
            cell: (row) => row.subscriptions_cnt,
          },
          {
            title: t("clients.queue"),
            kind: "num",
            sort: (row) => row.mqueue_len,
            cell: (row) => row.mqueue_len,
          },
          {
            title: t("clients.connectedAt"),
            sort: (row) => row.connected_at,
            cell: (row) => <span title={row.connected_at}>{roughly(row.connected_at)}</span>,
          },
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (row) => <KickButton client={row} size="xs" />,
          },
        ]}
      />
    </Page>
  );
}
