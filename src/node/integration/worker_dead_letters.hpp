#pragma once
// Stores, replays and drops the dead letters of sinks on one worker.

#include <cstddef>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/integration/lane_transfers.hpp"
#include "node/integration/worker_rules.hpp"

namespace meshmq::node {

/// The oldest letters of a lane are kept in flight, where they can be shown. `options` is nullptr for a
/// resource that is not defined. Thread rule: one owner.
class WorkerDeadLetters {
 public:
  static constexpr std::size_t shown_max = 100;

  WorkerDeadLetters(const WorkerContext& worker, WorkerRules& rules, LaneTransfers& transfers)
      : worker_(worker), rules_(rules), transfers_(transfers) {}

  /// Moves records out of `lane`: to their fallbacks, or to the dead-letter lane and topic.
  void store(const std::string& lane, const std::vector<SetAside>& rejected, const rule::SinkOptions* options,
             Now now);
  /// Whether letters from this lane are on their way, so that the dead-letter lane must exist.
  bool is_storing(const std::string& lane);
  std::vector<mqtt::MessagePtr> oldest(const std::string& lane, Now now);
  void order(const OrderDeadLetters& m);
  /// Does a bounded part of the work of a dead-letter lane. True: call it again soon.
  bool advance(const std::string& lane, const rule::SinkOptions* options, Now now);
  /// An order ends when its lane leaves this worker.
  void forget_absent_lanes();

 private:
  struct Order {
    OrderDeadLetters what;
    /// Letters that are rejected again join the end of the lane, and must not be replayed again.
    std::size_t remaining = 0;
  };

  void announce(const SetAside& rejected, const rule::SinkOptions* options, broker::RuleOutputs& outputs,
                Now now);
  bool carry_out(Order& order, const rule::SinkOptions* options, Now now);
  bool enforce_limit(const std::string& lane, const rule::SinkOptions& options, Now now);

  const WorkerContext worker_;
  WorkerRules& rules_;
  LaneTransfers& transfers_;
  std::map<std::string, std::deque<Order>> orders_;  ///< by lane
  std::set<std::string> wanted_;                     ///< see is_storing()
  TimePoint log_at_{};
};

}  // namespace meshmq::node
