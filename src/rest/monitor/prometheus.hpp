#pragma once
// What a node counts, in the text format of Prometheus (version 0.0.4).

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "admin/context/formats.hpp"
#include "admin/context/host.hpp"
#include "base/time.hpp"
#include "broker/contract/queues/backlog.hpp"
#include "broker/contract/streams/stream_reports.hpp"
#include "node/control.hpp"
#include "node/integration/status.hpp"
#include "node/profiles.hpp"

namespace meshmq::rest {

struct Exposed {
  std::string node;
  std::string version;
  admin::Counters counters;  ///< since the start
  admin::Counters sizes;     ///< `.count` of now, `.max`
  node::ControlStats control;
  node::ClusterStatus cluster;
  std::size_t alarms = 0;
  std::vector<admin::ListenerInfo> listeners;
  admin::RuntimeInfo runtime;
  admin::SystemLoad system;
  double cpu_use = 0;       ///< percent of the machine's processors since the last look
  node::WorkerTimes times;  ///< of all workers together
  Histogram route_lag;
  Duration uptime{};
  bool ready = true;
  bool partitioned = false;  ///< the alarm is active
  node::Profiles::Drift drift{};
  std::vector<admin::CertificateExpiry> certificates{};
  std::vector<std::pair<std::string, node::RuleCounters>> rules{};  ///< by id
  std::vector<node::SinkStatus> sinks{};
  std::map<std::string, broker::QueueStats> queues{};  ///< by name
  std::map<std::string, broker::StreamStats> streams{};
  WallMillis now = 0;
};

inline constexpr std::string_view exposition_type = "text/plain; version=0.0.4; charset=utf-8";

/// `name="value"`
std::string prometheus_label(std::string_view name, std::string_view value);
/// Dots and dashes are none of Prometheus' letters.
std::string prometheus_name(std::string_view prefix, std::string_view counter);

enum class PrometheusNames { own, emqx };

/// Pure. Every sample has the label `node`. Own names: `meshmq_messages_received_total`; EMQ X's:
/// `emqx_messages_received`, without what it does not have.
std::string exposition(const Exposed& exposed, PrometheusNames names);

}  // namespace meshmq::rest
