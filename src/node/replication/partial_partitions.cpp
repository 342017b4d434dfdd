#include "node/replication/partial_partitions.hpp"

#include <utility>

namespace meshmq::node {

namespace {

/// A link that stays up for this long is not silently broken, whatever third nodes see.
constexpr Duration silent_link_max = std::chrono::seconds(30);

}  // namespace

BrokenLinks PartialPartitions::own_broken(Now now) {
  BrokenLinks broken_links;
  cluster::Cluster& cluster = context_.cluster;
  for (const std::string& node : cluster.replicator().late_peers())
    broken_links.emplace(context_.config.name, node);
  for (const auto& [node, record] : cluster.membership().records()) {
    if (!record.is_member() || cluster.running(node) || !cluster.seen_by_others(node)) continue;
    // A link that breaks is reported at once: sessions may arrive here, and this node crash, within the wait.
    const bool broke = failover_.incarnation_of(node) != 0 && !cluster.said_goodbye(node);
    if (broke || failover_.age_of(node, now) >= agreement_wait)
      broken_links.emplace(context_.config.name, node);
  }
  return broken_links;
}

bool PartialPartitions::may_fail_over(const std::string& node) const {
  return replica_reports_.any_replica([&](const ReplicaInfo& replica) {
    return replica.primary == node && replica.state != ReplicaInfo::State::streaming;
  });
}

void PartialPartitions::review(Now now) {
  if (!replica_reports_.any_durable()) return;
  const std::string& self = context_.config.name;
  BrokenLinks broken_links = own_broken(now);
  for (const auto& [reporter, report] : replica_reports_.reports()) {
    for (const auto& link : report.broken_links) {
      if (link.first == reporter && reporter != self) broken_links.insert(link);
      // Routes come before the report that misses their acknowledgement.
      const replica_wire::Report* direct = replica_reports_.report_of(link.first);
      if (link.second == self && reporter != self &&
          (direct == nullptr || !direct->broken_links.contains(link)))
        partitioned_until_[link.first] = now.mono + echo_wait;
    }
  }
  std::erase_if(partitioned_until_, [&](const auto& item) {
    const auto& [node, until] = item;
    // Silence is not enough: the node, or the one that relayed its reports, may have crashed.
    const bool is_back = context_.cluster.running(node) &&
                         (context_.cluster.seen_by_all(node) || until + silent_link_max <= now.mono);
    const bool is_located = is_back || replica_reports_.is_promoted(node);
    return !context_.cluster.membership().is_member(node) ||
           (until <= now.mono && is_located && !may_fail_over(node));
  });
  if (broken_links != known_) context_.changed = true;
  known_ = std::move(broken_links);
}

std::vector<std::string> PartialPartitions::partitioned() const {
  std::vector<std::string> nodes;
  nodes.reserve(partitioned_until_.size());
  for (const auto& [node, until] : partitioned_until_) nodes.push_back(node);
  return nodes;
}

}  // namespace meshmq::node
