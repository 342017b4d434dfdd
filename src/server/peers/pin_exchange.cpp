#include "server/peers/pin_exchange.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "cluster/contract/wire.hpp"
#include "config/schema/schema.hpp"
#include "net/io/clock.hpp"
#include "node/integration/integration.hpp"
#include "node/tables/shared_settings.hpp"
#include "server/upgrade/advice.hpp"

namespace meshmq::server {

namespace {

/// How long the clients of a node that has just joined do not establish it, so that the pins can arrive.
constexpr auto pin_arrival_wait = std::chrono::seconds(30);

/// Whether they make the node behave like 0.2, as opposed to pins for single rules, bridges or releases.
bool changes_defaults(const config::Values& pins) {
  return std::ranges::any_of(pins, [](const auto& pin) {
    const Advice* row = find_advice(pin.first);
    return row != nullptr && row->pins == nullptr && !row->pinned_from;
  });
}

bool is_set_by_operator(const config::Merged& merged, const std::string& pattern) {
  return std::ranges::any_of(merged.settings, [&](const auto& one) {
    return config::matches(pattern, one.first) && !config::is_default_origin(one.second.origin);
  });
}

}  // namespace

void PinExchange::set_membership(std::string_view image) {
  auto membership = cluster::Membership::restore(image, config_.node.name);
  if (!membership) return;
  if (membership->id() != membership_.id()) has_changed_cluster_ = true;
  membership_ = std::move(*membership);
  shell_.settings_changed();
}

void PinExchange::tick(admin::Context& context) {
  // The bridges of an earlier member arrive after the join.
  const std::size_t resources = context.control.integration().catalog().resources.size();
  if (std::exchange(resources_seen_, resources) != resources || (!established_ && has_served_with_defaults()))
    run(context);
}

void PinExchange::run(admin::Context& context) {
  node::Control& control = context.control;
  if (has_served_with_defaults()) established_ = true;
  if (std::exchange(has_changed_cluster_, false)) follow_join(control);
  if (!changes_defaults(conf_.pins()) &&
      control.shared_settings().pins().contains(established_row(config_.node.name)))
    established_ = true;
  const config::Values offered = offered_pins(control);
  take(offered, context);
  if (control.ready()) publish(control, offered.empty());
}

/// A node without stored sessions that an operator adds to a cluster is new there, whatever it has served.
/// With discovery, the direction of a join means nothing.
void PinExchange::follow_join(node::Control& control) {
  if (!established_ || membership_.alone() || config_.node.discovery.enabled() ||
      control.stats().durable_sessions > 0)
    return;
  established_ = false;
  packets_before_join_ = packets_sent();
  awaits_pins_until_ = net::read_clock().mono + pin_arrival_wait;
}

/// A member that still runs 0.3 or earlier publishes no pins, so they are derived on its behalf.
config::Values PinExchange::offered_pins(node::Control& control) const {
  config::Values pins = control.shared_settings().pins();
  std::erase_if(pins, [](const auto& pin) { return find_advice(pin.first) == nullptr; });
  if (upgraded_from_ || !has_member_without(cluster::wire::feature_free_space)) return pins;
  const Version oldest = has_member_without(cluster::wire::feature_queues) ? version_0_2 : version_0_3;
  const config::Layers layers = config::read_layers(conf_.sources());
  pins.merge(
      pins_for({oldest, control.integration().catalog(), layers.emqx5.settings, layers.file.warnings}));
  return pins;
}

bool PinExchange::has_member_without(std::uint64_t feature) const {
  return std::ranges::any_of(membership_.features(), [&](const auto& one) {
    return membership_.is_member(one.first) && (one.second & feature) == 0;
  });
}

bool PinExchange::has_served_with_defaults() const {
  return packets_sent() > packets_before_join_ && !changes_defaults(conf_.pins()) &&
         net::read_clock().mono >= awaits_pins_until_;
}

std::uint64_t PinExchange::packets_sent() const {
  std::uint64_t sum = 0;
  for (const net::WorkerThread* worker : workers_) sum += worker->stats().packets_sent;
  return sum;
}

std::string PinExchange::established_row(const std::string& node) const {
  return fmt::format("established {} {}", membership_.id().value, node);
}

void PinExchange::publish(node::Control& control, bool members_use_defaults) {
  config::Values rows = conf_.pins();
  if (established_) rows.emplace(established_row(config_.node.name), MESHMQ_VERSION);
  if (established_ && members_use_defaults) {
    for (const std::string& member : membership_.others())
      rows.emplace(established_row(member), MESHMQ_VERSION);
  }
  if (rows.empty()) return;
  shell_.event([&](node::Control&) {
    for (const auto& [key, value] : rows) control.shared_settings().pin(key, value, net::read_clock());
  });
}

void PinExchange::take(const config::Values& offered, admin::Context& context) {
  config::Values fresh;
  std::vector<std::string> declined;
  for (const auto& [key, value] : offered) {
    if (conf_.pins().contains(key)) continue;
    if (concerns_this_node(key)) {
      fresh.emplace(key, value);
    } else if (!is_set_by_operator(conf_.desired(), key) && reported_.insert(key).second) {
      declined.push_back(key);
    }
  }
  if (!declined.empty()) {
    log_.warning(
        "The members differ: some behave like an earlier release, and this node keeps the newer behavior. To "
        "make them agree, set these keys on all nodes: {}",
        fmt::join(declined, ", "));
  }
  if (fresh.empty()) return;
  const admin::Audit::Acting acting(context.audit, {"upgrade", "cluster"});
  if (const auto added = conf_.add_pins(fresh); !added)
    return log_.error("The cluster's pinned settings are not applied: {}", added.error().message);
  for (const auto& [key, value] : fresh) log_.warning("{}", describe_pin(key, value));
}

/// A member that returns with very old data must not change a node that already had the newer behavior.
bool PinExchange::concerns_this_node(const std::string& key) const {
  const Advice* row = find_advice(key);
  if (row == nullptr) return false;
  if (!upgraded_from_) return !established_;
  // A pin for one release depends on who opened the data last, which the node has examined by itself.
  return !row->pinned_from && upgraded_from_ <= row->pinned_up_to;
}

}  // namespace meshmq::server
