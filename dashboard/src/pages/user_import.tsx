// Imports MQTT users from a file. The broker gets its bytes unchanged, and detects encoding and format.

import { Checkbox, FileInput, TextInput } from "@mantine/core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { Upload } from "lucide-react";
import { useState } from "react";
import { ApiError, post } from "../api";
import { useServerText, useText } from "../i18n";
import { ErrorNote, Form, Note } from "../parts/basics";
import type { UserFileReport } from "../types";

function base64(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(",")[1] ?? "");
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(file);
  });
}

function Report({ report: { remark, ...counts } }: { report: UserFileReport }) {
  const t = useText();
  const serverText = useServerText();
  return (
    <Note tone={remark ? "warn" : "good"}>
      {t("import.report", counts)} {serverText(remark)}
    </Note>
  );
}

function Failure({ error }: { error: Error }) {
  const t = useText();
  const tooLarge = error instanceof ApiError && error.status === 413;
  return tooLarge ? <Note tone="bad">{t("import.tooLarge")}</Note> : <ErrorNote error={error} />;
}

/** `target` is the route of the users, and the key of their query. */
export function UserImport({ target }: { target: string }) {
  const t = useText();
  const queries = useQueryClient();
  const [file, setFile] = useState<File | null>(null);
  const [hashed, setHashed] = useState(false);
  const [format, setFormat] = useState("");
  const [overwrite, setOverwrite] = useState(false);
  const upload = useMutation({
    networkMode: "always",
    mutationFn: async (chosen: File) => {
      if (chosen.size === 0) throw new Error(t("import.empty"));
      const hashes = hashed ? { type: "hash", hash_format: format } : {};
      return post<UserFileReport>(`${target}/import`, { file: await base64(chosen), overwrite, ...hashes });
    },
    onSettled: () => {
      // A browser cannot read a file again once it was corrected on disk; it must be chosen again.
      setFile(null);
      void queries.invalidateQueries({ queryKey: [target] });
    },
  });
  return (
    <Form
      submit={t("import.title")}
      busy={upload.isPending}
      disabled={!file}
      onSubmit={() => file && upload.mutate(file)}
    >
      <FileInput
        label={t("import.file")}
        description={t("import.fields", { fields: hashed ? "password_hash, salt" : "password" })}
        leftSection={<Upload size={15} aria-hidden />}
        leftSectionPointerEvents="none"
        accept=".csv,.tsv,.txt,.json"
        value={file}
        onChange={setFile}
      />
      <Checkbox label={t("import.hashed")} checked={hashed} onChange={() => setHashed(!hashed)} />
      {hashed && (
        <TextInput
          label={t("import.format")}
          description={t("import.formatHelp")}
          value={format}
          onChange={(event) => setFormat(event.currentTarget.value)}
        />
      )}
      <Checkbox label={t("import.overwrite")} checked={overwrite} onChange={() => setOverwrite(!overwrite)} />
      {upload.error && <Failure error={upload.error} />}
      {upload.data && <Report report={upload.data.data} />}
    </Form>
  );
}
