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
  cluster_.start_is_over();
}

std::string Opening::hindrance() const {
  if (!quarantine_.reason().empty()) return quarantine_.reason();
  if (!restoring_.over()) return "sessions are being restored from disk";
  const cluster::Membership& membership = cluster_.membership();
  if (!over_) return awaits_.empty() ? "starting" : "waiting for " + awaits_;
  if (!restoring_.settled()) return "sessions are being restored from disk";
  if (evacuation_.status().what == Shedding::evacuation) return "the node is being evacuated";
  if (cluster_.contact().is_impostor()) return "another node with this name is in the cluster";
  if (membership.was_removed() || (membership.stays_out() && config_.discovery.enabled()))
    return "an operator removed this node from its cluster";
  return {};
}

}  // namespace meshmq::node
