import { useQuery } from "@tanstack/react-query";
import { get, path, put } from "../api";
import { count, moment } from "../format";
import { useText } from "../i18n";
import { useNodeNames } from "../live";
import { ActButton, ConfirmButton, Name, Page, Refresh, Tag, useAct } from "../parts/basics";
import { DataTable } from "../parts/table";
import type { Listener } from "../types";
import { GroupList } from "./policy/group_list";

const EXPIRY_WARNING_MS = 14 * 86_400_000;

function Certificate({ file }: { file: NonNullable<Listener["certificates"]>[number] }) {
  const t = useText();
  const at = file.expires_at * 1000;
  const left = at - Date.now();
  return (
    <div title={`${file.path}, ${moment(at)}`}>
      {(file.names.length > 0 ? [...new Set(file.names)] : [file.key]).map((name) => (
        <div key={name}>
          <span className="mono">{name}</span>
        </div>
      ))}
      <Tag tone={left <= 0 ? "bad" : left < EXPIRY_WARNING_MS ? "warn" : "plain"}>
        {t(left <= 0 ? "listeners.expired" : "listeners.expires", { at: moment(at).slice(0, 10) })}
      </Tag>
    </div>
  );
}

export function ListenersOf({ node }: { node: string }) {
  const t = useText();
  const key = ["listeners", node];
  const { act, busy } = useAct([key]);
  const found = useQuery({
    queryKey: key,
    queryFn: () => get<Listener[]>(`${path("nodes", node)}/listeners`, { certificates: "true" }),
  });
  const target = (listener: Listener, verb: string) =>
    path("nodes", node, "listeners", listener.identifier ?? "", verb);
  return (
    <DataTable
      label={`${t("nav.listeners")}, ${node}`}
      rows={found.data?.data}
      error={found.error}
      meta={found.data?.meta}
      rowKey={(row) => row.identifier ?? row.protocol}
      columns={[
        {
          title: t("common.name"),
          sort: (row) => row.identifier ?? row.protocol,
          cell: (row) => <Name>{row.identifier ?? row.protocol}</Name>,
        },
        {
          title: t("listeners.address"),
          sort: (row) => row.listen_on,
          cell: (row) => (
            <div>
              <span className="mono">{row.listen_on}</span>
              {row.certificates?.map((file) => (
                <Certificate key={file.key} file={file} />
              ))}
            </div>
          ),
        },
        {
          title: t("common.status"),
          sort: (row) => row.running ?? true,
          cell: (row) => (
            <Tag tone={row.running !== false ? "good" : "bad"} dot>
              {t(row.running !== false ? "listeners.running" : "listeners.stopped")}
            </Tag>
          ),
        },
        {
          title: t("listeners.connections"),
          kind: "num",
          sort: (row) => row.current_conns,
          cell: (row) => count(row.current_conns),
        },
        {
          title: t("listeners.limit"),
          kind: "num",
          sort: (row) => row.max_conns,
          cell: (row) => count(row.max_conns),
        },
        {
          title: t("listeners.ended"),
          kind: "wrap",
          cell: (row) =>
            Object.entries(row.shutdown_count)
              .map(([reason, times]) => `${reason}: ${times}`)
              .join(", ") || "–",
        },
        {
          title: t("common.actions"),
          kind: "acts",
          cell: (row) =>
            row.identifier === undefined ? (
              <span className="hint">{t("listeners.http")}</span>
            ) : row.running !== false ? (
              <span className="row actions">
                <ConfirmButton
                  label={t("common.restart")}
                  help={t("listeners.restartHelp", { listener: row.identifier, node })}
                  onConfirm={() => act(() => put(target(row, "restart")))}
                />
                <ConfirmButton
                  label={t("common.stop")}
                  help={t("listeners.stopHelp", { listener: row.identifier, node })}
                  onConfirm={() => act(() => put(target(row, "stop")))}
                />
              </span>
            ) : (
              <ActButton size="xs" loading={busy} onClick={() => act(() => put(target(row, "start")))}>
                {t("common.start")}
              </ActButton>
            ),
        },
      ]}
    />
  );
}

export function Listeners() {
  const t = useText();
  const nodes = useNodeNames();
  return (
    <Page title={t("nav.listeners")} aside={<Refresh keys={[["listeners"], ["configs"]]} />}>
      {nodes.map((node) => (
        <section key={node} className="stack" style={{ gap: 8 }}>
          <h2 className="card-title mono">{node}</h2>
          <ListenersOf node={node} />
        </section>
      ))}
      <GroupList family="listener" />
    </Page>
  );
}
