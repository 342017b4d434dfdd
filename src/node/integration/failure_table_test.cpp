#include "node/integration/failure_table.hpp"

#include <gtest/gtest.h>

#include <tuple>

namespace meshmq::node {
namespace {

TEST(FailureTable, HasARemedyForEachCase) {
  using enum rule::Outcome;
  using enum Remedy;
  const std::tuple<rule::Outcome, FailureFacts, Remedy> cases[] = {
      {rejected, fact::qos0, set_aside},
      {rejected, fact::qos0 | fact::no_room, drop},
      {retry, fact::no_room, repeat},
      {rejected, fact::no_room | fact::others_succeed, park},
      {overloaded, fact::skipped, set_aside},
      {overloaded, fact::has_fallback | fact::past_give_up_after, park},
      {unavailable, 0, park},
      {unanswered, 0, park},
      {unavailable, fact::has_fallback, compare},
      {unavailable, fact::orphan, compare},
      {unanswered, fact::past_give_up_after, compare},
      {rejected, 0, compare},
      {rejected, fact::others_succeed, set_aside},
      {failed, fact::others_succeed, compare},
      {failed, fact::others_succeed | fact::known_fault, set_aside},
      {failed, fact::others_succeed | fact::past_patience, set_aside},
      {rejected, fact::has_fallback, set_aside},
      {rejected, fact::past_reject_after, set_aside},
      {failed, fact::past_reject_after, compare},
      {failed, fact::orphan | fact::past_reject_after, set_aside},
      {failed, fact::orphan | fact::known_fault, set_aside},
      {rejected, fact::first_failure, set_aside_soon},
      {failed, fact::first_failure, compare},
      {failed, fact::first_failure | fact::known_fault, set_aside_soon},
  };
  for (const auto& [outcome, facts, remedy] : cases)
    EXPECT_EQ(remedy_for(outcome, facts), remedy) << static_cast<int>(outcome) << " with " << facts;
}

TEST(FailureTable, NoFactsLoseAnAcknowledgedRecordOrEmptyTheBacklogInAnOutage) {
  using enum rule::Outcome;
  for (const rule::Outcome outcome : {retry, overloaded, rejected, failed, unanswered, unavailable}) {
    for (FailureFacts facts = 0; facts < 2 * fact::past_give_up_after; ++facts) {
      const Remedy remedy = remedy_for(outcome, facts);
      ASSERT_TRUE(remedy != Remedy::drop || (facts & fact::qos0) != 0) << facts;
      if (remedy != Remedy::set_aside) continue;
      ASSERT_EQ(facts & fact::no_room, 0U);
      ASSERT_TRUE(outcome == rejected || (facts & (fact::others_succeed | fact::skipped | fact::orphan)) != 0)
          << facts;
    }
  }
}

}  // namespace
}  // namespace meshmq::node
