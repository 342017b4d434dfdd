#include "node/cluster_status.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "cluster/cluster.hpp"

namespace meshmq::node {

std::string text_of(const std::vector<ClockDifference>& clocks) {
  std::string text;
  for (const auto& [node, seconds] : clocks) {
    text += fmt::format("{}the clock of {} is {} s {}", text.empty() ? "" : ", ", node,
                        seconds < 0 ? -seconds : seconds, seconds < 0 ? "behind" : "ahead");
  }
  return text;
}

std::vector<ClockDifference> clocks_apart(const cluster::Cluster& cluster) {
  std::vector<ClockDifference> result;
  const cluster::Clocks& clocks = cluster.clocks();
  for (const std::string& node : cluster.membership().others()) {
    // Of the system clocks, which the operator can correct.
    const WallMillis ahead = clocks.system_ahead_at(node) - clocks.ahead_of(node) - clocks.system_ahead();
    if (cluster.running(node) && std::abs(ahead) > cluster::Clocks::apart)
      result.push_back({node, ahead / 1000});
  }
  return result;
}

ClusterStatus cluster_status(const std::string& self, const cluster::Cluster& cluster) {
  ClusterStatus result;
  result.running_nodes.push_back(self);
  for (const std::string& node : cluster.membership().others()) {
    (cluster.running(node) ? result.running_nodes : result.stopped_nodes).push_back(node);
  }
  result.clocks = clocks_apart(cluster);
  std::sort(result.running_nodes.begin(), result.running_nodes.end());
  cluster::PartitionStatus partition = cluster.partition();
  result.partitions = std::move(partition.views);
  result.apart = std::move(partition.apart);
  result.obstacles = cluster.contact().obstacles();
  result.missing = cluster.membership().missing();
  return result;
}

std::string missing_alarm(const cluster::Cluster& cluster) {
  const std::vector<std::string> missing = cluster.membership().missing();
  if (missing.empty()) return {};
  return fmt::format(
      "unreachable for longer than cluster.autoclean without a clean shutdown: {}. Remove a node that is "
      "gone for good with `meshmq_ctl cluster force-leave`",
      fmt::join(missing, ", "));
}

std::string links_alarm(const cluster::Cluster& cluster) {
  std::string text;
  for (const cluster::Obstacle& obstacle : cluster.contact().obstacles()) {
    if (obstacle.may_be_stopped()) continue;
    text += (text.empty() ? "" : "; ") + obstacle.node + ": " + explain(obstacle);
  }
  return text;
}

}  // namespace meshmq::node
