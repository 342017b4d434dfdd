#include "node/integration/detached_writes.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/assert.hpp"

namespace meshmq::node {

void DetachedWrites::detach(LaneWrite write, std::vector<LaneEntry>& entries) {
  const std::vector<std::size_t> indexes = std::exchange(write.indexes, {});
  write.is_detached = true;
  Detached& detached = writes_[write.began];
  detached.write = std::move(write);
  for (const std::size_t index : indexes)
    detached.keys.emplace(rule::order_of(*entries[index].record), false);
  std::size_t position = 0;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const broker::OrderingKey key = rule::order_of(*entries[i].record);
    if (!detached.keys.contains(key)) continue;
    detached.held.push_back({std::exchange(entries[i], {}), key});
    if (position < indexes.size() && indexes[position] == i) detached.held.back().position = position++;
  }
}

void DetachedWrites::update(SinkStamp began, rule::BatchResult result) {
  MESHMQ_ASSERT(writes_.contains(began), "a result belongs to a write that is still running");
  writes_.at(began).result = std::move(result);
}

std::optional<DetachedWrites::Part> DetachedWrites::take_ended(std::vector<LaneEntry>& entries) {
  const auto it =
      std::ranges::find_if(writes_, [](const auto& one) { return one.second.result.has_value(); });
  if (it == writes_.end()) return std::nullopt;
  const bool is_final = it->second.result->running.empty();
  Part part = split(it->second, *std::exchange(it->second.result, std::nullopt), entries);
  if (is_final) writes_.erase(it);
  return part;
}

DetachedWrites::Part DetachedWrites::split(Detached& detached, rule::BatchResult result,
                                           std::vector<LaneEntry>& entries) {
  std::set<broker::OrderingKey> running;
  for (const Held& one : detached.held) {
    if (one.position && !result.running.empty() && result.running[*one.position]) running.insert(one.key);
  }
  std::map<std::size_t, const rule::BatchResult::Rejection*> reasons;
  for (const rule::BatchResult::Rejection& why : result.rejections) reasons.emplace(why.index, &why);
  Part part{.write = detached.write,
            .result = {.error = result.error,
                       .pause = result.pause,
                       .accepted_size = result.accepted_size,
                       .batch_failures = result.batch_failures,
                       .pauses_keys = result.pauses_keys}};
  for (Held& one : detached.held) {
    if (running.contains(one.key)) continue;
    detached.keys.erase(one.key);
    entries.push_back(std::exchange(one.entry, {}));
    if (!one.position) continue;
    const std::size_t at = *one.position;
    if (reasons.contains(at))
      part.result.rejections.emplace_back(*reasons[at]).index = part.write.indexes.size();
    if (result.refusal && result.refusal->index == at)
      part.result.refusal = {part.write.indexes.size(), result.refusal->error, result.refusal->record};
    part.result.outcomes.push_back(at < result.outcomes.size() ? result.outcomes[at] : rule::Outcome::retry);
    if (!result.kept_together.empty()) part.result.kept_together.push_back(result.kept_together[at]);
    part.write.indexes.push_back(entries.size() - 1);
  }
  std::erase_if(detached.held, [](const Held& one) { return !one.entry.record; });
  return part;
}

bool DetachedWrites::hold(const mqtt::MessagePtr& record, std::vector<broker::ParkRequest>& requests) {
  const broker::OrderingKey key = rule::order_of(*record);
  for (auto& [began, detached] : writes_) {
    const auto found = detached.keys.find(key);
    if (found == detached.keys.end()) continue;
    detached.held.push_back({{.record = record, .was_parked = detached.write.of_retries}, key});
    detached.waiting_bytes += record->footprint();
    const bool is_full = ++detached.waiting >= waiting_max || detached.waiting_bytes >= waiting_bytes_max;
    if (is_full && !std::exchange(found->second, true))
      requests.push_back(
          {.key = key, .shown = {std::string(record->publisher()), "waiting for a response", 1}});
    return true;
  }
  return false;
}

bool DetachedWrites::has_key(broker::OrderingKey key) const {
  return std::ranges::any_of(writes_, [key](const auto& one) { return one.second.keys.contains(key); });
}

bool DetachedWrites::has_retries() const {
  return std::ranges::any_of(writes_, [](const auto& one) { return one.second.write.of_retries; });
}

}  // namespace meshmq::node
