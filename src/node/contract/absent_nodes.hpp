#pragma once
// For how long a node must recognize duplicates.

#include "cluster/cluster.hpp"

namespace meshmq::node {

/// An absent node may yet send messages that sessions already have. That includes an autocleaned node,
/// which routes its pending QoS 2 messages again when it returns, and the cluster that this node has left:
/// if it joins again, its sessions are merged with their promoted replicas.
inline bool absent_nodes_may_resend(const cluster::Cluster& cluster) {
  const cluster::Membership& membership = cluster.membership();
  return !cluster.everybody_runs() || !membership.missing().empty() ||
         (membership.stays_out() && membership.alone());
}

}  // namespace meshmq::node
