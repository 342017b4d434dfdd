#pragma once
// Alarms: conditions that need an operator's attention, and their recent history.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.hpp"
#include "base/log.hpp"
#include "base/time.hpp"
#include "mqtt/message.hpp"

namespace meshmq::node {

/// Active while all clients are refused because tables were lost: see Quarantine.
constexpr std::string_view store_damaged_alarm = "store_damaged";

struct AlarmSettings {
  bool log = true;                                    ///< alarm.actions
  bool publish = true;                                ///< alarm.actions: below $SYS/brokers/<node>/alarms
  std::size_t size_limit = 1000;                      ///< alarm.size_limit: entries of the history
  Duration validity_period = std::chrono::hours(24);  ///< alarm.validity_period: the history's retention
};

struct Alarm {
  std::string name;
  Json details;         ///< a JSON object
  std::string message;  ///< human-readable
  WallMillis activated_at = 0;
  WallMillis deactivated_at = 0;  ///< 0: still active

  bool active() const { return deactivated_at == 0; }
  /// In the format of EMQ X 4.3, with times in microseconds.
  Json json() const;
};

/// The alarms of this node. An alarm is identified by its name and is active from activate() to deactivate().
/// Raising an active alarm again only updates its text. Thread rule: one owner, the control thread.
class Alarms {
 public:
  /// Publishes a system message to the whole cluster.
  using Publish = std::function<void(const mqtt::MessagePtr&, Now)>;

  Alarms(std::string node, const AlarmSettings& settings, Logger log, Publish publish)
      : node_(std::move(node)), settings_(settings), log_(log), publish_(std::move(publish)) {}

  /// Called when an alarm has been activated or deactivated.
  std::function<void(const Alarm&)> on_change;

  void reconfigure(const AlarmSettings& settings) { settings_ = settings; }

  /// False: the alarm was already active, and nothing is logged or published.
  bool activate(std::string_view name, Json details, std::string_view message, Now now);
  /// False: the alarm was not active.
  bool deactivate(std::string_view name, Now now);
  /// The alarm `name` is active with `text` as its message; an empty text ends it.
  void set(std::string_view name, const std::string& text, Now now);
  /// Clears the history; returns the number of entries removed.
  std::size_t clear();
  /// Removes history entries that are past their retention.
  void tick(Now now);

  bool is_active(std::string_view name) const { return active_.find(name) != active_.end(); }
  /// Empty if the alarm is not active.
  std::string message(std::string_view name) const {
    const auto it = active_.find(name);
    return it == active_.end() ? std::string() : it->second.message;
  }
  /// Sorted by name.
  std::vector<Alarm> active() const;
  /// The history, oldest first.
  std::vector<Alarm> over() const { return {over_.begin(), over_.end()}; }

 private:
  void say(std::string_view what, const Alarm& alarm, Now now) const;

  const std::string node_;
  AlarmSettings settings_;
  const Logger log_;
  const Publish publish_;
  std::map<std::string, Alarm, std::less<>> active_;
  std::deque<Alarm> over_;
};

}  // namespace meshmq::node
