// Where the cluster's durable sessions are, as the workers' HintReplay need to know it.

#include "node/replication/session_replication.hpp"

#include "base/coverage_marks.hpp"

namespace meshmq::node {

namespace {

void note_promotion(const ReplicationContext& context, const std::string& node, SessionPlacement& found) {
  found.promoting = true;
  if (node == context.config.name) {
    found.promoting_here = true;
  } else if (const auto slot = context.cluster.slot_of(node)) {
    found.promoting_peers.push_back(*slot);
    found.known_routes.erase(*slot);
  }
}

}  // namespace

SessionPlacement SessionReplication::placement(Now now) {
  SessionPlacement found{.any_durable = replica_reports_.any_durable(),
                         .replica_nodes = streams_.replica_nodes()};
  found.stale_routes = found.partitioned = partitions_.partitioned();
  for (const auto& [node, record] : context_.cluster.membership().records())
    context_.cluster.running(node) ? locate_running(node, found, now) : locate_absent(node, found);
  const Config& config = context_.config;
  const Duration failover_time =
      std::chrono::seconds(1) + (config.pauses_minority() ? config.net_ticktime : Duration(0));
  for (const auto& [replica_node, report] : replica_reports_.reports()) {
    for (const ReplicaInfo& replica : report.replicas) {
      if (replica.state >= ReplicaInfo::State::promoting) note_promotion(context_, replica_node, found);
      if (replica.state == ReplicaInfo::State::routes_published) found.promoted.push_back(replica.primary);
      if (replica.state == ReplicaInfo::State::some_published)
        found.partly_promoted.push_back(replica.primary);
      // A node may be removed right after its crash, and its routes go before the workers are told.
      const bool is_lost =
          !context_.cluster.running(replica.primary) && !context_.cluster.announced_shutdown(replica.primary);
      if (is_lost && failover_.age_of(replica.primary, now) < failover_time)
        found.stale_routes.push_back(replica.primary);
    }
  }
  // A node that is listed twice would have its hints counted twice, and their replay repeated.
  std::ranges::sort(found.stale_routes);
  found.stale_routes.erase(std::unique(found.stale_routes.begin(), found.stale_routes.end()),
                           found.stale_routes.end());
  const auto has_stopped = [this](const std::string& node) {
    return !context_.cluster.running(node) && context_.cluster.announced_shutdown(node);
  };
  found.unambiguous =
      !found.promoting && found.partitioned.empty() && std::ranges::all_of(found.missing, has_stopped);
  found.restored_in_doubt = !ready();
  found.holds_commits = streams_.holds_commits();
  found.awaits_promotion = awaits_promotion_ && !ready();
  found.complete = !found.promoting && found.missing.empty() && found.partitioned.empty();
  if (found.missing.empty() && !found.partitioned.empty())
    context_.log.mark(marks::partition_known_from_peer);
  return found;
}

/// The routes of such a node cover all sessions in its replicas. A damaged disk reports no term.
bool SessionReplication::has_returned_intact(const std::string& node, const LogPosition& start) const {
  const auto may_have_more = [&](const ReplicaInfo& replica) {
    // A later term can have begun on an old disk.
    const bool has_diverged =
        replica.state >= ReplicaInfo::State::promoting && replica.position.term != start.term;
    return replica.primary == node && (has_diverged || !start.includes(replica.position));
  };
  return recovery_.keeps_routes(node) && context_.cluster.replicator().in_sync_with(node) &&
         !replica_reports_.any_replica(may_have_more);
}

void SessionReplication::locate_running(const std::string& node, SessionPlacement& found, Now now) {
  const bool is_self = node == context_.config.name;
  if (!is_self && !context_.supports_replicas(node)) return;
  if (!is_self) found.replay_targets.push_back(*context_.cluster.slot_of(node));
  const replica_wire::Report* report = replica_reports_.report_of(node);
  if (report != nullptr && report->settled && !replica_reports_.is_contested(node) &&
      (is_self || context_.cluster.replicator().in_sync_with(node))) {
    if (!is_self && std::ranges::count(found.partitioned, node) == 0)
      found.known_routes.insert(found.replay_targets.back());
    return;
  }
  found.missing.push_back(node);
  // Every message is stored as a hint for a node with stale routes, so that state must not last.
  const bool may_discard = report != nullptr && !report->settled && replica_reports_.is_being_promoted(node);
  if (may_discard && !is_self && has_returned_intact(node, report->start)) {
    context_.log.mark(marks::intact_routes_trusted);
    return found.provisional.push_back(*context_.cluster.slot_of(node));
  }
  if (may_discard || failover_.age_of(node, now) < 2 * context_.config.start_wait)
    found.stale_routes.push_back(node);
}

void SessionReplication::locate_absent(const std::string& node, SessionPlacement& found) const {
  if (context_.cluster.has_stopped_empty(node)) return found.promoted.push_back(node);
  const bool has_replica =
      replica_reports_.any_replica([&](const ReplicaInfo& replica) { return replica.primary == node; });
  const bool is_member = context_.cluster.membership().is_member(node);
  if (!has_replica && context_.cluster.membership().is_cleaned(node) && !replica_reports_.is_promoted(node))
    found.cleaned.push_back(node);
  if (!has_replica && !is_member) return;
  const bool promoted =
      !has_replica && replica_reports_.is_promoted(node) && !context_.cluster.seen_by_others(node);
  (promoted ? found.promoted : found.missing).push_back(node);
  if (promoted && replica_reports_.was_promoted_inexactly(node)) found.may_have_more.push_back(node);
  const std::uint64_t met = failover_.incarnation_of(node);
  const std::uint64_t last_known = met != 0 ? met : supplied_incarnation(node);
  // Routes end with a node's membership, and are incomplete if the node returned with less data.
  const bool had_less = replica_reports_.any_replica([&](const ReplicaInfo& replica) {
    return replica.primary == node && replica.included_by != last_known;
  });
  if (!is_member || had_less) found.stale_routes.push_back(node);
}

}  // namespace meshmq::node
