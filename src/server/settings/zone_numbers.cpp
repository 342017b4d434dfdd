#include "server/settings/zone_numbers.hpp"

#include <algorithm>

#include "server/settings/listener_setup.hpp"

namespace meshmq::server {

void ZoneNumbers::renumber(config::Config& config) {
  std::vector<std::string> ids = config.zone_names;
  for (const config::Listener& listener : config.listeners) {
    // Such a listener has a zone of its own, whose name need not be unique.
    if (!listener.mountpoint.empty() || !listener.rate_limit.empty())
      ids[listener.zone_index] += " " + listener_id(listener);
  }
  std::vector<std::uint16_t> numbers = {0};
  for (std::size_t i = 1; i < ids.size(); ++i) {
    const auto place = static_cast<std::size_t>(std::ranges::find(ids_, ids[i]) - ids_.begin());
    if (place == ids_.size()) ids_.push_back(ids[i]);
    zones_.resize(ids_.size());
    zones_[place] = config.node.broker.zone(i);
    numbers.push_back(static_cast<std::uint16_t>(place + 1));
  }
  for (config::Listener& listener : config.listeners) listener.zone_index = numbers[listener.zone_index];
  config.node.broker.more_zones = zones_;
  config.zone_names.resize(1);
  for (const broker::Config& zone : zones_) config.zone_names.push_back(zone.zone_name);
}

}  // namespace meshmq::server
