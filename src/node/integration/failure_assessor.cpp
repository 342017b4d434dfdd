#include "node/integration/failure_assessor.hpp"

#include <algorithm>

namespace meshmq::node {

namespace {

bool has_fallbacks(const mqtt::Message& message) {
  rule::Record record;
  return record.decode(message) && !record.columns.empty();
}

}  // namespace

FailureFacts FailureAssessor::facts_of(const LaneEntry& entry, const mqtt::Message& first_of_key,
                                       rule::Outcome outcome, const LaneWrite& write, TimePoint now) const {
  const mqtt::Message& record = *entry.record;
  FailureFacts facts = record.qos() == mqtt::QoS::at_most_once ? fact::qos0 : 0;
  // Most records of a failed batch have this outcome, for which nothing else matters.
  if (outcome == rule::Outcome::retry) return facts;
  const auto add = [&facts](FailureFacts one, bool is_true) { facts |= is_true ? one : 0; };
  const BlockingRecords::Blocker* blocker = blocking_.find(record);
  const Duration give_up_after = policy_.options.give_up_after.value_or(policy_.default_give_up_after);
  add(fact::has_fallback, has_fallbacks(record));
  add(fact::orphan, policy_.is_orphan(record));
  add(fact::skipped, blocker != nullptr && blocker->skipped);
  add(fact::no_room, lacks_room(record));
  add(fact::first_failure, !entry.failure);
  add(fact::known_fault, entry.skippable || (entry.failure && evidence_.has_known_fault(record)));
  add(fact::past_reject_after, is_past_reject_after(entry, outcome, now));
  add(fact::past_give_up_after, blocking_.has_failed_for(first_of_key, give_up_after, now));
  if (!entry.failure || !entry.failure->others_succeed_since) return facts;
  add(fact::others_succeed, write.healthy_before || write.success_before >= entry.failure->last);
  add(fact::past_patience, now >= *entry.failure->others_succeed_since + patience_with(entry));
  return facts;
}

bool FailureAssessor::is_past_reject_after(const LaneEntry& entry, rule::Outcome outcome,
                                           TimePoint now) const {
  const Duration limit = policy_.options.reject_after;
  if (outcome != rule::Outcome::rejected)
    return entry.failure && now >= entry.failure->since + std::max(limit, patience);
  return limit == Duration(0) || evidence_.has_rejected_all_for(limit, now);
}

/// A probe directly follows a failed retry, so it breaks a client's order only if the destination recovers
/// between the two. That is likely if the retry has timed out. Such a record is therefore overtaken only
/// after the resource's own give_up_after, or after a day.
bool FailureAssessor::may_overtake(const LaneEntry& oldest, TimePoint now) const {
  const LaneEntry::Failure& failure = *oldest.failure;
  if (failure.outcome == rule::Outcome::unanswered) {
    const Duration limit = policy_.options.give_up_after.value_or(std::chrono::hours(24));
    if (!blocking_.has_failed_for(*oldest.record, limit, now)) return false;
  } else if (failure.outcome == rule::Outcome::rejected || evidence_.has_known_fault(*oldest.record)) {
    return true;
  }
  return now >= (failure.others_succeed_since ? *failure.others_succeed_since + patience_with(oldest)
                                              : failure.since + patience);
}

Duration FailureAssessor::patience_with(const LaneEntry& entry) const {
  if (has_fallbacks(*entry.record) || policy_.is_orphan(*entry.record) ||
      evidence_.has_faulty_action(*entry.record))
    return patience;
  return evidence_.has_action_success_after(*entry.record, entry.failure->first) ? record_patience
                                                                                 : action_patience;
}

bool FailureAssessor::lacks_room(const mqtt::Message& record) const {
  return (policy_.dead_letters_full && !has_fallbacks(record)) ||
         refused_actions_.contains(rule::action_key(record));
}

std::string_view FailureAssessor::lack_of_room(std::optional<std::uint64_t> action) const {
  if (policy_.dead_letters_full) return "max_dead_letter_bytes is reached";
  const auto refused = action ? refused_actions_.find(*action) : refused_actions_.begin();
  return refused == refused_actions_.end() ? std::string_view() : to_string(refused->second);
}

}  // namespace meshmq::node
