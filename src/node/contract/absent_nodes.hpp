#pragma once
// For how long a node must recognize duplicates.

#include <algorithm>
#include "cluster/cluster.hpp"

namespace meshmq::node {

/// A removed node keeps its sessions, and may be joined again. Its record stays forever, so the wait is
/// limited.
inline bool a_member_was_just_removed(const cluster::Cluster& cluster) {
  constexpr Duration rejoin_wait = std::chrono::hours(1);
  return std::ranges::any_of(cluster.membership().records(), [&](const auto& item) {
    return item.second.status == cluster::MemberStatus::removed &&
           cluster.clocks().wall() < item.second.stamp.wall() + rejoin_wait.count();
  });
}

/// An absent node may yet send messages that sessions already have. That includes an autocleaned node,
/// which routes its pending QoS 2 messages again when it returns, and the cluster that this node has left:
/// if it joins again, its sessions are merged with their promoted replicas.
inline bool absent_nodes_may_resend(const cluster::Cluster& cluster) {
  const cluster::Membership& membership = cluster.membership();
  return !cluster.everybody_runs() || !membership.missing().empty() || a_member_was_just_removed(cluster) ||
         (membership.stays_out() && membership.alone());
}

}  // namespace meshmq::node
