// Cuts, watermarks and dispatch positions.

#include "broker/session/watermarks.hpp"

#include <gtest/gtest.h>

#include <string>

#include "broker/session/recent_messages.hpp"

namespace meshmq::broker {
namespace {

class WatermarksTest : public ::testing::Test {
 protected:
  static std::uint64_t id_of(std::uint64_t sequence, std::uint64_t number) {
    return (sequence << 40) + number;
  }
  static mqtt::MessagePtr nth(std::uint64_t sequence, std::uint64_t number) {
    return mqtt::Message::make({.topic = "t", .id = id_of(sequence, number), .sequenced = true});
  }
  void pass_seconds(int count) {
    for (int i = 0; i < count; ++i) marks.tick(now += std::chrono::seconds(1), std::chrono::seconds(10));
  }

  Watermarks marks;
  TimePoint now{};
};

TEST_F(WatermarksTest, ACutCoversEachSequenceUpToItsHighestId) {
  for (const auto& message : {nth(2, 7), nth(1, 3), nth(2, 9), nth(2, 8)}) marks.observe(*message);
  const CutPtr cut = marks.cut();
  marks.observe(*nth(2, 10));
  EXPECT_TRUE(cut->covers(*nth(1, 1)));
  EXPECT_TRUE(cut->covers(*nth(2, 9)));
  EXPECT_FALSE(cut->covers(*nth(1, 4)));
  EXPECT_FALSE(cut->covers(*nth(2, 10)));
  EXPECT_FALSE(cut->covers(*nth(3, 1)));
}

TEST_F(WatermarksTest, AMessageKeepsItsSequenceOnTheWireButNotWhenItIsRebuilt) {
  marks.observe(*nth(1, 5));
  std::string encoded;
  nth(1, 4)->encode(encoded);
  EXPECT_TRUE(marks.cut()->covers(**mqtt::Message::decode(encoded)));
  EXPECT_FALSE(marks.cut()->covers(*mqtt::Message::make(nth(1, 4)->parts())));
  marks.observe(*mqtt::Message::make(nth(1, 9)->parts()));
  EXPECT_FALSE(marks.cut()->covers(*nth(1, 6)));
}

TEST_F(WatermarksTest, AnIdleSequenceIsForgottenAlthoughItWasPassedOn) {
  marks.observe(*nth(1, 5));
  pass_seconds(6);
  std::string bytes;
  ByteWriter w(bytes);
  std::exchange(marks, {}).write(w);
  ByteReader r(bytes);
  marks.merge(r);
  EXPECT_TRUE(marks.cut()->covers(*nth(1, 5)));
  pass_seconds(6);
  EXPECT_TRUE(marks.cut()->ids().empty());
}

TEST_F(WatermarksTest, AFullTableMakesRoom) {
  for (std::uint64_t sequence = 1; sequence <= 1000; ++sequence) marks.observe(*nth(sequence, 1));
  EXPECT_EQ(marks.cut()->ids().size(), Watermarks::sequences_max);
  pass_seconds(2);
  marks.observe(*nth(1000, 2));
  EXPECT_TRUE(marks.cut()->covers(*nth(1000, 2)));
}

TEST_F(WatermarksTest, RecentMessagesAreSelectedByPositionAndCut) {
  RecentMessages recent;
  recent.add(*nth(1, 1), now);
  const DispatchPosition position = recent.end();
  recent.add(*nth(1, 2), now);
  recent.add(*nth(2, 1), now);
  marks.observe(*nth(2, 1));
  std::vector<std::uint64_t> ids;
  recent.since(position, marks.cut().get(), [&](const auto& entry) { ids.push_back(entry.id); });
  EXPECT_EQ(ids, std::vector{id_of(1, 2)});
}

}  // namespace
}  // namespace meshmq::broker
