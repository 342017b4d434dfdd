#pragma once
// When a sink offers refused records to the other servers of its list.

#include <chrono>

namespace meshmq::sinks {

/// A server that accepts anything is kept, so that a bad record does not scatter the others over several
/// servers. Thread rule: one owner.
class ServerTrials {
 public:
  using Time = std::chrono::steady_clock::time_point;
  /// Of nothing but refusals, before each round of trials.
  static constexpr std::chrono::seconds interval{2};
  /// Retries of a bad record take turns with other writes, so single trials could meet only those.
  static constexpr unsigned round_size = 5;

  void accepted() { due_ = Time::max(); }
  /// Returns whether to try this batch at the other servers.
  bool refused(Time now) {
    if (due_ == Time::max()) due_ = now + interval;
    if (now < due_) return false;
    if (++trials_ % round_size == 0) due_ = Time::max();
    return true;
  }

 private:
  Time due_ = Time::max();
  unsigned trials_ = 0;
};

}  // namespace meshmq::sinks
