#pragma once
// The difference between this node's wall clock and that of a link's sender.

#include <algorithm>
#include <chrono>
#include <optional>

#include "base/time.hpp"

namespace meshmq::node {

/// A delayed frame makes the difference look too large, never too small, so the smallest one counts. Only the
/// last two periods with frames count, because clocks drift and are corrected. Thread rule: one owner.
class ClockOffset {
 public:
  static constexpr Duration period = std::chrono::minutes(1);
  /// No frame is delayed this long, so a larger difference means that a clock was changed.
  static constexpr WallMillis step = 5000;

  /// `delay_max` replaces `step` if the operator expects longer delays.
  void observe(WallMillis sent_at, Now now, Duration delay_max = {}) {
    const WallMillis difference = now.wall - sent_at;
    const bool starts_anew =
        !period_ends_ || difference > ahead() + std::max<WallMillis>(step, delay_max.count());
    if (starts_anew || *period_ends_ <= now.mono) {
      previous_ = starts_anew ? difference : current_;
      current_ = difference;
      period_ends_ = now.mono + period;
    }
    current_ = std::min(current_, difference);
  }
  /// Our clock minus the sender's.
  WallMillis ahead() const { return std::min(previous_, current_); }

 private:
  WallMillis previous_ = 0;
  WallMillis current_ = 0;
  std::optional<TimePoint> period_ends_;
};

}  // namespace meshmq::node
