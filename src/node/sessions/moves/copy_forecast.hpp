#pragma once
// Which of the long queues that are being copied cannot arrive before a deadline.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace meshmq::node {

/// A large session on its way to another node.
struct BacklogCopy {
  std::string client_id;
  std::string node;
  std::uint64_t bytes_left = 0;
};

/// Totals of a node's outgoing moves.
struct CopyProgress {
  std::uint64_t page_bytes = 0;  ///< that receivers have committed
  std::uint64_t snapshots = 0;
};

/// Every doubt favors the copy. The rate is measured only while no other session competes for the links, each
/// queue is assumed to get all of it, and a stall is no measurement. Thread rule: one owner.
class CopyForecast {
 public:
  static constexpr Duration measuring_time = std::chrono::seconds(2);
  /// The copying may become this much faster.
  static constexpr double tolerance = 1.2;

  /// Call it in every turn. True: a page has arrived, and hopeless() has a rate to judge by.
  bool observe(CopyProgress progress, TimePoint now) {
    const CopyProgress before = std::exchange(last_, progress);
    if (progress.snapshots != before.snapshots) since_.reset();
    if (progress.page_bytes == before.page_bytes) return false;
    const bool has_stalled = std::exchange(page_at_, now) + measuring_time <= now;
    if (!since_ || has_stalled) {
      since_ = now;
      bytes_before_ = progress.page_bytes;
    }
    if (now < *since_ + measuring_time) return false;
    const auto bytes = static_cast<double>(progress.page_bytes - bytes_before_);
    bytes_per_ms_ = bytes / static_cast<double>((now - *since_).count());
    return true;
  }

  /// The client IDs that remain when the smallest queues have used up `time_left`.
  std::vector<std::string> hopeless(std::vector<BacklogCopy> copies, Duration time_left) {
    std::ranges::sort(copies, {},
                      [](const BacklogCopy& copy) { return std::tie(copy.bytes_left, copy.client_id); });
    double capacity = tolerance * bytes_per_ms_ * static_cast<double>(time_left.count());
    std::vector<std::string> found;
    for (BacklogCopy& copy : copies) {
      capacity -= static_cast<double>(copy.bytes_left);
      if (capacity < 0) found.push_back(std::move(copy.client_id));
    }
    if (!found.empty()) since_.reset();
    return found;
  }

 private:
  CopyProgress last_;
  std::optional<TimePoint> since_;
  TimePoint page_at_{};
  std::uint64_t bytes_before_ = 0;
  double bytes_per_ms_ = 0;
};

}  // namespace meshmq::node
