import { Button, Input, Select, Skeleton, TextInput } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useLocation } from "wouter";
import { path, post, put } from "../../api";
import { useServerText, useText } from "../../i18n";
import { ActButton, Card, ErrorNote, Loading, Note, Page, useAct } from "../../parts/basics";
import { Inputs, ParamFields, typedParams } from "../../parts/params";
import { tellFailed } from "../../parts/told";
import { useLeaveGuard } from "../../parts/unsaved";
import { useViewer } from "../../session";
import type { ActionType, Params, Rule, RuleAction, RuleEvent } from "../../types";
import { KEYS, NEW, useFixedList, useResources, useStored } from "./common";
import { groupParams } from "./form_layouts";
import { RuleTest } from "./rule_test";

const SqlEditor = lazy(() => import("./sql_editor"));

/** An action in the editor. A stored one keeps its ID, and with it its secrets and counters. */
type Draft = Pick<RuleAction, "name" | "params"> & Partial<Pick<RuleAction, "id" | "fallbacks">>;

function ActionCard({
  action,
  type,
  onChange,
  onRemove,
}: {
  action: Draft;
  type: ActionType | undefined;
  onChange: (params: Params) => void;
  onRemove: () => void;
}) {
  const t = useText();
  const serverText = useServerText();
  const resources = (useResources().data?.data ?? []).filter((one) => type?.types.includes(one.type));
  const { $resource, ...specs } = type?.params ?? {};
  const fallbacks = action.fallbacks?.map(({ name }) => name).join(", ");
  return (
    <Card
      title={type ? serverText(type.title.en) : action.name}
      hint={type && serverText(type.description.en)}
    >
      <div className="stack">
        {$resource && (
          <Select
            label={t("rules.resource")}
            required
            allowDeselect={false}
            description={resources.length === 0 && t("rules.noResource", { type: type?.types[0] ?? "" })}
            data={resources.map(({ id }) => id)}
            value={String(action.params.$resource ?? "") || null}
            onChange={(id) => onChange({ ...action.params, $resource: id })}
          />
        )}
        {type ? (
          <ParamFields groups={groupParams(action.name, specs)} values={action.params} onChange={onChange} />
        ) : (
          <pre className="code">{JSON.stringify(action.params)}</pre>
        )}
        <div className="row">
          <Button variant="default" size="xs" onClick={onRemove}>
            {t("rules.removeAction")}
          </Button>
          {fallbacks && <span className="hint">{t("rules.fallbacks", { names: fallbacks })}</span>}
        </div>
      </div>
    </Card>
  );
}

function ActionList({
  actions,
  types,
  onChange,
}: {
  actions: Draft[];
  types: ActionType[];
  onChange: (actions: Draft[]) => void;
}) {
  const t = useText();
  const serverText = useServerText();
  return (
    <>
      {actions.map((action, index) => (
        <ActionCard
          // biome-ignore lint/suspicious/noArrayIndexKey: a new action has no ID, and the cards hold no state
          key={index}
          action={action}
          type={types.find(({ name }) => name === action.name)}
          onChange={(params) => onChange(actions.map((one) => (one === action ? { ...one, params } : one)))}
          onRemove={() => onChange(actions.filter((one) => one !== action))}
        />
      ))}
      <Select
        aria-label={t("rules.addAction")}
        placeholder={t("rules.addAction")}
        data={types.map(({ name, title }) => ({ value: name, label: serverText(title.en) }))}
        // As with parameters, the accessible name is the API's.
        renderOption={({ option }) => (
          <span>
            <span aria-hidden>{option.label}</span> <code className="param-key">{option.value}</code>
          </span>
        )}
        value={null}
        onChange={(name) => name && onChange([...actions, { name, params: {} }])}
      />
    </>
  );
}

