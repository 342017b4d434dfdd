#pragma once
// Counts the calls of one hook server, and decides when their failures need an alarm.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "exhook/status.hpp"

namespace meshmq::exhook {

/// Thread rule: one owner.
class CallMeter {
 public:
  /// Writes `status.counters`.
  CallMeter(ServerStatus& status, Logger log) : status_(status), log_(log) {}

  void succeeded(Hook hook);
  void failed(Hook hook, std::string_view why, TimePoint now);
  void dropped(Hook hook, std::uint64_t count, TimePoint now);
  /// A message goes on although its call has failed.
  void unchecked(TimePoint now);
  /// The outage that explains the failures so far is over. Unchecked messages keep their alarm.
  void recovered() { failures_.clear(); }
  void tick(TimePoint now);
  /// Empty unless, within the last minute, a hook has kept failing, a message was not checked,
  /// or events were dropped.
  std::string trouble(TimePoint now) const;

 private:
  struct Failures {
    std::uint64_t in_a_row = 0;
    std::string why{};
    TimePoint until{};
  };

  ServerStatus& status_;
  const Logger log_;
  std::map<Hook, Failures> failures_;
  std::map<Hook, std::uint64_t> sampled_calls_;
  TimePoint sampled_at_{};
  TimePoint dropping_until_{};
  TimePoint unchecked_until_{};
  TimePoint next_log_{};
};

}  // namespace meshmq::exhook
