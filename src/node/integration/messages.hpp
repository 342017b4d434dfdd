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
#include "broker/contract/messages/publish_refusal.hpp"
#include "broker/contract/ports.hpp"
#include "mqtt/message.hpp"
#include "node/integration/status.hpp"
#include "rule/contract/compiled.hpp"
#include "rule/contract/types.hpp"

namespace meshmq::rule {
class SparkplugBirth;
}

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
/// A record that leaves its lane without having been written.
struct SetAside {
  mqtt::MessagePtr record{};
  std::string error{};
  std::string description{};  ///< rule::BatchResult::Rejection::record
};
/// What has become of records that LaneBatches have lent to the control thread.
struct LaneProgress {
  std::string lane{};
  std::uint64_t lease = 0;
  std::vector<mqtt::MessagePtr> finished{};
  std::vector<SetAside> set_aside{};
  bool wants_more = false;
  bool released = false;  ///< the lease ends, and its other records stay in the lane
  std::vector<broker::ParkRequest> parked{};
  bool wants_retries = true;       ///< of parked keys
  std::uint64_t batches_seen = 0;  ///< of this lease; one more may be on its way
};
/// See Integration::receive(). Answered by ReceivedDone.
struct Received {
  std::uint64_t token = 0;
  std::string resource;
  std::string source;
  mqtt::MessagePtr message;
};
/// See PresencePort::raise. Answered by ReceivedDone.
struct RemoteClientEvent {
  std::uint64_t token = 0;
  mqtt::EventKind kind = mqtt::EventKind::client_disconnected;
  std::string client_id;
  std::string description;
};
struct AlarmChanged {
  mqtt::EventKind kind = mqtt::EventKind::alarm_activated;
  std::string name;
  std::string text;
};
/// See BirthTable.
struct BirthsChanged {
  struct Row {
    std::string key{};
    std::shared_ptr<const rule::SparkplugBirth> birth{};  ///< nullptr: erased
    std::uint64_t time = 0;
    bool seen_here = false;
  };
  std::vector<Row> rows{};
  std::uint64_t complete_since = 0;
};
/// Answers BirthsSeen, and follows the BirthsChanged that it has caused.
struct BirthsStored {};

struct IntegrationCommand {
  std::variant<RulesChanged, SinksChanged, OpenLane, DiscardLane, LaneProgress, Received, RemoteClientEvent,
               AlarmChanged, BirthsChanged, BirthsStored>
      what;
};

// ---------------------------------------------------------------- worker -> control

/// Sent with each tick in which rules ran. The counters are increments.
struct RulesCounted {
  std::vector<std::pair<std::string, RuleCounters>> rules;
  std::map<std::string, std::uint64_t, std::less<>> dropped;  ///< by resource
};
/// By rule::action_key().
using RefusedActions = std::map<std::uint64_t, broker::PublishRefusal>;
struct LaneState {
  std::string lane;
  std::size_t records = 0;
  std::size_t bytes = 0;
  WallMillis oldest_at = 0;  ///< 0: unknown, or empty
  bool storing_dead_letters = false;
  broker::ParkedSummary parked{};
  RefusedActions refused_actions{};  ///< whose dead letters or fallbacks are waiting for room

  friend bool operator==(const LaneState&, const LaneState&) = default;
};
/// All lanes of one worker; sent with a tick if they have changed.
struct LanesListed {
  broker::WorkerIndex worker;
  std::vector<LaneState> lanes;
};
struct LaneBatch {
  std::string lane;
  std::uint64_t lease = 0;  ///< rises whenever the worker starts again at the front of the lane
  broker::LentRecords lent;
  std::uint64_t parks_seen = 0;  ///< the ParkRequests of this lease that the worker had applied
};
/// See PresencePort.
struct PresenceChanged {
  broker::WorkerIndex worker{};
  bool cleared = false;  ///< before these changes
  std::vector<std::pair<std::string, std::string>> clients{};
};
struct ReceivedDone {
  std::vector<std::pair<std::uint64_t, bool>> committed;  ///< by token
};
struct BirthsSeen {
  broker::WorkerIndex worker{};
  std::vector<std::shared_ptr<const rule::SparkplugBirth>> births{};  ///< oldest first
};
struct SparkplugCounted {
  SparkplugCounters increments{};
  std::string unresolved_topic{};  ///< an example
};

struct IntegrationReport {
  std::variant<RulesCounted, LanesListed, LaneBatch, ReceivedDone, PresenceChanged, BirthsSeen,
               SparkplugCounted>
      what;
};

}  // namespace meshmq::node
