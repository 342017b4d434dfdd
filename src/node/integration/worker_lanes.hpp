#pragma once
// Takes batches from one worker's lanes, and erases them once the sink has answered.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/contract/worker_context.hpp"
#include "node/integration/messages.hpp"
#include "node/integration/worker_rules.hpp"

namespace meshmq::node {

void report(WorkerPorts& ports, IntegrationReport what);

/// A lane has one batch outstanding, which keeps its order. The first record after a pause leaves at
/// once; under load a lane waits SinkOptions::batch_time between batches. Thread rule: one owner.
class WorkerLanes {
 public:
  WorkerLanes(const WorkerContext& worker, WorkerRules& rules) : worker_(worker), rules_(rules) {}

  void handle(const SinksChanged& m, Now now);
  void handle(const OpenLane& m, Now now);
  void handle(const DiscardLane& m, Now now);
  void handle(const LaneBatchDone& m, Now now);
  /// The node is shutting down, and its lanes are about to move.
  void stop() { stopped_ = true; }
  void end_of_turn(Now now);
  void tick(Now now);

 private:
  struct Lane {
    std::vector<mqtt::MessagePtr> batch{};  ///< outstanding
    TimePoint next_batch_at{};
    /// What replaces the rejected records of the batch, if it still has to be published.
    std::optional<broker::RuleOutputs> dead_letters{};
  };

  const SinkPlan* plan_of(const std::string& name) const;
  void send_batch(const std::string& name, Lane& lane, Now now);
  void add_dead_letter(const mqtt::Message& message, const rule::BatchResult::Rejection& rejection,
                       broker::RuleOutputs& outputs, Now now);
  void publish_dead_letters(const std::string& name, Lane& lane, Now now);
  void finish(const std::string& name);
  void list_lanes();

  const WorkerContext worker_;
  WorkerRules& rules_;
  SinksChanged sinks_;
  std::map<std::string, Lane, std::less<>> lanes_;
  std::vector<LaneState> listed_;
  TimePoint wake_at_ = TimePoint::max();
  bool changed_ = false;
  bool stopped_ = false;
};

}  // namespace meshmq::node
