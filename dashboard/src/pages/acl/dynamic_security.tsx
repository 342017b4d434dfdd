// The clients, groups and roles of mosquitto's dynamic security; read-only.

import { TextInput, Title } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { callOwn } from "../../api";
import { given } from "../../format";
import { useText } from "../../i18n";
import { Note, Tag } from "../../parts/basics";
import { Mono } from "../../parts/links";
import { useList } from "../../parts/list";
import { type Column, DataTable } from "../../parts/table";
import type { Dynsec, DynsecClient, DynsecGroup, DynsecLink, DynsecRole } from "../../types";

/** Undefined unless the cluster uses dynamic security. */
export function useDynsec() {
  const state = useQuery({ queryKey: ["dynsec"], queryFn: () => callOwn<Dynsec>("GET", "dynsec") }).data;
  return state && (state.enabled || state.clients > 0) ? state : undefined;
}

function links(list: DynsecLink[]) {
  const text = (link: DynsecLink) =>
    `${link.rolename ?? link.groupname}${link.priority === undefined ? "" : ` (${link.priority})`}`;
  return given(list.map(text).join(", "));
}

function Entries<Row extends { textname?: string; textdescription?: string; disabled?: boolean }>({
  kind,
  name,
  columns,
}: {
  kind: "clients" | "groups" | "roles";
  name: (row: Row) => string;
  columns: Column<Row>[];
}) {
  const t = useText();
  const list = useList<Row>(`dynsec.${kind}`, `meshmq/dynsec/${kind}`);
  return (
    <section className="stack">
      <div className="row">
        <Title order={2} size="h4">
          {t(`dynsec.${kind}`)}
        </Title>
        <TextInput
          aria-label={`${t(`dynsec.${kind}`)}: ${t("dynsec.search")}`}
          placeholder={t("dynsec.search")}
          value={list.filters.like_name ?? ""}
          onChange={(event) => list.setFilter("like_name", event.currentTarget.value)}
        />
      </div>
      <DataTable
        label={t(`dynsec.${kind}`)}
        rows={list.rows}
        error={list.error}
        meta={list.answer?.meta}
        paging={list.paging}
        rowKey={name}
        columns={[
          {
            title: t("dynsec.name"),
            cell: (row) => (
              <>
                <Mono>{name(row)}</Mono> {row.disabled && <Tag>{t("dynsec.disabled")}</Tag>}
              </>
            ),
          },
          ...columns,
          {
            title: t("dynsec.description"),
            kind: "wrap",
            cell: (row) => given([row.textname, row.textdescription].filter(Boolean).join(": ")),
          },
        ]}
      />
    </section>
  );
}

function RoleAcls({ role }: { role: DynsecRole }) {
  const t = useText();
  const lines = role.acls.map(
    (acl) => `${t(acl.allow ? "dynsec.allow" : "dynsec.deny")} ${acl.acltype} ${acl.topic}`,
  );
  if (role.allowwildcardsubs === false) lines.unshift(t("dynsec.noWildcards"));
  return [...new Set(lines)].map((line) => <div key={line}>{line}</div>);
}

export const DYNSEC_KEYS = [["dynsec"], ["dynsec.clients"], ["dynsec.groups"], ["dynsec.roles"]];

export function DynamicSecurity({ state }: { state: Dynsec }) {
  const t = useText();
  const allowed = Object.entries(state.defaults).flatMap(([name, allow]) => (allow ? [name] : []));
  return (
    <div className="stack">
      <Note>
        {t(state.enabled ? "dynsec.help" : "dynsec.off")}{" "}
        {t("dynsec.defaults", { allowed: given(allowed.join(", ")), group: given(state.anonymous_group) })}
      </Note>
      <Entries<DynsecClient>
        kind="clients"
        name={(row) => row.username}
        columns={[
          { title: t("dynsec.clientid"), cell: (row) => given(row.clientid ?? "") },
          { title: t("dynsec.roles"), kind: "wrap", cell: (row) => links(row.roles) },
          { title: t("dynsec.groups"), kind: "wrap", cell: (row) => links(row.groups) },
        ]}
      />
      <Entries<DynsecGroup>
        kind="groups"
        name={(row) => row.groupname}
        columns={[
          { title: t("dynsec.members"), cell: (row) => row.members },
          { title: t("dynsec.roles"), kind: "wrap", cell: (row) => links(row.roles) },
        ]}
      />
      <Entries<DynsecRole>
        kind="roles"
        name={(row) => row.rolename}
        columns={[{ title: t("dynsec.acls"), kind: "wrap", cell: (row) => <RoleAcls role={row} /> }]}
      />
    </div>
  );
}
