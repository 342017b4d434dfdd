#include "node/minority_pause.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace meshmq::node {

MinorityPause::MinorityPause(const Node& node, Now now) : node_(node), started_at_(now.mono) {
  if (!quorum_.enabled()) return;
  const cluster::Membership& membership = node_.cluster.membership();
  founding_ = node_.config.discovery.enabled() && membership.records().size() == 1 && !membership.stays_out();
  quorum_.holds_sessions = std::bind_front(&SessionReplication::is_missing, &node_.replication);
  set_paused(true, now);
}

void MinorityPause::follow_lease(Now now) {
  if (std::exchange(pauses_, quorum_.pauses()) == quorum_.pauses()) return;
  node_.replication.pause();
  if (paused_) return;
  node_.log.warning(
      "This node has lost the majority: disconnecting all clients (cluster.partition_handling)");
  node_.wills.hold(now);
  set_paused(true, now);
  node_.wills.clients_are_paused(now);
}

void MinorityPause::set_paused(bool paused, Now now) {
  paused_ = paused;
  if (!paused) tell_lease(quorum_.lease_end());
  tell_workers(node_.ports, node_.config.workers, PauseClients{paused});
  // No publisher is left to be acknowledged.
  if (paused) tell_lease(TimePoint::max());
  node_.submissions.set_paused(paused, now);
}

void MinorityPause::tell_lease(TimePoint end) {
  if (std::exchange(told_lease_, end) != end)
    tell_workers(node_.ports, node_.config.workers, QuorumLease{end});
}

/// A node with an empty disk would otherwise found a second cluster behind a partition.
bool MinorityPause::lacks_discovered_majority() const {
  if (!founding_) return false;
  std::vector<std::string> others = node_.discovery.machine().found();
  std::erase(others, node_.config.name);
  return 2 * node_.cluster.membership().records().size() <= others.size() + 1;
}

/// A restored copy stays out of its cluster in the same way, but exists to serve test clients.
bool MinorityPause::was_removed() const {
  return node_.cluster.membership().was_removed() && node_.opening.copy_notice().empty();
}

bool MinorityPause::may_resume() const {
  const cluster::Cluster& cluster = node_.cluster;
  if (founding_ && !node_.discovery.has_searched()) return false;
  return quorum_.settled() && node_.replication.ready() && cluster.is_in_sync() &&
         !lacks_discovered_majority() && !was_removed();
}

bool MinorityPause::answer_waiting(Now now) {
  if (paused_ && may_resume()) {
    if (pauses_ != 0 || overdue_) node_.log.warning("This node is part of the majority: accepting clients");
    founding_ = false;
    set_paused(false, now);
    tick(now);
  }
  if (!paused_) tell_lease(quorum_.lease_end());
  return false;
}

bool MinorityPause::is_stalled() const {
  if (!paused_) return false;
  return !quorum_.reaches_majority() || lacks_discovered_majority() || was_removed() ||
         (overdue_ && (founding_ || !quorum_.settled()));
}

std::string MinorityPause::reason() const {
  if (!paused_) return {};
  std::string why = "it is catching up with the majority";
  if (!quorum_.active()) {
    why = quorum_.explain();
  } else if (was_removed()) {
    why = "an operator removed it from its cluster";
  } else if (founding_) {
    why = "it has not joined a majority of the nodes of cluster.discovery";
  }
  return "the node is paused (cluster.partition_handling = pause_minority): " + why;
}

void MinorityPause::tick(Now now) {
  if (!quorum_.enabled()) return;
  overdue_ = started_at_ + node_.config.start_wait <= now.mono;
  node_.alarms.set("minority_paused", pauses_ != 0 || overdue_ ? reason() : std::string(), now);
  std::string mixed;
  if (const std::vector<std::string> nodes = quorum_.nonparticipants(); !nodes.empty()) {
    mixed = fmt::format(
        "{} would keep serving in a minority: upgrade if necessary, and set "
        "cluster.partition_handling = pause_minority on all members",
        fmt::join(nodes, ", "));
  }
  node_.alarms.set("partition_handling_differs", mixed, now);
}

Result<std::vector<std::string>> MinorityPause::recover(bool confirmed, Now now) {
  if (!quorum_.enabled()) return fail(Errc::refused, "cluster.partition_handling is not pause_minority");
  if (!paused_ || (quorum_.reaches_majority() && !founding_))
    return fail(Errc::refused, "this node reaches a majority of the members");
  std::vector<std::string> nodes = quorum_.unreachable();
  if (!confirmed) return nodes;
  founding_ = false;
  quorum_.recover(now);
  return nodes;
}

}  // namespace meshmq::node
