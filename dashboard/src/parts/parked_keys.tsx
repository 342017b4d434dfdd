// The parked keys of a queue or a sink.

import { count, given } from "../format";
import { useText } from "../i18n";
import type { ParkedKeys } from "../types";
import { Note } from "./basics";
import { Mono } from "./links";
import { DataTable } from "./table";

export function ParkedKeysTable({ parked }: { parked: ParkedKeys | undefined }) {
  const t = useText();
  if (!parked?.keys) return null;
  return (
    <>
      <Note tone="warn">{t("parked.help", { keys: count(parked.keys), n: count(parked.messages) })}</Note>
      <DataTable
        label={t("parked.title")}
        rows={parked.listed}
        rowKey={(_, index) => String(index)}
        columns={[
          { title: t("parked.key"), cell: (row) => <Mono>{row.key}</Mono> },
          { title: t("queues.messages"), sort: (row) => row.messages, cell: (row) => count(row.messages) },
          { title: t("parked.attempts"), cell: (row) => count(row.attempts) },
          { title: t("sinks.error"), kind: "wrap", cell: (row) => given(row.error) },
        ]}
      />
    </>
  );
}
