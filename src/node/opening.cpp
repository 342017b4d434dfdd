#include "node/opening.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>
#include <vector>

namespace meshmq::node {

std::string Opening::awaits(Now now) const {
  const std::vector<std::string> members = cluster_.contact().awaited(now);
  if (!members.empty()) return fmt::format("{}", fmt::join(members, ", "));
  return discovery_.has_searched() ? "" : "the first result of cluster.discovery";
}

bool Opening::answer_waiting(Now now) {
  if (!over_ && restoring_.over()) advance(now);
  if (on_ready && ready()) std::exchange(on_ready, nullptr)();
  return false;
}

void Opening::advance(Now now) {
  const std::string before = std::exchange(awaits_, awaits(now));
  if (!awaits_.empty() && before.empty()) {
    deadline_ = now.mono + config_.start_wait;
    log_.info("Waiting for {} before accepting clients", awaits_);
  }
  if (!awaits_.empty() && now.mono < deadline_) return;
  if (!awaits_.empty()) {
    log_.warning("Accepting clients without waiting further for {}: cluster.start_wait = {} ms has elapsed",
                 awaits_, config_.start_wait.count());
  }
  open();
}

void Opening::open() {
  awaits_.clear();
  over_ = true;
  rejected_ = rejection();
  if (!rejected_.empty()) log_.error("This node is not ready: {}", rejected_);
  cluster_.start_is_over();
}

std::string Opening::rejection() const {
  if (cluster_.has_reached_member() || cluster_.membership().stays_out()) return {};
  const cluster::Discovery& discovery = discovery_.machine();
  if (const std::string why = cluster_.contact().rejection(discovery.found()); !why.empty())
    return "it has reached no member and is refused by " + why;
  if (discovery.rejection().empty()) return {};
  return "it has reached no member and discovery is refused: " + discovery.rejection();
}

std::string Opening::copy_notice() const {
  if (copy_of_.empty() || !cluster_.membership().was_removed()) return {};
  return fmt::format(
      "its data are a copy of those of {}, so it stays out of that cluster, and its sinks and bridges are "
      "stopped. `meshmq_ctl cluster leave` makes it a standalone broker, and `meshmq_ctl cluster join` adds "
      "it to the cluster; both start its sinks and bridges",
      copy_of_);
}

void Opening::tick(Now now) {
  if (!rejected_.empty()) {
    // A discovery provider that answers again has not found the other nodes yet.
    std::string why = rejection();
    if (!why.empty() || discovery_.has_searched() || cluster_.has_reached_member())
      rejected_ = std::move(why);
  }
  if (!cluster_.membership().was_removed()) copy_of_.clear();
  alarms_.set("restored_copy", copy_notice(), now);
  alarms_.set("discovery", discovery_.machine().alarm(now), now);
}

std::string Opening::not_ready_reason() const {
  if (!quarantine_.reason().empty()) return quarantine_.reason();
  if (!restoring_.over()) return "sessions are being restored from disk";
  const cluster::Membership& membership = cluster_.membership();
  if (!over_) return awaits_.empty() ? "starting" : "waiting for " + awaits_;
  if (!restoring_.settled()) return "sessions are being restored from disk";
  if (evacuation_.status().what == Shedding::evacuation) return "the node is being evacuated";
  if (evacuation_.refuses_clients()) return "the node is shedding clients to rebalance the cluster";
  if (!rejected_.empty()) return rejected_;
  if (const std::string& why = discovery_.machine().separation(); !why.empty()) return why;
  if (std::string copy = copy_notice(); !copy.empty()) return copy;
  if (cluster_.contact().is_impostor()) return "another node with this name is in the cluster";
  if (membership.was_removed() || (membership.stays_out() && config_.discovery.enabled()))
    return "an operator removed this node from its cluster";
  return {};
}

}  // namespace meshmq::node
