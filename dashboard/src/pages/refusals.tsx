// What the broker has recently denied its clients, and why.

import { TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { get } from "../api";
import { count, moment } from "../format";
import { useServerText, useText } from "../i18n";
import { Exact, Refresh, Tag } from "../parts/basics";
import { ClientLink, Mono, NodeLink } from "../parts/links";
import { type Column, DataTable } from "../parts/table";
import type { Refusal } from "../types";

const FRESH_MS = 5000;

function useRefusals(clientid: string, live: boolean) {
  return useQuery({
    queryKey: ["refusals", clientid],
    queryFn: () => get<Refusal[]>("refusals", { clientid }),
    refetchInterval: live && FRESH_MS,
  });
}

function RefusalTable({ found, named }: { found: ReturnType<typeof useRefusals>; named: boolean }) {
  const t = useText();
  const serverText = useServerText();
  const client: Column<Refusal> = {
    title: t("common.client"),
    sort: (row) => row.clientid,
    cell: (row) => (
      <>
        <div>{named && row.clientid && <ClientLink id={row.clientid} />}</div>
        <div className="hint mono">
          <Exact>{row.username}</Exact> {row.peername}
        </div>
      </>
    ),
  };
  return (
    <DataTable
      label={t("refusals.title")}
      rows={found.data?.data}
      error={found.error}
      meta={found.data?.meta}
      empty={t("refusals.none")}
      rowKey={(_, index) => String(index)}
      columns={[
        ...(named ? [client] : []),
        {
          title: t("common.reason"),
          kind: "wrap",
          sort: (row) => row.kind,
          cell: (row) => (
            <>
              <Tag tone="warn">{t(`refusals.kind.${row.kind}`)}</Tag> <Mono>{row.topic}</Mono>
              <div>{serverText(row.reason)}</div>
            </>
          ),
        },
        {
          title: t("refusals.count"),
          kind: "num",
          sort: (row) => row.count,
          cell: (row) => count(row.count),
        },
        { title: t("common.at"), sort: (row) => row.last_at, cell: (row) => moment(row.last_at) },
        ...(named ? [] : [client]),
        { title: t("common.node"), sort: (row) => row.node, cell: (row) => <NodeLink node={row.node} /> },
      ]}
    />
  );
}

/** Shows nothing while there is nothing to report. The client needs no session. */
export function ClientRefusals({ id }: { id: string }) {
  const t = useText();
  const found = useRefusals(id, true);
  if (!found.error && !found.data?.data.length) return null;
  return (
    <div className="stack">
      <strong>{t("refusals.title")}</strong>
      <RefusalTable found={found} named={false} />
    </div>
  );
}

export function AllRefusals() {
  const t = useText();
  const [typed, setTyped] = useState("");
  const [clientid] = useDebouncedValue(typed, 300);
  const found = useRefusals(clientid, false);
  return (
    <div className="stack">
      <span className="hint">{t("refusals.help")}</span>
      <div className="card fields">
        <TextInput
          className="grow"
          label={t("clients.clientid")}
          value={typed}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        <Refresh keys={[["refusals"]]} />
      </div>
      <RefusalTable found={found} named />
    </div>
  );
}
