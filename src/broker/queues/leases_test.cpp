#include "broker/queues/leases.hpp"

#include <gtest/gtest.h>

#include <deque>

namespace meshmq::broker {
namespace {

class LeaseTest : public ::testing::Test, private LeaseStorage {
 protected:
  using enum LeaseOutcome;

  /// One message for each letter, which is its publisher.
  void add(std::string_view publishers) {
    for (const char& publisher : publishers)
      leases.add(
          {.message = mqtt::Message::make({.topic = "t"}), .key = static_cast<OrderingKey>(publisher)});
  }
  /// `message>consumer` for every lease that is possible now.
  std::string granted() {
    std::string text;
    while (const auto number = leases.lease(now))
      text += std::to_string(*number) + ">" + std::to_string(leases.items().at(*number).holder) + " ";
    return text;
  }
  Leases::Settled settle(LeaseNumber number, LeaseOutcome outcome = acknowledged) {
    return leases.settle(leases.items().at(number).holder, number, outcome, now);
  }
  /// Parked messages return under new numbers.
  void wait(int ms) {
    now += Duration(ms);
    for (; !parked.empty() && parked.back().second <= now; parked.pop_back()) leases.add(parked.back().first);
  }
  void set_leased(const LoadedMessage&, bool) override {}
  void park(const LoadedMessage& loaded, TimePoint retry_at) override {
    parked.emplace_back(loaded, retry_at);
  }
  void resume(OrderingKey) override {}

