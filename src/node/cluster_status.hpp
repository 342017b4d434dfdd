#pragma once
// The members of the cluster as this node sees them.

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/cluster.hpp"

namespace meshmq::node {

/// A member whose clock is more than some seconds from this node's.
struct ClockDifference {
  std::string node;
  std::int64_t seconds = 0;  ///< that it is ahead; negative: behind

  friend bool operator==(const ClockDifference&, const ClockDifference&) = default;
};
/// "the clock of b@h is 7200 s behind", comma separated; empty if there are none.
std::string text_of(const std::vector<ClockDifference>& clocks);

/// What `cluster status` prints; the first two sorted.
struct ClusterStatus {
  std::vector<std::string> running_nodes;
  std::vector<std::string> stopped_nodes;
  /// While the cluster is split: the different views of who is running.
  std::vector<std::vector<std::string>> partitions{};
  std::vector<std::string> apart{};  ///< reachable, but kept apart by cluster.autoheal = off
  /// Members that this node does not reach although they have not just stopped, and why.
  std::vector<cluster::Obstacle> obstacles{};
  std::vector<ClockDifference> clocks{};
  std::vector<std::string> missing{};  ///< see Membership::missing()
};

/// Of running members.
std::vector<ClockDifference> clocks_apart(const cluster::Cluster& cluster);
ClusterStatus cluster_status(const std::string& self, const cluster::Cluster& cluster);
/// For operators: what does not mend itself by a restart of the other node. Empty: nothing.
std::string links_alarm(const cluster::Cluster& cluster);
/// Nodes that have vanished without leaving the cluster. Empty: none.
std::string missing_alarm(const cluster::Cluster& cluster);

}  // namespace meshmq::node
