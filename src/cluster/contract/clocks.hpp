#pragma once
// How far the clocks of other nodes are from this one's.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "base/time.hpp"

namespace meshmq::cluster {

/// Nodes tell each other their time now and then. A frame's way makes the difference look larger, never
/// smaller: the least of the last few counts. What a node said stays known. Thread rule: one owner.
class Clocks {
 public:
  /// Less than this may be the way of a frame, and is taken for none.
  static constexpr WallMillis noticed = 1000;
  /// Operators hear of more than this.
  static constexpr WallMillis apart = 5000;
  static constexpr std::size_t sample_count = 3;

  /// The time here; of the event that is handled.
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
  /// How far this node's clock is ahead of that one's.
  WallMillis ahead_of(const std::string& node) const {
    const auto it = samples_.find(node);
    if (it == samples_.end()) return 0;
    const WallMillis least = *std::min_element(it->second.last.begin(), it->second.last.end());
    return least > -noticed && least < noticed ? 0 : least;
  }
  /// How far it is behind the fastest of them.
  WallMillis behind() const {
    WallMillis least = 0;
    for (const auto& [node, samples] : samples_) least = std::min(least, ahead_of(node));
    return -least;
  }
  bool is_apart_from(const std::string& node) const {
    const WallMillis ahead = ahead_of(node);
    return ahead > apart || ahead < -apart;
  }
  /// This node's clock was put forward by so much.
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
