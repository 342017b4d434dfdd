// Listeners, backends and hook servers are groups of configuration keys. These are the keys that their forms begin with.

import { useQuery } from "@tanstack/react-query";
import { get } from "../../api";
import type { ConfigRow } from "../../types";

export type Family = "listener" | "backend" | "hook";
export type Values = Record<string, string>;
export const POLICY_KEYS = [["configs"], ["access"], ["listeners"], ["review"]];

const TLS = {
  certfile: "/etc/meshmq/certs/cert.pem",
  keyfile: "/etc/meshmq/certs/key.pem",
  cacertfile: "",
  verify: "verify_none",
  fail_if_no_peer_cert: "false",
};
const LOGIN = { server: "", database: "", username: "", password: "" };
const SQL = {
  ...LOGIN,
  auth_query: "select password from mqtt_user where username = '%u'",
  password_hash: "bcrypt",
  acl_query: "",
};

/** By kind: the keys below the group, each with an example. The empty key is the group's own. */
export const FIELDS: Record<Family, Record<string, Values>> = {
  listener: {
    tcp: { "": "0.0.0.0:1884", zone: "external" },
    ssl: { "": "0.0.0.0:8883", ...TLS, zone: "external" },
    ws: { "": "0.0.0.0:8083", mqtt_path: "/mqtt", zone: "external" },
    wss: { "": "0.0.0.0:8084", ...TLS, mqtt_path: "/mqtt", zone: "external" },
  },
  backend: {
    http: { "auth_req.url": "https://auth.example.org/login", "auth_req.params": "", "acl_req.url": "" },
    jwt: { secret: "", pubkey: "", jwks: "" },
    pgsql: SQL,
    mysql: SQL,
    redis: { ...LOGIN, auth_cmd: "HMGET mqtt_user:%u password", password_hash: "bcrypt", acl_cmd: "" },
    mongo: {
      ...LOGIN,
      "auth_query.collection": "mqtt_user",
      "auth_query.selector": "",
      "auth_query.password_hash": "bcrypt",
    },
    ldap: { servers: "", bind_dn: "", bind_password: "", device_dn: "" },
  },
  hook: { server: { url: "http://127.0.0.1:9000", request_failed_action: "deny", order: "0" } },
};

const SWITCHES: Record<Family, RegExp> = {
  listener: /^(listener\.[^.]+\.[^.]+)\.enable$/,
  backend: /^(auth\.[^.]+)\.enable$/,
  hook: /^(exhook\.server\.[^.]+)\.url$/,
};

export interface Group {
  name: string;
  enabled: boolean;
  /** The keys that are set. */
  rows: ConfigRow[];
}

export const useSettings = () =>
  useQuery({ queryKey: ["configs"], queryFn: () => get<ConfigRow[]>("configs") });

export function groupsOf(family: Family, all: ConfigRow[]): Group[] {
  return all
    .flatMap(({ key }) => SWITCHES[family].exec(key)?.[1] ?? [])
    .map((name) => ({
      name,
      enabled: !all.some(({ key, value }) => key === `${name}.enable` && ["false", "off"].includes(value)),
      rows: all.filter(
        ({ key, source }) => key === name || (key.startsWith(`${name}.`) && source !== "default"),
      ),
    }))
    .filter(({ rows }) => rows.length > 0);
}

export const kindOf = (group: string) => group.split(/[._]/)[1] ?? "";

/** Backends have no free names: the second of a kind is `http_2`. */
export function newGroupName(family: Family, kind: string, name: string, taken: string[]): string {
  if (family !== "backend") return `${family === "hook" ? "exhook" : family}.${kind}.${name}`;
  const names = ["", ...[..."23456789"].map((number) => `_${number}`)].map((end) => `auth.${kind}${end}`);
  return names.find((one) => !taken.includes(one)) ?? `auth.${kind}`;
}

/** The default zone's own key overrides the global one. */
export function inDefaultZone(all: ConfigRow[], key: string): ConfigRow | undefined {
  return (
    all.find((row) => row.key === `zone.external.${key}` && row.value) ?? all.find((row) => row.key === key)
  );
}

/** A configuration from EMQX 5 excludes the backends that it does not use. */
export function ordersWith(all: ConfigRow[], backend: string): Values {
  const changes: Values = {};
  for (const row of ["auth_order", "acl_order"].flatMap((key) => inDefaultZone(all, key) ?? [])) {
    const names = row.value.split(/[\s,]+/);
    if (names.includes(`-${backend}`))
      changes[row.key] = [...names.filter((name) => name !== `-${backend}`), backend].join(", ");
  }
  return changes;
}
