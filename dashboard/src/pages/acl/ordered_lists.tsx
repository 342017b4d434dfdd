// The table of ordered ACL lists.

import { put } from "../../api";
import { useText } from "../../i18n";
import { ConfirmButton, FormButton, Name, Tag, useAct } from "../../parts/basics";
import { DataTable } from "../../parts/table";
import type { AclList, AclListRule } from "../../types";
import { ACL_KEYS, Heading, nameOf, Permission, type Scope, useAcl, useNameColumn } from "./common";
import { ListEditor } from "./list_editor";

const EDITOR_WIDTH = "1060px";

function Rules({ rules }: { rules: AclListRule[] }) {
  const t = useText();
  return (
    <ol style={{ margin: 0, paddingLeft: 24, lineHeight: 2 }}>
      {rules.map((rule, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a rule is identified by its position
        <li key={at}>
          <Permission value={rule.permission} /> {t(`acl.${rule.action}`)} <Name>{rule.topic}</Name>{" "}
          {rule.qos && <Tag>QoS {rule.qos.join(", ")}</Tag>}{" "}
          {rule.retain !== undefined && (
            <Tag>
              {t("acl.retain")}: {t(rule.retain ? "common.yes" : "common.no")}
            </Tag>
          )}
        </li>
      ))}
    </ol>
  );
}

function ListActions({ scope, list }: { scope: Scope; list: AclList }) {
  const t = useText();
  const { act } = useAct(ACL_KEYS);
  return (
    <span className="row actions">
      <FormButton label={t("acl.edit")} size="xs" variant="default" dialogSize={EDITOR_WIDTH}>
        {(close) => <ListEditor scope={scope} existing={list} close={close} />}
      </FormButton>
      <ConfirmButton
        label={t("common.delete")}
        help={t("acl.deleteList")}
        onConfirm={() => act(() => put("acl_lists", { ...list, rules: [] }))}
      />
    </span>
  );
}

export function OrderedLists({ scope }: { scope: Scope }) {
  const t = useText();
  const name = useNameColumn(scope);
  const list = useAcl<AclList>("acl_lists", scope);
  return (
    <>
      <Heading of="lists" scope={scope} list={list}>
        <FormButton
          label={t("acl.addList")}
          dialogSize={EDITOR_WIDTH}
          disabled={scope === "$all" && list.rows?.length !== 0}
        >
          {(close) => <ListEditor scope={scope} close={close} />}
        </FormButton>
      </Heading>
      <DataTable<AclList>
        label={t("acl.lists")}
        rows={list.rows}
        error={list.error}
        meta={list.answer?.meta}
        paging={list.paging}
        rowKey={nameOf}
        columns={[
          ...name,
          { title: t("acl.rules"), kind: "wrap", cell: (row) => <Rules rules={row.rules} /> },
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (row) => <ListActions scope={scope} list={row} />,
          },
        ]}
      />
    </>
  );
}
