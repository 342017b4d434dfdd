#pragma once
// A backend that fails is left alone for a while, so that clients need not wait for its time limit.

#include <algorithm>
#include <chrono>

#include "base/time.hpp"

namespace meshmq::node {

/// Opens after five failures in a row. Then one question at a time may try, after 1 s, 2 s ... 30 s.
class CircuitBreaker {
 public:
  static constexpr int failures_max = 5;

  bool is_open() const { return failures_ >= failures_max; }
  /// Whether a question may go out. Its end must be told.
  bool lets_pass(TimePoint now) {
    if (!is_open()) return true;
    if (trying_ || now < try_at_) return false;
    trying_ = true;
    return true;
  }
  void succeeded() { *this = {}; }
  void failed(TimePoint now) {
    if (trying_) pause_ = std::min(2 * pause_, pause_max);
    trying_ = false;
    failures_ = std::min(failures_ + 1, failures_max);
    try_at_ = now + pause_;
  }

 private:
  static constexpr Duration pause_max = std::chrono::seconds(30);

  int failures_ = 0;
  bool trying_ = false;
  Duration pause_ = std::chrono::seconds(1);
  TimePoint try_at_{};
};

}  // namespace meshmq::node
