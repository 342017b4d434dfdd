#pragma once
// The successes and failures with which a failing record is compared.

#include <functional>
#include <map>
#include <optional>

#include "node/integration/lane_entry.hpp"
#include "rule/contract/types.hpp"

namespace meshmq::node {

/// What the lanes of one sink on a node know together. Stamps are values of `clock`.
struct SinkEvidence {
  /// More failures in a row than this are taken for a fault of the destination.
  static constexpr std::size_t streak_max = 10;
  /// If more writes in a row than this are asked to pause, the limit is not one of single keys.
  static constexpr unsigned key_pauses_max = 2;

  /// An action that has had records set aside for unclear errors.
  struct FaultyAction {
    /// After this many strikes, the errors of all keys count as rejections, and not only those of `key`.
    static constexpr unsigned strikes_max = 3;

    TimePoint until{};
    broker::OrderingKey key = 0;  ///< the key of the last record that was set aside
    unsigned strikes = 0;         ///< records set aside since a retry last succeeded
  };

  rule::SinkOptions options{};
  Duration default_give_up_after = std::chrono::hours(24);  ///< applies if `options` has none
  /// Whether no correction can reach the record any more.
  std::function<bool(const mqtt::Message&)> is_orphan{};
  /// See rule::Corrections::with_fallbacks().
  std::function<mqtt::MessagePtr(const mqtt::MessagePtr&)> with_fallbacks = std::identity();
  bool dead_letters_full = false;  ///< failing records stay in their lanes, and are retried

  std::uint64_t clock = 0;
  std::uint64_t success = 0;                   ///< the stamp of the last written record
  TimePoint healthy_until{};                   ///< a short time after the last success
  std::uint64_t success_began = 0;             ///< when the latest successful write began
  std::size_t streak = 0;                      ///< records that began to fail after the last success
  std::uint64_t general_failure = 0;           ///< when the streak was last too long
  std::optional<TimePoint> rejecting_since{};  ///< the first rejection in a streak that is too long
  std::map<std::uint64_t, FaultyAction> faulty_actions{};
  /// Actions that have had a failing record, with the stamp of their last written one.
  std::map<std::uint64_t, std::uint64_t> action_success{};
  unsigned key_pauses = 0;    ///< first attempts that were asked to pause since the last success
  TimePoint paused_until{};   ///< no lane writes before then
  bool honors_pause = false;  ///< the destination has asked for the current pause
  /// After a parked key has paused the sink again, the other keys go first: see note_pause().
  TimePoint retries_wait_until{};
  TimePoint retries_wait_limit{};

  void note_success(const LaneEntry& entry, const LaneWrite& write, TimePoint now);
  /// Counts a failure, and records it in the entry.
  void note_failure(LaneEntry& entry, rule::Outcome outcome, rule::BatchResult::Rejection why, TimePoint now);
  /// The entry is being set aside for its failure.
  void note_fault(const LaneEntry& entry, TimePoint now);
  /// The destination has asked for a pause. It stops all lanes, unless delaying single keys may be enough.
  void note_pause(const LaneWrite& write, bool delays_keys, Duration time, TimePoint now);
  void end_pause(TimePoint now) { paused_until = retries_wait_until = retries_wait_limit = now; }
  /// Whether an unclear error of this record counts as a rejection: see FaultyAction.
  bool has_known_fault(const mqtt::Message& record) const;
};

}  // namespace meshmq::node
