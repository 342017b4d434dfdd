// How much of a consumer's credit and time a stuck key or a lost right may take.

#include <gtest/gtest.h>

#include "broker/queues/leases.hpp"

namespace meshmq::broker {
namespace {

class LeaseShares : public ::testing::Test, private LeaseStorage {
 protected:
  using Numbers = std::vector<LeaseNumber>;

  LeaseShares() { leases.set_credit(1, 32); }

  /// Returns all leases that are possible then.
  Numbers add(OrderingKey key, int count) {
    for (int i = 0; i < count; ++i) leases.add({.message = mqtt::Message::make({.topic = "t"}), .key = key});
    return granted();
  }
  Numbers granted() {
    Numbers all;
    while (const auto number = leases.lease(now)) all.push_back(*number);
    return all;
  }
  /// Returns the leases that follow.
  Numbers settle(const Numbers& some, LeaseOutcome outcome = LeaseOutcome::acknowledged) {
    Numbers all;
    for (const LeaseNumber number : some) {
      EXPECT_NE(leases.settle(1, number, outcome, now), Leases::Settled::dead);
      for (const LeaseNumber next : granted()) all.push_back(next);
    }
    return all;
  }
  void set_leased(const LoadedMessage&, bool) override {}
  void park(const LoadedMessage& loaded, TimePoint) override { parked.push_back(loaded.attempts); }
  void resume(OrderingKey) override {}

  std::vector<Attempts> parked;
  DeclaredQueue queue{{.strategy = DispatchStrategy::hash_topic, .deliveries_max = 1}};
  Leases leases{queue, *this, 1};
  TimePoint now{std::chrono::hours(1)};
};

TEST_F(LeaseShares, HangingKeysLeaveRoomForTheOthers) {
  EXPECT_EQ(add(1, 100).size(), 22U);
  EXPECT_EQ(add(2, 100).size(), 7U);
  for (int round = 0; round < 5; ++round) {
    const Numbers healthy = add(3, 3);
    EXPECT_EQ(healthy.size(), 3U);
    now += 10 * Leases::reserve_wait;
    EXPECT_EQ(settle(healthy), Numbers());
  }
  EXPECT_EQ(settle({1}).size(), 4U);
}

TEST_F(LeaseShares, AConsumerOfFullBatchesWaitsOnlyForItsFirst) {
  Numbers batch = add(1, 200);
  now += Leases::reserve_wait;
  for (const LeaseNumber number : add(2, 200)) batch.push_back(number);
  for (int round = 0; round < 6; ++round) {
    ASSERT_EQ(batch.size(), 32U);
    batch = settle(batch);
  }
  // The other key has had no acknowledgement yet, but it has not been overtaken either.
  now += Leases::reserve_wait;
  EXPECT_EQ(batch.size() + granted().size(), 32U);
}

TEST_F(LeaseShares, ALostRightIsNoFailureAndIsRetriedInSlices) {
  for (OrderingKey key = 1; key <= 2 * Leases::declined_max; ++key) settle(add(key, 1), LeaseOutcome::denied);
  ASSERT_EQ(parked.size(), Leases::declined_max);
  EXPECT_EQ(parked[0].deliveries + parked[0].failures, 0U);
  EXPECT_FALSE(leases.wants_more());
  leases.make_room();
  EXPECT_EQ(granted().size(), 32U);
}

}  // namespace
}  // namespace meshmq::broker
