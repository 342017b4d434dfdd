#pragma once
// Cluster-wide observation: traces of clients, topics and addresses, and topic metrics.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "broker/observe/topic_metrics.hpp"
#include "broker/observe/tracing.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/fwd.hpp"
#include "node/contract/watch_limits.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {

/// A trace as it is replicated.
struct TraceRow {
  broker::TraceKind kind = broker::TraceKind::client_id;
  std::string value{};
  LogLevel level = LogLevel::debug;
  WallMillis start_at = 0;
  WallMillis end_at = 0;  ///< earlier if it was stopped

  bool running(WallMillis now) const { return start_at <= now && now < end_at; }
  /// waiting, running or stopped.
  std::string_view status(WallMillis now) const;
  std::string encode() const;
  static std::optional<TraceRow> decode(std::string_view bytes);
};

/// Last-writer-wins tables on every node, so a trace also starts on nodes that return later, and ends
/// everywhere at the same time. Thread rule: one owner.
class Watches final : public ControlPart {
 public:
  /// `config` may change, and must outlive it.
  Watches(const Config& config, SharedTables& shared, SharedWriter& writer, ControlPorts& ports);

  // --- traces
  /// A `duration` of 0 means trace.duration. An error is meant for the operator.
  Result<void> start(std::string_view name, TraceRow row, Duration duration, Now now);
  /// Returns false if no such trace is running.
  bool stop(std::string_view name, Now now);
  bool remove(std::string_view name, Now now);
  std::optional<TraceRow> find(std::string_view name) const;
  /// Sorted by name.
  std::vector<std::pair<std::string, TraceRow>> traces() const;
  std::vector<std::string> names() const;

  // --- topics
  /// An error is meant for the operator.
  Result<void> count_topic(std::string_view topic, Now now);
  bool count_no_more(std::string_view topic, Now now);
  /// Each topic with the time of its registration.
  std::vector<std::pair<std::string, WallMillis>> counted_topics() const;

  /// Notifies the workers of changes.
  void write_rows(Now now) override;

 private:
  bool changed(Now now);
  broker::TracesPtr running(Now now) const;
  broker::WatchedTopics topics() const;

  const Config& config_;
  const WatchLimits& limits_ = config_.watches;
  SharedWriter& writer_;
  ControlPorts& ports_;
  LwwRows traces_;
  LwwRows topics_;
  bool changed_ = false;
  /// When the next trace begins or ends; 0: never.
  WallMillis next_ = 0;
};

}  // namespace meshmq::node
