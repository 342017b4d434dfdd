#pragma once
// Limits the bulk data in transit to one node.

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <utility>

#include "base/time.hpp"

namespace meshmq::cluster {

/// Leases and acknowledgements share an ordered link with bulk data. As much may be in transit as the
/// receiver has confirmed within `window`, so they wait about that long, whatever the rate of the link.
class ByteBudget {
 public:
  static constexpr Duration window{500};

  explicit ByteBudget(std::size_t minimum) : minimum_(minimum) {}

  std::size_t limit(TimePoint now) {
    const Duration horizon = window + round_trip_.value_or(Duration(0));
    for (; !confirmations_.empty() && confirmations_.front().first + horizon <= now;
         confirmations_.pop_front())
      confirmed_ -= confirmations_.front().second;
    return std::max(minimum_, confirmed_);
  }
  std::size_t room(TimePoint now) { return limit(now) - std::min(limit(now), in_transit_); }
  std::size_t in_transit() const { return in_transit_; }

  void charge(std::size_t bytes) { in_transit_ += bytes; }
  /// For bytes that were not sent after all, or will not be confirmed.
  void refund(std::size_t bytes) { in_transit_ -= bytes; }
  void confirm(std::size_t bytes, TimePoint now) {
    refund(bytes);
    if (confirmations_.empty() || confirmations_.back().first != now) confirmations_.emplace_back(now, 0);
    confirmations_.back().second += bytes;
    confirmed_ += bytes;
  }
  /// Bytes that spend the shortest round trip on their way delay nothing, so that time extends the window.
  /// The extension is limited, because all samples may include a queue.
  void note_round_trip(Duration time) { round_trip_ = std::min(time, round_trip_.value_or(window / 2)); }

 private:
  std::size_t minimum_;
  std::size_t in_transit_ = 0;
  std::size_t confirmed_ = 0;
  std::optional<Duration> round_trip_;
  std::deque<std::pair<TimePoint, std::size_t>> confirmations_;
};

}  // namespace meshmq::cluster
