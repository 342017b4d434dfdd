// The selected topic or branch: its figures, its last message, and its values since it was selected.

import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { Link } from "wouter";
import { clientPage } from "../../address";
import { get, path } from "../../api";
import { bytes, clock, compact, count, moment } from "../../format";
import { useText } from "../../i18n";
import { Card, Name, Pairs } from "../../parts/basics";
import { Chart } from "../../parts/chart";
import { isTruncated, payloadText } from "../../payload";
import type { Message } from "../../tap";
import type { RetainedMessage } from "../../types";
import { TopicHistory } from "../streams/topic_history";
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
        {payloadText((preview && whole.data?.data) || message, t)}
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

/** A chart of numbers, or a list of anything else. */
function History({ messages }: { messages: Message[] }) {
  const t = useText();
  const live = messages
    .flatMap(({ at, ...rest }) => (at ? [{ at, ...rest }] : []))
    .sort((a, b) => a.at - b.at);
  if (live.length < 2) return null;
  const label = t("tree.history");
  if (live.every((one) => /^-?\d+(\.\d+)?\s*$/.test(payloadText(one, t)))) {
    const values = live.map((one) => Number(payloadText(one, t)));
    const times = live.map(({ at }) => at / 1000);
    return <Chart label={label} times={times} series={[{ label, values, color: 1 }]} format={String} />;
  }
  const newest = live.slice(-LISTED_MAX).reverse();
  return (
    <>
      <h3 className="card-title">{label}</h3>
      <Pairs items={newest.map((one) => [clock(one.at), payloadText(one, t).slice(0, 200)])} />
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
  return (
    <Card title={tree.selected ? <Name>{node.topic || t("tree.emptyLevel")}</Name> : t("tree.all")}>
      <div className="stack" key={node.topic}>
        {node.last && <LastMessage message={node.last} />}
        <Pairs
          items={[
            [t("tree.messages"), count(node.messages)],
            [t("tree.rate"), `${compact(tree.rate(node))}/s`],
          ]}
        />
        <History messages={tree.history} />
        {tree.selected ? (
          <Button variant="default" onClick={() => watch(branch)}>
            {t("tree.narrow")}
          </Button>
        ) : (
          <span className="hint">{t("tree.select")}</span>
        )}
        <TopicHistory filter={node.last ? node.topic : branch} branch={branch} />
      </div>
    </Card>
  );
}
