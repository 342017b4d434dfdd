#pragma once
// Limits the bytes that one worker reads from the disk at a time.

#include <algorithm>
#include <cstddef>
#include <deque>
#include <utility>

#include "base/time.hpp"
#include "broker/journal/journal_rows.hpp"

namespace meshmq::broker {

/// Requests start in order. One may always be in progress, whatever its size. Thread rule: one owner.
class PageRequests {
 public:
  /// A damaged page is never answered, and must not stop the others.
  static constexpr Duration answer_wait = std::chrono::seconds(2);

  explicit PageRequests(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// False: it has to wait for earlier ones.
  bool add(QueuePage page) {
    const bool has_room = reading_bytes_ + waiting_bytes_ <= bytes_max_;
    waiting_bytes_ += page.bytes;
    waiting_.push_back(std::move(page));
    return has_room;
  }
  bool can_start() const { return !waiting_.empty() && reading_bytes_ <= bytes_max_; }
  QueuePage start(TimePoint now) {
    QueuePage page = std::move(waiting_.front());
    waiting_.pop_front();
    waiting_bytes_ -= page.bytes;
    reading_bytes_ += page.bytes;
    started_at_ = now;
    return page;
  }
  void finish(const QueuePage& page) { reading_bytes_ -= std::min(reading_bytes_, page.bytes); }
  void tick(TimePoint now) {
    if (now >= started_at_ + answer_wait) reading_bytes_ = 0;
  }

 private:
  const std::size_t bytes_max_;
  std::deque<QueuePage> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::size_t reading_bytes_ = 0;
  TimePoint started_at_{};  ///< of the last read
};

}  // namespace meshmq::broker
