#include "node/backup/write_hold.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/replication/session_replication.hpp"

namespace meshmq::node::backup {

namespace {

std::string placement_obstacle(const SessionPlacement& placement) {
  if (placement.promoting) return "a failover is in progress";
  if (!placement.partitioned.empty())
    return fmt::format("a network partition affects {}", fmt::join(placement.partitioned, ", "));
  const std::vector<std::string>& nodes = placement.missing.empty() ? placement.cleaned : placement.missing;
  if (nodes.empty() || !placement.any_durable) return {};
  return fmt::format(
      "the sessions of {} are unreachable: start it, wait for its failover, or remove it with "
      "`meshmq_ctl cluster force-leave`",
      fmt::join(nodes, ", "));
}

}  // namespace

std::string View::token() const {
  return fmt::format("{:016x} {}/{}", cluster.value, fmt::join(running, " "), fmt::join(absent, " "));
}

Result<View> WriteHold::view() const {
  std::string obstacle = node_.obstacle();
  if (const auto& placement = node_.replication.last_placement(); placement && obstacle.empty())
    obstacle = placement_obstacle(*placement);
  if (!obstacle.empty()) return fail(Errc::refused, obstacle);
  const cluster::Membership& membership = node_.cluster.membership();
  View found{membership.id()};
  for (const auto& [name, record] : membership.records()) {
    if (record.is_member()) (node_.cluster.running(name) ? found.running : found.absent).push_back(name);
  }
  return found;
}

Result<void> WriteHold::check_view(const std::string& token) const {
  return view().and_then([&](const View& own) -> Result<void> {
    if (own.token() == token) return {};
    return fail(Errc::refused, fmt::format("the nodes disagree about the running members; this one sees {}",
                                           fmt::join(own.running, ", ")));
  });
}

Result<void> WriteHold::begin(const std::string& token, Now now) {
  return check_view(token).map([&] {
    token_ = token;
    hold_until(now.mono + time_max);
  });
}

Result<void> WriteHold::release() {
  if (!deadline_)
    return fail(Errc::timed_out, "it has resumed writing, because not all nodes responded within a second");
  hold_until(std::nullopt);
  return check_view(token_);
}

void WriteHold::write_rows(Now now) {
  if (!deadline_ || now.mono < *deadline_) return;
  ++timeouts_;
  hold_until(std::nullopt);
}

void WriteHold::hold_until(std::optional<TimePoint> deadline) {
  deadline_ = deadline;
  node_.tables.set_held(deadline.has_value());
  node_.journal.set_held(deadline.has_value());
}

}  // namespace meshmq::node::backup
