// The form for one ordered ACL list.

import { ActionIcon, Button, Checkbox, Fieldset, TextInput } from "@mantine/core";
import { ArrowDown, ArrowUp, type LucideIcon, X } from "lucide-react";
import { useState } from "react";
import { post, put } from "../../api";
import { type TextKey, useText } from "../../i18n";
import type { AclList, AclListRule } from "../../types";
import { AclForm, Choice, type Scope } from "./common";

const LEVELS = [0, 1, 2];
const BLANK: AclListRule = { permission: "allow", action: "publish", topic: "" };

function RuleFields({ rule, onChange }: { rule: AclListRule; onChange: (rule: AclListRule) => void }) {
  const t = useText();
  const { retain, ...anyRetain } = rule;
  return (
    <>
      <Choice
        w={100}
        label={t("acl.permission")}
        options={{ allow: t("acl.allow"), deny: t("acl.deny") }}
        value={rule.permission}
        onChange={(permission) => onChange({ ...rule, permission })}
      />
      <Choice
        w={200}
        label={t("acl.action")}
        options={{ publish: t("acl.publish"), subscribe: t("acl.subscribe"), all: t("acl.all") }}
        value={rule.action}
        onChange={(action) => onChange({ ...rule, action })}
      />
      <TextInput
        className="grow"
        label={t("common.topic")}
        value={rule.topic}
        onChange={(event) => onChange({ ...rule, topic: event.currentTarget.value })}
      />
      <Checkbox.Group
        label={t("common.qos")}
        value={(rule.qos ?? LEVELS).map(String)}
        onChange={(levels) => onChange({ ...rule, qos: levels.map(Number) })}
      >
        <div className="row" style={{ height: 36, gap: 16 }}>
          {LEVELS.map(String).map((level) => (
            <Checkbox key={level} value={level} label={level} styles={{ label: { paddingLeft: 4 } }} />
          ))}
        </div>
      </Checkbox.Group>
      <Choice<string>
        w={90}
        label={t("acl.retain")}
        options={{ any: t("acl.any"), true: t("common.yes"), false: t("common.no") }}
        value={String(retain ?? "any")}
        onChange={(value) => onChange(value === "any" ? anyRetain : { ...rule, retain: value === "true" })}
      />
    </>
  );
}

function Tool({
  label,
  icon: Icon,
  ...button
}: {
  label: TextKey;
  icon: LucideIcon;
  disabled: boolean;
  onClick: () => void;
}) {
  const t = useText();
  return (
    <ActionIcon {...button} variant="default" size={36} aria-label={t(label)}>
      <Icon size={16} />
    </ActionIcon>
  );
}

export function ListEditor({
  scope,
  existing,
  close,
}: {
  scope: Scope;
  existing?: AclList;
  close: () => void;
}) {
  const t = useText();
  // The IDs keep the focus with a rule while it moves.
  const [rows, setRows] = useState((existing?.rules ?? [BLANK]).map((rule, id) => ({ id, rule })));
  const swap = (at: number) =>
    setRows([...rows.slice(0, at), ...rows.slice(at, at + 2).reverse(), ...rows.slice(at + 2)]);
  const add = () => setRows([...rows, { id: Math.max(0, ...rows.map(({ id }) => id)) + 1, rule: BLANK }]);
  const save = (who: object) =>
    (existing ? put : post)("acl_lists", { ...who, rules: rows.map(({ rule }) => rule) });
  return (
    <AclForm scope={scope} existing={existing} close={close} save={save}>
      {rows.map((row, at) => (
        <Fieldset key={row.id} legend={t("acl.ruleNumber", { n: at + 1 })} className="fields">
          <RuleFields
            rule={row.rule}
            onChange={(rule) => setRows(rows.map((one) => (one === row ? { ...row, rule } : one)))}
          />
          <ActionIcon.Group>
            <Tool label="acl.up" icon={ArrowUp} disabled={at === 0} onClick={() => swap(at - 1)} />
            <Tool
              label="acl.down"
              icon={ArrowDown}
              disabled={at === rows.length - 1}
              onClick={() => swap(at)}
            />
            <Tool
              label="common.delete"
              icon={X}
              disabled={rows.length === 1}
              onClick={() => setRows(rows.filter((one) => one !== row))}
            />
          </ActionIcon.Group>
        </Fieldset>
      ))}
      <Button variant="default" style={{ alignSelf: "flex-start" }} onClick={add}>
        {t("acl.addRule")}
      </Button>
    </AclForm>
  );
}
