#pragma once
// For how long a node must recognize duplicates.

#include "cluster/cluster.hpp"

namespace meshmq::node {

/// An absent node may yet send messages that sessions already have. That includes an autocleaned node,
/// which routes its pending QoS 2 messages again when it returns.
inline bool absent_nodes_may_resend(const cluster::Cluster& cluster) {
  return !cluster.everybody_runs() || !cluster.membership().missing().empty();
}

}  // namespace meshmq::node
