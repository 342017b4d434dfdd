#include "node/opening.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>
#include <vector>

namespace meshmq::node {

std::string Opening::awaits(Now now) const {
  const std::vector<std::string> members = cluster_.contact().awaited(now);
  if (!members.empty()) return fmt::format("{}", fmt::join(members, ", "));
  return discovery_.has_searched() ? "" : "the end of the first search by cluster.discovery";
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
    log_.info("Clients are served when this node has met {}", awaits_);
  }
  if (!awaits_.empty() && now.mono < deadline_) return;
  if (!awaits_.empty()) {
    log_.warning("Clients are served without having met {}: cluster.start_wait = {} ms is over", awaits_,
                 config_.start_wait.count());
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
  if (!restoring_.over()) return "sessions are coming back from disk";
  const cluster::Membership& membership = cluster_.membership();
  if (!over_) return awaits_.empty() ? "it starts" : "it has not met " + awaits_ + " yet";
  if (!restoring_.settled()) return "sessions are coming back from disk";
  if (evacuation_.status().what == Shedding::evacuation) return "its clients are sent to other nodes";
  if (cluster_.contact().is_impostor()) return "another node of this name is in the cluster";
  if (membership.was_removed() || (membership.stays_out() && config_.discovery.enabled()))
    return "an operator has removed it from its cluster";
  return {};
}

}  // namespace meshmq::node
