#include "rest/monitor/prometheus.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <string_view>
#include <utility>

#include "admin/monitor/metric_help.hpp"
#include "rest/monitor/emqx_samples.hpp"

namespace meshmq::rest {

namespace {

using Labels = std::vector<std::pair<std::string_view, std::string>>;

std::string escaped(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (c == '\\' || c == '"') result += '\\';
    result += c == '\n' ? std::string("\\n") : std::string(1, c);
  }
  return result;
}

/// Writes one family of samples after the other.
class Exposition {
 public:
  explicit Exposition(std::string node) : node_(std::move(node)) {}

  void family(std::string_view name, std::string_view type, std::string_view help) {
    name_ = name;
    text_ += fmt::format("# HELP {0} {2}\n# TYPE {0} {1}\n", name, type, help);
  }
  template <class Number>
  void sample(Number value, const Labels& labels = {}) {
    text_ += fmt::format("{}{{node=\"{}\"", name_, escaped(node_));
    for (const auto& [label, text] : labels) text_ += fmt::format(",{}=\"{}\"", label, escaped(text));
    text_ += fmt::format("}} {}\n", value);
  }
  template <class Number>
  void gauge(std::string_view name, std::string_view help, Number value) {
    family(name, "gauge", help);
    sample(value);
  }
  template <class Number>
  void counter(std::string_view name, std::string_view help, Number value) {
    family(name, "counter", help);
    sample(value);
  }
  /// `name` in seconds.
  void histogram(std::string_view name, std::string_view help, const Histogram& values) {
    family(name, "histogram", help);
    std::uint64_t sum = 0;
    const std::string base = std::exchange(name_, name_ + "_bucket");
    for (std::size_t i = 0; i < values.counts().size(); ++i) {
      sum += values.counts()[i];
      const bool last = i == Histogram::bounds_us.size();
      sample(sum,
             {{"le", last ? "+Inf" : fmt::format("{}", static_cast<double>(Histogram::bounds_us[i]) / 1e6)}});
    }
    name_ = base + "_sum";
    sample(static_cast<double>(values.sum_us()) / 1e6);
    name_ = base + "_count";
    sample(sum);
  }
  std::string take() { return std::move(text_); }

