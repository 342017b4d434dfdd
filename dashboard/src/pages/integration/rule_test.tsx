// Runs a statement on a sample input as it is typed.

import { Select, Textarea } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { ApiError, call } from "../../api";
import { useServerText, useText } from "../../i18n";
import { Card, ErrorNote, Note } from "../../parts/basics";
import { CODE_INPUT, parseJson } from "../../parts/params";
import type { RuleEvent } from "../../types";
import { eventsOf, PUBLISH_EVENT, sourcesOf, withMatchingTopic } from "./sql_sources";

const NO_MATCH = 404;
const pretty = (value: unknown) => JSON.stringify(value ?? {}, null, 2);

/** The line of the statement that an error names, with a mark below the column. */
function ErrorPosition({ sql, message }: { sql: string; message: string }) {
  const [, line, column] = /line (\d+), column (\d+)/.exec(message) ?? [];
  const text = sql.split("\n")[Number(line) - 1];
  if (text === undefined) return null;
  const characters = [...text.replaceAll("\t", " ")];
  const at = Math.max(0, Number(column) - 1);
  const from = Math.max(0, at - 20);
  return (
    <pre className="code">{`${characters.slice(from, at + 16).join("")}\n${" ".repeat(at - from)}^`}</pre>
  );
}

/** The API's samples have EMQ X's client and user names. */
function sampleOf(event: RuleEvent): string {
  return pretty(event.test_columns).replaceAll("c_emqx", "sensor").replaceAll("u_emqx", "user");
}

interface Sample {
  /** The sources of FROM that the sample was last adapted to. */
  followed: string;
  event: string;
  inputs: Record<string, string>;
}

function following(
  { event, inputs }: Omit<Sample, "followed">,
  sources: string[],
  events: RuleEvent[],
): Sample {
  const selected = eventsOf(sources, events).map((one) => one.event);
  return {
    followed: sources.join("\0"),
    event: selected.includes(event) ? event : (selected[0] ?? event),
    inputs: { ...inputs, [PUBLISH_EVENT]: withMatchingTopic(inputs[PUBLISH_EVENT] ?? "{}", sources) },
  };
}

/** The event and the topic follow each change of FROM. Each event keeps its input, so that no edit is lost. */
function useSample(sql: string, events: RuleEvent[]) {
  const sources = sourcesOf(sql);
  // The first render must already match: the debounced test starts from its value.
  const [sample, setSample] = useState(() => {
    const inputs = Object.fromEntries(events.map((one) => [one.event, sampleOf(one)]));
    return following({ event: PUBLISH_EVENT, inputs }, sources, events);
  });
  if (sources.join("\0") !== sample.followed) setSample(following(sample, sources, events));
  const { event, inputs } = sample;
  return {
    event,
    setEvent: (next: string) => setSample({ ...sample, event: next }),
    input: inputs[event] ?? "",
    setInput: (text: string) => setSample({ ...sample, inputs: { ...inputs, [event]: text } }),
  };
}

export function RuleTest({ sql, dialect, events }: { sql: string; dialect: number; events: RuleEvent[] }) {
  const t = useText();
  const serverText = useServerText();
  const { event, setEvent, input, setInput } = useSample(sql, events);
  const [rawsql] = useDebouncedValue(sql, 300);
  const [context] = useDebouncedValue(input, 300);
  const { data, error } = useQuery({
    queryKey: ["rule_test", rawsql, dialect, context],
    queryFn: async () => {
      const body = { rawsql, dialect, ctx: parseJson(t("rules.input"), context, t) };
      return call<unknown>("POST", "rules", { query: { test: true }, body });
    },
    enabled: rawsql.trim() !== "",
    gcTime: 0,
  });
  return (
    <Card title={t("rules.test")} hint={t("rules.testHelp")}>
      <div className="stack">
        <section className="stack" aria-label={t("rules.result")} aria-live="polite">
          {error instanceof ApiError && error.code === NO_MATCH ? (
            <Note tone="warn">{t("rules.noMatch")}</Note>
          ) : error ? (
            <>
              <ErrorNote error={error} />
              <ErrorPosition sql={rawsql} message={error.message} />
            </>
          ) : (
            <pre className="code" tabIndex={0}>
              {data ? pretty(data.data) : "…"}
            </pre>
          )}
        </section>
        <Select
          label={t("rules.sample")}
          allowDeselect={false}
          data={events.map((one) => ({ value: one.event, label: serverText(one.title.en) }))}
          value={event}
          onChange={(name) => name && setEvent(name)}
        />
        <Textarea
          {...CODE_INPUT}
          label={t("rules.input")}
          autosize
          maxRows={14}
          value={input}
          onChange={(change) => setInput(change.currentTarget.value)}
        />
      </div>
    </Card>
  );
}
