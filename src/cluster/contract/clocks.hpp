#pragma once
// The clock skew between this node and the others.

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <string>

#include "base/time.hpp"

namespace meshmq::cluster {

/// Nodes exchange their time periodically. Network delay can only inflate a measured offset, so the smallest
/// recent sample is used. A node's last offset is remembered. Thread rule: one owner.
class Clocks {
 public:
  /// A smaller offset may be network delay, and is treated as zero.
  static constexpr WallMillis noticed = 1000;
  /// A larger offset is reported to operators.
  static constexpr WallMillis apart = 5000;
  static constexpr std::size_t sample_count = 3;

  /// Sets the local time, which is that of the current event.
  void set(WallMillis wall) {
    wall_ = wall;
    has_shown(wall);
  }
  WallMillis wall() const { return wall_; }
  /// The latest time that this node's clock has shown, also before a restart.
  WallMillis latest() const { return latest_; }
  void has_shown(WallMillis wall) { latest_ = std::max(latest_, wall); }
  /// The clock was ahead of where it is now, so rows may have expired here too early.
  bool went_back() const { return latest_ - wall_ > apart; }

  void told(const std::string& node, WallMillis theirs) {
    Samples& samples = samples_[node];
    const WallMillis ahead = wall_ - theirs;
    if (samples.count == 0) samples.last.fill(ahead);
    samples.last[samples.count++ % samples.last.size()] = ahead;
  }
  /// How far this node's clock is ahead of the given node's.
  WallMillis ahead_of(const std::string& node) const {
    const auto it = samples_.find(node);
    if (it == samples_.end()) return 0;
    const WallMillis least = *std::min_element(it->second.last.begin(), it->second.last.end());
    return least > -noticed && least < noticed ? 0 : least;
  }
  /// How far this node's clock is behind the fastest other clock.
  WallMillis behind() const {
    WallMillis least = 0;
    for (const auto& [node, samples] : samples_) least = std::min(least, ahead_of(node));
    return -least;
  }
  bool is_apart_from(const std::string& node) const {
    const WallMillis ahead = ahead_of(node);
    return ahead > apart || ahead < -apart;
  }
  /// This node's clock jumped forward by the given amount.
  void stepped(WallMillis by) {
    for (auto& [node, samples] : samples_) {
      for (WallMillis& ahead : samples.last) ahead += by;
    }
  }

 private:
  struct Samples {
    std::array<WallMillis, sample_count> last{};
    std::size_t count = 0;
  };

  WallMillis wall_ = 0;
  WallMillis latest_ = 0;
  std::map<std::string, Samples> samples_;
};

}  // namespace meshmq::cluster
