#pragma once
// Spaces the requests to an HTTP server that limits their rate.

#include <chrono>

namespace meshmq::sinks {

/// A refusal widens the gap between requests, and each success narrows it. A 429 or 503 may also concern one
/// key, or be an outage. Waiting does not help then, so pacing is suspended. Thread rule: one owner.
class RequestPace {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using Gap = std::chrono::microseconds;

  static constexpr Gap gap_min{2000};
  /// The back-off of lanes and parked keys is fine enough for lower rates.
  static constexpr Gap gap_max{600'000};
  static constexpr unsigned repeats_max = 9;
  /// A rate limiter answers quickly, and the lane waits for the repeats.
  static constexpr std::chrono::seconds refusal_time_max{2};
  static constexpr std::chrono::seconds suspension{20};

  struct Refusal {
    Time sent_at{};
    unsigned repeats = 0;  ///< of this request so far
    bool was_parked = false;
  };

  bool is_active() const { return gap_ != Gap(0); }
  /// When the next request may begin.
  Time next_at() const { return next_at_; }

  void sent(Time now);
  void accepted(Time now);
  /// Returns whether to repeat the request at next_at().
  bool refused(const Refusal& refusal, Time now);

 private:
  void count_up_to(Time now);

  Gap gap_{0};
  Time sent_at_{};
  Time next_at_{};
  Time widened_at_{};
  Time suspended_until_{};
  int streak_ = 0;  ///< of successes
  /// Successes in the second that began at `counted_from_`, and in the one before it.
  int successes_ = 0;
  int earlier_successes_ = 0;
  Time counted_from_{};
};

}  // namespace meshmq::sinks
