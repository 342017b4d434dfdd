#pragma once
// What the lanes of one sink share: its settings, and the history of its successes and failures.

#include <algorithm>
#include <functional>
#include <map>
#include <optional>

#include "node/integration/lane_entry.hpp"
#include "rule/contract/types.hpp"

namespace meshmq::node {

/// The inputs of triage that do not come from writes. SinkWriter sets them, and the lanes only read them.
struct SinkPolicy {
  rule::SinkOptions options{};
  Duration default_give_up_after = std::chrono::hours(24);  ///< applies if `options` has none
  /// Whether the record's action is deleted, so that no correction of the rule can repair the record.
  std::function<bool(const mqtt::Message&)> is_orphan{};
  /// See rule::Corrections::with_fallbacks().
  std::function<mqtt::MessagePtr(const mqtt::MessagePtr&)> with_fallbacks = std::identity();
  bool dead_letters_full = false;  ///< failing records stay in their lanes, and are retried
};

/// The history with which a failing record is compared, for all lanes of one sink on this node. It also holds
/// the pause that the destination has asked for, which stops all of those lanes. Thread rule: one owner.
class SinkEvidence {
 public:
  // --- events
  /// Stamps a write that begins now, and records in it what was known before.
  void note_write(LaneWrite& write, TimePoint now);
  void note_success(const LaneEntry& entry, const LaneWrite& write, TimePoint now);
  /// Counts a failure, and records it in the entry.
  void note_failure(LaneEntry& entry, rule::Outcome outcome, rule::BatchResult::Rejection why, TimePoint now);
  /// The entry, which must have failed, is being set aside. An unclear error counts against its action.
  void note_fault(const LaneEntry& entry, TimePoint now);
  void expire_faults(TimePoint now);
  /// Forgets the failures, because their cause may have been removed.
  void start_over();

  // --- comparisons
  SinkStamp latest() const { return clock_; }
  /// Whether a record was written after that event.
  bool has_success_after(SinkStamp event) const { return success_ > event; }
  bool has_success_at_or_after(SinkStamp event) const { return success_ >= event; }
  /// The same, counting only writes that also began after the event.
  bool has_successful_write_after(SinkStamp event) const { return success_began_ > event; }
  /// The same, counting only the action of `record`. An action is tracked from its first unclear error.
  bool has_action_success_after(const mqtt::Message& record, SinkStamp event) const;
  bool has_recent_success(TimePoint now) const { return now < healthy_until_; }
  /// Whether so many records in a row have failed, with or after that event, that the destination is suspect.
  bool has_outage_since(SinkStamp event) const { return outage_ >= event; }
  /// Whether the destination has been rejecting records for `time` during such an outage.
  bool has_rejected_all_for(Duration time, TimePoint now) const {
    return rejecting_since_ && now >= *rejecting_since_ + time;
  }
  bool has_faulty_actions() const { return !faulty_actions_.empty(); }
  bool has_faulty_action(const mqtt::Message& record) const;
  /// Whether an unclear error of this record counts as a rejection: see FaultyAction.
  bool has_known_fault(const mqtt::Message& record) const;

  // --- pauses
  /// The destination has asked for a pause. It stops all lanes, unless delaying single keys may be enough.
  void note_pause(bool of_retries, bool delays_keys, Duration time, TimePoint now);
  /// Stops all lanes of an overloaded destination that has not named a time.
  void pause_until(TimePoint end) { paused_until_ = std::max(paused_until_, end); }
  void end_pause(TimePoint now) { paused_until_ = retries_wait_until_ = retries_wait_limit_ = now; }
  void expire_pause(TimePoint now) { has_requested_pause_ = has_requested_pause_ && is_paused(now); }
  bool is_paused(TimePoint now) const { return now < paused_until_; }
  /// Whether the destination has asked for the current pause. It stays true until expire_pause().
  bool has_requested_pause() const { return has_requested_pause_; }
  /// After the retry of a parked key has paused the sink, the other keys go first for a while.
  bool defers_retries(TimePoint now) const { return now < retries_wait_until_; }

 private:
  /// An action that has had records set aside for unclear errors.
  struct FaultyAction {
    /// After this many strikes, the errors of all keys count as rejections, and not only those of `key`.
    static constexpr unsigned strikes_max = 3;

    TimePoint until{};
    broker::OrderingKey key = 0;  ///< the key of the last record that was set aside
    unsigned strikes = 0;         ///< records set aside since a retry last succeeded
  };

  SinkStamp next_stamp() { return SinkStamp(++clock_.value); }

  SinkStamp clock_;
  SinkStamp success_;                         ///< the last written record
  SinkStamp success_began_;                   ///< the beginning of the latest successful write
  SinkStamp outage_;                          ///< the last failure that left the streak too long
  TimePoint healthy_until_{};                 ///< a short time after the last success
  std::size_t streak_ = 0;                    ///< records that began to fail after the last success
  std::optional<TimePoint> rejecting_since_;  ///< the first rejection in a streak that is too long
  std::map<std::uint64_t, FaultyAction> faulty_actions_;
  std::map<std::uint64_t, SinkStamp> action_success_;  ///< only for actions that have had a failing record

  unsigned key_pauses_ = 0;  ///< first attempts that were asked to pause since the last success
  TimePoint paused_until_{};
  bool has_requested_pause_ = false;
  TimePoint retries_wait_until_{};
  TimePoint retries_wait_limit_{};  ///< successes extend the wait up to this time
};

}  // namespace meshmq::node
