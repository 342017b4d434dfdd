#pragma once
// Timers of connections: keep-alive, the CONNECT deadline, retries.

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/ports.hpp"

namespace meshmq::broker {

/// Buckets of half a second, with one 12-byte link per connection instead of a timer object. A connection is
/// armed for one deadline; when it is due, the next one is computed from what has happened since, so traffic
/// itself touches no timer. Never early; late by at most one bucket plus the time between two calls of
/// expire(). Deadlines beyond the horizon of 128 s fire at the horizon and are armed again. Thread rule: one
/// owner.
class TimerWheel {
 public:
  /// Arms or re-arms.
  void arm(ConnId conn, TimePoint at, TimePoint now);
  void disarm(ConnId conn);
  /// Appends the connections that are due, disarmed, to `due`.
  void expire(TimePoint now, std::vector<ConnId>& due);

 private:
  static constexpr std::size_t bucket_count = 256;
  static constexpr Duration bucket_width{500};
  static constexpr std::uint32_t none = 0xFFFFFFFF;
  static constexpr std::uint16_t unarmed = 0xFFFF;

  struct Link {
    std::uint32_t previous = none;
    std::uint32_t next = none;
    std::uint16_t bucket = unarmed;
  };
  struct Bucket {
    std::uint32_t first = none;
    std::uint32_t last = none;
  };

  std::uint16_t bucket_of(TimePoint at, TimePoint now);
  void link(std::uint32_t index, std::uint16_t bucket);
  void unlink(std::uint32_t index);

  std::vector<Link> links_;  ///< by ConnId
  std::array<Bucket, bucket_count> buckets_;
  std::int64_t current_ = 0;  ///< the newest bucket that has been emptied, counted from the clock's epoch
  bool started_ = false;
};

}  // namespace meshmq::broker
