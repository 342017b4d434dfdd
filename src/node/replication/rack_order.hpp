#pragma once
// Which nodes should hold the replicas of a node's sessions.

#include <string>
#include <vector>

#include "cluster/cluster.hpp"

namespace meshmq::node {

/// Reorders `nodes`, which are in the order of the ring of names. Nodes in other racks come first, one rack
/// after the other, so that several replicas are in different racks. The n-th node of a rack begins with the
/// n-th of the next, so that replicas spread evenly. Nodes in the same rack, or without one, keep their
/// order.
void prefer_other_racks(std::vector<std::string>& nodes, const cluster::Cluster& cluster);

}  // namespace meshmq::node
