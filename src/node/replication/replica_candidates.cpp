#include "node/replication/replica_candidates.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>

#include "base/coverage_marks.hpp"
#include "cluster/cluster.hpp"

namespace meshmq::node {

namespace {

/// Reorders `nodes`, which are in the order of the ring of names. Nodes in other racks come first, one rack
/// after the other, so that several replicas are in different racks. The n-th node of a rack begins with the
/// n-th of the next, so that replicas spread evenly. Nodes in the same rack, or without one, keep their
/// order.
void prefer_other_racks(std::vector<std::string>& nodes, const cluster::Cluster& cluster) {
  const std::string& self = cluster.membership().self();
  const std::string_view own = cluster.rack_of(self);
  if (own.empty()) return;
  // Stopped members count, so that a restart next door moves no replica.
  std::size_t position = 0;
  for (const std::string& node : cluster.membership().others()) {
    if (node < self && cluster.rack_of(node) == own) ++position;
  }
  const auto elsewhere_end = std::stable_partition(nodes.begin(), nodes.end(), [&](const std::string& node) {
    return !cluster.rack_of(node).empty() && cluster.rack_of(node) != own;
  });
  std::sort(nodes.begin(), elsewhere_end);
  std::map<std::string_view, std::vector<std::string>> racks;
  for (auto it = nodes.begin(); it != elsewhere_end; ++it) racks[cluster.rack_of(*it)].push_back(*it);
  std::map<std::string, std::tuple<std::size_t, bool, std::string_view>> ranks;
  for (const auto& [rack, members] : racks) {
    for (std::size_t round = 0; round < members.size(); ++round)
      ranks[members[(position + round) % members.size()]] = {round, rack < own, rack};
  }
  std::sort(nodes.begin(), elsewhere_end,
            [&](const std::string& a, const std::string& b) { return ranks.at(a) < ranks.at(b); });
}

/// The last replica stays on a node that stops, whose disk then has the sessions that it has handed over.
std::vector<std::string> stopping_candidates(const ReplicationContext& context, const ReplicaReports& reports,
                                             const ReplicationStreams& streams) {
  const cluster::Cluster& cluster = context.cluster;
  const std::vector<std::string> available = cluster.available_peers();
  const std::vector<std::string> chosen = streams.chosen();
  std::vector<std::string> nodes;
  for (const std::string& node : cluster.membership().others()) {
    if (!cluster.running(node) || std::ranges::count(available, node) != 0 ||
        !cluster.has_feature(node, cluster::wire::feature_last_replica))
      continue;
    if (std::ranges::count(chosen, node) != 0) {
      context.log.mark(marks::last_replica_kept);
      nodes.insert(streams.complete_replica(node) != 0 ? nodes.begin() : nodes.end(), node);
    } else if (reports.has_room(node)) {
      nodes.push_back(node);
    }
  }
  std::stable_partition(nodes.begin(), nodes.end(),
                        [&](const std::string& node) { return std::ranges::count(chosen, node) != 0; });
  return nodes;
}

}  // namespace

/// The names form a ring, so that every node holds as many replicas as it has.
std::vector<std::string> replica_candidates(const ReplicationContext& context, const ReplicaReports& reports,
                                            const ReplicationStreams& streams) {
  std::vector<std::string> nodes = context.cluster.available_peers();
  std::erase_if(nodes, [&](const std::string& node) {
    const replica_wire::Report* report = reports.report_of(node);
    // A node without room keeps its replica as the last choice, since StoreLimit then bounds the backlog.
    const bool keeps = streams.complete_replica(node) != 0 &&
                       context.cluster.has_feature(node, cluster::wire::feature_free_space);
    return !context.supports_replicas(node) || (report != nullptr && !report->has_room && !keeps);
  });
  std::rotate(nodes.begin(), std::upper_bound(nodes.begin(), nodes.end(), context.config.name), nodes.end());
  prefer_other_racks(nodes, context.cluster);
  return nodes.empty() ? stopping_candidates(context, reports, streams) : nodes;
}

}  // namespace meshmq::node
