#pragma once
// The members of the cluster as this node sees them.

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/contract/link_error.hpp"
#include "node/contract/fwd.hpp"
#include "node/contract/recovery_task.hpp"

namespace meshmq::node {

/// A member whose clock differs from this node's by more than a few seconds.
struct ClockDifference {
  std::string node;
  std::int64_t seconds = 0;  ///< positive: the member is ahead

  friend bool operator==(const ClockDifference&, const ClockDifference&) = default;
};
/// "the clock of b@h is 7200 s behind", comma separated; empty if there are none.
std::string text_of(const std::vector<ClockDifference>& clocks);

/// The output of `cluster status`. The first two lists are sorted.
struct ClusterStatus {
  std::vector<std::string> running_nodes;
  std::vector<std::string> stopped_nodes;
  /// During a partition: the different views of which nodes are running.
  std::vector<std::vector<std::string>> partitions{};
  std::vector<std::string> apart{};  ///< reachable, but kept apart by cluster.autoheal = off
  /// Members that are unreachable for another reason than a recent stop, with that reason.
  std::vector<cluster::Obstacle> obstacles{};
  std::vector<ClockDifference> clocks{};
  std::vector<std::string> missing{};    ///< see Membership::missing()
  std::vector<RecoveryTask> recovery{};  ///< of all running nodes
};

/// Covers running members only.
std::vector<ClockDifference> clocks_apart(const cluster::Cluster& cluster);
ClusterStatus cluster_status(const std::string& self, const cluster::Cluster& cluster);
/// The alarm text for link failures that a restart of the other node will not fix. Empty: none.
std::string links_alarm(const cluster::Cluster& cluster);
/// Nodes that have vanished without leaving the cluster. Empty: none.
std::string missing_alarm(const cluster::Cluster& cluster);

}  // namespace meshmq::node
