#pragma once
// Stops querying a failing backend for a while, so that clients need not wait for its timeout.

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include "base/time.hpp"

namespace meshmq::node {

/// Opens after five failures in a row. Then one query at a time may try, after 1 s, 2 s ... 30 s. While all
/// failures are about the same user, it is open for that user only.
class CircuitBreaker {
 public:
  static constexpr int failures_max = 5;

  bool is_open() const { return failures_ >= failures_max; }
  bool is_open_for(const std::string& user) const { return is_open() && (!only_user_ || only_user_ == user); }
  /// Whether a query may be sent. Its outcome must then be reported.
  bool lets_pass(const std::string& user, TimePoint now) {
    if (!is_open_for(user)) return true;
    if (trying_ || now < try_at_) return false;
    trying_ = true;
    return true;
  }
  void succeeded() { *this = {}; }
  void failed(const std::string& user, TimePoint now) {
    if (failures_ == 0) only_user_ = user;
    if (only_user_ != user) only_user_.reset();
    if (trying_) pause_ = std::min(2 * pause_, pause_max);
    trying_ = false;
    failures_ = std::min(failures_ + 1, failures_max);
    try_at_ = now + pause_;
  }

 private:
  static constexpr Duration pause_max = std::chrono::seconds(30);

  int failures_ = 0;
  std::optional<std::string> only_user_{};
  bool trying_ = false;
  Duration pause_ = std::chrono::seconds(1);
  TimePoint try_at_{};
};

}  // namespace meshmq::node
