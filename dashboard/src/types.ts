// What the API answers, as far as the pages show it. The whole is in api/v4/openapi.json.

export interface Client {
  node: string;
  clientid: string;
  username: string;
  ip_address: string;
  port: number;
  proto_name: string;
  proto_ver: number;
  connected: boolean;
  connected_at: string;
  disconnected_at?: string;
  created_at: string;
  clean_start: boolean;
  keepalive: number;
  expiry_interval: number;
  zone: string;
  mountpoint: string;
  subscriptions_cnt: number;
  max_subscriptions: number;
  inflight: number;
  max_inflight: number;
  awaiting_rel: number;
  max_awaiting_rel: number;
  mqueue_len: number;
  max_mqueue: number;
  mqueue_dropped: number;
  /** Absent on nodes of a version without durable sessions. */
  kept?: "copy" | "disk" | "memory";
  copies_at?: string;
}

export interface Subscription {
  node: string;
  clientid: string;
  topic: string;
  qos: number;
}

export interface Route {
  topic: string;
  node: string;
}

export interface Explanation {
  routes: Route[];
  groups: { group: string; node: string; online: number; members: number }[];
  away: Route[];
  subscribers: Record<string, Subscriber[] | { error: string }>;
}

export type Subscriber = Record<string, unknown>;

export interface Listener {
  protocol: string;
  listen_on: string;
  identifier?: string;
  acceptors: number;
  max_conns: number;
  current_conns: number;
  shutdown_count: Record<string, number> | unknown[];
  /** Missing: it runs. */
  running?: boolean;
}

export interface Alarm {
  name: string;
  message: string;
  details: Record<string, unknown>;
  activated: boolean;
  /** Microseconds since 1970. */
  activate_at: number;
  deactivate_at: number | string;
}

export interface Ban {
  as: string;
  who: string;
  by: string;
  reason: string;
  at: number;
  until: number | string;
}

export interface RetainedMessage {
  topic: string;
  qos: number;
  from_clientid: string;
  payload_size: number;
  publish_at: string;
  payload?: string;
}

export interface DelayedMessage {
  id: string;
  topic: string;
  qos: number;
  from_clientid: string;
  payload_size: number;
  node: string;
  expected_at: string;
}

export interface Cluster {
  running_nodes: string[];
  stopped_nodes: string[];
  partitions?: string[][];
  apart?: string[];
}

export interface Heal {
  id: number | string;
  split_view: string[][];
  coordinator: string;
  split_at: number;
  met_at: number;
  healed_at: number;
  merged: unknown;
}

export interface Shedding {
  state: "off" | "running" | "done";
  begun_at?: number;
  rate?: number;
  sent_away?: number;
  connections?: number;
  connections_at_start?: number;
  sessions?: number;
  sessions_moved?: number;
  loads?: Record<string, number>;
}

export type Role = "administrator" | "viewer";

export interface Administrator {
  username: string;
  tags: string;
  role: Role;
}

export interface Application {
  role: Role;
  app_id: string;
  secret: string;
  name: string;
  desc: string;
  status: boolean;
  expired: number | string;
}

export interface ConfigRow {
  key: string;
  value: string;
  default: string;
  type: string;
  unit: string;
  expects: string;
  hot: boolean;
  effect: string;
  scope: string;
  group: string;
  help: string;
  source: string;
  /** What it is after a restart, if that is something else. */
  pending?: string;
}

export interface AccessZone {
  name: string;
  allow_anonymous: boolean;
  acl_nomatch: "allow" | "deny";
  auth_order: string[];
  acl_order: string[];
}

/** What a backend says of a client. */
export type Says = "allow" | "deny" | "unknown" | "failed";

export interface AccessBackend
  extends Record<Says | "queries" | "cache_hits" | "query_ms" | "pending", number> {
  name: string;
  server: string;
  state: "up" | "down";
  on_error: "deny" | "ignore";
  last_error: string;
  last_error_at: number;
}

export interface AccessChain {
  node: string;
  zones: AccessZone[];
  backends: AccessBackend[];
}

export interface AccessTrial {
  result: "allow" | "anonymous" | "deny" | "failed";
  reason_code: number;
  backend: string;
  why: string;
  backends: {
    name: string;
    says: Says;
    why: string;
    question: string;
    superuser: boolean;
    rules: string[];
    ms: number;
  }[];
}
