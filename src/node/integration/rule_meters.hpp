#pragma once
// This node's counters and rates of each rule, and its alarm.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "node/contract/alarms.hpp"
#include "node/integration/status.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class RuleMeters {
 public:
  /// The alarm of a rule ends this long after its last failure.
  static constexpr Duration alarm_duration = std::chrono::minutes(15);

  explicit RuleMeters(Logger log) : log_(log) {}

  /// Logs a rule's errors, at most one a minute.
  void add(const std::string& rule_id, const RuleCounters& increments, Now now);
  ActionCounters& action(std::string_view rule_id, std::string_view action_id);
  RuleCounters of(std::string_view rule_id) const;
  void reset(std::string_view rule_id);
  /// Ends the alarm, because the change may have corrected the rule.
  void rule_changed(std::string_view rule_id);
  void update_alarms(Alarms& alarms, Now now);
  /// Updates the rates, and forgets the rules that no longer exist.
  void tick(Now now, const std::function<bool(const std::string&)>& exists);

 private:
  struct Meter {
    RuleCounters counters{};
    std::uint64_t sampled = 0;  ///< the matches at the last sample
    int samples = 0;
    TimePoint log_at{};
  };
  struct Failure {
    std::string sender{};
    TimePoint alarm_ends{};
  };

  const Logger log_;
  std::map<std::string, Failure, std::less<>> failures_;
  std::map<std::string, Meter, std::less<>> meters_;
  TimePoint sampled_at_{};
};

}  // namespace meshmq::node
