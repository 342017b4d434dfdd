#pragma once
// A token bucket that may go into debt.

#include <algorithm>
#include <cstdint>

#include "base/time.hpp"
#include "broker/contract/settings/rate_limits.hpp"

namespace meshmq::broker {

/// More tokens may be taken than the bucket holds: a packet above the limit passes, and the next one waits
/// longer. The limit is an argument, so that it can change at any time. Thread rule: one owner.
class TokenBucket {
 public:
  void take(const RateLimit& limit, std::uint64_t tokens, TimePoint now) {
    missing_ = limit ? missing(limit, now) + static_cast<double>(tokens) : 0;
    taken_at_ = now;
  }
  bool in_debt(const RateLimit& limit, TimePoint now) const {
    return limit && missing(limit, now) > static_cast<double>(limit.amount);
  }

 private:
  double missing(const RateLimit& limit, TimePoint now) const {
    const double earned = static_cast<double>((now - taken_at_).count()) * static_cast<double>(limit.amount);
    return std::max(0.0, missing_ - earned / static_cast<double>(limit.period.count()));
  }

  double missing_ = 0;  ///< from a full bucket, at `taken_at_`
  TimePoint taken_at_{};
};

}  // namespace meshmq::broker
