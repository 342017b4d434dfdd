// The dead letters of one sink.

import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { call, get, path, remove } from "../../api";
import { count, moment } from "../../format";
import { useText } from "../../i18n";
import { ActButton, ConfirmButton, Note, useAct } from "../../parts/basics";
import { DataTable } from "../../parts/table";
import type { SinkDeadLetter } from "../../types";
import { KEYS } from "./common";

/** For all `total` letters, or for the one with the ID `record`. */
function Orders({ sink, total, record }: { sink: string; total: number; record?: string }) {
  const t = useText();
  const { act } = useAct(KEYS);
  const query = record ? { record } : {};
  return (
    <div className="row actions">
      <ActButton
        variant="default"
        size="xs"
        onClick={() => act(() => call("POST", path("sinks", sink, "replay"), { query }))}
      >
        {t(record ? "sinks.replay" : "sinks.replayAll")}
      </ActButton>
      <ConfirmButton
        label={t(record ? "sinks.drop" : "sinks.dropAll")}
        help={t("sinks.dropHelp", { n: count(total) })}
        onConfirm={() => act(() => remove(path("sinks", sink, "dead_letters"), query))}
      />
    </div>
  );
}

export function DeadLetters({ sink, total }: { sink: string; total: number }) {
  const t = useText();
  const [query, setQuery] = useState({ page: 1, limit: 20 });
  const letters = useQuery({
    queryKey: ["sinks", sink, total, query],
    queryFn: () =>
      get<SinkDeadLetter[]>(path("sinks", sink, "dead_letters"), { _page: query.page, _limit: query.limit }),
  });
  return (
    <>
      <Note tone="warn">{t("sinks.deadLettersHelp", { n: count(total) })}</Note>
      <Orders sink={sink} total={total} />
      <DataTable<SinkDeadLetter & { place: number }>
        label={t("sinks.deadLetters")}
        rows={letters.data?.data.map((letter, place) => ({ ...letter, place }))}
        error={letters.error}
        meta={{ ...query, count: total }}
        paging={{ ...query, set: (page, limit) => setQuery({ page, limit }) }}
        rowKey={(row) => `${row.id}/${row.place}`}
        columns={[
          {
            title: "ID",
            cell: (row) => (
              <>
                <span className="mono">{row.id}</span>
                <div className="hint">{moment(row.timestamp)}</div>
              </>
            ),
          },
          {
            title: t("sinks.origin"),
            cell: (row) => (
              <>
                {row.clientid}
                <div className="hint">{row.rule_id}</div>
              </>
            ),
          },
          { title: t("sinks.error"), kind: "wrap", cell: (row) => row.error },
          {
            title: t("sinks.record"),
            kind: "wrap",
            cell: (row) => <span className="mono">{JSON.stringify(row.record)}</span>,
          },
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (row) => <Orders sink={sink} total={1} record={row.id} />,
          },
        ]}
      />
    </>
  );
}
