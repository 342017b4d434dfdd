#pragma once
// Whether acknowledgements come often enough to be worth a timer.

#include <cstdint>
#include <utility>

#include "base/time.hpp"

namespace meshmq::net {

/// Rises at once and falls late, because each change moves connections. Thread rule: one owner.
class AckRate {
 public:
  static constexpr Duration window{60};
  static constexpr std::uint32_t rise_reads = 32;
  static constexpr std::uint32_t fall_reads = 16;

  bool high() const { return high_; }
  void note_read(TimePoint now) {
    pass_time(now);
    if (++reads_ >= rise_reads) high_ = true;
  }
  void pass_time(TimePoint now) {
    if (now < began_ + window) return;
    began_ = now;
    if (std::exchange(reads_, 0) < fall_reads) high_ = false;
  }

 private:
  TimePoint began_{};
  std::uint32_t reads_ = 0;
  bool high_ = false;
};

}  // namespace meshmq::net
