#pragma once
// Whether one thread is enough for all workers of a node.

#include <cstddef>
#include <cstdint>
#include <vector>

namespace meshmq::net {

/// Load is the time that all workers spend in turns, in per cent of one thread's time.
struct SharingLimits {
  std::uint64_t spread_percent = 85;  ///< from this load on, each worker has its own thread
  std::uint64_t spread_window_us = 20'000;
  /// A thread with less processor time is not busy: other programs have taken its core.
  std::uint64_t spread_cpu_percent = 40;
  std::uint64_t share_percent = 65;  ///< below this load, they share one again
  std::uint64_t share_window_us = 200'000;
  /// A pair of clients with more of the load than this keeps one thread: two would only wake each other.
  std::uint64_t pair_percent = 80;
  /// The kernel walks all sockets of a worker when sharing begins: with more, clients would feel that.
  std::size_t connections_max = 50'000;
};

/// Judges the load window by window: quick to spread, slow to share. Thread rule: one owner.
class LoadGauge {
 public:
  struct Reading {
    std::uint64_t now_us = 0;
    std::uint64_t busy_us = 0;  ///< of all workers, since their start
    std::uint64_t cpu_us = 0;   ///< of the shared thread
    std::size_t connections = 0;
    std::vector<std::uint64_t> solo_us{};  ///< of each worker: the part of its time that went to one client
  };

  LoadGauge(const SharingLimits& limits, std::uint64_t now_us) : limits_(limits), last_{.now_us = now_us} {}

  bool shares() const { return shares_; }
  bool is_due(std::uint64_t now_us) const {
    return now_us >= last_.now_us + (shares_ ? limits_.spread_window_us : limits_.share_window_us);
  }
  /// Ends a window that is due.
  void judge(Reading reading);

 private:
  std::uint64_t pair_us(const Reading& reading) const;

  SharingLimits limits_;
  Reading last_;
  bool shares_ = false;
};

}  // namespace meshmq::net
