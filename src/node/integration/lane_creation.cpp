#include "node/integration/lane_creation.hpp"

#include <algorithm>

#include "base/hash.hpp"
#include "cluster/cluster.hpp"
#include "node/sessions/directory/session_directory.hpp"

namespace meshmq::node {

bool LaneCreation::check_missing(const std::string& lane, Now now) {
  const bool is_missing = context_.directory.holders(lane).empty();
  is_missing ? (void)missing_since_.try_emplace(lane, now.mono) : forget(lane);
  return is_missing;
}

bool LaneCreation::is_due(const std::string& lane, std::string_view group, std::size_t index, Now now) {
  if (!check_missing(lane, now)) return false;
  if (missing_since_.at(lane) + wait <= now.mono) return true;
  std::vector<std::string> nodes = context_.cluster.available_peers();
  std::erase_if(nodes, [this](const std::string& node) {
    return feature_ != 0 && !context_.cluster.has_feature(node, feature_);
  });
  nodes.push_back(context_.config.name);
  std::ranges::sort(nodes);
  return nodes[(hash_bytes(group) % nodes.size() + index) % nodes.size()] == context_.config.name;
}

std::vector<std::string> LaneCreation::missing() const {
  std::vector<std::string> lanes;
  for (const auto& [lane, since] : missing_since_) lanes.push_back(lane);
  return lanes;
}

}  // namespace meshmq::node
