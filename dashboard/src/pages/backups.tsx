// The age of the last full backup, and the exports on the node that serves this page.

import { Button, FileButton } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { get, path, post, remove, save } from "../api";
import { bytes, count, duration } from "../format";
import { useText } from "../i18n";
import { Card, ConfirmButton, FormButton, Note, Page, Pairs, useAct } from "../parts/basics";
import { DataTable } from "../parts/table";
import type { DataImport, ExportedFile } from "../types";
import { useCheckup } from "./findings";
import { ImportNotes, ImportPreview } from "./import_preview";

function Report({ filename, report }: { filename: string; report: DataImport }) {
  const t = useText();
  return (
    <Card title={t("backups.report", { name: filename })}>
      <div className="stack">
        <Pairs items={Object.entries(report.imported).map(([section, rows]) => [section, count(rows)])} />
        <ImportNotes report={report} />
      </div>
    </Card>
  );
}

function LastBackup() {
  const t = useText();
  const { data } = useCheckup();
  if (!data) return null;
  if (data.last_backup_age === undefined) return <Note tone="warn">{t("backups.never")}</Note>;
  const text = t("backups.age", { age: duration(data.last_backup_age) });
  return data.findings.some(({ id }) => id === "backup_overdue") ? (
    <Note tone="warn">{text}</Note>
  ) : (
    <span>{text}</span>
  );
}

export function Backups() {
  const t = useText();
  const { act, busy } = useAct([["backups"]]);
  const [taken, setTaken] = useState<{ filename: string; report: DataImport } | null>(null);
  const found = useQuery({ queryKey: ["backups"], queryFn: () => get<ExportedFile[]>("data/export") });
  const parsed = async (file: File): Promise<unknown> => {
    try {
      return JSON.parse(await file.text());
    } catch {
      throw new Error(t("backups.noJson", { name: file.name }));
    }
  };
  const upload = (file: File | null) =>
    file && act(async () => post("data/file", { filename: file.name, file: await parsed(file) }));
  const download = (filename: string) =>
    act(async () => {
      const { data } = await get<{ file: unknown }>(path("data", "file", filename));
      save(new Blob([JSON.stringify(data.file)], { type: "application/json" }), filename);
    });
  return (
    <Page title={t("nav.backups")}>
      <Card title={t("backups.full")}>
        <div className="stack">
          <LastBackup />
          <span className="hint">{t("backups.fullHelp")}</span>
          <pre className="code">sudo meshmq_ctl data backup meshmq-backup</pre>
        </div>
      </Card>
      <div className="row">
        <h2 className="card-title" style={{ flex: 1 }}>
          {t("backups.exports")}
        </h2>
        <FileButton accept="application/json,.json" onChange={(file) => void upload(file)}>
          {(props) => (
            <Button variant="default" {...props}>
              {t("backups.upload")}
            </Button>
          )}
        </FileButton>
        <Button loading={busy} onClick={() => act(() => post("data/export"))}>
          {t("backups.write")}
        </Button>
      </div>
      <span className="hint">{t("backups.help")}</span>
      {taken && <Report {...taken} />}
      <DataTable
        label={t("backups.exports")}
        rows={found.data?.data}
        error={found.error}
        rowKey={(row) => row.filename}
        columns={[
          {
            title: t("common.name"),
            sort: (row) => row.filename,
            cell: (row) => <span className="mono">{row.filename}</span>,
          },
          { title: t("common.size"), kind: "num", sort: (row) => row.size, cell: (row) => bytes(row.size) },
          { title: t("common.at"), sort: (row) => row.created_at, cell: (row) => row.created_at },
          {
            title: t("common.node"),
            sort: (row) => row.node,
            cell: (row) => <span className="mono">{row.node}</span>,
          },
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (row) => (
              <span className="row actions">
                <Button size="xs" variant="default" onClick={() => void download(row.filename)}>
                  {t("common.download")}
                </Button>
                <FormButton label={t("backups.import")} variant="default" size="xs" dialogSize="lg">
                  {(close) => (
                    <ImportPreview
                      filename={row.filename}
                      onDone={(report) => {
                        setTaken({ filename: row.filename, report });
                        close();
                      }}
                    />
                  )}
                </FormButton>
                <ConfirmButton
                  label={t("common.delete")}
                  help={t("backups.deleteHelp", { name: row.filename })}
                  onConfirm={() => act(() => remove(path("data", "file", row.filename)))}
                />
              </span>
            ),
          },
        ]}
      />
    </Page>
  );
}
