#include "config/schema/schema.hpp"

#include <algorithm>
#include <utility>

#include <map>
#include "config/schema/assign.hpp"
#include "config/schema/expanded_table.hpp"
#include "config/schema/numbered_backends.hpp"

namespace meshmq::config {

namespace {

template <auto Field>
void node(Target& t, const Value& v) {
  assign(t.config.node.*Field, v);
}
template <auto Field>
void mesh(Target& t, const Value& v) {
  assign(t.config.mesh.*Field, v);
}
template <auto Field>
void store(Target& t, const Value& v) {
  assign(t.config.store.*Field, v);
}
template <auto Field>
void log(Target& t, const Value& v) {
  assign(t.config.log.*Field, v);
}
template <auto Field>
void top(Target& t, const Value& v) {
  assign(t.config.*Field, v);
}

/// Nothing if it is the word of none.
std::optional<LogLevel> level_of(std::string_view word) {
  constexpr std::pair<std::string_view, LogLevel> levels[] = {
      {"debug", LogLevel::debug},     {"info", LogLevel::info},          {"notice", LogLevel::notice},
      {"warning", LogLevel::warning}, {"error", LogLevel::error},        {"critical", LogLevel::critical},
      {"alert", LogLevel::critical},  {"emergency", LogLevel::critical}, {"all", LogLevel::debug}};
  for (const auto& [name, level] : levels) {
    if (word == name) return level;
  }
  return std::nullopt;
}
void log_level(Target& t, const Value& v) {
  t.config.log.level = level_of(v.text).value_or(LogLevel::warning);
}
void log_primary_level(Target& t, const Value& v) {
  t.config.log.primary_level = level_of(v.text);
}
void log_formatter(Target& t, const Value& v) {
  t.config.log.json = v.text == "json";
}

void retained_storage(Target& t, const Value& v) {
  t.config.node.retained_durable = v.text != "ram";
}
void shared_strategy(Target& t, const Value& v) {
  using broker::SharedStrategy;
  constexpr std::pair<std::string_view, SharedStrategy> strategies[] = {
      {"random", SharedStrategy::random},
      {"round_robin", SharedStrategy::round_robin},
      {"round_robin_per_group", SharedStrategy::round_robin_per_group},
      {"sticky", SharedStrategy::sticky},
      {"hash", SharedStrategy::hash_clientid},
      {"hash_clientid", SharedStrategy::hash_clientid},
      {"hash_topic", SharedStrategy::hash_topic},
      {"local", SharedStrategy::local}};
  for (const auto& [name, strategy] : strategies) {
    if (v.text == name) t.config.node.broker.shared_strategy = strategy;
  }
}
void stop_publish_clear(Target& t, const Value& v) {
  assign(t.config.node.broker.stop_publish_clear, v);
}
void shared_dispatch_ack(Target& t, const Value& v) {
  assign(t.config.node.broker.shared_dispatch_ack, v);
}
template <Duration broker::Config::*Member>
void shared_timeout(Target& t, const Value& v) {
  assign(t.config.node.broker.*Member, v);
}

using N = node::Config;
constexpr std::int64_t any = INT64_MAX;
constexpr Range counter{0, UINT32_MAX};
constexpr Range positive_ms{1, any};

constexpr Key node_table[] = {
    // ---- node
    {"node.name", Type::node_name, file_only, "meshmq@127.0.0.1",
     "Node name, as name@host; other nodes connect to the host part", node<&N::name>},
    secret_key({"node.cookie", Type::text, file_only, default_cookie,
                "Shared secret that authenticates the nodes of a cluster; it is never sent over the network",
                mesh<&Mesh::cookie>}),
    secret_key({"node.previous_cookie", Type::text, file_only, "",
                "A second cookie that is accepted, and tried when a peer rejects node.cookie; for changing "
                "the cookie "
                "by a rolling restart",
                mesh<&Mesh::previous_cookie>}),
    {"node.rack", Type::text, restart, "",
     "Rack or availability zone of this node; session replicas go to another one where there is one",
     node<&N::rack>},
    {"node.data_dir", Type::text, file_only, "data", "Directory for the node's persistent data",
     top<&Config::data_dir>},
    {"node.session_store_max",
     Type::bytes,
     at_once,
     "0",
     "Maximum size of the messages queued on disk for this node's durable sessions; above 90%, publishes to "
     "the longest queues are rejected; 0: unlimited",
     node<&N::session_store_max>,
     {0, any}},
    {"node.store_sync",
     Type::word,
     restart,
     "on",
     "When writes are fsynced. on: before they are acknowledged; interval: every node.store_sync_interval; "
     "off: when the kernel decides. A process crash without power loss loses nothing in any mode",
     store<&Store::sync>,
     {},
     "on interval off"},
    {"node.store_sync_interval", Type::duration_ms, restart, "100ms",
     "Interval between fsyncs with node.store_sync = interval", store<&Store::sync_interval>, positive_ms},
    {"node.store_commit_delay", Type::duration_or_integer, restart, "5ms",
     "How long QoS 1 and retained messages of occasional publishers wait to share an fsync; 0ms: no wait",
     node<&N::store_commit_delay>, Range{0, 100}},
    {"node.workers",
     Type::integer,
     restart,
     "0",
     "Number of worker threads; 0: one per CPU core, within the CPU quota",
     node<&N::workers>,
     {0, 1024}},
    {"node.io_uring", Type::flag, restart, "on",
     "Batch socket reads and writes with io_uring, if the kernel allows it", top<&Config::io_uring>},
    {"node.wake_moderation", Type::flag, restart, "on",
     "Coalesce worker wake-ups under load: saves CPU time, adds up to 0.2 ms of latency",
     top<&Config::wake_moderation>},
    {"node.mailbox_messages",
     Type::integer,
     restart,
     "16384",
     "Messages queued for one worker before backpressure is applied to publishers",
     top<&Config::mailbox_messages>,
     {1, any}},
    {"node.mailbox_bytes",
     Type::bytes,
     restart,
     "16MB",
     "Bytes queued for one worker before backpressure is applied to publishers",
     top<&Config::mailbox_bytes>,
     {1024, any}},
    {"node.memory_mark", Type::bytes, at_once, "0",
     "Memory usage at which overload protection rejects and throttles the heaviest clients; 0: 70% of the "
     "machine's or cgroup's memory",
     node<&N::memory_mark>},
    {"node.dist_listen_min",
     Type::integer,
     file_only,
     "6369",
     "First port of the range for inter-node connections; 0: any free port",
     mesh<&Mesh::dist_listen_min>,
     {0, 65535}},
    {"node.dist_listen_max",
     Type::integer,
     file_only,
     "7369",
     "Last port of the range for inter-node connections",
     mesh<&Mesh::dist_listen_max>,
     {0, 65535}},
    {"node.net_ticktime",
     Type::duration_ms,
     restart,
     "8s",
     "Failure detection timeout: a node that sends nothing for this long is considered down",
     mesh<&Mesh::net_ticktime>,
     {1000, any}},
    {"node.net_setuptime",
     Type::duration_ms,
     restart,
     "7s",
     "Timeout for connecting to another node, including the handshake",
     mesh<&Mesh::net_setuptime>,
     {100, any}},
    {"node.ssl_dist_optfile", Type::text, file_only, "",
     "File with the TLS options for inter-node connections (certificates and trusted CAs), as an Erlang term",
     mesh<&Mesh::ssl_dist_optfile>},
    {"node.epmd", Type::flag, file_only, "on",
     "Register with the host's EPMD, or run a built-in EPMD if there is none; off: all nodes must listen on "
     "node.dist_listen_min",
     mesh<&Mesh::epmd>},

    // ---- cluster
    {"cluster.proto_dist",
     Type::word,
     file_only,
     "inet_tcp",
     "Transport between nodes: IPv4 or IPv6, with or without TLS; must be the same on all nodes",
     mesh<&Mesh::proto_dist>,
     {},
     "inet_tcp inet6_tcp inet_tls inet6_tls"},
    {"cluster.allow_plaintext", Type::flag, file_only, "off",
     "With TLS between nodes, also link with nodes that do not use TLS; for turning TLS on or off by a "
     "rolling restart",
     mesh<&Mesh::allow_plaintext>},
    {"cluster.join_wait", Type::duration_ms, at_once, "15s", "Timeout of `meshmq_ctl cluster join`",
     node<&N::join_wait>, positive_ms},
    {"cluster.start_wait",
     Type::duration_ms,
     restart,
     "10s",
     "Maximum time that a starting node waits for the routes of the reachable members before it accepts "
     "clients",
     node<&N::start_wait>,
     {0, any}},
    {"cluster.restart_wait",
     Type::duration_or_integer,
     restart,
     "0",
     "After a restart of all nodes, how long clients whose session cannot be found are refused while a "
     "member that may have it is missing; 0: they get a new session",
     node<&N::restart_wait>,
     {0, any}},
    {"cluster.partition_handling",
     Type::word,
     restart,
     "keep_serving",
     "What a node does while it cannot reach a majority of the members: keep serving, or disconnect its "
     "clients and acknowledge nothing; set it alike on all nodes",
     node<&N::partition_handling>,
     {},
     "keep_serving pause_minority"},
    {"cluster.autoheal", Type::flag, at_once, "on",
     "Heal a network partition automatically when connectivity returns; off: run `meshmq_ctl cluster heal`",
     node<&N::autoheal>},
    {"cluster.autoclean", Type::duration_or_integer, at_once, "5m",
     "Remove a member that has been unreachable for this long; it rejoins when it returns; 0: never",
     node<&N::autoclean>},
    {"cluster.connack_wait", Type::duration_ms, at_once, "1s",
     "Maximum time that CONNACK waits for all nodes to learn the session's location", node<&N::connack_wait>,
     positive_ms},
    {"cluster.suback_wait", Type::duration_ms, at_once, "5s",
     "Maximum time that SUBACK and UNSUBACK wait for routes to reach all nodes; also limits the wait for "
     "administrative changes to replicate",
     node<&N::suback_wait>, positive_ms},
    {"cluster.forward_ack", Type::flag, at_once, "on",
     "Send PUBACK and PUBREC only after the other nodes have received the forwarded message",
     node<&N::forward_ack>},
    {"cluster.forward_ack_wait", Type::duration_ms, at_once, "5s",
     "Maximum time that PUBACK and PUBREC wait for other nodes to confirm a forwarded message",
     node<&N::forward_ack_wait>, positive_ms},
    {"cluster.forward_keep", Type::duration_ms, restart, "5m",
     "How long QoS 1 and 2 messages are buffered for an unreachable node, unless a durable session may need "
     "them",
     node<&N::forward_keep>, positive_ms},
    {"cluster.forward_keep_bytes",
     Type::bytes,
     at_once,
     "32MB",
     "Maximum bytes that each worker buffers for one unreachable node; further messages are refused if a "
     "durable session may need them, and dropped otherwise",
     node<&N::forward_keep_bytes>,
     {0, any}},
    {"cluster.disk_stall_timeout",
     Type::duration_or_integer,
     at_once,
     "30s",
     "Time that a disk write may hang before the node disconnects its clients and lets its durable sessions "
     "fail over; 0: never",
     node<&N::disk_stall_timeout>,
     {0, any}},
    {"cluster.handover_wait",
     Type::duration_or_integer,
     at_once,
     "20s",
     "Maximum time that a stopping node spends handing its sessions over to other nodes; the remaining "
     "sessions stay on its disk",
     node<&N::handover_wait>,
     {0, any}},
    {"cluster.handover_rate",
     Type::integer,
     at_once,
     "1000",
     "Maximum number of sessions handed over per second",
     node<&N::handover_rate>,
     {1, UINT32_MAX}},
    {"cluster.evacuation_rate",
     Type::integer,
     at_once,
     "100",
     "Default number of clients per second that `cluster evacuate` and `cluster rebalance` disconnect from a "
     "node",
     node<&N::evacuation_rate>,
     {1, UINT32_MAX}},
    {"cluster.rebalance_tolerance",
     Type::integer,
     at_once,
     "10",
     "Percentage by which a node's client count may exceed the cluster average before `cluster rebalance` "
     "moves clients",
     node<&N::rebalance_tolerance>,
     {1, 100}},
    {"cluster.server_reference", Type::mqtt_string, at_once, "",
     "Server Reference sent to MQTT 5 clients that are redirected to other nodes, such as "
     "`a.example.com:1883 b.example.com:1883`",
     node<&N::server_reference>},
    {"cluster.dead_node_wills",
     Type::duration_or_integer,
     restart,
     "1m",
     "How long a node must be unreachable before its clients' will messages are published; 0: only when the "
     "node is known to be down",
     node<&N::dead_node_wills>,
     {0, any}},
    {"cluster.session_copies",
     Type::integer,
     at_once,
     "1",
     "Number of other nodes that hold a replica of this node's durable sessions, for failover",
     node<&N::session_copies>,
     {0, 3}},
    {"cluster.session_copies_min",
     Type::integer,
     at_once,
     "0",
     "Minimum number of session replicas; with fewer, publishes to durable sessions are not acknowledged "
     "until a replica is available",
     node<&N::session_copies_min>,
     {0, 3}},
    {"cluster.wills_bytes",
     Type::bytes,
     at_once,
     "64MB",
     "Maximum size of a node's will messages replicated to the other nodes",
     node<&N::wills_bytes>,
     {0, any}},
    {"cluster.link_high_watermark",
     Type::bytes,
     restart,
     "16MB",
     "Bytes queued for another node before backpressure is applied to publishers",
     node<&N::link_bytes_max>,
     {64 * 1024, any}},
    {"cluster.replay_wait",
     Type::duration_ms,
     at_once,
     "2s",
     "Maximum time that sessions wait for buffered messages after a restart or failover; their clients wait "
     "too, and messages that take longer can arrive out of order",
     node<&N::replay_wait>,
     {1, 30'000}},
    {"cluster.redial_min", Type::duration_ms, at_once, "200ms",
     "Initial delay before reconnecting to an unreachable node", node<&N::redial_min>, positive_ms},
    {"cluster.redial_max", Type::duration_ms, at_once, "5s",
     "Maximum delay before reconnecting to an unreachable node", node<&N::redial_max>, positive_ms},
    {"cluster.log_entries",
     Type::integer,
     restart,
     "100000",
     "Number of replication log entries kept for reconnecting nodes; a node that missed more receives a "
     "snapshot",
     node<&N::log_entries_max>,
     {1, any}},

    // ---- log
    {"log.to",
     Type::word,
     restart,
     "file",
     "Log destination; syslog writes to syslogd or journald. `meshmq foreground` and `meshmq console` log to "
     "the console",
     log<&Log::to>,
     {},
     "off file console both syslog"},
    {"log.level",
     Type::word,
     at_once,
     "warning",
     "Minimum severity of logged messages",
     log_level,
     {},
     "debug info notice warning error critical alert emergency all"},
    {"log.primary_log_level",
     Type::word,
     at_once,
     "",
     "Minimum severity applied before messages reach the console, file or syslog handler; if unset, "
     "log.level",
     log_primary_level,
     {},
     "debug info notice warning error critical alert emergency all"},
    {"log.formatter",
     Type::word,
     restart,
     "text",
     "Log format; json writes one object per line, with client, peer and topic fields",
     log_formatter,
     {},
     "text json"},
    {"log.dir", Type::text, restart, "log",
     "Directory of the log files, relative to node.data_dir unless absolute", log<&Log::dir>},
    {"log.file", Type::text, restart, "meshmq.log", "Name of the log file", log<&Log::file>},
    {"log.rotation", Type::flag, restart, "on", "Rotate the log file when it reaches log.rotation.size",
     log<&Log::rotation>},
    {"log.rotation.size",
     Type::bytes,
     restart,
     "10MB",
     "Size at which the log file is rotated",
     log<&Log::rotation_bytes>,
     {4096, any}},
    {"log.rotation.count",
     Type::integer,
     restart,
     "5",
     "Number of log files to keep, including the current one",
     log<&Log::rotation_count>,
     {1, 1000}},

    // ---- broker
    {"broker.shared_subscription_strategy",
     Type::word,
     restart,
     "random",
     "Load balancing strategy for shared subscriptions; hash is an alias of hash_clientid",
     shared_strategy,
     {},
     "random round_robin round_robin_per_group sticky hash hash_clientid hash_topic local"},
    {"broker.shared_dispatch_ack_enabled", Type::boolean, at_once, "false",
     "Prefer members of a shared subscription that can receive a QoS 1 or 2 message immediately to members "
     "that would queue it",
     shared_dispatch_ack},
    {"broker.shared_rebalance_after", Type::duration_or_false, at_once, "2s",
     "How long QoS 1 messages of a shared subscription stay queued for a connected member while another is "
     "idle; false: no limit",
     shared_timeout<&broker::Config::shared_rebalance_after>},
    {"broker.shared_redeliver_after", Type::duration_or_false, at_once, "30s",
     "How long a member of a shared subscription can be offline before its unacknowledged QoS 1 messages go "
     "to other members; false: until its session ends",
     shared_timeout<&broker::Config::shared_redeliver_after>},
    {"broker.shared_ack_timeout", Type::duration_or_false, at_once, "false",
     "How long a member of a shared subscription may take for one QoS 1 message while another is idle, "
     "before it is disconnected and its messages go to other members; false: no limit",
     shared_timeout<&broker::Config::shared_ack_timeout>},

    // ---- retainer
    {"retainer.max_retained_messages", Type::integer, at_once, "0",
     "Maximum number of retained messages; 0: unlimited", node<&N::retained_max>, counter},
    {"retainer.max_payload_size", Type::bytes, at_once, "1MB",
     "Maximum payload size of a retained message; if unset, it rises with the largest max_packet_size",
     node<&N::retained_payload_bytes_max>},
    {"retainer.expiry_interval", Type::duration_or_integer, restart, "0",
     "Lifetime of retained messages published without a Message Expiry Interval; 0: they never expire",
     node<&N::retained_lifetime>},
    {"retainer.stop_publish_clear_msg", Type::boolean, at_once, "false",
     "Do not deliver the empty message that deletes a retained message to subscribers (deviates from the "
     "MQTT specification)",
     stop_publish_clear},
    {"retainer.storage_type",
     Type::word,
     restart,
     "disc",
     "Storage of retained messages: disc and disc_only survive a restart, ram (EMQ X 4.3's default) does not",
     retained_storage,
     {},
     "ram disc disc_only"},
};

}  // namespace

std::span<const Key> keys() {
  const auto with = [](Affects by_default, std::span<const Key> table) {
    std::vector<Key> rows(table.begin(), table.end());
    for (Key& row : rows) {
      if (row.affects == Affects::as_table) row.affects = by_default;
    }
    return rows;
  };
  static const ExpandedTable<Key> all(
      {node_table, module_keys(), rule_keys(), bridge_keys(), with(Affects::logins, hook_keys()),
       queue_keys(), monitoring_keys(), observation_keys(), management_keys(), discovery_keys(), zone_keys(),
       with(Affects::access, access_keys()), with(Affects::logins, backend_keys()),
       with(Affects::logins, database_keys()), listener_keys(), websocket_keys()});
  return all.keys();
}

const Key* find_key(std::string_view key) {
  const std::string plain = without_backend_number(key);
  const auto last_level = [](std::string_view name) { return name.substr(name.rfind('.') + 1); };
  // Listing the settings looks every key up several times.
  static const auto by_last_level = [&] {
    std::map<std::string_view, std::vector<const Key*>> index;
    for (const Key& row : keys()) index[row.key.ends_with('*') ? "*" : last_level(row.key)].push_back(&row);
    return index;
  }();
  const Key* first = nullptr;
  for (const std::string_view level : {last_level(key), std::string_view("*")}) {
    const auto rows = by_last_level.find(level);
    if (rows == by_last_level.end()) continue;
    for (const Key* row : rows->second) {
      if ((first == nullptr || row < first) && matches(row->key, plain)) first = row;
    }
  }
  return first;
}

std::vector<std::string> expand(std::string_view pattern) {
  const std::size_t open = pattern.find('{');
  if (open == std::string_view::npos) return {std::string(pattern)};
  const std::size_t close = pattern.find('}', open);
  std::string_view words = pattern.substr(open + 1, close - open - 1);
  std::vector<std::string> result;
  while (!words.empty()) {
    const std::size_t end = std::min(words.find(','), words.size());
    result.emplace_back(pattern.substr(0, open));
    result.back().append(words.substr(0, end)).append(pattern.substr(close + 1));
    words.remove_prefix(std::min(end + 1, words.size()));
  }
  return result;
}

bool matches(std::string_view pattern, std::string_view key) {
  while (true) {
    if (pattern == "**") return !key.empty();
    const std::size_t pattern_end = std::min(pattern.find('.'), pattern.size());
    const std::size_t key_end = std::min(key.find('.'), key.size());
    const std::string_view level = pattern.substr(0, pattern_end);
    if (key_end == 0 || (level != "*" && level != key.substr(0, key_end))) return false;
    const bool pattern_done = pattern_end == pattern.size();
    const bool key_done = key_end == key.size();
    if (pattern_done || key_done) return pattern_done && key_done;
    pattern.remove_prefix(pattern_end + 1);
    key.remove_prefix(key_end + 1);
  }
}

std::string_view name_in(std::string_view pattern, std::string_view key) {
  const std::size_t star = pattern.find('*');
  if (star == std::string_view::npos) return {};
  // The level of the same number, also in a key that only resembles the pattern.
  for (auto dots = std::count(pattern.begin(), pattern.begin() + static_cast<std::ptrdiff_t>(star), '.');
       dots > 0; --dots) {
    const std::size_t dot = key.find('.');
    if (dot == std::string_view::npos) return {};
    key.remove_prefix(dot + 1);
  }
  return key.substr(0, key.find('.'));
}

std::string instance_of(std::string_view pattern, std::string_view name) {
  std::string result(pattern);
  const std::size_t star = result.find('*');
  if (star != std::string::npos) result.replace(star, 1, name);
  return result;
}

std::string describe_keys() {
  std::string text = "| key | default | value | takes effect | description |\n|---|---|---|---|---|\n";
  const auto describe = [&text](const Key& key) {
    std::string fallback = key.fallback.empty() ? "" : "`" + std::string(key.fallback) + "`";
    text.append("| `").append(key.key).append("` | ").append(fallback).append(" | ");
    text.append(describe_type(key.type, key.range, key.words)).append(" | ");
    text.append(to_string(key.effect)).append(" | ").append(key.help).append(" |\n");
  };
  for (const Key& key : node_table) describe(key);
  for (const Key& key : module_keys()) describe(key);
  for (const Key& key : rule_keys()) describe(key);
  for (const Key& key : bridge_keys()) describe(key);
  for (const Key& key : hook_keys()) describe(key);
  for (const Key& key : queue_keys()) describe(key);
  for (const Key& key : monitoring_keys()) describe(key);
  for (const Key& key : observation_keys()) describe(key);
  for (const Key& key : management_keys()) describe(key);
  for (const Key& key : discovery_keys()) describe(key);
  for (const Key& key : zone_keys()) describe(key);
  for (const Key& key : access_keys()) describe(key);
  for (const Key& key : backend_keys()) describe(key);
  for (const Key& key : database_keys()) describe(key);
  for (const Key& key : listener_keys()) describe(key);
  for (const Key& key : websocket_keys()) describe(key);
  return text;
}

}  // namespace meshmq::config
