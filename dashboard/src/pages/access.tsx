// Who decides which clients come in: the chain of backends on one node, and how each of them is doing.

import { Select } from "@mantine/core";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { get, post } from "../api";
import { compact, count, milliseconds, moment } from "../format";
import { useServerText, useText } from "../i18n";
import {
  Card,
  ConfirmButton,
  ErrorNote,
  Loading,
  Name,
  Note,
  Page,
  Pairs,
  Tag,
  useAct,
} from "../parts/basics";
import { useViewer } from "../session";
import type { AccessBackend, AccessChain, AccessZone } from "../types";
import { Trial } from "./access_trial";
import { GroupList } from "./policy/group_list";
import { Review } from "./policy/review";

const KEY = ["access"];
const POLL_MS = 2000;
const COUNTERS = ["allow", "deny", "unknown", "failed", "queries", "cache_hits"] as const;
const BUILT_IN = "mnesia";

/** Rates are the difference of two answers, so each keeps the one before it. */
function useChains() {
  const queries = useQueryClient();
  return useQuery({
    queryKey: KEY,
    refetchInterval: POLL_MS,
    queryFn: async () => {
      const last = queries.getQueryData<{ chains: AccessChain[]; at: number }>(KEY);
      const { data, meta } = await get<AccessChain[]>("access/chain");
      const at = performance.now();
      return { chains: data, meta, at, before: last?.chains, seconds: (at - (last?.at ?? at)) / 1000 };
    },
  });
}

const backendOf = (chain: AccessChain | undefined, name: string) =>
  chain?.backends.find((one) => one.name === name);

function Backend({
  place,
  backend,
  before,
  seconds,
  downOn,
}: {
  /** From 1; 0: the zone does not ask this backend who may come in. */
  place: number;
  backend: AccessBackend;
  before: AccessBackend | undefined;
  seconds: number;
  downOn: string[];
}) {
  const t = useText();
  const serverText = useServerText();
  const outside = backend.name !== BUILT_IN;
  const items = COUNTERS.slice(0, outside ? undefined : 4).map((name): [ReactNode, ReactNode] => {
    // Counters begin anew when a node restarts.
    const rate =
      before && before[name] <= backend[name] ? (backend[name] - before[name]) / seconds : Number.NaN;
    return [t(`access.${name}`), t("access.rate", { rate: compact(rate), total: count(backend[name]) })];
  });
  if (outside)
    items.push(
      [t("access.meanTime"), milliseconds((1000 * backend.query_ms) / (backend.queries || Number.NaN))],
      [t("access.pending"), count(backend.pending)],
      [t("access.onError"), t(`access.onError.${backend.on_error}`)],
    );
  const title = outside ? backend.name : t("access.builtIn");
  return (
    <Card
      title={place > 0 ? `${place}. ${title}` : title}
      hint={
        <Tag dot tone={backend.state === "up" ? "good" : "bad"}>
          {t(`access.${backend.state}`)}
        </Tag>
      }
    >
      <div className="stack">
        <span className="hint">
          <Name>{outside ? backend.server : `auth.${backend.name}`}</Name>
        </span>
        <Pairs items={items} />
        {downOn.length > 0 && <Note tone="bad">{t("access.downOn", { nodes: downOn.join(", ") })}</Note>}
        {backend.last_error_at > 0 && (
          <Note tone="warn">
            {t("access.lastError", { at: moment(backend.last_error_at) })} {serverText(backend.last_error)}
          </Note>
        )}
      </div>
    </Card>
  );
}

function Order({ zone }: { zone: AccessZone }) {
  const t = useText();
  const way = (names: string[], end: ReactNode) => (
    <>
      {names.map((name) => `${name} → `).join("")}
      {end}
    </>
  );
  return (
    <Pairs
      items={[
        [
          t("access.authOrder"),
          way(
            zone.auth_order,
            <Tag tone={zone.allow_anonymous ? "warn" : "plain"}>
              {t(zone.allow_anonymous ? "access.open" : "access.shut")}
            </Tag>,
          ),
        ],
        [t("access.aclOrder"), way(zone.acl_order, <Tag>{t(`access.nomatch.${zone.acl_nomatch}`)}</Tag>)],
      ]}
    />
  );
}

export function Access() {
  const t = useText();
  const viewer = useViewer();
  const { data, error } = useChains();
  const { act } = useAct([KEY]);
  const [node, setNode] = useState<string | null>(null);
  const [zoneName, setZoneName] = useState<string | null>(null);
  const chain = data?.chains.find((one) => one.node === node) ?? data?.chains[0];
  const zone = chain?.zones.find((one) => one.name === zoneName) ?? chain?.zones[0];
  if (!data || !chain || !zone)
    return <Page title={t("nav.access")}>{error ? <ErrorNote error={error} /> : <Loading />}</Page>;
  const names = new Set([...zone.auth_order, ...chain.backends.map(({ name }) => name)]);
  const earlier = data.before?.find((one) => one.node === chain.node);
  return (
    <Page
      title={t("nav.access")}
      aside={
        <ConfirmButton
          size="sm"
          label={t("access.forget")}
          help={t("access.forgetHelp")}
          onConfirm={() => act(() => post("access/forget", { all: true }))}
        />
      }
    >
      {error && <ErrorNote error={error} />}
      {data.meta.unanswered && (
        <Note tone="warn">{t("common.unanswered", { nodes: data.meta.unanswered.join(", ") })}</Note>
      )}
      <Review />
      <div className="card stack">
        <div className="fields">
          <Select
            label={t("common.node")}
            allowDeselect={false}
            data={data.chains.map((one) => one.node)}
            value={chain.node}
            onChange={setNode}
          />
          <Select
            label={t("access.zone")}
            allowDeselect={false}
            data={[...new Set(chain.zones.map(({ name }) => name))]}
            value={zone.name}
            onChange={setZoneName}
          />
        </div>
        <Order zone={zone} />
      </div>
      <div className="backends">
        {[...names]
          .flatMap((name) => backendOf(chain, name) ?? [])
          .map((backend) => (
            <Backend
              key={backend.name}
              place={zone.auth_order.indexOf(backend.name) + 1}
              backend={backend}
              before={backendOf(earlier, backend.name)}
              seconds={data.seconds}
              downOn={data.chains
                .filter((one) => backendOf(one, backend.name)?.state === "down")
                .map((one) => one.node)}
            />
          ))}
      </div>
      <GroupList family="backend" />
      <GroupList family="hook" />
      {!viewer && <Trial key={zone.name} zone={zone.name} />}
    </Page>
  );
}
