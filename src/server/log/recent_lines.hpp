#pragma once
// The end of a log that goes to no file, for the support bundle.

#include <deque>
#include <mutex>
#include <string>

namespace meshmq::server {

/// Thread rule: any.
class RecentLines {
 public:
  static constexpr std::size_t bytes_max = 256 * 1024;

  void add(const std::string& line) {
    const std::lock_guard lock(mutex_);
    bytes_ += lines_.emplace_back(line).size();
    for (; bytes_ > bytes_max; lines_.pop_front()) {
      bytes_ -= lines_.front().size();
      ++dropped_;
    }
  }
  std::string text() const {
    const std::lock_guard lock(mutex_);
    std::string all = dropped_ == 0 ? "" : "[" + std::to_string(dropped_) + " earlier lines are left out]\n";
    for (const std::string& line : lines_) all += line;
    return all;
  }

 private:
  mutable std::mutex mutex_;
  std::deque<std::string> lines_;
  std::size_t bytes_ = 0;
  std::size_t dropped_ = 0;
};

}  // namespace meshmq::server
