#include "node/replication/rack_order.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>

namespace meshmq::node {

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

}  // namespace meshmq::node
