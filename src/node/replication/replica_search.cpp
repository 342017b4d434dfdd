#include "node/replication/replica_search.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

void ReplicaSearch::begin_restart_wait(Now now) {
  restart_wait_ends_ = now.mono + context_.config.restart_wait;
  const cluster::Membership& membership = context_.cluster.membership();
  for (const std::string& node : membership.others()) {
    if (!membership.was_stopped(node)) late_members_.insert(node);
  }
}

void ReplicaSearch::review(const SessionPlacement& placement) {
  // A node that has kept running has seen the others go, and the rules of failover apply.
  std::erase_if(late_members_, [&](const std::string& node) {
    return reports_.has_survivor() || std::ranges::count(placement.missing, node) == 0;
  });
}

bool ReplicaSearch::is_in_promotion(const std::string& client_id, Now now) {
  bool possible = false;
  for (const auto& [node, report] : reports_.reports()) {
    for (const ReplicaInfo& replica : report.replicas) {
      if (replica.state >= ReplicaInfo::State::promoting && may_have(node, replica, client_id, now))
        possible = true;
    }
  }
  return possible;
}

bool ReplicaSearch::awaits_primary(const std::string& client_id, Now now) {
  // A sink continues with a new lane.
  if (broker::is_lane(client_id)) return false;
  if (now.mono < restart_wait_ends_) {
    if (late_members_.empty() || !reports_.any_durable()) return is_held_back(client_id, now);
    context_.log.mark(marks::client_awaits_restart);
    return true;
  }
  const bool is_alone = reports_.reports().size() < 2;
  if (is_alone) suggest_restart_wait();
  // Without cluster.dead_node_wills, a replica is held back for ever.
  return !is_alone && context_.config.dead_node_wills != Duration(0) && is_held_back(client_id, now);
}

void ReplicaSearch::suggest_restart_wait() {
  if (late_members_.empty() || context_.config.restart_wait != Duration(0)) return;
  if (std::exchange(has_suggested_, true)) return;
  context_.log.warning(
      "This node has restarted before {}, so clients whose sessions are there get a second session. To make "
      "them wait instead, set cluster.restart_wait = 1m",
      fmt::join(late_members_, ", "));
}

bool ReplicaSearch::is_held_back(const std::string& client_id, Now now) {
  bool possible = false;
  for (const auto& [node, positions] : held_back_.all()) {
    for (const LogPosition& position : positions)
      possible = may_have(node, {.position = position}, client_id, now) || possible;
  }
  return possible;
}

bool ReplicaSearch::promotes_current(const std::string& primary) const {
  return reports_.any_replica([&](const ReplicaInfo& replica) {
    return replica.primary == primary && replica.state >= ReplicaInfo::State::promoting && replica.exact &&
           !reports_.is_outdated(replica);
  });
}

void ReplicaSearch::want(const std::string& node, const std::string& client_id) {
  promotion_.want(node, client_id);
  held_back_.want(node, client_id);
}

bool ReplicaSearch::may_have(const std::string& node, const ReplicaInfo& replica,
                             const std::string& client_id, Now now) {
  const bool is_new = lookups_.begin(client_id, replica, now);
  if (is_new && node == context_.config.name) {
    want(node, client_id);
  } else if (is_new && context_.cluster.has_feature(node, cluster::wire::feature_resume)) {
    context_.send(node, replica_wire::SessionWanted{client_id});
  }
  return !lookups_.is_absent(client_id, replica);
}

}  // namespace meshmq::node
