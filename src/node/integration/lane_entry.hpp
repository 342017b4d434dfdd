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
    std::uint64_t first = 0;  ///< stamps
    std::uint64_t last = 0;
    TimePoint since{};
    std::optional<TimePoint> others_succeed_since{};
  };

  mqtt::MessagePtr record{};  ///< null: it has left
  std::unique_ptr<Failure> failure{};
  broker::Attempts attempts{};
  bool was_parked = false;  ///< from KeyRetries, during their write
  bool skippable = false;   ///< see SinkWrite

  bool is_doomed() const { return failure && failure->doomed; }
  bool is_suspect() const { return failure && !failure->doomed; }
};

struct LaneWrite {
  /// When it began: the stamp, SinkEvidence::success, and whether the streak was empty.
  std::uint64_t began = 0;
  std::uint64_t success_before = 0;
  bool healthy_before = false;
  bool of_retries = false;
  TimePoint began_at{};
  Duration lane_time{0};  ///< until its first result
};

}  // namespace meshmq::node
