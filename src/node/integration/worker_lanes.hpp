#pragma once
// Takes batches from one worker's lanes, and erases them once the sink has answered.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "node/contract/worker_context.hpp"
#include "node/integration/messages.hpp"
#include "node/integration/worker_dead_letters.hpp"

namespace meshmq::node {

void report(WorkerPorts& ports, IntegrationReport what);

/// A lane lends its next batch when the sink asks for it. The first record after a pause leaves at
/// once; under load a lane waits SinkOptions::batch_time between batches. Thread rule: one owner.
class WorkerLanes {
 public:
  WorkerLanes(const WorkerContext& worker, WorkerRules& rules)
      : worker_(worker), transfers_(worker), dead_letters_(worker, rules, transfers_) {}

  void handle(const SinksChanged& m, Now now);
  void handle(const OpenLane& m, Now now);
  void handle(const DiscardLane& m, Now now);
  void handle(const LaneProgress& m, Now now);
  /// The node is shutting down, and its lanes are about to move.
  void stop() { stopped_ = true; }
  void end_of_turn(Now now);
  void tick(Now now);

 private:
  struct Lane {
    std::uint64_t lease = 0;  ///< 0: none
    std::size_t lent = 0;     ///< records that the sink has not finished
    bool wanted = true;
    bool wants_retries = true;
    std::uint64_t batches = 0;
    std::uint64_t parks = 0;
    /// The last batch, if records were lent or parked then, since the sink may park a key before it arrives.
    std::vector<mqtt::MessagePtr> in_transit{};
    TimePoint next_batch_at{};
  };

  const SinkPlan* plan_of(const std::string& name) const;
  void send_batch(const std::string& name, Lane& lane, Now now);
  const rule::SinkOptions* options_of(const std::string& name) const;
  void park(const LaneProgress& m, Lane& lane, Now now);
  void list_lanes();

  const WorkerContext worker_;
  LaneTransfers transfers_;
  WorkerDeadLetters dead_letters_;
  std::uint64_t last_lease_ = 0;
  SinksChanged sinks_;
  std::map<std::string, Lane, std::less<>> lanes_;
  std::vector<LaneState> listed_;
  TimePoint wake_at_ = TimePoint::max();
  bool changed_ = false;
  bool stopped_ = false;
};

}  // namespace meshmq::node
