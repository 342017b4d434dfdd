#pragma once
// The clock skew between this node and the others.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <string>

#include "base/node_time.hpp"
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
    if (started_at_ == 0) started_at_ = wall;
    has_shown(wall);
  }
  WallMillis wall() const { return wall_; }
  WallMillis started_at() const { return started_at_; }
  /// How far this node's system clock is ahead of its node time; 0 unless that clock is in doubt.
  WallMillis system_ahead() const { return system_ahead_; }
  /// See NodeTime::now_for_credentials().
  WallMillis now_for_credentials(WallMillis now) const {
    return NodeTime{.system_ahead = system_ahead_}.now_for_credentials(now);
  }
  /// The latest time that this node's clock has shown, also before a restart.
  WallMillis latest() const { return latest_; }
  void has_shown(WallMillis wall) { latest_ = std::max(latest_, wall); }
  /// The clock was ahead of where it is now, so rows may have expired here too early.
  bool went_back() const { return latest_ - wall_ > apart; }

  void told(const std::string& node, WallMillis theirs, WallMillis their_system_ahead = 0) {
    Samples& samples = samples_[node];
    const WallMillis ahead = wall_ - theirs;
    // A step of node time changes its distance from the system clock, and outdates the earlier samples.
    if (samples.count == 0 || std::abs(their_system_ahead - samples.system_ahead) > apart)
      samples.last.fill(ahead);
    samples.system_ahead = their_system_ahead;
    if (std::abs(ahead) > clock_tolerance || their_system_ahead != 0) ++disputes_;
    samples.last[samples.count++ % samples.last.size()] = ahead;
  }
  /// The number of reports of a time that differs from this node's, or of a clock that is in doubt.
  std::uint64_t disputes() const { return disputes_; }
  bool knows(const std::string& node) const { return samples_.contains(node); }
  /// The system_ahead() of the given node.
  WallMillis system_ahead_at(const std::string& node) const {
    const auto it = samples_.find(node);
    return it == samples_.end() ? 0 : it->second.system_ahead;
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
  /// This node's time has stepped forward by the given amount, or its system clock has jumped.
  void changed(WallMillis by, WallMillis system_ahead) {
    system_ahead_ = system_ahead;
    for (auto& [node, samples] : samples_) {
      for (WallMillis& ahead : samples.last) ahead += by;
    }
  }

 private:
  struct Samples {
    std::array<WallMillis, sample_count> last{};
    std::size_t count = 0;
    WallMillis system_ahead = 0;
  };

  WallMillis wall_ = 0;
  WallMillis started_at_ = 0;
  WallMillis latest_ = 0;
  WallMillis system_ahead_ = 0;
  std::uint64_t disputes_ = 0;
  std::map<std::string, Samples> samples_;
};

}  // namespace meshmq::cluster
