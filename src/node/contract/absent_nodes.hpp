#pragma once
// For how long a node must recognize duplicates.

#include "cluster/cluster.hpp"
#include "cluster/members/quorum.hpp"

namespace meshmq::node {

/// An absent node may yet send messages that sessions already have. Under pause_minority that includes an
/// autocleaned node, because no partition may cause a duplicate.
inline bool absent_nodes_may_resend(const cluster::Cluster& cluster) {
  return !cluster.everybody_runs() || (cluster.quorum().enabled() && !cluster.membership().missing().empty());
}

}  // namespace meshmq::node
