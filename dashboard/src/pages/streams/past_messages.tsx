// The past messages of a topic or filter in one stream, with a chart if they have numbers.

import { Button, Select } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { count, moment } from "../../format";
import { useText } from "../../i18n";
import { ErrorNote, Loading, Name } from "../../parts/basics";
import { ValueChart } from "../../parts/value_chart";
import { decode, hex } from "../../payload";
import { type PastMessage, usePast } from "./model";

const SPANS = ["1h", "6h", "24h", "7d"] as const;
const LISTED = { first: 10, more: 50 };

function textOf({ payload, payload_encoding }: PastMessage): string {
  if (payload_encoding === "plain") return payload;
  return `0x ${hex(decode(payload.slice(0, 128)))}${payload.length > 128 ? "…" : ""}`;
}

function MessageList({ messages, withTopics }: { messages: PastMessage[]; withTopics: boolean }) {
  const t = useText();
  const [listed, setListed] = useState(LISTED.first);
  return (
    <>
      {messages
        .slice(-listed)
        .reverse()
        .map((one) => (
          <div key={one.ts}>
            <div className="hint">
              {moment(one.ts / 1000)} {withTopics && <Name>{one.topic}</Name>}
            </div>
            <div className="mono" style={{ overflowWrap: "anywhere" }}>
              {textOf(one) || t("tap.emptyPayload")}
            </div>
          </div>
        ))}
      {messages.length > listed && (
        <Button variant="default" onClick={() => setListed(listed + LISTED.more)}>
          {t("streams.older")}
        </Button>
      )}
    </>
  );
}

/** `children` appear between the chart and the list. */
export function PastMessages({
  stream,
  filter,
  children,
}: {
  stream: string;
  filter: string;
  children?: ReactNode;
}) {
  const t = useText();
  const [since, setSince] = useState("-1h");
  const { data, error } = usePast(stream, filter, since);
  const isTopic = !/[+#]/.test(filter);
  const spans = SPANS.map((span) => ({ value: `-${span}`, label: t(`range.${span}`) }));
  return (
    <section className="stack" aria-label={t("streams.history")}>
      <Select
        label={t("streams.historyIn", { name: stream })}
        allowDeselect={false}
        data={[...spans, { value: "earliest", label: t("streams.all") }]}
        value={since}
        onChange={(value) => value && setSince(value)}
      />
      {error ? <ErrorNote error={error} /> : (!data || data.loading) && <Loading />}
      {data && isTopic && <ValueChart label={t("streams.chart")} readings={data.messages} />}
      {children}
      {data && (
        <>
          <span className="hint">
            {t(data.total > data.messages.length ? "streams.newest" : "streams.total", {
              n: count(data.total),
              shown: count(data.messages.length),
            })}
          </span>
          <MessageList messages={data.messages} withTopics={!isTopic} />
        </>
      )}
    </section>
  );
}
