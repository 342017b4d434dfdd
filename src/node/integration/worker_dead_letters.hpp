#pragma once
// Stores the dead letters of sinks on one worker.

#include <set>
#include <string>
#include <vector>

#include "node/integration/lane_transfers.hpp"
#include "node/integration/worker_rules.hpp"

namespace meshmq::node {

/// Operators reach them through broker::Backlogs. `options` is nullptr for a
/// resource that is not defined. Thread rule: one owner.
class WorkerDeadLetters {
 public:
  WorkerDeadLetters(const WorkerContext& worker, WorkerRules& rules, LaneTransfers& transfers)
      : worker_(worker), rules_(rules), transfers_(transfers) {}

  /// Moves records out of `lane`: to their fallbacks, or to the dead-letter lane and topic.
  void store(const std::string& lane, const std::vector<SetAside>& rejected, const rule::SinkOptions* options,
             Now now);
  /// Whether letters from this lane are on their way, so that the dead-letter lane must exist.
  bool is_storing(const std::string& lane);
  /// Does a bounded part of the work of a dead-letter lane. True: call it again soon.
  bool advance(const std::string& lane, const rule::SinkOptions* options, Now now);

 private:
  void announce(const SetAside& rejected, const rule::SinkOptions* options, broker::RuleOutputs& outputs,
                Now now);
  bool enforce_limit(const std::string& lane, const rule::SinkOptions& options, Now now);

  const WorkerContext worker_;
  WorkerRules& rules_;
  LaneTransfers& transfers_;
  std::set<std::string> wanted_;  ///< see is_storing()
  TimePoint log_at_{};
};

}  // namespace meshmq::node
