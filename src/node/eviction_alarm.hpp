#pragma once
// Tells the operator when full queues evict messages that were acknowledged to their publishers.

#include <fmt/format.h>

#include <string>
#include <utility>

#include "base/log.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/journal_messages.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class EvictionAlarm final : public ControlPart {
 public:
  static constexpr std::string_view name = "messages_evicted";
  static constexpr Duration log_interval = std::chrono::seconds(10);
  /// The alarm ends after this long without an eviction.
  static constexpr Duration quiet_time = std::chrono::minutes(5);

  EvictionAlarm(Alarms& alarms, Logger log) : alarms_(alarms), log_(log) {}

  void handle(MessagesEvicted& m, Now now) {
    m.evictions.count += unreported_.count;
    unreported_ = std::move(m.evictions);
    clear_at_ = now.mono + quiet_time;
    tick(now);
  }

  void tick(Now now) override {
    if (unreported_.count != 0 && now.mono >= report_at_) report(now);
    if (clear_at_ == TimePoint{} || now.mono < clear_at_) return;
    clear_at_ = {};
    alarms_.deactivate(name, now);
  }

 private:
  void report(Now now) {
    const broker::Evictions evictions = std::exchange(unreported_, {});
    const std::string text = fmt::format(
        "Full queues evicted {} acknowledged (QoS 1 or 2) messages, among them of client '{}' ({})",
        evictions.count, evictions.client_id, evictions.key);
    log_.about({.client_id = evictions.client_id}, LogLevel::warning, "{}", text);
    alarms_.set(name, text, now);
    report_at_ = now.mono + log_interval;
  }

  Alarms& alarms_;
  const Logger log_;
  broker::Evictions unreported_;
  TimePoint report_at_{};
  TimePoint clear_at_{};
};

}  // namespace meshmq::node
