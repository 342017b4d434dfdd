#pragma once
// How many rows a database can write within the timeout.

#include <algorithm>
#include <atomic>
#include <cstddef>

#include "base/time.hpp"

namespace meshmq::sinks {

/// Shrinks only after a timeout, because a server's latency need not depend on the number of rows. Grows only
/// as far as the measured rate allows. Thread rule: any; of concurrent updates, one wins.
class WriteSize {
 public:
  explicit WriteSize(Duration timeout) : timeout_(timeout) {}

  std::size_t limit() const { return limit_; }
  void timed_out(std::size_t rows) { limit_ = std::max<std::size_t>(rows / 8, 1); }
  void written(std::size_t rows, Duration time) {
    const auto target = static_cast<std::size_t>(timeout_.count()) * 3 / 4;
    const std::size_t fitting = rows * target / static_cast<std::size_t>(time.count() + 1) + 1;
    limit_ = time > timeout_ ? fitting : std::max(limit(), std::min(fitting, rows * 2));
  }

 private:
  const Duration timeout_;
  std::atomic<std::size_t> limit_ = SIZE_MAX;
};

}  // namespace meshmq::sinks
