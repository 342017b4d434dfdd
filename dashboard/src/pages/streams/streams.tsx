// The declared streams, with their sizes and limits.

import { TextInput } from "@mantine/core";
import { useState } from "react";
import { callV5, path } from "../../api";
import { bytes, count, moment } from "../../format";
import { useText } from "../../i18n";
import { ConfirmButton, Form, FormButton, Page, Tag, useAct } from "../../parts/basics";
import { Mono } from "../../parts/links";
import { useLoweredLimits } from "../../parts/lowered_limits";
import { DataTable } from "../../parts/table";
import type { Stream } from "../../types";
import { useStreams } from "./model";
import { PastMessages } from "./past_messages";

const FIELDS = [
  "name",
  "topic_filter",
  "data_retention_period",
  "max_shard_message_bytes",
  "max_shard_message_count",
] as const;

/** Only edited fields are sent, so the defaults are the broker's. */
function StreamForm({ stream, done }: { stream?: Stream; done: () => void }) {
  const t = useText();
  const { act, busy } = useAct([["streams"]]);
  const [edits, setEdits] = useState<Partial<Record<(typeof FIELDS)[number], string>>>({});
  const values = { ...stream, ...stream?.limits, ...edits };
  const target = stream ? path("stream", stream.name) : "streams";
  const lowered = useLoweredLimits(target, stream, edits, true);
  const submit = async () => {
    if (!(await lowered.mayProceed())) return;
    const given = Object.fromEntries(Object.entries(edits).filter(([, value]) => stream || value !== ""));
    const { max_shard_message_count, max_shard_message_bytes, ...rest } = given;
    const body = { ...rest, limits: { max_shard_message_count, max_shard_message_bytes } };
    if (await act(() => callV5(stream ? "PUT" : "POST", target, { body }))) done();
  };
  return (
    <Form
      submit={lowered.submitLabel}
      onSubmit={submit}
      busy={busy || lowered.checking}
      disabled={!values.name || !values.topic_filter}
    >
      {FIELDS.map((field) => {
        const identifies = field === "name" || field === "topic_filter";
        return (
          <TextInput
            key={field}
            label={t(`queues.${field}`)}
            value={String(values[field] ?? "")}
            placeholder={identifies || stream ? "" : t("queues.default")}
            disabled={identifies && stream !== undefined}
            onChange={(event) => setEdits({ ...edits, [field]: event.currentTarget.value })}
          />
        );
      })}
      {lowered.notes}
    </Form>
  );
}

function Actions({ stream }: { stream: Stream }) {
  const t = useText();
  const { act } = useAct([["streams"]]);
  const { name } = stream;
  return (
    <div className="row">
      <FormButton variant="default" size="xs" label={t("streams.history")} title={name}>
        {() => <PastMessages stream={name} filter={stream.topic_filter} />}
      </FormButton>
      {!stream.configured && (
        <>
          <FormButton variant="default" size="xs" label={t("queues.edit")}>
            {(close) => <StreamForm stream={stream} done={close} />}
          </FormButton>
          <ConfirmButton
            label={t("common.delete")}
            help={t("streams.deleteHelp", { name })}
            onConfirm={() => act(() => callV5("DELETE", path("stream", name)))}
          />
        </>
      )}
    </div>
  );
}

export function Streams() {
  const t = useText();
  const { data, error } = useStreams();
  return (
    <Page
      title={t("nav.streams")}
      aside={<FormButton label={t("streams.add")}>{(close) => <StreamForm done={close} />}</FormButton>}
    >
      <DataTable
        label={t("nav.streams")}
        rows={data}
        error={error}
        rowKey={(row) => row.name}
        empty={t("streams.empty")}
        columns={[
          {
            title: t("queues.name"),
            sort: (row) => row.name,
            cell: ({ name, stats }) => (
              <>
                <Mono>{name}</Mono> {!stats && <Tag tone="bad">{t("queues.unavailable")}</Tag>}
              </>
            ),
          },
          { title: t("queues.topic_filter"), cell: (row) => <Mono>{row.topic_filter}</Mono> },
          { title: t("queues.messages"), cell: ({ stats }) => stats && count(stats.messages) },
          { title: t("common.size"), cell: ({ stats }) => stats && bytes(stats.bytes) },
          { title: t("streams.readers"), cell: ({ stats }) => stats && count(stats.readers) },
          {
            title: t("queues.oldest"),
            cell: ({ stats }) => (stats?.first_ts ? moment(stats.first_ts / 1000) : ""),
          },
          { title: t("common.actions"), kind: "acts", cell: (row) => <Actions stream={row} /> },
        ]}
      />
    </Page>
  );
}
