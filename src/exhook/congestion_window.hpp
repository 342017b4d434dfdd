#pragma once
// How many messages a hook server can take without queueing them until they time out.

#include <cstddef>
#include <map>

#include "exhook/call_queue.hpp"

namespace meshmq::exhook {

/// Estimates the server's capacity, within the bounds of CallLimits. A slow call that a later one has
/// overtaken is a straggler: it is not in the server's queue, so it does not count. Thread rule: one owner.
class CongestionWindow {
 public:
  static constexpr std::size_t initial_size = 5;

  enum class End : std::uint8_t { answered, timed_out, shed, other };

  CongestionWindow(CallClass kind, Duration timeout)
      : kind_(kind), timeout_(timeout), latency_(timeout / 8) {}

  bool has_room() const { return active_ < size_ + probes_; }
  void began(TimePoint now);
  void ended(TimePoint sent_at, End end, TimePoint now);
  void tick(const std::map<CallId, Call*>& running, TimePoint now);

 private:
  void adapt(Duration latency, bool was_full, TimePoint now);
  void shrink();

  const CallClass kind_;
  const Duration timeout_;
  std::size_t size_ = initial_size;
  std::size_t active_ = 0;  ///< running calls other than stragglers
  std::size_t probes_ = 0;  ///< extra room while nothing is answered, because all active calls may hang
  std::size_t credit_ = 0;  ///< responses towards the next step of slow growth
  Duration latency_;        ///< of the last response
  Duration base_latency_ = timeout_;
  TimePoint progress_at_{};
  TimePoint newest_answered_{};  ///< when that call was sent
  TimePoint stragglers_before_{};
  TimePoint reduced_at_{};
  TimePoint shedding_until_{};
  TimePoint overloaded_until_{};
};

}  // namespace meshmq::exhook
