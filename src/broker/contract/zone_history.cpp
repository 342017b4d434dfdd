#include "broker/contract/zone_history.hpp"

#include <string>
#include <utility>

namespace meshmq::broker {

namespace {

/// Raises `limits` so that it evicts nothing that `other` keeps.
void widen(SavedZone& limits, const Config& other) {
  const bool unlimited = limits.queue_messages_max == 0 || other.queue_messages_max == 0;
  limits.queue_messages_max = unlimited ? 0 : std::max(limits.queue_messages_max, other.queue_messages_max);
  limits.queue_bytes_max = std::max(limits.queue_bytes_max, other.queue_bytes_max);
  limits.durable_sessions = limits.durable_sessions || other.durable_sessions;
}

}  // namespace

void ZoneHistory::add(const Config& config) {
  auto settings = std::make_unique<Config>(config);
  for (std::size_t i = 0; i <= settings->more_zones.size(); ++i) {
    Config& one = i == 0 ? *settings : settings->more_zones[i - 1];
    if (one.zone_name.empty()) one.zone_name = std::to_string(i);
  }
  settings_.push_back(std::move(settings));
}

const Config& ZoneHistory::resolve(const SavedZone& saved, std::size_t index) {
  const std::size_t count = settings_.back()->more_zones.size() + 1;
  if (!saved.name.empty()) {
    for (std::size_t i = 0; i < count; ++i) {
      if (zone(i).zone_name == saved.name) return zone(i);
    }
    return substitute(saved);
  }
  const Config& guess = zone(index);
  const SavedZone own{
      {}, guess.queue_messages_max, guess.queue_bytes_max, guess.queue_store_qos0, guess.durable_sessions};
  SavedZone widest = own;
  for (std::size_t i = 0; i < count; ++i) widen(widest, zone(i));
  return widest == own ? guess : substitute(widest);
}

const Config& ZoneHistory::substitute(const SavedZone& saved) {
  const auto [it, is_new] = substitutes_.try_emplace(saved);
  Config& made = it->second;
  if (!is_new) return made;
  made.zone_name = saved.name;
  made.queue_messages_max = saved.queue_messages_max;
  made.queue_messages_max_set = saved.queue_messages_max_set;
  made.queue_bytes_max = saved.queue_bytes_max;
  made.queue_store_qos0 = saved.queue_store_qos0;
  made.durable_sessions = saved.durable_sessions;
  return made;
}

}  // namespace meshmq::broker
