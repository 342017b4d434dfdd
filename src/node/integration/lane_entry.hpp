#pragma once
// A record that a lane has lent to its sink, and a write of such records.

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "base/strong_id.hpp"
#include "broker/contract/queues/parking.hpp"
#include "rule/contract/record.hpp"

namespace meshmq::node {

/// A logical time that orders the writes, successes and failures of one sink on one node. SinkEvidence gives
/// each event a new stamp. The default stamp is earlier than all events.
using SinkStamp = StrongId<struct SinkStampTag, std::uint64_t>;

struct LaneEntry {
  struct Failure {
    rule::Outcome outcome = rule::Outcome::failed;
    rule::BatchResult::Rejection why{};
    bool doomed = false;  ///< it will be set aside without another attempt: see Remedy::set_aside_soon
    SinkStamp first{};    ///< the record's first failure
    SinkStamp last{};     ///< its latest failure
    TimePoint since{};    ///< the time of `first`
    std::optional<TimePoint> others_succeed_since{};  ///< when a success was first noticed after `first`
  };

  mqtt::MessagePtr record{};  ///< null once the record has left the lane
  std::unique_ptr<Failure> failure{};
  broker::Attempts attempts{};
  bool was_parked = false;           ///< the entry comes from KeyRetries, and is being written
  bool skippable = false;            ///< see SinkWrite
  std::uint32_t batch_failures = 0;  ///< see SinkWrite
  /// Identifies the write whose BatchResult::kept_together includes this entry, if there is one.
  SinkStamp kept_batch{};

  bool is_kept() const { return kept_batch != SinkStamp(); }
  bool is_doomed() const { return failure && failure->doomed; }
  bool is_suspect() const { return failure && !failure->doomed; }
};

struct LaneWrite {
  std::vector<std::size_t> indexes{};  ///< the positions of its records among the lane's entries
  bool of_retries = false;             ///< it retries parked keys
  bool is_repetition = false;          ///< see SinkWrite
  bool is_detached = false;            ///< it has continued in DetachedWrites
  SinkStamp began{};                   ///< also identifies the write
  SinkStamp success_before{};          ///< the sink's last success when the write began
  bool healthy_before = false;         ///< no record had begun to fail since that success
  TimePoint began_at{};
  Duration lane_time{0};  ///< how long the lane has waited for the first result
};

}  // namespace meshmq::node
