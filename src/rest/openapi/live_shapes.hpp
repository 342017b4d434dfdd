#pragma once
// The fields of the updates on the WebSocket /api/v4/live.

#include "rest/contract/schema.hpp"

namespace meshmq::rest::live_shapes {

inline constexpr Field update[] = {
    {"type", "string", "`live`"},
    {"at", "integer", "Milliseconds since 1970"},
    {"node", "string", "The node that sent the update"},
    {"nodes", "[LiveNode]", "The nodes that answered"},
    {"stopped", "[string]", "Members that are not running"},
    {"unanswered", "[string]", "Nodes that did not answer"},
    {"partitions", "[[string]]", "The sides of a network partition"},
    {"apart", "[string]", "Nodes kept separate by `cluster.autoheal = off`"},
    {"recovery", "[RecoveryTask]", "What the nodes copy, buffer or wait for"},
    {"healed_at", "integer", "When the last partition healed, in milliseconds since 1970; 0: never"},
};
inline constexpr Field recovery_task[] = {
    {"node", "string", "The node that has the task"},
    {"task", "string", "`buffering`, `replaying`, `replicating`, `promoting`, `waiting` or `moving`"},
    {"peer", "string", "The node that the task concerns"},
    {"sessions_left", "integer", "0 if unknown"},
    {"bytes_left", "integer", "An estimate; 0 if unknown"},
    {"bytes_done", "integer", "0 if unknown"},
};
inline constexpr Field one_node[] = {
    {"node", "string", ""},
    {"version", "string", ""},
    {"uptime_s", "integer", ""},
    {"at", "integer", "The node's own time, in milliseconds since 1970"},
    {"connections", "integer", ""},
    {"sessions", "integer", ""},
    {"subscriptions", "integer", ""},
    {"topics", "integer", "Topic filters in the route table"},
    {"retained", "integer", "Retained messages"},
    {"delayed", "integer", "Delayed messages"},
    {"replicated_bytes", "integer", "Bytes of replicated tables sent to other nodes"},
    {"alarms", "integer", "Active alarms"},
    {"received", "integer", "The metric `messages.received`"},
    {"sent", "integer", "The metric `messages.sent`"},
    {"dropped", "integer", "The metric `messages.dropped`"},
    {"dropped_no_subscribers", "integer", "The metric `messages.dropped.no_subscribers`"},
    {"delivery_dropped", "integer", "The metric `delivery.dropped`"},
    {"bytes_received", "integer", "The metric `bytes.received`"},
    {"bytes_sent", "integer", "The metric `bytes.sent`"},
    {"forwarded", "integer", "The metric `messages.forward`"},
    {"forward_received", "integer", "The metric `messages.forward.received`"},
    {"load1", "number", "The machine's one-minute load average"},
    {"cpu_ms", "integer", "CPU time of the process"},
    {"cpu_ticks", "integer", "All CPU time of the machine, in clock ticks"},
    {"cpu_busy_ticks", "integer", "The part of `cpu_ticks` that was not idle"},
    {"memory_used", "integer", "Resident memory of the process, in bytes"},
    {"memory_total", "integer", "Memory of the machine, in bytes"},
    {"memory_available", "integer", "Available memory of the machine, in bytes"},
    {"links", "[LiveLink]", ""},
};
inline constexpr Field link[] = {
    {"node", "string", ""},
    {"forwarded", "integer", "Messages forwarded to that node"},
    {"rtt_us", "integer", "Round-trip time; absent until it has been measured", true},
};

}  // namespace meshmq::rest::live_shapes
