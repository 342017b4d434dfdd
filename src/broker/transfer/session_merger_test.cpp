// A session is told from another of the same client by its id.

#include <gtest/gtest.h>

#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

using SessionMergerTest = MovingSession;

TEST_F(SessionMergerTest, ItsOwnReplicaUndoesNoUnsubscribeWhateverTheClockOffset) {
  h->connect(durable("a")).unsubscribes("t").vanishes();
  promote(700);
  h->delivers(letter("a"));
  EXPECT_EQ(resumed(), "");
}

TEST_F(SessionMergerTest, AnotherSessionOfTheSameMillisecondAddsItsSubscriptions) {
  start_other_node();
  h->connect(durable("a")).vanishes();
  promote();
  h->delivers(letter("a"));
  EXPECT_EQ(resumed(), "a");
}

TEST_F(SessionMergerTest, ASessionFromAnOlderNodeIsRecognizedByItsCreationTime) {
  h->connect(durable("a")).unsubscribes("t").vanishes();
  arrives(std::string(without_attributes(exported())));
  promote();
  h->delivers(letter("a"));
  EXPECT_EQ(resumed(), "");
}

TEST_F(SessionMergerTest, AMessageThatTheCutoverSkippedDoesNotCountAsDelivered) {
  const std::string original = exported();
  h->delivers(letter("a"));
  write();
  replica = disk;
  start_other_node();
  h->connect("bystander").subscribes("t");
  h->delivers(letter("b"));
  ASSERT_TRUE(transfer().import(original, h->now));
  h->run();
  h->delivers(letter("a"));
  transfer().arrival_over("a", h->now);
  h->advance(h->config.message_lateness_max + std::chrono::seconds(1));
  promote();
  EXPECT_EQ(resumed(), "a");
}

}  // namespace
}  // namespace meshmq::broker::testing