 private:
  const std::string node_;
  std::string name_;
  std::string text_;
};

// ---------------------------------------------------------------- our names

void add_counters(Exposition& page, const Exposed& exposed) {
  for (const auto& [name, value] : exposed.counters) {
    page.counter(prometheus_name("meshmq_", name) + "_total", admin::counter_help(name), value);
  }
}

/// `connections.count` is meshmq_connections, `connections.max` meshmq_connections_max.
void add_sizes(Exposition& page, const Exposed& exposed) {
  constexpr std::string_view now = ".count";
  for (const auto& [name, value] : exposed.sizes) {
    const bool current = name.ends_with(now);
    const std::string base = current ? name.substr(0, name.size() - now.size()) : name;
    page.gauge(prometheus_name("meshmq_", base), admin::gauge_help(name), value);
  }
}

void add_durable_sessions(Exposition& page, const node::ControlStats& stats) {
  page.gauge("meshmq_sessions_durable", "Sessions on this node that are stored on disk and survive a crash",
             stats.durable_sessions);
  page.gauge("meshmq_sessions_copied",
             "Durable sessions on this node that have a replica and survive the loss of the node",
             stats.session_copies == 0 ? 0 : stats.durable_sessions);
  page.gauge("meshmq_session_copies",
             "Other nodes that hold an in-sync replica of this node's durable sessions",
             stats.session_copies);
  page.gauge("meshmq_session_copy_lag_seconds",
             "Replication lag of the slowest replica of this node's durable sessions",
             std::chrono::duration<double>(stats.copy_lag).count());
  page.counter("meshmq_sessions_woken_total",
               "Sessions promoted from a replica on this node after a failover", stats.promoted_sessions);
  page.counter("meshmq_replay_timeouts_total",
               "Times that sessions resumed before all buffered messages had arrived (cluster.replay_wait)",
               stats.replay_timeouts);
  page.counter("meshmq_backlogs_refused_total",
               "Backlogs of other nodes that were refused for lack of disk space", stats.backlogs_refused);
  page.counter("meshmq_session_store_dedup_overflow_total",
               "IDs of QoS 2 messages that were erased from the disk early, at its limit",
               stats.stored_ids_overflow);
  page.counter("meshmq_invariant_violations_total",
               "Failed consistency checks of replication, moves and buffered messages",
               stats.invariant_violations);
  page.gauge("meshmq_session_store_bytes", "Size of the messages stored on disk for durable sessions",
             stats.session_store_bytes);
  page.counter(
      "meshmq_session_store_spared_total",
      "Messages not written to the session store because all subscribers had already acknowledged them",
      stats.messages_spared);
  page.counter("meshmq_session_store_reads_delayed_total",
               "Reads of queued messages that waited for other reads or for memory", stats.reads_delayed);
  page.histogram("meshmq_session_keeping_seconds",
                 "Time to commit a batch of session changes to the disk and the replicas",
                 stats.commit_latency);
}

void add_cluster(Exposition& page, const Exposed& exposed) {
  page.family("meshmq_cluster_nodes", "gauge", "Cluster members by state, as seen from this node");
  page.sample(exposed.cluster.running_nodes.size(), {{"state", "running"}});
  page.sample(exposed.cluster.stopped_nodes.size(), {{"state", "stopped"}});
  // A node that is cut off sees its own side only; the others are at least one more.
  page.gauge("meshmq_cluster_partitions", "Sides of a network partition; 0 when there is none",
             std::max<std::size_t>(exposed.cluster.partitions.size(), exposed.partitioned ? 2 : 0));
  page.counter("meshmq_replicated_sent_bytes_total", "Bytes of replicated tables sent to other nodes",
               exposed.control.replicated_bytes_sent);
  page.counter("meshmq_replicated_received_bytes_total",
               "Bytes of replicated tables received from other nodes",
               exposed.control.replicated_bytes_received);
  page.gauge("meshmq_alarms_active", "Alarms that are active on this node", exposed.alarms);
  add_durable_sessions(page, exposed.control);
  page.gauge("meshmq_store_waiting_rows", "Changed rows waiting to be written to disk",
             exposed.control.store_waiting);
  page.gauge("meshmq_store_failing",
             "1 while disk writes fail or only the reserved space is left, otherwise 0",
             exposed.control.store_failing ? 1 : 0);
}

void add_health(Exposition& page, const Exposed& exposed) {
  page.gauge("meshmq_ready", "1 while load balancers should send clients to this node",
             exposed.ready ? 1 : 0);
  page.gauge("meshmq_cluster_nodes_missing",
             "Nodes unreachable for longer than cluster.autoclean without a clean shutdown",
             exposed.cluster.missing.size());
  page.gauge("meshmq_last_backup_timestamp_seconds",
             "When the last complete backup of the cluster was taken; 0 if there was none",
             exposed.control.last_backup_at / 1000);
  page.counter("meshmq_backup_hold_timeouts_total",
               "Attempts at a backup that this node ended after holding its writes for a second",
               exposed.control.backup_hold_timeouts);
  std::set<std::string> drifting;
  for (const auto& [node, keys] : exposed.drift) drifting.insert(keys.begin(), keys.end());
  page.gauge("meshmq_cluster_config_drift", "Configuration keys that differ on some running member",
             drifting.size());
  const auto expiries = [&](std::string_view name, std::string_view help, bool revocation_lists) {
    page.family(name, "gauge", help);
    for (const admin::CertificateExpiry& file : exposed.certificates) {
      if (file.revocation_list == revocation_lists)
        page.sample(file.at_s, {{"setting", file.setting}, {"file", file.path}});
    }
  };
  expiries("meshmq_certificate_expiry_timestamp_seconds", "When the first certificate of a file expires",
           false);
  expiries("meshmq_crl_expiry_timestamp_seconds", "When the first revocation list of a file expires", true);
}

void add_listeners(Exposition& page, const Exposed& exposed) {
  page.family("meshmq_listener_connections", "gauge", "Open connections of a listener");
  for (const auto& listener : exposed.listeners)
    page.sample(listener.connections, {{"listener", listener.id}});
  page.family("meshmq_listener_connections_limit", "gauge",
              "Connection limit of a listener (max_connections)");
  for (const auto& listener : exposed.listeners)
    page.sample(listener.connections_max, {{"listener", listener.id}});
  page.family("meshmq_listener_shutdowns_total", "counter",
              "Connections of a listener that were closed, by reason");
  for (const auto& listener : exposed.listeners) {
    for (const auto& [reason, count] : listener.shutdown_counts)
      page.sample(count, {{"listener", listener.id}, {"reason", reason}});
  }
}

void add_rules(Exposition& page, const Exposed& exposed) {
  const auto of_rules = [&](std::string_view name, std::string_view help,
                            std::uint64_t node::RuleCounters::*field) {
    page.family(name, "counter", help);
    for (const auto& [id, counters] : exposed.rules) page.sample(counters.*field, {{"rule", id}});
  };
  const auto of_actions = [&](std::string_view name, std::string_view help,
                              std::uint64_t node::ActionCounters::*field) {
    page.family(name, "counter", help);
    for (const auto& [id, counters] : exposed.rules) {
      std::uint64_t sum = 0;
      for (const auto& action : counters.actions) sum += action.second.*field;
      page.sample(sum, {{"rule", id}});
    }
  };
  of_rules("meshmq_rule_passed_total", "Messages and events for which a rule gave a result",
           &node::RuleCounters::passed);
  of_rules("meshmq_rule_no_result_total", "Messages and events that a rule's conditions filtered out",
           &node::RuleCounters::no_result);
  of_rules("meshmq_rule_exception_total", "Messages and events for which a rule's statement failed",
           &node::RuleCounters::exception);
  of_actions("meshmq_rule_actions_success_total", "Actions of a rule that succeeded",
             &node::ActionCounters::success);
  of_actions("meshmq_rule_actions_failed_total", "Actions of a rule that failed",
             &node::ActionCounters::failed);
}

void add_streams(Exposition& page, const Exposed& exposed) {
  using Stream = broker::StreamStats;
  const auto add = [&](std::string_view name, std::string_view help, std::uint64_t Stream::*figure) {
    page.family(name, name.ends_with("_total") ? "counter" : "gauge", help);
    for (const auto& [stream, stats] : exposed.streams) page.sample(stats.*figure, {{"stream", stream}});
  };
  add("meshmq_stream_messages", "Messages in a stream", &Stream::messages);
  add("meshmq_stream_bytes", "Size of the messages in a stream", &Stream::bytes);
  add("meshmq_stream_readers", "Readers of a stream, on all nodes", &Stream::readers);
  add("meshmq_stream_trimmed_total", "Messages that a stream has dropped early for lack of space",
      &Stream::trimmed);
  add("meshmq_stream_skipped_total", "Messages that a stream has not appended for lack of space",
      &Stream::skipped);
  add("meshmq_stream_overtaken_total", "Times that a stream dropped messages before a reader reached them",
      &Stream::overtaken);
}

void add_queues(Exposition& page, const Exposed& exposed) {
  using Queue = broker::QueueStats;
  const auto add = [&](std::string_view name, std::string_view help, auto figure) {
    page.family(name, name.ends_with("_total") ? "counter" : "gauge", help);
    for (const auto& [queue, stats] : exposed.queues)
      page.sample(std::invoke(figure, stats), {{"queue", queue}});
  };
  add("meshmq_queue_messages", "Messages in a queue, including those in flight", &Queue::messages);
  add("meshmq_queue_bytes", "Size of the messages in a queue", &Queue::bytes);
  add("meshmq_queue_inflight", "Messages that a queue has leased to consumers", &Queue::inflight);
  add("meshmq_queue_consumers", "Connected consumers of a queue, on all nodes", &Queue::consumers);
  add("meshmq_queue_oldest_age_seconds", "Age of the oldest message in a queue", [&](const Queue& queue) {
    return std::chrono::duration<double>(queue.oldest_age(exposed.now)).count();
  });
  add("meshmq_queue_parked_messages", "Messages of a queue's parked keys",
      [](const Queue& queue) { return queue.parked.messages; });
  add("meshmq_queue_acked_total", "Messages that a queue's consumers have acknowledged", &Queue::acked);
  add("meshmq_queue_redelivered_total", "Repeated deliveries of a queue's messages", &Queue::redelivered);
  add("meshmq_queue_dead_total", "Messages of a queue that became dead letters", &Queue::dead);
  add("meshmq_queue_dropped_total", "Messages that a queue has dropped for their age or its limits",
      &Queue::dropped);
}

void add_sinks(Exposition& page, const Exposed& exposed) {
  using Sink = node::SinkStatus;
  const auto add = [&](std::string_view name, std::string_view help, auto figure) {
    page.family(name, name.ends_with("_total") ? "counter" : "gauge", help);
    for (const Sink& sink : exposed.sinks) page.sample(std::invoke(figure, sink), {{"sink", sink.id}});
  };
  add("meshmq_sink_failing", "1 while this node cannot reach or write to a sink, otherwise 0",
      [](const Sink& sink) { return sink.state == node::SinkState::failing ? 1 : 0; });
  add("meshmq_sink_full", "1 while a sink's backlog is at max_backlog_bytes, otherwise 0",
      [](const Sink& sink) { return sink.full ? 1 : 0; });
  add("meshmq_sink_backlog_records", "Records on this node that wait for a sink", &Sink::backlog);
  add("meshmq_sink_backlog_bytes", "Size of the records on this node that wait for a sink",
      &Sink::backlog_bytes);
  add("meshmq_sink_oldest_record_age_seconds", "Age of the oldest record on this node that waits for a sink",
      [](const Sink& sink) { return std::chrono::duration<double>(sink.oldest).count(); });
  add("meshmq_sink_parked_records", "Records of a sink's parked keys on this node",
      [](const Sink& sink) { return sink.parked.messages; });
  add("meshmq_sink_dead_letters", "Dead letters of a sink that this node stores", &Sink::dead_letters);
  add("meshmq_sink_written_total", "Records that a sink has accepted", &Sink::written);
  add("meshmq_sink_retried_total", "Failed attempts to write a record that are repeated", &Sink::retried);
  add("meshmq_sink_rejected_total", "Records that went to a fallback or became dead letters",
      &Sink::rejected);
  add("meshmq_sink_dropped_total",
      "Results of QoS 0 messages and events that found a sink's backlog full, and dead letters over their "
      "limit",
      &Sink::dropped);
  add("meshmq_sink_received_total", "Messages that a bridge has received from the remote broker",
      &Sink::received);
}

void add_process(Exposition& page, const Exposed& exposed) {
  const admin::RuntimeInfo& runtime = exposed.runtime;
  page.family("meshmq_build_info", "gauge", "Always 1; the version is a label");
  page.sample(1, {{"version", exposed.version}});
  page.gauge("meshmq_uptime_seconds", "Time since the node started",
             static_cast<double>(exposed.uptime.count()) / 1000);
  page.counter("meshmq_cpu_seconds_total", "CPU time used by the process, summed over all cores",
               static_cast<double>(runtime.cpu_ms) / 1000);
  page.gauge("meshmq_resident_memory_bytes", "Resident memory of the process, in bytes",
             runtime.resident_bytes);
  page.gauge("meshmq_resident_memory_peak_bytes",
             "Peak resident memory of the process since the node started, in bytes",
             runtime.resident_bytes_peak);
  page.gauge("meshmq_threads", "Threads of the process", runtime.threads);
  page.gauge("meshmq_workers", "Worker threads", runtime.workers);
  page.gauge("meshmq_open_fds", "Open file descriptors", runtime.descriptors);
  page.gauge("meshmq_max_fds", "Limit on open file descriptors (ulimit -n)", runtime.descriptors_max);
  page.gauge("meshmq_system_memory_bytes", "Total memory of the machine, in bytes",
             exposed.system.memory_bytes);
  page.gauge("meshmq_system_memory_available_bytes", "Available memory of the machine, in bytes",
             exposed.system.memory_available_bytes);
  page.gauge("meshmq_system_load1", "One-minute load average of the machine", runtime.load1);
}

void add_times(Exposition& page, const Exposed& exposed) {
  page.histogram("meshmq_publish_to_deliver_seconds",
                 "Time from receiving a PUBLISH to sending it to a subscriber that stayed connected",
                 exposed.times.delivery);
  page.histogram("meshmq_forward_seconds",
                 "Time from forwarding a message to another node's acknowledgement; the oldest message of "
                 "each batch is measured",
                 exposed.times.forward);
  page.histogram("meshmq_route_lag_seconds", "Time from a SUBSCRIBE until all running nodes have its routes",
                 exposed.route_lag);
  page.histogram(
      "meshmq_loop_turn_seconds",
      "Duration of the workers' event loop iterations; a long one delays all clients of the worker",
      exposed.times.turns);
  page.histogram("meshmq_control_lateness_seconds", "Delay of the control thread's periodic timer",
                 exposed.runtime.control_lateness);
  page.family("meshmq_loop_longest_step_seconds", "gauge",
              "CPU time of an event loop's longest step in the last one to two minutes");
  for (const auto& [loop, us] : exposed.runtime.longest_steps_us)
    page.sample(static_cast<double>(us) / 1e6, {{"loop", loop}});
}

}  // namespace

std::string prometheus_label(std::string_view name, std::string_view value) {
  return fmt::format("{}=\"{}\"", name, escaped(value));
}

std::string prometheus_name(std::string_view prefix, std::string_view counter) {
  std::string name(prefix);
  for (const char c : counter) name += c == '.' || c == '-' ? '_' : c;
  return name;
}

std::string exposition(const Exposed& exposed, PrometheusNames names) {
  if (names == PrometheusNames::emqx) {
    std::vector<EmqxSample> samples = emqx_samples(exposed);
    for (EmqxSample& sample : samples) sample.label_with_node(exposed.node);
    return exposition(samples);
  }
  Exposition page(exposed.node);
  add_counters(page, exposed);
  add_sizes(page, exposed);
  add_cluster(page, exposed);
  add_health(page, exposed);
  add_listeners(page, exposed);
  add_rules(page, exposed);
  add_sinks(page, exposed);
  add_queues(page, exposed);
  add_streams(page, exposed);
  add_process(page, exposed);
  add_times(page, exposed);
  return page.take();
}

}  // namespace meshmq::rest
