// The configured listeners, backends or hook servers, with where their settings come from.

import { TextInput } from "@mantine/core";
import { useState } from "react";
import { callOwn, path } from "../../api";
import { useText } from "../../i18n";
import { ConfirmButton, Form, FormButton, Name, Tag, useAct } from "../../parts/basics";
import { DataTable } from "../../parts/table";
import type { ConfigChange, ConfigRow } from "../../types";
import { GroupForm } from "./group_form";
import {
  type Family,
  type Group,
  groupsOf,
  inDefaultZone,
  POLICY_KEYS,
  useSettings,
  type Values,
} from "./groups";
import { useOutcome } from "./outcome";

function OrderForm({ all, close }: { all: ConfigRow[]; close: () => void }) {
  const t = useText();
  const [changes, setChanges] = useState<Values>({});
  const { notes, busy, save } = useOutcome();
  return (
    <Form
      submit={t("common.save")}
      busy={busy}
      disabled={Object.keys(changes).length === 0}
      onSubmit={() => void save(() => callOwn<ConfigChange[]>("POST", "configs/apply", { changes }), close)}
    >
      <span className="hint">{t("policy.orderHelp")}</span>
      {["auth_order", "acl_order"]
        .flatMap((key) => inDefaultZone(all, key) ?? [])
        .map(({ key, value }) => (
          <TextInput
            key={key}
            label={key}
            value={changes[key] ?? value}
            onChange={(event) => setChanges({ ...changes, [key]: event.currentTarget.value })}
          />
        ))}
      {notes}
    </Form>
  );
}

function Actions({ family, all, group }: { family: Family; all: ConfigRow[]; group: Group }) {
  const t = useText();
  const { act } = useAct(POLICY_KEYS);
  const changes = { [`${group.name}.enable`]: String(!group.enabled) };
  const loss = t(`policy.loss.${family}`, { group: group.name });
  return (
    <span className="row actions">
      <FormButton size="xs" variant="default" dialogSize="lg" label={t("settings.change")} title={group.name}>
        {(close) => <GroupForm family={family} all={all} existing={group} close={close} />}
      </FormButton>
      <ConfirmButton
        label={t(group.enabled ? "policy.disable" : "policy.enable")}
        help={group.enabled ? loss : t("policy.enableHelp", { group: group.name })}
        onConfirm={() => act(() => callOwn("POST", "configs/apply", { changes }))}
      />
      <ConfirmButton
        label={t("common.delete")}
        help={`${loss} ${t("policy.deleteHelp")}`}
        onConfirm={() => act(() => callOwn("DELETE", path("configs", group.name)))}
      />
    </span>
  );
}

export function GroupList({ family }: { family: Family }) {
  const t = useText();
  const { data, error } = useSettings();
  const all = data?.data ?? [];
  const sources = ({ rows }: Group) =>
    rows.map(({ source, overrides }) =>
      overrides ? t("policy.overrides", { source, line: overrides }) : source.replace(/:\d+$/, ""),
    );
  return (
    <section className="stack" style={{ gap: 8 }}>
      <div className="row">
        <h2 className="card-title grow">{t(`policy.list.${family}`)}</h2>
        {family === "backend" && (
          <FormButton size="xs" variant="default" disabled={!data} label={t("policy.order")}>
            {(close) => <OrderForm all={all} close={close} />}
          </FormButton>
        )}
        <FormButton size="xs" dialogSize="lg" disabled={!data} label={t(`policy.add.${family}`)}>
          {(close) => <GroupForm family={family} all={all} close={close} />}
        </FormButton>
      </div>
      <DataTable
        label={t(`policy.list.${family}`)}
        rows={data && groupsOf(family, all)}
        error={error}
        rowKey={(group) => group.name}
        columns={[
          { title: t("common.name"), cell: (group) => <Name>{group.name}</Name> },
          {
            title: t("common.status"),
            cell: ({ enabled }) => (
              <Tag tone={enabled ? "good" : "plain"}>{t(enabled ? "policy.enabled" : "policy.disabled")}</Tag>
            ),
          },
          {
            title: t("settings.source"),
            kind: "wrap",
            cell: (group) => <span className="hint">{[...new Set(sources(group))].join(", ")}</span>,
          },
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (group) => <Actions family={family} all={all} group={group} />,
          },
        ]}
      />
    </section>
  );
}
