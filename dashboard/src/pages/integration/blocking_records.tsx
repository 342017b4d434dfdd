// The records that hold up the keys of one sink.

import { useQuery } from "@tanstack/react-query";
import { callV5, path } from "../../api";
import { count, given, moment } from "../../format";
import { useText } from "../../i18n";
import { ActButton, ConfirmButton, ErrorNote, Note, useAct } from "../../parts/basics";
import { DataTable } from "../../parts/table";
import type { BlockingRecord } from "../../types";
import { KEYS } from "./common";

function Orders({ sink, row }: { sink: string; row: BlockingRecord }) {
  const t = useText();
  const { act } = useAct(KEYS);
  // `query` would leave out an empty client ID, which the records of some events have.
  const target = new URLSearchParams({ clientid: row.clientid, record: row.id });
  const send = (verb: string) =>
    act(() => callV5("POST", `${path("meshmq", "sinks", sink, verb)}?${target}`));
  return (
    <div className="row actions">
      <ActButton variant="default" size="xs" onClick={() => send("retry")}>
        {t("blocking.retry")}
      </ActButton>
      <ConfirmButton
        label={t("blocking.skip")}
        help={t("blocking.skipHelp")}
        onConfirm={() => send("skip")}
      />
    </div>
  );
}

export function BlockingRecords({ sink }: { sink: string }) {
  const t = useText();
  const { data, error } = useQuery({
    queryKey: ["sinks", sink, "blocking"],
    queryFn: () =>
      callV5<{ count: number; records: BlockingRecord[] }>("GET", path("meshmq", "sinks", sink, "blocking")),
  });
  if (error) return <ErrorNote error={error} />;
  if (!data?.count) return null;
  return (
    <>
      <Note tone="warn">{t("blocking.help", { n: count(data.count) })}</Note>
      <DataTable<BlockingRecord>
        label={t("blocking.title")}
        rows={data.records}
        rowKey={(row) => row.id}
        columns={[
          {
            title: t("sinks.origin"),
            cell: (row) => (
              <>
                {row.clientid}
                <div className="hint">{moment(row.timestamp)}</div>
              </>
            ),
          },
          { title: t("parked.attempts"), cell: (row) => count(row.attempts) },
          { title: t("sinks.error"), kind: "wrap", cell: (row) => given(row.error) },
          {
            title: t("sinks.record"),
            kind: "wrap",
            cell: (row) => <span className="mono">{JSON.stringify(row.record)}</span>,
          },
          { title: t("common.actions"), kind: "acts", cell: (row) => <Orders sink={sink} row={row} /> },
        ]}
      />
    </>
  );
}
