#pragma once
// Replaces records of a lane with other messages, without losing them in a crash.

#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/contract/ports/rule_port.hpp"
#include "node/contract/worker_context.hpp"
#include "node/integration/messages.hpp"

namespace meshmq::node {

/// Records stay in flight until their replacements are committed. Thread rule: one owner.
class LaneTransfers {
 public:
  explicit LaneTransfers(const WorkerContext& worker) : worker_(worker) {}

  /// `records` are of one action, whose transfers happen in order.
  void start(const std::string& lane, std::vector<mqtt::MessagePtr> records, broker::RuleOutputs replacements,
             Now now);
  bool is_busy(const std::string& lane) const { return lanes_.contains(lane); }
  /// Whether a transfer is being committed. One that was refused may take any time, so it does not count.
  bool is_committing(const std::string& lane) const;
  RefusedActions refused_actions(const std::string& lane) const;
  /// The message IDs of the records that are being replaced.
  const std::set<std::uint64_t>& records_of(const std::string& lane) const;
  /// Whether another action has been refused since the last call.
  bool take_refused() { return std::exchange(refused_, false); }
  /// Starts those that have waited for an earlier one. Returns whether one has ended since the last call.
  bool advance(Now now);
  /// Also repeats those that were refused.
  void tick(Now now);

 private:
  struct Transfer {
    std::vector<mqtt::MessagePtr> records{};
    broker::RuleOutputs replacements{};
    bool submitted = false;
  };
  struct Lane {
    std::map<std::uint64_t, std::deque<Transfer>> actions{};
    RefusedActions refused{};  ///< until all transfers of the action have ended
    std::set<std::uint64_t> records{};
  };

  void submit(const std::string& lane, std::uint64_t action, Now now);
  void submitted(const std::string& name, std::uint64_t action, broker::PublishRefusal refusal);

  const WorkerContext worker_;
  std::map<std::string, Lane> lanes_;
  const std::set<std::uint64_t> no_records_{};
  bool refused_ = false;
  bool ended_ = false;
};

}  // namespace meshmq::node
