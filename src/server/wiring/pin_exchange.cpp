#include "server/wiring/pin_exchange.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "net/io/clock.hpp"
#include "server/settings/listener_setup.hpp"
#include "server/upgrade/advice.hpp"

namespace meshmq::server {

void PinExchange::run(admin::Context& context) {
  node::SharedSettings& shared = context.control.shared_settings();
  if (context.control.ready() && !conf_.pins().empty()) {
    shell_.event([&](node::Control&) {
      for (const auto& [key, value] : conf_.pins()) shared.pin(key, value, net::read_clock());
    });
  }
  config::Values fresh = shared.pins();
  std::erase_if(fresh, [this](const auto& pin) {
    return conf_.pins().contains(pin.first) || !concerns_this_node(pin.first);
  });
  if (fresh.empty()) return;
  const admin::Audit::Acting acting(context.audit, {"upgrade", "cluster"});
  if (const auto added = conf_.add_pins(fresh); !added)
    return log_.error("The cluster's pinned settings are not applied: {}", added.error().message);
  for (const auto& [key, value] : fresh) log_.warning("{}", describe_pin(key, value));
  for (const config::Listener& listener : config_.listeners) {
    if (has_removed(listener)) (void)host_.stop_listener(listener_id(listener));
  }
}

/// A member that returns with very old data must not change a node that already had the newer behavior.
bool PinExchange::concerns_this_node(const std::string& key) const {
  const Advice* row = find_advice(key);
  return row != nullptr && (!upgraded_from_ || upgraded_from_ <= row->pinned_up_to);
}

bool PinExchange::has_removed(const config::Listener& listener) const {
  const std::string key = fmt::format("listener.{}.{}", listener.kind, listener.name);
  return std::ranges::count(conf_.running().implied_listeners, key) > 0 &&
         !conf_.desired().settings.contains(key);
}

}  // namespace meshmq::server
