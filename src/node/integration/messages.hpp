#pragma once
// What the control thread and the workers tell each other about rules and sinks.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "mqtt/event.hpp"
#include "mqtt/message.hpp"
#include "node/integration/status.hpp"
#include "rule/contract/compiled.hpp"
#include "rule/contract/record.hpp"
#include "rule/contract/types.hpp"

namespace meshmq::node {

// ---------------------------------------------------------------- control -> worker

struct RulesChanged {
  /// By id; nullptr: the rule no longer runs.
  std::vector<std::pair<std::string, rule::CompiledRulePtr>> rules;
};
struct SinkPlan {
  rule::SinkOptions options{};
  bool running = false;  ///< batches are taken from its lanes
  bool down = false;
};
struct SinksChanged {
  std::map<std::string, SinkPlan, std::less<>> plans;  ///< of all resources
};
struct OpenLane {
  std::string lane;
};
struct DiscardLane {
  std::string lane;
  bool if_empty = false;
};
/// Answer to a LaneBatch.
struct LaneBatchDone {
  std::string lane;
  bool written = false;  ///< false: it was given up, and stays in the lane
  std::vector<rule::BatchResult::Rejection> rejections{};
};
/// See Integration::receive(). Answered by ReceivedDone.
struct Received {
  std::uint64_t token = 0;
  std::string resource;
  std::string source;
  mqtt::MessagePtr message;
};
struct AlarmChanged {
  mqtt::EventKind kind = mqtt::EventKind::alarm_activated;
  std::string name;
  std::string text;
};

struct IntegrationCommand {
  std::variant<RulesChanged, SinksChanged, OpenLane, DiscardLane, LaneBatchDone, Received, AlarmChanged> what;
};

// ---------------------------------------------------------------- worker -> control

/// Sent with each tick in which rules ran. The counters are increments.
struct RulesCounted {
  std::vector<std::pair<std::string, RuleCounters>> rules;
  std::map<std::string, std::uint64_t, std::less<>> dropped;  ///< by resource
};
struct LaneState {
  std::string lane;
  std::size_t records = 0;
  std::size_t bytes = 0;
  WallMillis oldest_at = 0;  ///< 0: unknown, or empty

  friend bool operator==(const LaneState&, const LaneState&) = default;
};
/// All lanes of one worker; sent with a tick if they have changed.
struct LanesListed {
  broker::WorkerIndex worker;
  std::vector<LaneState> lanes;
};
struct LaneBatch {
  std::string lane;
  std::vector<mqtt::MessagePtr> records;
};
struct ReceivedDone {
  std::vector<std::pair<std::uint64_t, bool>> committed;  ///< by token
};

struct IntegrationReport {
  std::variant<RulesCounted, LanesListed, LaneBatch, ReceivedDone> what;
};

}  // namespace meshmq::node
