#include "bridge/retained_sync.hpp"

#include <utility>

#include "base/hash.hpp"
#include "topic/filter.hpp"

namespace meshmq::bridge {

void RetainedSync::add(std::span<const mqtt::MessagePtr> messages, const rule::BridgeSettings& settings) {
  for (const mqtt::MessagePtr& message : messages) {
    if (message->publisher() == settings.local_client_id) continue;
    auto route = rule::find_route(settings.forwards, message->topic(), settings.node);
    if (!route || !topic::is_valid_name(route->topic)) continue;
    waiting_.insert_or_assign(std::move(route->topic),
                              Item{message, mqtt::min_qos(message->qos(), route->qos_max)});
  }
}

void RetainedSync::supersede(std::string_view topic) {
  if (const auto found = waiting_.find(topic); found != waiting_.end()) waiting_.erase(found);
}

std::vector<Outgoing> RetainedSync::take(std::size_t count) {
  taken_.clear();
  while (!waiting_.empty() && taken_.size() < count) taken_.insert(waiting_.extract(waiting_.begin()));
  std::vector<Outgoing> batch;
  for (const auto& [topic, item] : taken_) {
    rule::BridgeRecord record = rule::BridgeRecord::of(*item.message);
    record.publish.topic = topic;
    record.publish.qos = item.qos;
    record.publish.retain = true;
    const WallMillis created_at = item.message->created_at();
    batch.push_back(
        {hash_mix(hash_bytes(topic), static_cast<std::uint64_t>(created_at)), created_at, record});
  }
  return batch;
}

}  // namespace meshmq::bridge
