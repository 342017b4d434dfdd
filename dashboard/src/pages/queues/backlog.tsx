// The messages of a queue, of its dead letters, or of a session.

import { Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { callV5 } from "../../api";
import { bytes, count, given, moment } from "../../format";
import { useText } from "../../i18n";
import { Tag } from "../../parts/basics";
import { Mono } from "../../parts/links";
import { DataTable } from "../../parts/table";
import type { Backlog } from "../../types";

const PREVIEW_BYTES = 200;

function preview(base64: string): string {
  const payload = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const text = new TextDecoder().decode(payload.subarray(0, PREVIEW_BYTES));
  return payload.length > PREVIEW_BYTES ? `${text}…` : text;
}

/** `owner` is the API path of the queue or client, `children` act on the backlog, and `actions` on one message. */
export function BacklogTable({
  owner,
  children,
  actions,
}: {
  owner: string;
  children?: ReactNode;
  actions?: ((id: string) => ReactNode) | undefined;
}) {
  const t = useText();
  const [query, setQuery] = useState({ page: 1, limit: 20 });
  const { data, error } = useQuery({
    queryKey: ["queues", owner, query],
    queryFn: () => callV5<Backlog>("GET", `${owner}/messages`, { query }),
    refetchInterval: 2000,
  });
  return (
    <Stack>
      <div className="row">
        <span className="grow">
          {data && t("queues.shown", { shown: data.messages.length, all: count(data.count) })}
        </span>
        {children}
      </div>
      <DataTable
        label={t("queues.backlog")}
        rows={data?.messages}
        error={error}
        meta={data && { ...query, count: data.count }}
        paging={{ ...query, set: (page, limit) => setQuery({ page, limit }) }}
        rowKey={(_, index) => String(index)}
        columns={[
          { title: t("common.topic"), cell: (row) => <Mono>{row.topic}</Mono> },
          {
            title: t("common.payload"),
            kind: "wrap",
            cell: (row) => <span className="mono">{preview(row.payload)}</span>,
          },
          { title: t("common.size"), cell: (row) => bytes(row.payload_bytes) },
          { title: t("common.from"), cell: (row) => given(row.from_clientid) },
          { title: t("common.at"), cell: (row) => moment(row.publish_at) },
          {
            title: t("common.status"),
            cell: (row) =>
              row.dead_reason ? (
                <Tag tone="bad">{row.dead_reason}</Tag>
              ) : (
                <Tag>{t(row.inflight ? "queues.inflight" : "queues.waiting")}</Tag>
              ),
          },
          ...(actions
            ? [
                {
                  title: t("common.actions"),
                  kind: "acts" as const,
                  cell: (row: { id: string }) => actions(row.id),
                },
              ]
            : []),
        ]}
      />
    </Stack>
  );
}
