// What single ACL rules and ordered lists share: whom they apply to, and the frame of their forms.

import { Select, TextInput } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { useText } from "../../i18n";
import { ErrorNote, Exact, Form, Tag, useAct } from "../../parts/basics";
import { type List, useList } from "../../parts/list";
import type { Column } from "../../parts/table";

/** As in the API's paths, in the order of evaluation. */
export const SCOPES = ["clientid", "username", "$all"] as const;
export type Scope = (typeof SCOPES)[number];
export const ACL_KEYS = SCOPES.flatMap((scope) => [[`acl/${scope}`], [`acl_lists/${scope}`]]).concat([
  ["review"],
]);

interface Subject {
  clientid?: string;
  username?: string;
}

export const nameOf = (row?: Subject) => row?.clientid ?? row?.username ?? "";
export const subject = (scope: Scope, name: string): Subject => (scope === "$all" ? {} : { [scope]: name });

/** For the inputs that identify an existing entry. Disabled ones would be too pale to read. */
export const fixedIf = (existing: unknown) => (existing ? { readOnly: true, variant: "filled" } : {});

export function useAcl<Row>(route: "acl" | "acl_lists", scope: Scope) {
  return useList<Row>(`${route}/${scope}`, `${route}/${scope}`);
}

export function useNameColumn(scope: Scope): Column<Subject>[] {
  const t = useText();
  if (scope === "$all") return [];
  return [
    {
      title: t(`acl.${scope}`),
      cell: (row) => (
        <strong className="mono">
          <Exact>{nameOf(row)}</Exact>
        </strong>
      ),
    },
  ];
}

export function Permission({ value }: { value: "allow" | "deny" }) {
  const t = useText();
  return <Tag tone={value === "allow" ? "good" : "bad"}>{t(`acl.${value}`)}</Tag>;
}

export function Heading({
  of,
  scope,
  list,
  children,
}: {
  of: "single" | "lists";
  scope: Scope;
  list: List<unknown>;
  children: ReactNode;
}) {
  const t = useText();
  const filter = `_like_${scope}`;
  return (
    <div className="fields">
      <div className="grow">
        <h2 className="card-title">{t(`acl.${of}`)}</h2>
        <span className="hint">{t(`acl.${of}Help`)}</span>
      </div>
      {scope !== "$all" && (
        <TextInput
          aria-label={`${t(`acl.${of}`)}: ${t("acl.search")}`}
          placeholder={t("acl.search")}
          value={list.filters[filter] ?? ""}
          onChange={(event) => list.setFilter(filter, event.currentTarget.value)}
        />
      )}
      {children}
    </div>
  );
}

export function Choice<Value extends string>({
  options,
  onChange,
  ...select
}: {
  label: string;
  value: Value;
  options: Record<Value, string>;
  onChange: (value: Value) => void;
  readOnly?: boolean;
  variant?: string;
  w?: number;
}) {
  const data = Object.entries<string>(options).map(([value, label]) => ({ value, label }));
  return (
    <Select<string>
      {...select}
      allowDeselect={false}
      data={data}
      onChange={(value) => onChange(value as Value)}
    />
  );
}

/** Stays open, with its input, if the broker refuses it. The name of an `existing` entry is fixed. */
export function AclForm({
  scope,
  existing,
  save,
  close,
  children,
}: {
  scope: Scope;
  existing: Subject | undefined;
  save: (subject: Subject) => Promise<unknown>;
  close: () => void;
  children: ReactNode;
}) {
  const t = useText();
  const { attempt, busy } = useAct(ACL_KEYS);
  const [name, setName] = useState(nameOf(existing));
  const [error, setError] = useState<unknown>(null);
  const submit = () => attempt(() => save(subject(scope, name))).then(close, setError);
  return (
    <Form submit={t("common.save")} busy={busy} disabled={scope !== "$all" && name === ""} onSubmit={submit}>
      {scope !== "$all" && (
        <TextInput
          data-autofocus
          label={t(`acl.${scope}`)}
          {...fixedIf(existing)}
          value={name}
          onChange={(event) => setName(event.currentTarget.value)}
        />
      )}
      {children}
      <span className="hint">{t("acl.topicHelp")}</span>
      {error !== null && <ErrorNote error={error} />}
    </Form>
  );
}
