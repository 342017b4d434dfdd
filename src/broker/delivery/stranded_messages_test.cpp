#include "broker/delivery/stranded_messages.hpp"

#include <gtest/gtest.h>

#include "broker/delivery/shared_dispatch.hpp"
#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class OverdueMessages : public Journal {
 protected:
  static constexpr std::string_view group = "$share/g/t";

  TestClient& member(std::string_view id) {
    mqtt::Connect packet = durable(id);
    packet.receive_maximum = 1;
    TestClient& client = h->connect(packet).subscribes(group, 2);
    write();
    return client.ignores();
  }
  void give_first_member(int count, mqtt::QoS qos = mqtt::QoS::at_least_once) {
    const SharedPick pick{group};
    for (; count > 0; --count)
      h->broker.shared().deliver(mqtt::Message::make({.topic = "t", .qos = qos, .created_at = h->now.wall}),
                                 {&pick, 1}, h->now);
    write();
  }
  /// How many messages an idle member's request releases after this time.
  std::ptrdiff_t released_after(int seconds) {
    h->advance(std::chrono::seconds(seconds));
    (void)h->router.take();
    StrandedMessages& stranded = h->broker.shared().stranded();
    for (const std::string& offered : stranded.take_offers()) stranded.give_back(offered, h->now);
    return std::ranges::count(h->router.take(), '\n');
  }
};

TEST_F(OverdueMessages, ASlowMemberGivesUpWhatItHasNotBeenSent) {
  member("slow");
  give_first_member(5);
  EXPECT_EQ(released_after(1), 0);
  EXPECT_EQ(released_after(1), 4);
  EXPECT_FALSE(h->broker.shared().stranded().wants(group));
  EXPECT_EQ(released_after(40), 0);
}

TEST_F(OverdueMessages, Qos1InFlightMovesOnIfItsMemberStaysOffline) {
  TestClient& client = member("dead");
  give_first_member(1);
  client.vanishes();
  EXPECT_EQ(released_after(29), 0);
  EXPECT_EQ(released_after(1), 1);
  EXPECT_EQ(waits_for("dead"), "");
}

TEST_F(OverdueMessages, Qos2InFlightStaysWithItsMember) {
  TestClient& client = member("dead");
  give_first_member(1, mqtt::QoS::exactly_once);
  client.vanishes();
  EXPECT_EQ(released_after(40), 0);
}

TEST_F(OverdueMessages, AnotherSubscriptionAtTheFrontHoldsNothingBack) {
  member("slow").subscribes("own", 1);
  h->connect("p").publishes("own", "1", 1).publishes("own", "2", 1);
  give_first_member(3);
  EXPECT_EQ(released_after(2), 3);
}

TEST_F(OverdueMessages, WithoutTimeoutsAMemberKeepsItsMessages) {
  crash({.shared_rebalance_after = {}, .shared_redeliver_after = {}});
  TestClient& client = member("slow");
  give_first_member(5);
  EXPECT_EQ(released_after(40), 0);
  client.vanishes();
  EXPECT_EQ(released_after(90), 0);
  EXPECT_NE(waits_for("slow"), "");
}

TEST_F(OverdueMessages, ByDefaultAHungMemberIsOnlyReportedDespiteRetransmissions) {
  crash({.retry_interval = std::chrono::seconds(5)});
  TestClient& client = h->connect("hung", mqtt::Version::v3_1_1).subscribes(group, 1);
  give_first_member(1);
  const auto& stalled = h->broker.shared().stranded().stalled();
  for (int second = 0; second < 40; ++second) {
    EXPECT_EQ(released_after(1), 0);
    EXPECT_EQ(stalled.size(), second < 30 ? 0U : 1U);
  }
  EXPECT_FALSE(client.closed());
  client.acks(mqtt::PacketType::puback, 1);
  released_after(1);
  EXPECT_TRUE(stalled.empty());
}

TEST_F(OverdueMessages, AHungMemberLosesItsWindowOnceAnotherIsIdle) {
  crash({.shared_ack_timeout = std::chrono::seconds(5)});
  TestClient& client = h->connect(durable("hung")).subscribes(group, 1);
  give_first_member(2);
  released_after(0);
  h->advance(std::chrono::seconds(9));
  EXPECT_FALSE(h->broker.shared().stranded().wants(group));
  released_after(1);
  EXPECT_FALSE(client.closed());
  h->advance(std::chrono::seconds(1));
  EXPECT_TRUE(client.closed());
  EXPECT_TRUE(h->router.take().starts_with("redispatch  $share/g/t\nredispatch  $share/g/t\n"));
  EXPECT_EQ(waits_for("hung"), "");
}

TEST_F(OverdueMessages, EachMessageOfTheWindowGetsTheWholeTimeout) {
  crash({.shared_ack_timeout = std::chrono::seconds(5)});
  TestClient& client = h->connect("steady").subscribes(group, 1);
  give_first_member(9);
  for (mqtt::PacketId id = 1; id <= 9; ++id) {
    for (int second = 0; second < 4; ++second) released_after(1);
    ASSERT_FALSE(client.closed());
    client.acks(mqtt::PacketType::puback, id);
  }
}

TEST_F(OverdueMessages, AHashStrategyNeitherSkipsNorRelievesAFullMember) {
  Config config;
  config.shared_strategy = SharedStrategy::hash_clientid;
  config.queue_messages_max = 2;
  crash(config);
  member("full");
  TestClient& idle = member("idle");
  give_first_member(9);
  EXPECT_EQ(idle.receives(), "");
  EXPECT_EQ(released_after(5), 0);
}

}  // namespace
}  // namespace meshmq::broker::testing
