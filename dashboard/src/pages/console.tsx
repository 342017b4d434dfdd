// Subscribing and publishing with the dashboard's login, which needs no listener and no MQTT credentials.

import { Button, Checkbox, Select, Textarea, TextInput } from "@mantine/core";
import { useRef, useState } from "react";
import { post } from "../api";
import { clock } from "../format";
import { useText } from "../i18n";
import { ActButton, Card, ErrorNote, Note, Tag, useAct } from "../parts/basics";
import { TapNotes } from "../parts/tap_notes";
import { payloadText } from "../payload";
import { type Message, useRetained, useTap } from "../tap";

const MESSAGES_MAX = 200;
const RETAINED_MAX = 100;

function Received({ filter }: { filter: string }) {
  const t = useText();
  const [messages, setMessages] = useState<(Message & { id: number })[]>([]);
  const lastId = useRef(0);
  const add = (batch: Message[], place: "newest" | "oldest") => {
    const added = batch
      .slice(-MESSAGES_MAX)
      .map((message) => ({ ...message, id: ++lastId.current }))
      .reverse();
    setMessages((old) =>
      (place === "newest" ? [...added, ...old] : [...old, ...added]).slice(0, MESSAGES_MAX),
    );
  };
  const status = useTap(filter, "message", (batch) => add(batch, "newest"));
  const retained = useRetained(filter, status, RETAINED_MAX, (batch) => add(batch, "oldest"));
  if (!status.open) return <TapNotes status={status} />;
  return (
    <>
      <TapNotes status={status} />
      {!!retained.error && <ErrorNote error={retained.error} />}
      {retained.state === "truncated" && <Note>{t("tools.moreRetained", { n: RETAINED_MAX })}</Note>}
      <div className="row">
        <span className="hint">{t("tools.filters")}</span>
        <Tag tone="accent">{filter}</Tag>
        <Button ml="auto" size="xs" variant="subtle" onClick={() => setMessages([])}>
          {t("tools.clear")}
        </Button>
      </div>
      <div className="code" role="log" aria-label={t("tools.messages")} tabIndex={0}>
        {messages.length === 0 && <span className="hint">{t("tools.empty")}</span>}
        {messages.map((message) => (
          <div key={message.id} style={{ marginBottom: 8 }}>
            <b>{message.topic}</b>{" "}
            <span className="hint">
              {[
                message.at && clock(message.at),
                `QoS ${message.qos}`,
                message.retain && t("nav.retained"),
                message.from_clientid,
              ]
                .filter(Boolean)
                .join(" · ")}
            </span>
            <div>{payloadText(message, t)}</div>
          </div>
        ))}
      </div>
    </>
  );
}

function Subscribe() {
  const t = useText();
  const [typed, setTyped] = useState("testtopic/#");
  const [filter, setFilter] = useState("");
  const unchanged = filter !== "" && typed === filter;
  return (
    <Card title={t("tools.subscribe")}>
      <div className="stack">
        <form
          className="fields"
          onSubmit={(event) => {
            event.preventDefault();
            setFilter(unchanged ? "" : typed);
          }}
        >
          <TextInput
            className="grow"
            label={t("subs.filter")}
            value={typed}
            onChange={(event) => setTyped(event.currentTarget.value)}
          />
          <Button type="submit" variant={unchanged ? "default" : "filled"} disabled={!typed}>
            {t(unchanged ? "common.stop" : "tools.subscribe")}
          </Button>
        </form>
        {filter && <Received key={filter} filter={filter} />}
      </div>
    </Card>
  );
}

function Publish() {
  const t = useText();
  const { act, busy } = useAct([["retained"]]);
  const [message, setMessage] = useState({
    topic: "testtopic/1",
    payload: '{"hello": "world"}',
    qos: 0,
    retain: false,
  });
  const change = (part: Partial<typeof message>) => setMessage({ ...message, ...part });
  return (
    <Card title={t("tools.publish")}>
      <form
        className="stack"
        onSubmit={(event) => {
          event.preventDefault();
          void act(() => post("mqtt/publish", message), t("tools.published"));
        }}
      >
        <div className="fields">
          <TextInput
            className="grow"
            label={t("common.topic")}
            value={message.topic}
            onChange={(event) => change({ topic: event.currentTarget.value })}
          />
          <Select
            w={70}
            label={t("common.qos")}
            data={["0", "1", "2"]}
            allowDeselect={false}
            value={String(message.qos)}
            onChange={(qos) => change({ qos: Number(qos) })}
          />
        </div>
        <Textarea
          label={t("common.payload")}
          autosize
          minRows={2}
          maxRows={8}
          value={message.payload}
          onChange={(event) => change({ payload: event.currentTarget.value })}
        />
        <div className="row" style={{ justifyContent: "space-between" }}>
          <Checkbox
            label={t("tools.retain")}
            checked={message.retain}
            onChange={(event) => change({ retain: event.currentTarget.checked })}
          />
          <ActButton type="submit" loading={busy} disabled={!message.topic}>
            {t("tools.publish")}
          </ActButton>
        </div>
      </form>
    </Card>
  );
}

export function Console() {
  const t = useText();
  return (
    <>
      <span className="hint">{t("tools.consoleHelp")}</span>
      <div className="grid-two">
        <Subscribe />
        <Publish />
      </div>
    </>
  );
}
