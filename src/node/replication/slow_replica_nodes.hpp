#pragma once
// The replica nodes that did not respond in time.

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace meshmq::node {

/// A node that paused once gets its replica back as soon as it responds. One that is late again is
/// overloaded, and each return to it would stall the publishers and discard the replica that took its place.
/// Thread rule: one owner.
class SlowReplicaNodes {
 public:
  /// A node that stays silent is tried again after this time.
  static constexpr Duration silence_max = std::chrono::seconds(30);
  static constexpr Duration memory = std::chrono::minutes(5);

  void timed_out(const std::string& node, Now now) {
    const bool again = nodes_.contains(node);
    nodes_[node] = {.at = now.mono, .silent = true, .repeatedly = again};
  }
  /// The functions that return bool tell whether rank() may have changed.
  bool responded(const std::string& node) {
    const auto it = nodes_.find(node);
    return it != nodes_.end() && std::exchange(it->second.silent, false);
  }
  bool forget(const std::string& node) { return nodes_.erase(node) != 0; }
  bool expire(Now now) {
    bool changed =
        std::erase_if(nodes_, [&](const auto& item) { return item.second.at + memory <= now.mono; }) != 0;
    for (auto& [node, late] : nodes_) {
      if (late.at + silence_max <= now.mono && std::exchange(late.silent, false)) changed = true;
    }
    return changed;
  }

  bool is_silent(const std::string& node) const { return nodes_.contains(node) && nodes_.at(node).silent; }
  /// Removes the silent candidates, and moves those that were late repeatedly to the end.
  void rank(std::vector<std::string>& candidates) const {
    std::erase_if(candidates, [this](const std::string& node) { return is_silent(node); });
    std::stable_partition(candidates.begin(), candidates.end(), [this](const std::string& node) {
      return !nodes_.contains(node) || !nodes_.at(node).repeatedly;
    });
  }

 private:
  struct TimeOut {
    TimePoint at;
    bool silent;
    bool repeatedly;
  };

  std::map<std::string, TimeOut> nodes_;
};

}  // namespace meshmq::node
