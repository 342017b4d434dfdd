#pragma once
// Tells a batch that hangs from one that is only slow.

#include <algorithm>
#include <cstddef>

#include "sinks/destination.hpp"

namespace meshmq::sinks {

/// Further writes would compete with a batch for a slow server or link, and could make it time out. The lane
/// therefore passes a batch only when neither explains its delay. Thread rule: one owner.
class StallTime {
 public:
  /// A link of 256 kbit/s.
  static constexpr std::size_t slow_link_bytes_per_ms = 32;

  /// A batch has been written in this time.
  void note_success(std::chrono::steady_clock::duration time) {
    recent_ = std::max(std::chrono::duration_cast<Duration>(time), recent_ / 2);
  }
  /// How long the lane waits for a batch of this size.
  Duration limit(std::size_t bytes) const {
    const Duration upload(static_cast<Duration::rep>(bytes / slow_link_bytes_per_ms));
    return std::max<Duration>(Batch::detach_after + upload, 2 * recent_);
  }

 private:
  Duration recent_{0};
};

}  // namespace meshmq::sinks
