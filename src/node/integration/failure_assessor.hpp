#pragma once
// Collects the facts about a failing record, on which the failure table decides.

#include <optional>
#include <string_view>

#include "node/integration/blocking_records.hpp"
#include "node/integration/failure_table.hpp"
#include "node/integration/messages.hpp"
#include "node/integration/sink_evidence.hpp"

namespace meshmq::node {

/// Compares a record's failure with what became of the sink's other records. Thread rule: one owner.
class FailureAssessor {
 public:
  /// How long a record fails before a later one of its client is tried, or its fallback runs.
  static constexpr Duration patience{5000};
  /// How long an error without a known cause is retried while other records of its action succeed.
  static constexpr Duration record_patience{15'000};
  /// The same while only other actions succeed.
  static constexpr Duration action_patience{30'000};

  /// All arguments must outlive the assessor.
  FailureAssessor(const SinkPolicy& policy, const SinkEvidence& evidence, const BlockingRecords& blocking)
      : policy_(policy), evidence_(evidence), blocking_(blocking) {}

  /// See LaneState::refused_actions.
  void set_refused_actions(const RefusedActions& actions) { refused_actions_ = actions; }

  /// `first_of_key` is the oldest failing record with the entry's key, to which give_up_after applies.
  FailureFacts facts_of(const LaneEntry& entry, const mqtt::Message& first_of_key, rule::Outcome outcome,
                        const LaneWrite& write, TimePoint now) const;
  /// Whether `oldest` has failed for so long that a later record of its key may be tried.
  bool may_overtake(const LaneEntry& oldest, TimePoint now) const;
  /// Whether the record's fallback, or the dead letters, cannot take it now.
  bool lacks_room(const mqtt::Message& record) const;
  /// Why failing records of this action, or of some action, cannot be set aside; empty if there is room.
  std::string_view lack_of_room(std::optional<std::uint64_t> action) const;

 private:
  bool is_past_reject_after(const LaneEntry& entry, rule::Outcome outcome, TimePoint now) const;
  Duration patience_with(const LaneEntry& entry) const;

  const SinkPolicy& policy_;
  const SinkEvidence& evidence_;
  const BlockingRecords& blocking_;
  RefusedActions refused_actions_;
};

}  // namespace meshmq::node
