// Diagnostics: traces, delivery explanations, refusals, slow subscribers, topic metrics and the audit log.

import { Button, Select, Tabs, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { download, get, path, post, put, remove } from "../api";
import { bytes, count, moment } from "../format";
import { type TextKey, useServerText, useText } from "../i18n";
import { useHere, useNodeNames } from "../live";
import {
  ActButton,
  Card,
  ConfirmButton,
  DialogAbout,
  ErrorNote,
  Form,
  FormButton,
  Loading,
  Note,
  Page,
  Refresh,
  Tag,
  useAct,
} from "../parts/basics";
import { ClientLink, Mono, NodeLink } from "../parts/links";
import { useList } from "../parts/list";
import { DataTable } from "../parts/table";
import { useViewer } from "../session";
import type { AuditEntry, DeliveryExplanation, SlowSubscription, TopicMetrics, TraceRow } from "../types";
import { AllRefusals } from "./refusals";

const LOG_BYTES = 65536;
const KINDS = ["clientid", "topic", "ip_address"] as const;

function NewTrace({ close }: { close: () => void }) {
  const t = useText();
  const { act, busy } = useAct([["trace"]]);
  const [name, setName] = useState("");
  const [type, setType] = useState<string>("clientid");
  const [value, setValue] = useState("");
  return (
    <Form
      submit={t("common.start")}
      busy={busy}
      disabled={!name || !value}
      onSubmit={async () => {
        if (await act(() => post("trace", { name, type, value }))) close();
      }}
    >
      <TextInput
        label={t("common.name")}
        data-autofocus
        value={name}
        onChange={(event) => setName(event.currentTarget.value)}
      />
      <Select
        label={t("trace.type")}
        data={[
          { value: KINDS[0], label: t("clients.clientid") },
          { value: KINDS[1], label: t("common.topic") },
          { value: KINDS[2], label: t("clients.address") },
        ]}
        allowDeselect={false}
        value={type}
        onChange={(next) => setType(next ?? type)}
      />
      <TextInput
        label={t("trace.value")}
        value={value}
        onChange={(event) => setValue(event.currentTarget.value)}
      />
    </Form>
  );
}

/** The newest lines of one node. */
function LogView({ trace }: { trace: TraceRow }) {
  const t = useText();
  const nodes = Object.keys(trace.log_size).sort();
  const busiest = [...nodes].sort((a, b) => (trace.log_size[b] ?? 0) - (trace.log_size[a] ?? 0))[0];
  const [node, setNode] = useState(busiest ?? "");
  const position = Math.max(0, (trace.log_size[node] ?? 0) - LOG_BYTES);
  const key = ["trace", "log", trace.name, node, position];
  const found = useQuery({
    queryKey: key,
    queryFn: () =>
      get<{ items: string }>(path("trace", trace.name, "log"), {
        node,
        position,
        bytes: 2 * LOG_BYTES,
      }),
  });
  return (
    <div className="stack">
      <div className="fields">
        <Select
          className="grow"
          label={t("common.node")}
          data={nodes}
          allowDeselect={false}
          value={node}
          onChange={(next) => setNode(next ?? node)}
        />
        <Refresh keys={[key]} />
      </div>
      {found.error ? (
        <ErrorNote error={found.error} />
      ) : found.data === undefined ? (
        <Loading />
      ) : (
        <pre className="code" tabIndex={0}>
          {found.data.data.items || t("common.none")}
        </pre>
      )}
    </div>
  );
}

function Traces() {
  const t = useText();
  const { act } = useAct([["trace"]]);
  const found = useQuery({ queryKey: ["trace"], queryFn: () => get<TraceRow[]>("trace") });
  const [shown, setShown] = useState<TraceRow | null>(null);
  return (
    <div className="stack">
      <div className="row">
        <span className="hint">{t("trace.help")}</span>
        <span style={{ flex: 1 }} />
        <Refresh keys={[["trace"]]} />
        {!found.error && (
          <FormButton label={t("trace.start")}>{(close) => <NewTrace close={close} />}</FormButton>
        )}
      </div>
      <DataTable
        label={t("trace.traces")}
        rows={found.data?.data}
        error={found.error}
        meta={found.data?.meta}
        rowKey={(row) => row.name}
        columns={[
          {
            title: t("common.name"),
            sort: (row) => row.name,
            cell: (row) => <strong className="mono">{row.name}</strong>,
          },
          { title: t("trace.type"), sort: (row) => row.type, cell: (row) => <Tag>{row.type}</Tag> },
          {
            title: t("trace.value"),
            sort: (row) => row.value,
            cell: (row) => <Mono>{row.value}</Mono>,
          },
          {
            title: t("common.status"),
            sort: (row) => row.status,
            cell: (row) => (
              <Tag tone={row.status === "running" ? "good" : "plain"} dot>
                {t(`trace.status.${row.status}`)}
              </Tag>
            ),
          },
          { title: t("alarms.since"), sort: (row) => row.start_at, cell: (row) => moment(row.start_at) },
          {
            title: t("trace.lines"),
            kind: "num",
            cell: (row) => bytes(Object.values(row.log_size).reduce((sum, size) => sum + size, 0)),
          },
          {
            title: t("common.actions"),
            kind: "acts",
            cell: (row) => (
              <span className="row actions">
                <Button size="xs" variant="default" onClick={() => setShown(row)}>
                  {t("trace.view")}
                </Button>
                <Button
                  size="xs"
                  variant="default"
                  onClick={() =>
                    act(() => download(path("trace", row.name, "download"), `${row.name}.log`), "")
                  }
                >
                  {t("common.download")}
                </Button>
                {row.status !== "stopped" && (
                  <ActButton
                    size="xs"
                    variant="default"
                    onClick={() => act(() => put(path("trace", row.name, "stop")))}
                  >
                    {t("common.stop")}
                  </ActButton>
                )}
                <ConfirmButton
                  label={t("common.delete")}
                  help={row.name}
                  onConfirm={() => act(() => remove(path("trace", row.name)))}
                />
              </span>
            ),
          },
        ]}
      />
      <DialogAbout
        subject={shown}
        onClose={() => setShown(null)}
        size="xl"
        title={(trace) => t("trace.log", { name: trace.name })}
      >
        {(trace) => <LogView trace={trace} />}
      </DialogAbout>
    </div>
  );
}

function WhyNot() {
  const t = useText();
  const serverText = useServerText();
  const nodes = useNodeNames();
  const here = useHere();
  const [clientid, setClient] = useState("");
  const [topic, setTopic] = useState("");
  const [node, setNode] = useState<string | null>(null);
  const [publisher, setPublisher] = useState("");
  const [found, setFound] = useState<DeliveryExplanation | null>(null);
  const [error, setError] = useState<unknown>(null);
  const [busy, setBusy] = useState(false);
  const ask = async () => {
    setBusy(true);
    setError(null);
    setFound(null);
    try {
      const request = { clientid, topic, publisher, node: publisher ? undefined : (node ?? undefined) };
      setFound((await post<DeliveryExplanation>("trace_explain", request)).data);
    } catch (problem) {
      setError(problem);
    }
    setBusy(false);
  };
  return (
    <div className="stack">
      <span className="hint">{t("trace.whyHelp")}</span>
      <form
        className="card fields"
        onSubmit={(event) => {
          event.preventDefault();
          void ask();
        }}
      >
        <TextInput
          className="grow"
          label={t("clients.clientid")}
          placeholder={t("trace.subscriberHint")}
          value={clientid}
          onChange={(event) => setClient(event.currentTarget.value)}
        />
        <TextInput
          className="grow"
          label={t("common.topic")}
          value={topic}
          onChange={(event) => setTopic(event.currentTarget.value)}
        />
        <TextInput
          className="grow"
          label={t("trace.publisher")}
          placeholder={t("trace.publisherHint")}
          value={publisher}
          onChange={(event) => setPublisher(event.currentTarget.value)}
        />
        <Select
          w={230}
          label={t("topics.publishedOn")}
          clearable
          disabled={publisher !== ""}
          placeholder={publisher ? t("trace.publisherNode") : here}
          data={nodes}
          value={publisher ? null : node}
          onChange={setNode}
        />
        <Button type="submit" loading={busy} disabled={!clientid || !topic}>
          {t("trace.run")}
        </Button>
      </form>
      {error !== null && <ErrorNote error={error} />}
      {found && (
        <Card title={t("trace.verdict")}>
          <div className="stack">
            <Note tone={found.steps.every((step) => step.ok && !step.warning) ? "good" : "warn"}>
              {serverText(found.verdict)}
            </Note>
            {found.steps.map((step, index) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: steps have an order and nothing else
              <div key={index} className="row" style={{ alignItems: "flex-start", flexWrap: "nowrap" }}>
                <Tag tone={!step.ok ? "bad" : step.warning ? "warn" : "good"} dot>
                  {step.step}
                </Tag>
                <span>
                  {serverText(step.text)} <span className="hint mono">{step.node}</span>
                </span>
              </div>
            ))}
          </div>
        </Card>
      )}
    </div>
  );
}

