#pragma once
// Measures the CPU time of an event loop's steps.

#include <array>
#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/log.hpp"

namespace meshmq::net {

/// CPU time tells a loop that works too long from a machine that is busy. Reading it is a system call, so
/// short steps are measured together: a result may be too large by `resolution_us`. Thread rule: the thread
/// that runs the loop, except for longest_us().
class StepMeter {
 public:
  static constexpr std::uint64_t resolution_us = 2000;
  static constexpr std::uint64_t info_us = 20'000;
  static constexpr std::uint64_t warning_us = 500'000;

  StepMeter(std::string loop, Logger log) : loop_(std::move(loop)), log_(log) {}

  /// Names the calling thread's current step. `name` is a literal.
  static void name_step(std::string_view name) { step_name = name; }
  /// What the calling thread has done so far belongs to no step.
  static void restart();
  /// Call after every step, with monotonic_us().
  void end_step(std::uint64_t now_us) {
    if (now_us >= due_us) measure(now_us);
    step_name = {};
  }
  void record(std::uint64_t cpu_us, std::string_view name, std::uint64_t now_us);
  /// The longest step of this minute and the one before.
  std::uint64_t longest_us(std::uint64_t now_us) const;

 private:
  static constexpr std::uint64_t minute_us = 60'000'000;
  struct Peak {
    std::atomic<std::uint64_t> minute{0};
    std::atomic<std::uint64_t> us{0};
  };

  void measure(std::uint64_t now_us);

  // By thread, because loops share threads and move between them.
  static inline thread_local std::string_view step_name{};
  static inline thread_local std::uint64_t due_us = 0;
  static inline thread_local std::uint64_t measured_cpu_us = 0;

  const std::string loop_;
  const Logger log_;
  std::array<Peak, 2> peaks_;
};

}  // namespace meshmq::net
