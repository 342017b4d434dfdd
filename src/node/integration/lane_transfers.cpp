#include "node/integration/lane_transfers.hpp"

#include "broker/channel/publish/publishing.hpp"
#include "broker/lanes.hpp"

namespace meshmq::node {

void LaneTransfers::start(const std::string& lane, std::vector<mqtt::MessagePtr> records,
                          broker::RuleOutputs replacements, Now now) {
  const std::uint64_t action = rule::action_key(*records.front());
  Lane& state = lanes_[lane];
  for (const mqtt::MessagePtr& record : records) state.records.insert(record->id());
  state.actions[action].push_back({std::move(records), std::move(replacements)});
  submit(lane, action, now);
}

bool LaneTransfers::is_committing(const std::string& lane) const {
  const auto it = lanes_.find(lane);
  return it != lanes_.end() && it->second.actions.size() > it->second.refused.size();
}

RefusedActions LaneTransfers::refused_actions(const std::string& lane) const {
  return is_busy(lane) ? lanes_.at(lane).refused : RefusedActions();
}

const std::set<std::uint64_t>& LaneTransfers::records_of(const std::string& lane) const {
  return is_busy(lane) ? lanes_.at(lane).records : no_records_;
}

bool LaneTransfers::advance(Now now) {
  if (!std::exchange(ended_, false)) return false;
  tick(now);
  return true;
}

void LaneTransfers::tick(Now now) {
  // A transfer may end within submit().
  std::vector<std::pair<std::string, std::uint64_t>> waiting;
  for (const auto& [name, lane] : lanes_) {
    for (const auto& [action, transfers] : lane.actions) waiting.emplace_back(name, action);
  }
  for (const auto& [name, action] : waiting) {
    if (is_busy(name) && lanes_.at(name).actions.contains(action)) submit(name, action, now);
  }
}

void LaneTransfers::submit(const std::string& lane, std::uint64_t action, Now now) {
  Transfer& transfer = lanes_.at(lane).actions.at(action).front();
  if (std::exchange(transfer.submitted, true)) return;
  broker::RuleOutputs outputs;
  for (const mqtt::MessagePtr& output : transfer.replacements)
    outputs.push_back(
        mqtt::Message::make(worker_.broker.publishing().older_nodes().for_late_routing(*output, now)));
  worker_.broker.publishing().submit(outputs, true,
                                     std::bind_front(&LaneTransfers::submitted, this, lane, action), now);
}

void LaneTransfers::submitted(const std::string& name, std::uint64_t action, broker::PublishRefusal refusal) {
  Lane& lane = lanes_.at(name);
  std::deque<Transfer>& waiting = lane.actions.at(action);
  waiting.front().submitted = false;
  if (refusal != broker::PublishRefusal::none) {
    if (lane.refused.insert_or_assign(action, refusal).second) refused_ = true;
    return worker_.log.mark(marks::fallback_refused);
  }
  worker_.broker.lanes().finish(name, waiting.front().records);
  for (const mqtt::MessagePtr& record : waiting.front().records) lane.records.erase(record->id());
  waiting.pop_front();
  ended_ = true;
  if (!waiting.empty()) return;
  lane.actions.erase(action);
  lane.refused.erase(action);
  if (lane.actions.empty()) lanes_.erase(name);
}

}  // namespace meshmq::node