function SlowSubscriptions() {
  const t = useText();
  const keys = [["slow_subscriptions"]];
  const { act } = useAct(keys);
  const found = useQuery({
    queryKey: ["slow_subscriptions"],
    queryFn: () => get<SlowSubscription[]>("slow_subscriptions"),
  });
  return (
    <div className="stack">
      <div className="row" style={{ justifyContent: "flex-end" }}>
        <Refresh keys={keys} />
        <ActButton
          variant="default"
          disabled={!found.data}
          onClick={() => act(() => remove("slow_subscriptions"))}
        >
          {t("common.clear")}
        </ActButton>
      </div>
      <DataTable
        label={t("trace.slow")}
        rows={found.data?.data}
        error={found.error}
        meta={found.data?.meta}
        rowKey={(row) => `${row.node} ${row.clientid} ${row.topic}`}
        columns={[
          {
            title: t("common.client"),
            sort: (row) => row.clientid,
            cell: (row) => <ClientLink id={row.clientid} />,
          },
          {
            title: t("common.topic"),
            sort: (row) => row.topic,
            cell: (row) => <Mono>{row.topic}</Mono>,
          },
          {
            title: t("trace.latency"),
            kind: "num",
            sort: (row) => row.latency_ms,
            cell: (row) => `${count(row.latency_ms)} ms`,
          },
          { title: t("trace.last"), sort: (row) => row.last_update, cell: (row) => moment(row.last_update) },
          { title: t("common.node"), sort: (row) => row.node, cell: (row) => <NodeLink node={row.node} /> },
        ]}
      />
    </div>
  );
}

