import { Select, TextInput } from "@mantine/core";
import { useState } from "react";
import { callV5, path } from "../../api";
import { useText } from "../../i18n";
import { Form, useAct } from "../../parts/basics";
import { useLoweredLimits } from "../../parts/lowered_limits";
import type { Queue } from "../../types";

const MAIN = ["name", "topic_filter", "dispatch_strategy", "max_shard_message_bytes", "overflow"] as const;
const ADVANCED = [
  "ack_timeout",
  "max_deliveries",
  "clean_returns",
  "dead_letter_overflow",
  "redispatch_interval",
  "data_retention_period",
  "max_shard_message_count",
] as const;
type Field = (typeof MAIN | typeof ADVANCED)[number];

const CHOICES: Partial<Record<Field, string[]>> = {
  dispatch_strategy: ["random", "round_robin", "least_inflight", "hash_clientid", "hash_topic"],
  overflow: ["refuse", "drop_oldest"],
  dead_letter_overflow: ["drop_oldest", "refuse"],
};

/** Declares a queue, or changes `queue`. Only edited fields are sent, so the defaults are the broker's. */
export function QueueForm({ queue, done }: { queue?: Queue; done: () => void }) {
  const t = useText();
  const { act, busy } = useAct([["queues"]]);
  const [edits, setEdits] = useState<Partial<Record<Field, string>>>({});
  const values = { ...queue, ...queue?.limits, ...edits };
  const target = queue ? path("queue", queue.name) : "queues";
  const lowered = useLoweredLimits(target, queue, edits, values.overflow === "drop_oldest");
  const submit = async () => {
    if (!(await lowered.mayProceed())) return;
    const given = Object.fromEntries(Object.entries(edits).filter(([, value]) => queue || value !== ""));
    const { max_shard_message_count, max_shard_message_bytes, ...rest } = given;
    const body = { ...rest, limits: { max_shard_message_count, max_shard_message_bytes } };
    if (await act(() => callV5(queue ? "PUT" : "POST", target, { body }))) done();
  };
  const inputOf = (field: Field) => {
    const identifies = field === "name" || field === "topic_filter";
    const set = (value: string | null) => setEdits({ ...edits, [field]: value ?? "" });
    const input = {
      label: t(`queues.${field}`),
      value: String(values[field] ?? ""),
      placeholder: identifies || queue ? "" : t("queues.default"),
      disabled: identifies && queue !== undefined,
    };
    const choices = CHOICES[field];
    return choices ? (
      <Select key={field} {...input} data={choices} allowDeselect={false} onChange={set} />
    ) : (
      <TextInput key={field} {...input} onChange={(event) => set(event.currentTarget.value)} />
    );
  };
  return (
    <Form
      submit={lowered.submitLabel}
      onSubmit={submit}
      busy={busy || lowered.checking}
      disabled={!values.name || !values.topic_filter}
    >
      {MAIN.map(inputOf)}
      <details className="folded">
        <summary>{t("params.advanced")}</summary>
        <div className="stack">{ADVANCED.map(inputOf)}</div>
      </details>
      {lowered.notes}
    </Form>
  );
}
