import { TextInput } from "@mantine/core";
import { Link } from "wouter";
import { rulePage } from "../../address";
import { path, remove } from "../../api";
import { count } from "../../format";
import { type TextKey, useServerText, useText } from "../../i18n";
import { ConfirmButton, Page, Refresh, Tag, useAct } from "../../parts/basics";
import { useList } from "../../parts/list";
import { type Column, DataTable } from "../../parts/table";
import type { ActionType, Rule } from "../../types";
import { EnabledSwitch, KEYS, NewButton, useFixedList } from "./common";

function RuleName({ rule }: { rule: Rule }) {
  const t = useText();
  const serverText = useServerText();
  const trouble = rule.problem || rule.metrics.find((node) => node.last_error)?.last_error;
  return (
    <>
      <Link to={rulePage(rule.id)} className="link mono">
        {rule.id}
      </Link>{" "}
      {rule.configured && <Tag>{t("rules.fromFile")}</Tag>}
      {rule.problem && <Tag tone="bad">{t("rules.notRunning")}</Tag>}
      <div className="hint">{rule.description}</div>
      {trouble && <div className="hint">{`${t("sinks.lastError")}: ${serverText(trouble)}`}</div>}
    </>
  );
}

function Lines({ names }: { names: string[] }) {
  return [...new Set(names)].map((name) => (
    <div key={name}>
      <span className="mono">{name}</span>
    </div>
  ));
}

function ActionTitles({ rule }: { rule: Rule }) {
  const serverText = useServerText();
  const types = useFixedList<ActionType>("actions").data?.data;
  return [...new Set(rule.actions.map(({ name }) => name))].map((name) => (
    <div key={name}>{serverText(types?.find((type) => type.name === name)?.title.en ?? name)}</div>
  ));
}

export function Rules() {
  const t = useText();
  const list = useList<Rule>("rules", "rules");
  const { act } = useAct(KEYS);
  const counter = (title: TextKey, byNode: (rule: Rule) => number[]): Column<Rule> => {
    const total = (rule: Rule) => byNode(rule).reduce((a, b) => a + b, 0);
    return { title: t(title), kind: "num", sort: total, cell: (rule) => count(total(rule)) };
  };
  return (
    <Page
      title={t("nav.rules")}
      aside={
        <div className="row">
          <TextInput
            aria-label={t("rules.filter")}
            placeholder={t("rules.filter")}
            value={list.filters._like_id ?? ""}
            onChange={(event) => list.setFilter("_like_id", event.currentTarget.value)}
          />
          <Refresh keys={KEYS} />
          <NewButton page="/rules" label={t("rules.new")} />
        </div>
      }
    >
      <DataTable
        label={t("nav.rules")}
        rows={list.rows}
        error={list.error}
        meta={list.answer?.meta}
        paging={list.paging}
        rowKey={(row) => row.id}
        columns={[
          { title: "ID", kind: "wrap", sort: (row) => row.id, cell: (row) => <RuleName rule={row} /> },
          { title: "FROM", sort: (row) => row.for[0], cell: (row) => <Lines names={row.for} /> },
          { title: t("rules.actions"), cell: (row) => <ActionTitles rule={row} /> },
          counter("rules.matched", (row) => row.metrics.map((node) => node.matched)),
          counter("rules.passed", (row) => row.metrics.map((node) => node.passed)),
          counter("rules.errors", (row) => row.metrics.map((node) => node.exception)),
          counter("rules.actionsFailed", (row) =>
            row.actions.flatMap((action) => action.metrics.map((node) => node.failed)),
          ),
          {
            title: t("users.enabled"),
            sort: (row) => row.enabled,
            cell: (row) => <EnabledSwitch kind="rules" item={row} />,
          },
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (row) => (
              <ConfirmButton
                label={t("common.delete")}
                help={t("rules.deleteHelp", { id: row.id })}
                disabled={row.configured}
                onConfirm={() => act(() => remove(path("rules", row.id)))}
              />
            ),
          },
        ]}
      />
    </Page>
  );
}
