#pragma once
// The counters of rules and the state of sinks on one node.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/queues/parking.hpp"

namespace meshmq::node {

struct ActionCounters {
  std::uint64_t taken = 0;
  std::uint64_t success = 0;  ///< of a sink's action: the destination has the record
  std::uint64_t failed = 0;

  ActionCounters& operator+=(const ActionCounters& more) {
    taken += more.taken;
    success += more.success;
    failed += more.failed;
    return *this;
  }
};

/// EMQ X's `matched` is the sum of the first three, and its `failed` that of `exception` and `no_result`.
struct RuleCounters {
  std::uint64_t passed = 0;
  std::uint64_t exception = 0;
  std::uint64_t no_result = 0;
  double speed = 0;  ///< matches per second
  double speed_max = 0;
  double speed_last5m = 0;
  std::string last_error{};
  /// Client and topic of the last message that failed with no fallback to take it.
  std::string last_failed{};
  std::map<std::string, ActionCounters, std::less<>> actions{};  ///< by action id, fallbacks included
};

struct SparkplugCounters {
  std::uint64_t unresolved = 0;  ///< metrics
  std::uint64_t births = 0;
  std::uint64_t births_dropped = 0;
  std::uint64_t rebirth_requests = 0;

  friend bool operator==(const SparkplugCounters&, const SparkplugCounters&) = default;
};

enum class SinkState : std::uint8_t {
  standby,  ///< other nodes run its lanes
  connecting,
  connected,
  failing,
  stopped,    ///< the resource is disabled
  undefined,  ///< a backlog without a resource
};

/// What an operator asks about the records that block the keys of a sink.
struct BlockingRequest {
  enum class Action : std::uint8_t { show, retry, skip };

  Action action = Action::show;
  std::optional<std::string> client{};  ///< only the records of this publisher
  std::string record{};                 ///< if not empty, only the one with this ID
};

struct BlockingRecord {
  std::string id{};
  std::string client{};
  WallMillis created_at = 0;
  std::uint32_t attempts = 0;
  std::string error{};
  std::string description{};  ///< a JSON object, or empty
};

struct BlockingReply {
  static constexpr std::size_t listed_max = 100;

  std::uint64_t count = 0;
  std::vector<BlockingRecord> listed{};
  std::string refusal{};  ///< why some records were not skipped
};

struct SinkStatus {
  std::string id{};
  SinkState state = SinkState::standby;
  std::uint16_t lanes = 0;  ///< that this node runs
  std::uint64_t backlog = 0;
  std::uint64_t backlog_bytes = 0;
  Duration oldest{0};              ///< the age of the oldest record that waits
  bool full = false;               ///< publishers are refused
  std::uint64_t dead_letters = 0;  ///< that this node stores
  std::uint64_t written = 0;
  std::uint64_t retried = 0;
  std::uint64_t rejected = 0;
  std::uint64_t dropped = 0;   ///< results of QoS 0 messages and events, and dead letters, over their limits
  std::uint64_t received = 0;  ///< by a bridge
  std::string last_error{};
  WallMillis last_error_at = 0;
  std::string problem{};  ///< what does not work although it is connected
  broker::ParkedSummary parked{};
};

}  // namespace meshmq::node
