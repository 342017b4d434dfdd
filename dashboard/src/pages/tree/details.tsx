// The selected topic or branch: its figures, its last message, and its values since it was selected.

import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { clientPage } from "../../address";
import { get, path } from "../../api";
import { bytes, clock, compact, count, moment } from "../../format";
import { useText } from "../../i18n";
import { Card, Name, Pairs } from "../../parts/basics";
import { ValueChart } from "../../parts/value_chart";
import { indented, isTruncated, numbersIn, payloadText } from "../../payload";
import type { Message } from "../../tap";
import type { RetainedMessage } from "../../types";
import { PastMessages } from "../streams/past_messages";
import { KeepHistory, useStreamOf } from "../streams/topic_history";
import type { TopicTree } from "./model";

const LISTED_MAX = 8;
const FETCHED_BYTES_MAX = 65_536;

function LastMessage({ message }: { message: Message }) {
  const t = useText();
  const { topic, at, from_clientid: client, payload_size: size } = message;
  const preview = at === undefined && isTruncated(message) && size <= FETCHED_BYTES_MAX;
  const whole = useQuery({
    queryKey: ["retained", "one", topic],
    queryFn: () => get<RetainedMessage>(path("retained", topic)),
    enabled: preview,
  });
  const publisher = (
    <Link to={clientPage(client)} className="link mono">
      {client}
    </Link>
  );
  return (
    <>
      <pre className="code" tabIndex={0}>
        {indented(payloadText((preview && whole.data?.data) || message, t))}
      </pre>
      <Pairs
        items={[
          [t("common.at"), at === undefined ? t("tree.earlier") : moment(at)],
          [t("common.from"), client ? publisher : "–"],
          [t("common.size"), bytes(size)],
          [t("common.qos"), message.qos],
          [t("tools.retain"), t(message.retain ? "common.yes" : "common.no")],
        ]}
      />
    </>
  );
}

/** The values since the topic was selected: a chart above `children`, and a list of other values below. */
function RecentMessages({ messages, children }: { messages: Message[]; children: ReactNode }) {
  const t = useText();
  const live = messages
    .flatMap((one) => (one.at ? [{ at: one.at, text: payloadText(one, t) }] : []))
    .sort((a, b) => a.at - b.at);
  const label = t("tree.history");
  const readings = live.map(({ at, text }) => ({ seconds: at / 1000, numbers: numbersIn(text) }));
  const newest = live.slice(-LISTED_MAX).reverse();
  return (
    <>
      {live.length > 1 && <ValueChart label={label} readings={readings} />}
      {children}
      {live.length > 1 && !readings.every(({ numbers }) => numbers.has("")) && (
        <>
          <h3 className="card-title">{label}</h3>
          <Pairs items={newest.map(({ at, text }) => [clock(at), text.slice(0, 200)])} />
        </>
      )}
    </>
  );
}

export function Details({
  tree,
  filter,
  watch,
}: {
  tree: TopicTree;
  filter: string;
  watch: (filter: string) => void;
}) {
  const t = useText();
  const node = tree.selected ?? tree.root;
  const branch = tree.selected ? `${node.topic}/#` : filter;
  const shown = node.last ? node.topic : branch;
  const { stream, canKeep } = useStreamOf(shown);
  const present = (
    <>
      {node.last && <LastMessage message={node.last} />}
      <Pairs
        items={[
          [t("tree.messages"), count(node.messages)],
          [t("tree.rate"), `${compact(tree.rate(node))}/s`],
        ]}
      />
      {tree.selected ? (
        <Button variant="default" onClick={() => watch(branch)}>
          {t("tree.narrow")}
        </Button>
      ) : (
        <span className="hint">{t("tree.select")}</span>
      )}
    </>
  );
  return (
    <Card title={tree.selected ? <Name>{node.topic || t("tree.emptyLevel")}</Name> : t("tree.all")}>
      <div className="stack" key={node.topic}>
        {stream ? (
          <PastMessages stream={stream.name} filter={shown}>
            {present}
          </PastMessages>
        ) : (
          <RecentMessages messages={tree.history}>{present}</RecentMessages>
        )}
        {canKeep && <KeepHistory branch={branch} />}
      </div>
    </Card>
  );
}
