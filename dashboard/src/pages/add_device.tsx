// Adds an MQTT user or client ID, and shows what the device needs to connect.

import { Button } from "@mantine/core";
import { useQueries, useQuery } from "@tanstack/react-query";
import { Link } from "wouter";
import { callOwn, get, path, post } from "../api";
import { useText } from "../i18n";
import { useNodeNames } from "../live";
import { Card, ErrorNote, Loading, Pairs, useAct } from "../parts/basics";
import { FieldsForm } from "../parts/fields_form";
import { Mono } from "../parts/links";
import type { Listener } from "../types";

type Identity = "username" | "clientid";

export interface NewDevice {
  name: string;
  /** Absent if the operator chose the password. */
  generatedPassword?: string;
}

const LABELS = { username: "login.username", clientid: "clients.clientid" } as const;
const TRANSPORTS: Record<string, string> = {
  "mqtt:tcp": "TCP",
  "mqtt:ssl": "TLS",
  "mqtt:ws": "WebSocket",
  "mqtt:wss": "WebSocket + TLS",
};
const ACL_LENGTH_MAX = 4000;

function generatePassword(): string {
  const random = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(random, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

export function DeviceForm({ by, done }: { by: Identity; done: (device: NewDevice) => void }) {
  const t = useText();
  const target = `auth_${by}`;
  const { attempt } = useAct([[target]]);
  return (
    <FieldsForm
      submit={t("common.save")}
      fields={[
        { name: "name", label: LABELS[by] },
        { name: "password", label: "login.password", help: "device.generate", secret: "new", optional: true },
      ]}
      onSubmit={async ({ name = "", password: chosen }) => {
        const password = chosen || generatePassword();
        await attempt(() => post(target, { [by]: name, password }), "");
        done(chosen ? { name } : { name, generatedPassword: password });
      }}
    />
  );
}

/** A node with the default name does not know its address, but the browser has reached it. */
function hostOf(node: string): string {
  const host = node.slice(node.indexOf("@") + 1);
  if (host === "127.0.0.1") return location.hostname;
  return host.includes(":") ? `[${host}]` : host;
}

/** A listener on all interfaces has no host of its own, so its node's is shown. */
function addressOf({ listen_on }: Listener, node: string): string {
  return listen_on.replace(/^(0\.0\.0\.0|\[::\]):/, `${hostOf(node)}:`);
}

const isLocal = ({ listen_on }: Listener) => /^(127\.|\[::1\]|\/)/.test(listen_on);

/** The running MQTT listeners of all nodes. Those on loopback are left out if there are others. */
function useDeviceListeners() {
  const nodes = useNodeNames();
  const results = useQueries({
    queries: nodes.map((node) => ({
      queryKey: ["listeners", node],
      queryFn: () => get<Listener[]>(path("nodes", node, "listeners"), { certificates: "true" }),
    })),
  });
  const running = nodes
    .flatMap((node, at) => results[at]?.data?.data.map((one) => ({ ...one, node })) ?? [])
    .filter((one) => one.protocol in TRANSPORTS && one.running !== false);
  return {
    listeners: running.every(isLocal) ? running : running.filter((one) => !isLocal(one)),
    loading: nodes.length === 0 || results.some((one) => one.isPending),
    error: results.find((one) => one.error)?.error,
  };
}

function Addresses() {
  const t = useText();
  const { listeners, loading, error } = useDeviceListeners();
  const items = [...new Set(listeners.map((one) => one.identifier))].map((id): [string, string] => {
    const same = listeners.filter((one) => one.identifier === id);
    const label = `${TRANSPORTS[same[0]?.protocol ?? ""]} (${id?.split(":").at(-1)})`;
    return [label, [...new Set(same.map((one) => addressOf(one, one.node)))].join(", ")];
  });
  const names = new Set(listeners.flatMap((one) => one.certificates?.flatMap((file) => file.names) ?? []));
  if (names.size > 0) items.push([t("device.certificateNames"), [...names].join(", ")]);
  return (
    <>
      <h3 className="card-title">{t("clients.address")}</h3>
      {loading && <Loading />}
      {error && <ErrorNote error={error} />}
      <Pairs items={items.map(([label, text]) => [label, <Mono key={label}>{text}</Mono>])} />
      <span className="hint">
        {t(loading || error || items.length > 0 ? "device.addressHelp" : "device.noListener")}{" "}
        {listeners.some((one) => one.certificates?.length) && t("device.caHelp")}
      </span>
    </>
  );
}

/** The rules are quoted and not evaluated, because only the broker can say what they allow. */
function TopicRules() {
  const t = useText();
  const { data, error } = useQuery({
    queryKey: ["configs", "acl_file"],
    queryFn: () => callOwn<{ rules: string }>("GET", "access/acl_file"),
  });
  return (
    <>
      <h3 className="card-title">{t("nav.topics")}</h3>
      <span className="hint">{t("device.topicsHelp")}</span>
      {error && <ErrorNote error={error} />}
      {data?.rules && (
        <pre className="code" style={{ maxHeight: 220 }} tabIndex={0}>
          {data.rules.length > ACL_LENGTH_MAX ? `${data.rules.slice(0, ACL_LENGTH_MAX)}…` : data.rules}
        </pre>
      )}
      <Link to="/acl" className="link">
        {t("device.allRules")}
      </Link>
    </>
  );
}

export function DeviceSummary({ by, device, close }: { by: Identity; device: NewDevice; close: () => void }) {
  const t = useText();
  const { name, generatedPassword } = device;
  const password = generatedPassword ? (
    <>
      <strong className="mono" style={{ userSelect: "all" }}>
        {generatedPassword}
      </strong>
      <div className="hint">{t("device.passwordOnce")}</div>
    </>
  ) : (
    t("device.passwordChosen")
  );
  return (
    <Card title={t("device.added")}>
      <div className="stack">
        <Pairs
          items={[
            [t(LABELS[by]), <Mono key="name">{name}</Mono>],
            [t("login.password"), password],
          ]}
        />
        <Addresses />
        <TopicRules />
        <Button variant="default" style={{ alignSelf: "flex-end" }} onClick={close}>
          {t("common.close")}
        </Button>
      </div>
    </Card>
  );
}
