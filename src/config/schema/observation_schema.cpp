// Keys of what operators look at: slow subscribers, traces, counted topics, StatsD, the audit log.

#include "config/schema/assign.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

template <auto Field>
void watch(Target& t, const Value& v) {
  assign(t.config.node.watches.*Field, v);
}
template <auto Field>
void slow(Target& t, const Value& v) {
  assign(t.config.node.broker.slow_subscribers.*Field, v);
}
void slow_kind(Target& t, const Value& v) {
  using broker::SlowKind;
  t.config.node.broker.slow_subscribers.kind = v.text == "internal"   ? SlowKind::internal
                                               : v.text == "response" ? SlowKind::response
                                                                      : SlowKind::whole;
}
template <auto Field>
void statsd(Target& t, const Value& v) {
  assign(t.config.statsd.*Field, v);
}
void statsd_server(Target& t, const Value& v) {
  t.config.statsd.host = v.text.empty() ? "127.0.0.1" : v.text;
  t.config.statsd.port = static_cast<std::uint16_t>(v.number);
}
template <auto Field>
void audit(Target& t, const Value& v) {
  assign(t.config.audit.*Field, v);
}
void trace_bytes(Target& t, const Value& v) {
  assign(t.config.trace_bytes_max, v);
}

constexpr Range watch_interval{1000, INT64_MAX};

constexpr Key observation_table[] = {
    {"slow_subs.enable", Type::flag, at_once, "on", "Track the slowest subscribers",
     slow<&broker::SlowSettings::on>},
    {"slow_subs.threshold",
     Type::duration_ms,
     at_once,
     "500ms",
     "Delivery latency at which a subscriber is listed as slow",
     slow<&broker::SlowSettings::threshold>,
     {1, INT64_MAX}},
    {"slow_subs.expire_interval", Type::duration_s, at_once, "5m",
     "How long an entry stays in the list of slow subscribers", slow<&broker::SlowSettings::expire_interval>,
     watch_interval},
    {"slow_subs.top_k_num",
     Type::integer,
     at_once,
     "10",
     "Number of slow subscribers listed per worker, and by the API for the cluster",
     slow<&broker::SlowSettings::top_k>,
     {1, 1000}},
    {"slow_subs.stats_type",
     Type::word,
     at_once,
     "whole",
     "Latency measured for slow subscribers. whole: from publish to acknowledgement (to sending at QoS 0); "
     "internal: from publish to sending; response: from sending to acknowledgement",
     slow_kind,
     {},
     "whole internal response"},
    {"trace.max_traces",
     Type::integer,
     at_once,
     "30",
     "Maximum number of traces",
     watch<&node::WatchLimits::traces_max>,
     {1, 1000}},
    {"trace.duration", Type::duration_s, at_once, "10m", "Default duration of a trace",
     watch<&node::WatchLimits::duration>, watch_interval},
    {"trace.max_duration", Type::duration_s, at_once, "24h", "Maximum duration of a trace",
     watch<&node::WatchLimits::duration_max>, watch_interval},
    {"trace.max_file_size",
     Type::bytes,
     restart,
     "16MB",
     "Maximum size of a trace's file on each node",
     trace_bytes,
     {4096, INT64_MAX}},
    {"module.topic_metrics.max_topics",
     Type::integer,
     at_once,
     "512",
     "Maximum number of topics with per-topic metrics",
     watch<&node::WatchLimits::topics_max>,
     {0, 100'000}},
    {"audit.enable", Type::flag, restart, "on", "Record administrative actions in the audit log",
     audit<&AuditLog::on>},
    {"audit.file", Type::text, restart, "audit.log",
     "Name of the audit log file in log.dir; it is rotated like the main log", audit<&AuditLog::file>},
    {"audit.max_entries",
     Type::integer,
     at_once,
     "1000",
     "Number of recent audit log entries that a node lists; older ones are only in the file",
     audit<&AuditLog::entries_max>,
     {1, 100'000}},
    {"statsd.server", Type::address, at_once, "",
     "UDP address of the StatsD server; if unset, metrics are not pushed", statsd_server},
    {"statsd.flush_time_interval", Type::duration_s, at_once, "10s", "Interval for pushing metrics to StatsD",
     statsd<&Statsd::interval>, watch_interval},
    {"statsd.prefix", Type::text, at_once, "meshmq", "Prefix of the StatsD metric names",
     statsd<&Statsd::prefix>},
    {"statsd.tags", Type::text, at_once, "",
     "DogStatsD tags added to every metric, such as `env:prod,site:1`", statsd<&Statsd::tags>},
};

}  // namespace

std::span<const Key> observation_keys() {
  return observation_table;
}

}  // namespace meshmq::config