function RuleForm({
  stored,
  types,
  events,
}: {
  stored: Rule | undefined;
  types: ActionType[];
  events: RuleEvent[];
}) {
  const t = useText();
  const serverText = useServerText();
  const viewer = useViewer();
  const [, navigate] = useLocation();
  const { attempt } = useAct(KEYS);
  const [rule, setRule] = useState({
    id: stored?.id ?? "",
    description: stored?.description ?? "",
    rawsql: stored?.rawsql ?? 'SELECT *\nFROM "t/#"',
    dialect: stored?.dialect ?? 5,
    on_action_failed: stored?.on_action_failed ?? "continue",
  });
  const [actions, setActions] = useState<Draft[]>(stored?.actions ?? []);
  const allowLeaving = useLeaveGuard([rule, actions]);
  const change = (part: Partial<typeof rule>) => setRule((old) => ({ ...old, ...part }));
  const readOnly = viewer || stored?.configured === true;
  const request = ({ id, name, params, fallbacks }: Draft): object => ({
    id,
    name,
    params: typedParams(params, types.find((type) => type.name === name)?.params ?? {}, t),
    fallbacks: fallbacks?.map(request),
  });
  const save = useMutation({
    mutationFn: async () => {
      const body = { ...rule, actions: actions.map(request) };
      await attempt(async () => {
        type Saved = { warnings?: string[] };
        const saved = await (stored
          ? put<Saved>(path("rules", stored.id), body)
          : post<Saved>("rules", body));
        for (const warning of saved.data.warnings ?? [])
          tellFailed(t("rules.savedWithWarning"), warning, t("common.close"));
      });
      allowLeaving();
      navigate("/rules");
    },
    networkMode: "always",
  });
  return (
    <div className="grid-two">
      <form
        onChange={() => save.error && save.reset()}
        onSubmit={(event) => {
          event.preventDefault();
          save.mutate();
        }}
      >
        <Inputs readOnly={readOnly}>
          {stored?.configured && <Note>{t("rules.configured")}</Note>}
          {stored?.problem && <Note tone="bad">{serverText(stored.problem)}</Note>}
          <Card>
            <div className="stack">
              <Input.Wrapper label="SQL" labelElement="div" description={!readOnly && t("rules.sqlHelp")}>
                <Suspense fallback={<Skeleton height={138} />}>
                  <SqlEditor
                    value={rule.rawsql}
                    events={events}
                    readOnly={readOnly}
                    onChange={(rawsql) => {
                      change({ rawsql });
                      if (save.error) save.reset();
                    }}
                  />
                </Suspense>
              </Input.Wrapper>
              <div className="grid-params">
                <TextInput
                  label="ID"
                  placeholder={t("rules.generated")}
                  readOnly={stored !== undefined}
                  value={rule.id}
                  onChange={(event) => change({ id: event.currentTarget.value })}
                />
                <TextInput
                  label={t("rules.description")}
                  value={rule.description}
                  onChange={(event) => change({ description: event.currentTarget.value })}
                />
                <Select
                  label={t("rules.dialect")}
                  allowDeselect={false}
                  data={[
                    { value: "4", label: "EMQ X 4.3" },
                    { value: "5", label: "EMQX 5" },
                  ]}
                  value={String(rule.dialect)}
                  onChange={(value) => change({ dialect: Number(value) })}
                />
                <Select
                  label={t("rules.onFailure")}
                  allowDeselect={false}
                  data={(["continue", "stop"] as const).map((value) => ({
                    value,
                    label: t(`rules.${value}`),
                  }))}
                  value={rule.on_action_failed}
                  onChange={(value) => value && change({ on_action_failed: value })}
                />
              </div>
            </div>
          </Card>
          <ActionList actions={actions} types={types} onChange={setActions} />
          {save.error && <ErrorNote error={save.error} />}
          <ActButton type="submit" loading={save.isPending} style={{ alignSelf: "flex-end" }}>
            {t("common.save")}
          </ActButton>
        </Inputs>
      </form>
      {!viewer && <RuleTest sql={rule.rawsql} dialect={rule.dialect} events={events} />}
    </div>
  );
}

export function RuleEditor({ id }: { id: string }) {
  const t = useText();
  const stored = useStored<Rule>("rules", id);
  const types = useFixedList<ActionType>("actions");
  const events = useFixedList<RuleEvent>("rule_events");
  const error = stored.error ?? types.error ?? events.error;
  return (
    <Page title={id === NEW ? t("rules.new") : id}>
      {types.data && events.data && (stored.data || id === NEW) ? (
        <RuleForm key={id} stored={stored.data?.data} types={types.data.data} events={events.data.data} />
      ) : error ? (
        <ErrorNote error={error} />
      ) : (
        <Loading />
      )}
    </Page>
  );
}
