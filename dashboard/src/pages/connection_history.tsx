// A client's recent connections on all nodes, and why each ended.

import { useQuery } from "@tanstack/react-query";
import { callOwn, path } from "../api";
import { duration, moment } from "../format";
import { useServerText, useText } from "../i18n";
import { Tag } from "../parts/basics";
import { Mono, NodeLink } from "../parts/links";
import { DataTable } from "../parts/table";
import type { ConnectionHistory } from "../types";

const FRESH_MS = 5000;

/** Shows nothing until a connection has ended. The client needs no session. */
export function RecentConnections({ id }: { id: string }) {
  const t = useText();
  const serverText = useServerText();
  const { data, error } = useQuery({
    queryKey: ["connection history", id],
    queryFn: () => callOwn<ConnectionHistory>("GET", path("connection_history", id)),
    refetchInterval: FRESH_MS,
  });
  if (!error && !data?.connections.length) return null;
  return (
    <div className="stack">
      <strong>{t("connections.title")}</strong>
      <DataTable
        label={t("connections.title")}
        rows={data?.connections}
        error={error}
        meta={data?.unanswered.length ? { unanswered: data.unanswered } : {}}
        empty=""
        rowKey={(_, index) => String(index)}
        columns={[
          { title: t("connections.ended"), cell: (row) => moment(row.disconnected_at) },
          {
            title: t("connections.lasted"),
            cell: (row) => duration(Math.max(0, Math.round((row.disconnected_at - row.connected_at) / 1000))),
          },
          {
            title: t("common.reason"),
            kind: "wrap",
            cell: (row) => (
              <>
                <Tag tone={row.reason === "normal" ? "plain" : "warn"}>{row.reason}</Tag>{" "}
                {serverText(row.detail)}
              </>
            ),
          },
          { title: t("connections.from"), cell: (row) => <Mono>{row.peername}</Mono> },
          { title: t("common.node"), cell: (row) => <NodeLink node={row.node} /> },
        ]}
      />
    </div>
  );
}
