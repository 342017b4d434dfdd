#pragma once
// Whether one thread is enough for all workers of a node.

#include <cstddef>
#include <cstdint>

namespace meshmq::net {

/// Load is the time that all workers spend in turns, in per cent of one thread's time.
struct SharingLimits {
  std::uint64_t spread_percent = 85;  ///< from this load on, each worker has its own thread
  std::uint64_t spread_window_us = 20'000;
  std::uint64_t share_percent = 65;  ///< below this load, they share one again
  std::uint64_t share_window_us = 200'000;
  /// The kernel walks all sockets of a worker when sharing begins: with more, clients would feel that.
  std::size_t connections_max = 50'000;
};

/// Judges the load window by window: quick to spread, slow to share. Thread rule: one owner.
class LoadGauge {
 public:
  struct Reading {
    std::uint64_t now_us = 0;
    std::uint64_t busy_us = 0;  ///< of all workers, since their start
    std::size_t connections = 0;
  };

  LoadGauge(const SharingLimits& limits, std::uint64_t now_us) : limits_(limits), last_{.now_us = now_us} {}

  bool shares() const { return shares_; }
  bool is_due(std::uint64_t now_us) const {
    return now_us >= last_.now_us + (shares_ ? limits_.spread_window_us : limits_.share_window_us);
  }
  /// Ends a window that is due.
  void judge(const Reading& reading) {
    const std::uint64_t percent = 100 * (reading.busy_us - last_.busy_us) / (reading.now_us - last_.now_us);
    shares_ = shares_ ? percent < limits_.spread_percent
                      : percent < limits_.share_percent && reading.connections <= limits_.connections_max;
    last_ = reading;
  }

 private:
  SharingLimits limits_;
  Reading last_;
  bool shares_ = false;
};

}  // namespace meshmq::net