  std::vector<std::pair<LoadedMessage, TimePoint>> parked;
  DeclaredQueue queue{{.strategy = DispatchStrategy::round_robin}};
  Leases leases{queue, *this, 1};
  TimePoint now{Duration(1000)};
};

TEST_F(LeaseTest, ConsumersTakeTurnsWithinTheirCredit) {
  leases.set_credit(1, 1);
  leases.set_credit(2, 2);
  add("aaaaa");
  EXPECT_EQ(granted(), "1>1 2>2 3>2 ");
  EXPECT_FALSE(leases.wants_more());
  EXPECT_EQ(leases.settle(2, 1, acknowledged, now), Leases::Settled::unknown);
  EXPECT_EQ(settle(1), Leases::Settled::done);
  EXPECT_EQ(granted(), "4>1 ");
}

TEST_F(LeaseTest, LeastInflightPrefersTheIdleConsumer) {
  queue.strategy = DispatchStrategy::least_inflight;
  leases.set_credit(1, 9);
  add("aaa");
  granted();
  leases.set_credit(2, 9);
  add("aaa");
  EXPECT_EQ(granted(), "4>2 5>2 6>2 ");
}

TEST_F(LeaseTest, BeforeTheirLastAttemptLostMessagesComeBackSingly) {
  queue.deliveries_max = 1;
  leases.set_credit(1, 2);
  add("aaaa");
  granted();
  leases.remove_consumer(1, lost);
  leases.set_credit(2, 9);
  EXPECT_EQ(granted(), "1>2 ");
  settle(1);
  EXPECT_EQ(granted(), "2>2 ");
  EXPECT_EQ(leases.items().at(2).attempts.failures, 0U);
  settle(2);
  EXPECT_EQ(granted(), "3>2 4>2 ");
}

TEST_F(LeaseTest, SuspectsComeOneByOneAmongOtherMessages) {
  add("aaaaa");
  for (int crash = 0; crash < 2; ++crash) {
    leases.set_credit(1, 3);
    EXPECT_EQ(granted(), "1>1 2>1 3>1 ");
    leases.remove_consumer(1, lost);
  }
  leases.set_credit(1, 9);
  EXPECT_EQ(granted(), "1>1 4>1 5>1 ");
  settle(1);
  EXPECT_EQ(granted(), "2>1 3>1 ");
}

TEST_F(LeaseTest, CleanDisconnectsMakeNoSuspects) {
  queue.deliveries_max = 1;
  add("aaa");
  for (int deployment = 0; deployment <= 10; ++deployment) {
    leases.set_credit(1, 9);
    ASSERT_EQ(granted(), "1>1 2>1 3>1 ");
    leases.remove_consumer(1, left);
  }
}

TEST_F(LeaseTest, IsolationLeavesAConsumerForOtherMessages) {
  queue.deliveries_max = 1;
  leases.set_credit(1, 9);
  add("aaa");
  granted();
  leases.remove_consumer(1, lost);
  leases.set_credit(2, 9);
  leases.set_credit(3, 9);
  EXPECT_EQ(granted(), "1>2 ");
  add("aa");
  EXPECT_EQ(granted(), "4>3 5>3 ");
}

TEST_F(LeaseTest, AConsumerStopsTakingWhatItCannotReceive) {
  leases.set_credit(1, 1);
  leases.set_credit(2, 0);
  add(std::string(Leases::declined_max + 1, 'a'));
  std::size_t declined = 0;
  for (; const auto number = leases.lease(now); ++declined) settle(*number, undeliverable);
  EXPECT_EQ(declined, Leases::declined_max);
  EXPECT_TRUE(parked.empty());
  leases.remove_consumer(2, unsent);
  EXPECT_EQ(granted(), "1>1 ");
  settle(1, undeliverable);
  EXPECT_EQ(parked.at(0).first.attempts.failures, 1U);
}

TEST_F(LeaseTest, TheDelayDoublesUntilTheMessageIsDead) {
  queue.deliveries_max = 3;
  leases.set_credit(1, 1);
  add("a");
  granted();
  for (const int delay : {100, 200}) {
    EXPECT_EQ(settle(leases.items().begin()->first, rejected), Leases::Settled::returned);
    wait(delay - 1);
    EXPECT_EQ(granted(), "");
    wait(1);
    EXPECT_NE(granted(), "");
  }
  EXPECT_EQ(settle(3, rejected), Leases::Settled::dead);
}

TEST_F(LeaseTest, WithoutADeliveryLimitTheDelayStaysAtThirtySeconds) {
  queue.deliveries_max = 0;
  leases.set_credit(1, 1);
  add("a");
  for (LeaseNumber i = 1; i <= 100; ++i) {
    ASSERT_NE(granted(), "");
    settle(i, timeout);
    wait(30'000);
  }
}

TEST_F(LeaseTest, ADelayedMessageBlocksOnlyItsKey) {
  queue.strategy = DispatchStrategy::hash_clientid;
  leases.set_credit(1, 1);
  add("aab");
  granted();
  settle(1, rejected);
  EXPECT_EQ(granted(), "3>1 ");
  settle(3);
  EXPECT_EQ(granted(), "");
  EXPECT_EQ(parked.size(), 2U);
  wait(100);
  EXPECT_EQ(granted(), "4>1 ");
}

TEST_F(LeaseTest, ANewConsumerTakesOverABusyKeyOnceItHasDrained) {
  queue.strategy = DispatchStrategy::hash_clientid;
  leases.set_credit(1, 4);
  add("abababab");
  granted();
  leases.set_credit(2, 4);
  settle(1);
  settle(2);
  granted();
  EXPECT_EQ(leases.leased(), 2U);
  settle(3);
  EXPECT_EQ(granted(), "5>2 7>2 ");
}

TEST_F(LeaseTest, KeysCompleteInOrderWhileConsumersComeAndGo) {
  queue.strategy = DispatchStrategy::hash_clientid;
  queue.redispatch_interval = {};
  Random random(7);
  for (int i = 0; i < 2000; ++i) add(std::string(1, static_cast<char>('a' + random.below(6))));
  std::map<ConsumerId, std::deque<LeaseNumber>> held;
  std::map<std::uint64_t, LeaseNumber> completed;
  for (int step = 0; step < 100'000 && !leases.items().empty(); ++step) {
    const ConsumerId id = 1 + random.below(4);
    leases.set_credit(id, random.below(9));
    while (const auto number = leases.lease(now)) held[leases.items().at(*number).holder].push_back(*number);
    if (random.percent(3)) {
      leases.remove_consumer(id, random.percent(50) ? lost : interrupted);
      held[id].clear();
    }
    if (held[id].empty()) continue;
    const LeaseNumber number = held[id].front();
    held[id].pop_front();
    ASSERT_LT(std::exchange(completed[leases.items().at(number).key], number), number);
    settle(number);
    leases.erase(number);
  }
  EXPECT_EQ(leases.bytes(), 0U);
}

}  // namespace
}  // namespace meshmq::broker
