// Which messages an arriving session takes, whatever the clocks say.

#include <gtest/gtest.h>

#include "broker/lanes.hpp"
#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

using ArrivalBufferTest = MovingSession;

TEST_F(ArrivalBufferTest, TakesAMessageThatSeemsOlderThanTheMove) {
  h->delivers(letter("a"));
  arrives(exported());
  h->delivers(letter("b", -60'000));
  EXPECT_EQ(resumed(), "ab");
}

TEST_F(ArrivalBufferTest, SkipsALateCopyOfWhatAnyFormerOwnerHasDelivered) {
  TestClient& client = h->connect(durable("a"));
  h->delivers(letter("a"));
  client.acks(mqtt::PacketType::puback, 1);
  h->advance(std::chrono::seconds(20));
  arrives(exported());
  arrives(exported());
  h->delivers(letter("a", 60'000));
  EXPECT_EQ(resumed(), "");
}

TEST_F(ArrivalBufferTest, TakesAMessageThatIsRoutedOutOfSequence) {
  h->delivers(letter("b"));
  arrives(exported());
  mqtt::MessageParts late = letter("a");
  late.sequenced = false;
  h->delivers(late);
  EXPECT_EQ(resumed(), "ba");
}

TEST_F(ArrivalBufferTest, TakesOnlyTheHintsAfterACleanStart) {
  h->delivers(letter("a"));
  h->advance(std::chrono::seconds(2));
  transfer().discard("a", h->now);
  reader("a").vanishes();
  arrives(exported());
  for (const auto& parts : {letter("a", 60'000), letter("b", -60'000)})
    transfer().follow({0, Config().node_name, mqtt::Message::make(parts)}, h->now);
  EXPECT_EQ(resumed(), "b");
}

TEST_F(ArrivalBufferTest, AClockJumpDoesNotEndDeduplication) {
  comes("a", 2);
  h->now.wall += 3'600'000;
  h->advance(std::chrono::seconds(6));
  comes("a", 2);
  EXPECT_EQ(resumed(), "a");
}

TEST_F(ArrivalBufferTest, OnlyALaneThatIsCreatedAfterAFailureTakesHintsOfOtherNodes) {
  for (const std::uint16_t failures : {0, 1}) {
    h->broker.journal().set_all_members_run(failures == 0);
    write();
    std::string lane;
    write_lane_name(lane, "sink", failures);
    h->broker.lanes().open(lane, h->now);
    mqtt::MessageParts record = letter("a");
    record.topic = lane;
    for (int offer = 0; offer < 2; ++offer)
      transfer().follow({0, "lost", mqtt::Message::make(record)}, h->now);
    EXPECT_EQ(h->broker.lanes().backlog(lane).value().records, failures);
  }
}

}  // namespace
}  // namespace meshmq::broker::testing
