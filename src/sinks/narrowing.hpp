#pragma once
// Finds the bad records of a batch that a server refuses as a whole.

#include <algorithm>
#include <cstddef>

namespace meshmq::sinks {

/// How many records the next attempt takes from the front. The count halves after a refusal and doubles
/// after a success, so one bad record among n costs about 2 log n attempts, and n bad ones about n.
class Narrowing {
 public:
  static constexpr std::size_t unlimited = std::size_t{1} << 20;

  explicit Narrowing(std::size_t limit = unlimited) : limit_(limit) {}

  std::size_t next(std::size_t remaining) const { return std::min(limit_, remaining); }
  void succeeded(std::size_t count = 0) {
    limit_ = std::min(limit_ * 2, unlimited);
    largest_accepted_ = std::max(largest_accepted_, count);
  }
  /// True if the attempt had one record, which is therefore the bad one.
  bool refused(std::size_t count) {
    limit_ = std::max<std::size_t>(count / 2, 1);
    smallest_refused_ = std::min(smallest_refused_, count);
    return count == 1;
  }
  /// See rule::BatchResult::accepted_size. It is 0 unless the size explains all refusals.
  std::size_t accepted_size() const {
    return smallest_refused_ != unlimited && largest_accepted_ < smallest_refused_ ? largest_accepted_ : 0;
  }

 private:
  std::size_t limit_;
  std::size_t largest_accepted_ = 0;
  std::size_t smallest_refused_ = unlimited;
};

}  // namespace meshmq::sinks