function CountedTopics() {
  const t = useText();
  const keys = [["topic-metrics"]];
  const { act, busy } = useAct(keys);
  const [topic, setTopic] = useState("");
  const found = useQuery({
    queryKey: ["topic-metrics"],
    queryFn: () => get<TopicMetrics[]>("topic-metrics"),
  });
  const figure = (row: TopicMetrics, name: string) => count(row.metrics[name] ?? Number.NaN);
  const figures: [TextKey, string][] = [
    ["trace.in", "messages.in.count"],
    ["trace.out", "messages.out.count"],
    ["trace.dropped", "messages.dropped.count"],
  ];
  return (
    <div className="stack">
      <form
        className="card fields"
        onSubmit={(event) => {
          event.preventDefault();
          void act(() => post("topic-metrics", { topic }));
        }}
      >
        <TextInput
          className="grow"
          label={t("common.topic")}
          value={topic}
          onChange={(event) => setTopic(event.currentTarget.value)}
        />
        <ActButton type="submit" loading={busy} disabled={!topic || !found.data}>
          {t("trace.addTopic")}
        </ActButton>
        <Refresh keys={keys} />
      </form>
      <DataTable
        label={t("trace.topics")}
        rows={found.data?.data}
        error={found.error}
        meta={found.data?.meta}
        rowKey={(row) => row.topic}
        columns={[
          {
            title: t("common.topic"),
            sort: (row) => row.topic,
            cell: (row) => <Mono>{row.topic}</Mono>,
          },
          ...figures.map(([title, name]) => ({
            title: t(title),
            kind: "num" as const,
            sort: (row: TopicMetrics) => row.metrics[name],
            cell: (row: TopicMetrics) => figure(row, name),
          })),
          {
            title: t("common.actions"),
            kind: "acts" as const,
            cell: (row: TopicMetrics) => (
              <ConfirmButton
                label={t("common.delete")}
                help={row.topic}
                onConfirm={() => act(() => remove(path("topic-metrics", row.topic)))}
              />
            ),
          },
        ]}
      />
    </div>
  );
}

function Audit() {
  const t = useText();
  const list = useList<AuditEntry>("audit", "audit");
  return (
    <div className="stack">
      <div className="row" style={{ justifyContent: "flex-end" }}>
        <Refresh keys={[["audit"]]} />
      </div>
      <DataTable
        label={t("trace.audit")}
        rows={list.rows}
        error={list.error}
        meta={list.answer?.meta}
        paging={list.paging}
        rowKey={(row, index) => `${index} ${row.at} ${row.node}`}
        columns={[
          { title: t("common.at"), sort: (row) => row.at, cell: (row) => moment(row.at) },
          { title: t("trace.who"), sort: (row) => row.who, cell: (row) => <strong>{row.who}</strong> },
          {
            title: t("common.from"),
            sort: (row) => row.from,
            cell: (row) => (
              <span className="mono" style={{ whiteSpace: "normal" }}>
                {row.from}
              </span>
            ),
          },
          { title: t("trace.action"), kind: "wrap", sort: (row) => row.action, cell: (row) => row.action },
          { title: t("trace.detail"), kind: "wrap", sort: (row) => row.detail, cell: (row) => row.detail },
          { title: t("trace.result"), sort: (row) => row.result, cell: (row) => row.result },
          {
            title: t("common.node"),
            sort: (row) => row.node,
            cell: (row) => <span className="mono">{row.node}</span>,
          },
        ]}
      />
    </div>
  );
}

const tabs: { value: string; text: TextKey; panel: () => ReactNode }[] = [
  { value: "traces", text: "trace.traces", panel: Traces },
  { value: "why", text: "trace.why", panel: WhyNot },
  { value: "refusals", text: "refusals.title", panel: AllRefusals },
  { value: "slow", text: "trace.slow", panel: SlowSubscriptions },
  { value: "topics", text: "trace.topics", panel: CountedTopics },
  { value: "audit", text: "trace.audit", panel: Audit },
];

export function Trace() {
  const t = useText();
  const viewer = useViewer();
  return (
    <Page title={t("nav.trace")}>
      <Tabs defaultValue="traces" keepMounted={false}>
        <Tabs.List mb="md">
          {tabs.map(({ value, text }) => (
            <Tabs.Tab key={value} value={value} disabled={viewer && value === "audit"}>
              {t(text)}
            </Tabs.Tab>
          ))}
        </Tabs.List>
        {tabs.map(({ value, panel: Panel }) => (
          <Tabs.Panel key={value} value={value}>
            <Panel />
          </Tabs.Panel>
        ))}
      </Tabs>
    </Page>
  );
}
