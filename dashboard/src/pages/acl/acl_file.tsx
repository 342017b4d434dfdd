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
import { type AccessPreview, isIncomplete, needsConsent, Preview, requestPreview } from "../policy/preview";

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
  const [asked, setAsked] = useState<{ rules: string; preview: AccessPreview } | null>(null);
  const [isChecking, setChecking] = useState(false);
  const warned = asked?.rules === rules ? asked.preview : null;
  const saveRules = async () => {
    setAsked(null);
    await save(() => callOwn<ConfigChange[]>("PUT", "access/acl_file", { rules }));
  };
  const saveIfHarmless = async () => {
    setChecking(true);
    const preview = await requestPreview(["conf", "acl", "set", rules]);
    setChecking(false);
    if (needsConsent(preview)) setAsked({ rules, preview });
    else await saveRules();
  };
  if (!data) return error ? <ErrorNote error={error} /> : <Loading />;
  return (
    <Card>
      <Form
        submit={warned ? t("policy.saveAnyway") : t("common.save")}
        busy={busy || isChecking}
        disabled={!isEdited}
        onSubmit={() => void (warned ? saveRules() : saveIfHarmless())}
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
        <span className="hint">{t("policy.previewLimit")}</span>
        {warned && <Preview preview={warned} />}
        {warned && isIncomplete(warned) && (
          <Button
            variant="default"
            style={{ alignSelf: "flex-end" }}
            disabled={isChecking}
            onClick={() => void saveIfHarmless()}
          >
            {t("policy.retry")}
          </Button>
        )}
        {notes}
      </Form>
    </Card>
  );
}
