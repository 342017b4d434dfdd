#include "broker/session/held_messages.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

namespace meshmq::broker {

void HeldMessages::add(Outgoing outgoing) {
  if (outgoing.message->id() != 0) ids_.insert(copy_id(outgoing));
  messages_.push_back(std::move(outgoing));
}

std::vector<Outgoing> HeldMessages::take_if(const std::function<bool(const Outgoing&)>& selects) {
  std::vector<Outgoing> taken;
  for (Outgoing& outgoing : std::exchange(messages_, {})) {
    std::vector<Outgoing>& target = selects(outgoing) ? taken : messages_;
    target.push_back(std::move(outgoing));
  }
  return taken;
}

std::vector<Outgoing> HeldMessages::merged() && {
  // The estimate of a node's clock offset makes times too late, less so with every frame. A message therefore
  // gets the earliest time of itself and its successors.
  std::map<std::pair<std::uint16_t, std::string_view>, WallMillis> earliest;
  std::vector<std::pair<WallMillis, std::size_t>> order(messages_.size());
  for (std::size_t i = messages_.size(); i-- > 0;) {
    const mqtt::Message& message = *messages_[i].message;
    WallMillis& time = earliest.try_emplace({message.origin(), message.publisher()}, INT64_MAX).first->second;
    time = std::min(time, message.created_at());
    order[i] = {time, i};
  }
  std::sort(order.begin(), order.end());
  std::vector<Outgoing> result;
  result.reserve(order.size());
  for (const auto& [time, i] : order) result.push_back(std::move(messages_[i]));
  return result;
}

}  // namespace meshmq::broker
