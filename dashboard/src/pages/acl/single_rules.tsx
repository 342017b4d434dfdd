// Stored ACL rules. The table is not sortable, because its order is the order of evaluation.

import { TextInput } from "@mantine/core";
import { useState } from "react";
import { path, post, remove } from "../../api";
import { useText } from "../../i18n";
import { ConfirmButton, FormButton, Name, Note, useAct } from "../../parts/basics";
import { DataTable } from "../../parts/table";
import type { AclRule } from "../../types";
import {
  ACL_KEYS,
  AclForm,
  Choice,
  fixedIf,
  Heading,
  nameOf,
  Permission,
  type Scope,
  useAcl,
  useNameColumn,
} from "./common";

function useActionNames() {
  const t = useText();
  return { pub: t("acl.publish"), sub: t("acl.subscribe"), pubsub: t("acl.all") };
}

/** Topic and action identify a rule, so only the permission of an existing one can change. */
function RuleForm({ scope, existing, close }: { scope: Scope; existing?: AclRule; close: () => void }) {
  const t = useText();
  const actions = useActionNames();
  const [rule, setRule] = useState<AclRule>(existing ?? { topic: "", action: "pub", access: "allow" });
  const fixed = fixedIf(existing);
  return (
    <AclForm scope={scope} existing={existing} close={close} save={(who) => post("acl", { ...rule, ...who })}>
      <Choice
        label={t("acl.permission")}
        options={{ allow: t("acl.allow"), deny: t("acl.deny") }}
        value={rule.access}
        onChange={(access) => setRule({ ...rule, access })}
      />
      <Choice
        label={t("acl.action")}
        {...fixed}
        options={actions}
        value={rule.action}
        onChange={(action) => setRule({ ...rule, action })}
      />
      <TextInput
        label={t("common.topic")}
        {...fixed}
        value={rule.topic}
        onChange={(event) => setRule({ ...rule, topic: event.currentTarget.value })}
      />
      <Note>{t("acl.replaces")}</Note>
    </AclForm>
  );
}

function RuleActions({ scope, rule }: { scope: Scope; rule: AclRule }) {
  const t = useText();
  const { act } = useAct(ACL_KEYS);
  const target = path("acl", scope, ...(scope === "$all" ? [] : [nameOf(rule)]), "topic", rule.topic);
  return (
    <span className="row actions">
      <FormButton label={t("acl.edit")} size="xs" variant="default">
        {(close) => <RuleForm scope={scope} existing={rule} close={close} />}
      </FormButton>
      <ConfirmButton
        label={t("common.delete")}
        help={t("acl.deleteRule", { topic: rule.topic })}
        onConfirm={() => act(() => remove(target))}
      />
    </span>
  );
}

export function SingleRules({ scope }: { scope: Scope }) {
  const t = useText();
  const actions = useActionNames();
  const name = useNameColumn(scope);
  const list = useAcl<AclRule>("acl", scope);
  return (
    <>
      <Heading of="single" scope={scope} list={list}>
        <FormButton label={t("acl.addRule")}>
          {(close) => <RuleForm scope={scope} close={close} />}
        </FormButton>
      </Heading>
      <DataTable<AclRule>
        label={t("acl.single")}
        rows={list.rows}
        error={list.error}
        meta={list.answer?.meta}
        paging={list.paging}
        rowKey={(row) => JSON.stringify([nameOf(row), row.topic, row.action])}
        columns={[
          ...name,
          { title: t("acl.permission"), cell: (row) => <Permission value={row.access} /> },
          { title: t("acl.action"), cell: (row) => actions[row.action] },
          { title: t("common.topic"), cell: (row) => <Name>{row.topic}</Name> },
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (row) => <RuleActions scope={scope} rule={row} />,
          },
        ]}
      />
    </>
  );
}
