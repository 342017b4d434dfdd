#include "node/integration/failure_table.hpp"

namespace meshmq::node {

namespace {

constexpr unsigned outcome_bit(rule::Outcome outcome) {
  return 1U << static_cast<unsigned>(outcome);
}

constexpr unsigned if_unknown = outcome_bit(rule::Outcome::retry);
constexpr unsigned if_overloaded = outcome_bit(rule::Outcome::overloaded);
constexpr unsigned if_rejected = outcome_bit(rule::Outcome::rejected);
constexpr unsigned if_partly_down =
    outcome_bit(rule::Outcome::unavailable) | outcome_bit(rule::Outcome::unanswered);
constexpr unsigned if_error = outcome_bit(rule::Outcome::unavailable) | outcome_bit(rule::Outcome::failed);
constexpr unsigned if_any = ~0U;

struct FailureRow {
  unsigned outcomes = 0;
  FailureFacts all_of = 0;
  FailureFacts none_of = 0;
  Remedy remedy = Remedy::compare;
};

/// The first row that matches applies.
constexpr FailureRow failure_rows[] = {
    // A record of QoS 0 never waits.
    {if_rejected, fact::qos0, fact::no_room, Remedy::set_aside},
    {if_any, fact::qos0, 0, Remedy::drop},
    // Nothing points to this record.
    {if_unknown, 0, 0, Remedy::repeat},
    {if_any, fact::no_room, 0, Remedy::park},
    {if_any, fact::skipped, 0, Remedy::set_aside},
    // The error is expected to pass.
    {if_overloaded, 0, 0, Remedy::park},
    {if_partly_down, 0, fact::has_fallback | fact::orphan | fact::past_give_up_after, Remedy::park},
    // The comparison has shown that the record is the cause.
    {if_rejected, fact::others_succeed, 0, Remedy::set_aside},
    {if_error, fact::others_succeed | fact::known_fault, 0, Remedy::set_aside},
    {if_any, fact::others_succeed | fact::past_patience, 0, Remedy::set_aside},
    // Without these rows, a long run of bad records would block the lane for ever.
    {if_rejected, fact::has_fallback, 0, Remedy::set_aside},
    {if_rejected, fact::past_reject_after, 0, Remedy::set_aside},
    {if_error, fact::orphan | fact::past_reject_after, 0, Remedy::set_aside},
    {if_error, fact::orphan | fact::known_fault, 0, Remedy::set_aside},
    // The record is probably the cause.
    {if_rejected, fact::first_failure, 0, Remedy::set_aside_soon},
    {if_error, fact::first_failure | fact::known_fault, 0, Remedy::set_aside_soon},
};

}  // namespace

Remedy remedy_for(rule::Outcome outcome, FailureFacts facts) {
  for (const FailureRow& row : failure_rows) {
    if ((row.outcomes & outcome_bit(outcome)) != 0 && (facts & row.all_of) == row.all_of &&
        (facts & row.none_of) == 0)
      return row.remedy;
  }
  return Remedy::compare;
}

}  // namespace meshmq::node
