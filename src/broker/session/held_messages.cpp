#include "broker/session/held_messages.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

namespace meshmq::broker {

namespace {

/// A node replays its hints for each former owner separately, so they may arrive out of order. The ids of one
/// worker count up from a random number; messages with such ids trade places until they ascend.
void sort_consecutive_ids(std::vector<Outgoing>& messages) {
  std::map<std::uint64_t, std::vector<std::size_t>> places_by_worker;
  for (std::size_t i = 0; i < messages.size(); ++i)
    places_by_worker[messages[i].message->id() >> 32].push_back(i);
  for (const auto& [worker, places] : places_by_worker) {
    std::vector<Outgoing> own;
    own.reserve(places.size());
    for (const std::size_t place : places) own.push_back(std::move(messages[place]));
    std::ranges::stable_sort(own, {}, [](const Outgoing& outgoing) { return outgoing.message->id(); });
    for (std::size_t i = 0; i < places.size(); ++i) messages[places[i]] = std::move(own[i]);
  }
}

}  // namespace

void HeldMessages::add(Outgoing outgoing) {
  if (outgoing.message->id() != 0) ids_.insert(outgoing.message->id());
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
  sort_consecutive_ids(messages_);
  // The estimate of a node's clock offset makes times too late, less so with every frame. A message therefore
  // gets the earliest time of itself and its successors from the same worker: nodes inherit hints.
  std::map<std::tuple<std::uint16_t, std::uint64_t, std::string_view>, WallMillis> earliest;
  std::vector<std::pair<WallMillis, std::size_t>> order(messages_.size());
  for (std::size_t i = messages_.size(); i-- > 0;) {
    const mqtt::Message& message = *messages_[i].message;
    WallMillis& time =
        earliest.try_emplace({message.origin(), message.id() >> 32, message.publisher()}, INT64_MAX)
            .first->second;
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
