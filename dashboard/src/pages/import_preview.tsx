// What an import would change, shown before it is applied.

import { Checkbox, Loader } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { post } from "../api";
import { count } from "../format";
import { useServerText, useText } from "../i18n";
import { ErrorNote, Form, Note, useAct } from "../parts/basics";
import type { DataImport } from "../types";

export function ImportNotes({ report }: { report: DataImport }) {
  const serverText = useServerText();
  return [...report.notes, ...report.remarks].map((note) => (
    <Note key={note} tone="warn">
      {serverText(note)}
    </Note>
  ));
}

function Change({ change }: { change: DataImport["changes"][number] }) {
  const t = useText();
  const { section, names } = change;
  const action = change.action as "add" | "replace" | "keep";
  const title = t(`backups.change.${action}`, { section, count: count(change.count) });
  const all = names.join(", ") + (change.count > names.length ? ", …" : "");
  return names.length > 20 ? (
    <details>
      <summary>
        <strong>{title}</strong>
      </summary>
      {all}
    </details>
  ) : (
    <div style={{ overflowWrap: "anywhere" }}>
      <strong>{title}</strong>: {all}
    </div>
  );
}

export function ImportPreview({
  filename,
  onDone,
}: {
  filename: string;
  onDone: (report: DataImport) => void;
}) {
  const t = useText();
  const { act, busy } = useAct([]);
  const [addOnly, setAddOnly] = useState(false);
  const run = async (dryRun: boolean) =>
    (await post<DataImport>("data/import", { filename, dry_run: dryRun, add_only: addOnly })).data;
  // The node reads the whole file for a preview, so it is not refreshed.
  const { data, error, isFetching } = useQuery({
    queryKey: ["import-preview", filename, addOnly],
    queryFn: () => run(true),
    gcTime: 0,
    retry: false,
    refetchInterval: false,
    refetchOnWindowFocus: false,
  });
  return (
    <Form
      submit={t("backups.import")}
      busy={busy}
      disabled={!data || isFetching}
      onSubmit={() => act(async () => onDone(await run(false)))}
    >
      <span className="hint">{t("backups.importHelp", { name: filename })}</span>
      <Checkbox
        label={t("backups.addOnly")}
        checked={addOnly}
        onChange={(event) => setAddOnly(event.currentTarget.checked)}
      />
      {isFetching && <Loader size="sm" />}
      {error && <ErrorNote error={error} />}
      {data?.changes.length === 0 && t("backups.noChanges")}
      {data?.changes.map((change) => (
        <Change key={change.action + change.section} change={change} />
      ))}
      {data && <ImportNotes report={data} />}
    </Form>
  );
}
