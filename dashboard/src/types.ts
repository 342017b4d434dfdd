// The API's types. They are generated from its OpenAPI document (api_schema.ts); this file only narrows fields that
// the document describes as any string or any value.

import type { components } from "./api_schema";

type Schemas = components["schemas"];

/** A schema with more specific types for some fields. Does not compile if the schema lacks one of them. */
type Narrow<
  Name extends keyof Schemas,
  Fields extends { [Key in keyof Fields]: Key extends keyof Schemas[Name] ? Schemas[Name][Key] : never },
> = Omit<Schemas[Name], keyof Fields> & Fields;

export type Alarm = Schemas["Alarm"];
export type AuditEntry = Schemas["AuditEntry"];
export type Backlog = Schemas["V5Backlog"];
export type ParkedKeys = Schemas["ParkedKeys"];
export type Queue = Narrow<"V5Queue", { name: string; topic_filter: string }>;
export type Stream = Narrow<"V5Stream", { name: string; topic_filter: string }>;
export type StreamMessage = Schemas["V5StreamMessage"];
export type StreamPage = Schemas["V5StreamPage"];
export type Ban = Schemas["Ban"];
export type Dynsec = Schemas["Dynsec"];
export type DynsecClient = Schemas["DynsecClient"];
export type DynsecGroup = Schemas["DynsecGroup"];
export type DynsecLink = Schemas["DynsecLink"];
export type DynsecRole = Schemas["DynsecRole"];
export type Client = Schemas["Client"];
export type Cluster = Schemas["Cluster"];
export type ConfigRow = Schemas["ConfigEntry"];
export type ConnectionHistory = Schemas["ConnectionHistory"];
export type DataImport = Schemas["DataImport"];
export type DelayedMessage = Schemas["DelayedMessage"];
export type DeliveryExplanation = Schemas["DeliveryExplanation"];
export type ExportedFile = Schemas["ExportedFile"];
export type Finding = Narrow<"Finding", { severity: "serious" | "warning" | "advice" }>;
export type Heal = Schemas["Heal"];
export type Listener = Schemas["Listener"];
export type LiveNode = Schemas["LiveNode"];
export type LiveUpdate = Schemas["LiveUpdate"];
export type Refusal = Narrow<
  "Refusal",
  { kind: "connect" | "disconnect" | "publish" | "subscribe" | "delivery" | "throttle" }
>;
export type RateHistory = Schemas["RateHistory"];
export type RetainedMessage = Schemas["RetainedMessage"];
export type TapBatch = Schemas["TapBatch"];
export type TapSample = Schemas["TapSample"];
export type Route = Schemas["Route"];
export type SlowSubscription = Schemas["SlowSubscription"];
export type Subscription = Schemas["Subscription"];
export type UserFileReport = Schemas["UserFileReport"];
export type Verification = Schemas["Verification"];

export type Role = "administrator" | "viewer";
export type Administrator = Narrow<"Administrator", { role: Role }>;
export type Application = Narrow<"Application", { role: Role | "publisher" }>;
export type Token = Narrow<"Token", { role: Role }>;

export type ConfigChange = Narrow<
  "ConfigChange",
  { result: "changed" | "restart" | "refused" | "later" | "overridden" }
>;
export type Shedding = Narrow<"Shedding", { state: "off" | "running" | "done" }>;
export type TopicMetrics = Narrow<"TopicMetrics", { metrics: Record<string, number> }>;
export type TraceRow = Narrow<"Trace", { status: "waiting" | "running" | "stopped" }>;

export type Subscriber = Record<string, unknown>;
export type Explanation = Narrow<
  "Explanation",
  { subscribers: Record<string, Subscriber[] | { error: string }> }
>;

/** A backend's result for a client. */
export type Says = "allow" | "deny" | "unknown" | "failed";
export type AccessFindings = Schemas["AccessFindings"];
export type AccessZone = Narrow<"AccessZone", { acl_nomatch: "allow" | "deny" }>;
export type AccessBackend = Narrow<"AccessBackend", { state: "up" | "down"; on_error: "deny" | "ignore" }>;
export type AccessChain = Narrow<"AccessChain", { zones: AccessZone[]; backends: AccessBackend[] }>;
export type AccessTrial = Narrow<
  "AccessTrial",
  { result: "allow" | "anonymous" | "deny" | "failed"; backends: Narrow<"AccessOpinion", { says: Says }>[] }
>;

/** The settings of an action or a resource, by name. */
export type Params = Record<string, unknown>;
export interface ParamSpec {
  order: number;
  type: "string" | "number" | "boolean" | "object" | "array" | "file";
  required: boolean;
  secret: boolean;
  default?: unknown;
  enum?: string[];
  description: Schemas["Bilingual"];
}
export type ActionType = Narrow<"ActionType", { params: Record<string, ParamSpec> }>;
export type ResourceType = Narrow<"ResourceType", { params: Record<string, ParamSpec> }>;
export type Resource = Narrow<"Resource", { config: Params }>;
export type RuleEvent = Schemas["RuleEvent"];
export interface RuleAction extends Omit<Schemas["RuleAction"], "params" | "fallbacks"> {
  params: Params;
  fallbacks: RuleAction[];
}
export type Rule = Narrow<"Rule", { actions: RuleAction[] }>;

type SinkState = "connected" | "connecting" | "failing" | "stopped" | "standby" | "undefined";
export type SinkNode = Narrow<"SinkNode", { state: SinkState }>;
export type Sink = Narrow<"Sink", { state: SinkState; nodes: SinkNode[] }>;
export type BlockingRecord = Narrow<"V5BlockingRecord", { record: unknown }>;
export type SinkDeadLetter = Narrow<"SinkDeadLetter", { record: unknown }>;
export type SinkFigures = Omit<SinkNode, "node" | "lanes">;

export type AclRule = Narrow<"AclRule", { action: "pub" | "sub" | "pubsub"; access: "allow" | "deny" }>;
export type AclListRule = Narrow<
  "AclListRule",
  { action: "publish" | "subscribe" | "all"; permission: "allow" | "deny" }
>;
export type AclList = Narrow<"AclList", { rules: AclListRule[] }>;
