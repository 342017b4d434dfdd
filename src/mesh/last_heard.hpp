#pragma once
// When a worker last received anything from a peer.

#include <atomic>

#include "base/time.hpp"

namespace meshmq::mesh {

/// Tells a peer whose control thread is busy from one that has failed. Thread rule: any thread.
class LastHeard {
 public:
  /// Rarely writes, because all workers share the cache line.
  void set(TimePoint now) {
    if (now - get() >= resolution) at_.store(now, std::memory_order_relaxed);
  }
  TimePoint get() const { return at_.load(std::memory_order_relaxed); }

 private:
  static constexpr Duration resolution{50};
  std::atomic<TimePoint> at_{};
};

}  // namespace meshmq::mesh
