// The text of acl_file.

import { Button, Textarea } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { callOwn } from "../../api";
import { useText } from "../../i18n";
import { Card, ErrorNote, Form, Loading } from "../../parts/basics";
import { useLeaveGuard } from "../../parts/unsaved";
import type { ConfigChange } from "../../types";
import { useOutcome } from "../policy/outcome";

const asValue = (text: string) =>
  `base64:${btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(""))}`;

export function AclFile() {
  const t = useText();
  const { data, error } = useQuery({
    queryKey: ["configs", "acl_file"],
    queryFn: () => callOwn<{ rules: string }>("GET", "access/acl_file"),
  });
  const [draft, setDraft] = useState<string | null>(null);
  const { notes, busy, save, test } = useOutcome();
  const rules = draft ?? data?.rules ?? "";
  const isEdited = draft !== null && draft !== data?.rules;
  useLeaveGuard(isEdited);
  if (!data) return error ? <ErrorNote error={error} /> : <Loading />;
  return (
    <Card>
      <Form
        submit={t("common.save")}
        busy={busy}
        disabled={!isEdited}
        onSubmit={() => void save(() => callOwn<ConfigChange[]>("PUT", "access/acl_file", { rules }))}
      >
        <Textarea
          label={t("policy.rules")}
          description={t("policy.rulesHelp")}
          classNames={{ input: "mono" }}
          rows={18}
          resize="vertical"
          spellCheck={false}
          value={rules}
          onChange={(event) => setDraft(event.currentTarget.value)}
        />
        <Button
          variant="default"
          style={{ alignSelf: "flex-start" }}
          disabled={busy}
          onClick={() => void test({ group: "acl_file", changes: { acl_file: asValue(rules) } })}
        >
          {t("policy.test")}
        </Button>
        {notes}
      </Form>
    </Card>
  );
}
