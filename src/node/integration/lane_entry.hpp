#pragma once
// A record that a lane has lent to its sink, and a write of such records. Stamps are values of
// SinkEvidence::clock.

#include <cstdint>
#include <memory>
#include <optional>

#include "broker/contract/queues/parking.hpp"
#include "rule/contract/record.hpp"

namespace meshmq::node {

struct LaneEntry {
  struct Failure {
    rule::Outcome outcome = rule::Outcome::failed;
    rule::BatchResult::Rejection why{};
    bool doomed = false;      ///< see Remedy::set_aside_soon
    std::uint64_t first = 0;  ///< the stamps of the first and the last failure
    std::uint64_t last = 0;
    TimePoint since{};
    std::optional<TimePoint> others_succeed_since{};
  };

  mqtt::MessagePtr record{};  ///< null once the record has left the lane
  std::unique_ptr<Failure> failure{};
  broker::Attempts attempts{};
  bool was_parked = false;           ///< the entry comes from KeyRetries, and is being written
  bool skippable = false;            ///< see SinkWrite
  std::uint32_t batch_failures = 0;  ///< see SinkWrite
  /// The stamp of the write whose BatchResult::kept_together includes this entry, or 0.
  std::uint64_t kept_batch = 0;

  bool is_kept() const { return kept_batch != 0; }
  bool is_doomed() const { return failure && failure->doomed; }
  bool is_suspect() const { return failure && !failure->doomed; }
};

struct LaneWrite {
  /// The state when the write began: the stamp, SinkEvidence::success, and whether the streak was empty.
  std::uint64_t began = 0;
  std::uint64_t success_before = 0;
  bool healthy_before = false;
  bool of_retries = false;
  TimePoint began_at{};
  Duration lane_time{0};       ///< how long the lane has waited for the first result
  bool is_repetition = false;  ///< see SinkWrite
};

}  // namespace meshmq::node
