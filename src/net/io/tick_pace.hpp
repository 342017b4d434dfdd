#pragma once
// The tick interval of a thread, which grows while the node is idle.

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/time.hpp"

namespace meshmq::net {

/// Ticks come at their usual interval until nothing has happened for `idle_after`, then once a second.
/// Thread rule: one owner.
class TickPace {
 public:
  static constexpr Duration idle_after = std::chrono::seconds(5);
  static constexpr Duration idle_interval{1000};

  explicit TickPace(Duration interval) : interval_(interval) {}

  /// Notes an event. Returns whether it ends an idle time: the next tick has to be set anew then.
  bool note_activity() { return std::exchange(quiet_, Duration(0)) >= idle_after; }
  /// The interval of the tick that is set now.
  Duration next() {
    quiet_ += interval_;
    return quiet_ < idle_after ? interval_ : std::max(interval_, idle_interval);
  }

 private:
  Duration interval_;
  Duration quiet_{0};
};

}  // namespace meshmq::net
