#include "broker/observe/taps.hpp"

#include <gtest/gtest.h>

namespace meshmq::broker {
namespace {

class TapsTest : public ::testing::Test {
 protected:
  void publish(const std::string& topic, const std::string& payload = "x") {
    taps.add(mqtt::Message::make({.topic = topic, .payload = payload}));
  }
  TapBatch read() { return taps.read(request, now); }
  static double counted(const TapBatch& batch, std::string_view prefix = "") {
    std::uint64_t sum = 0;
    for (const TapSample& sample : batch.samples) {
      if (sample.message->topic().starts_with(prefix)) sum += sample.count;
    }
    return static_cast<double>(sum);
  }

  Taps taps;
  TapRequest request{.id = "a", .samples_max = 2500, .bytes_max = 500'000, .taps_max = 1};
  Now now{};
};

TEST_F(TapsTest, KeepsTheCountAndLastMessageOfEachMatchingTopic) {
  EXPECT_EQ(read().state, TapState::opened);
  publish("t", "old");
  publish("$SYS/t");
  publish("t", "new");
  const TapBatch batch = read();
  EXPECT_EQ(batch.state, TapState::complete);
  ASSERT_EQ(batch.samples.size(), 1U);
  EXPECT_EQ(batch.samples[0].count, 2U);
  EXPECT_EQ(batch.samples[0].message->payload(), "new");
  EXPECT_TRUE(read().samples.empty());
}

TEST_F(TapsTest, KeepsSingleMessagesInOrderUpToTheLimit) {
  request.by_topic = false;
  request.samples_max = 2;
  read();
  for (const char* payload : {"1", "2", "3"}) publish("t", payload);
  const TapBatch batch = read();
  ASSERT_EQ(batch.samples.size(), 2U);
  EXPECT_EQ(batch.samples[1].message->payload(), "2");
  EXPECT_EQ(batch.skipped, 1U);
  EXPECT_EQ(batch.state, TapState::sampled);
}

TEST_F(TapsTest, EstimatesBranchesOfAFloodWithinItsLimits) {
  read();
  for (int i = 0; i < 80'000; ++i) publish((i % 4 == 0 ? "rare/" : "common/") + std::to_string(i));
  for (int i = 0; i < 20'000; ++i) publish("late/" + std::to_string(i));
  const TapBatch batch = read();
  EXPECT_EQ(batch.state, TapState::sampled);
  EXPECT_EQ(batch.samples.size(), request.samples_max);
  EXPECT_EQ(counted(batch) + static_cast<double>(batch.skipped), 100'000);
  EXPECT_NEAR(counted(batch, "rare/"), 20'000, 5000);
  EXPECT_NEAR(counted(batch, "late/"), 20'000, 5000);
}

TEST_F(TapsTest, AFloodOutsideTheFilterCostsNoDetail) {
  request.filter = "quiet";
  read();
  for (int i = 0; i < 20'000; ++i) publish(i % 100 == 0 ? "quiet" : "loud");
  const TapBatch batch = read();
  EXPECT_EQ(batch.state, TapState::complete);
  EXPECT_EQ(counted(batch), 200);
}

TEST_F(TapsTest, LargePayloadsAndTopicsStayWithinTheByteLimit) {
  read();
  for (int i = 0; i < 50; ++i)
    publish(std::string(60'000, 't') + std::to_string(i), std::string(100'000, 'p'));
  const TapBatch batch = read();
  std::size_t bytes = 0;
  for (const TapSample& sample : batch.samples) bytes += sample.message->footprint();
  EXPECT_LE(bytes, request.bytes_max);
  EXPECT_EQ(counted(batch) + static_cast<double>(batch.skipped), 50);
  EXPECT_EQ(batch.samples.at(0).payload_size, 100'000U);
  EXPECT_EQ(batch.samples.at(0).message->payload().size(), 4096U);
  EXPECT_EQ(batch.samples.at(5).message->payload().size(), 128U);
}

TEST_F(TapsTest, AnotherFilterReplacesTheTap) {
  read();
  publish("t");
  request.filter = "other";
  const TapBatch batch = read();
  EXPECT_EQ(batch.state, TapState::opened);
  EXPECT_TRUE(batch.samples.empty());
}

TEST_F(TapsTest, ATapHoldsItsPlaceOnlyWhileItIsRead) {
  read();
  now.mono += Taps::lease / 2;
  read();
  now.mono += Taps::lease / 2;
  request.id = "b";
  EXPECT_EQ(read().state, TapState::refused);
  now.mono += Taps::lease / 2;
  taps.expire(now);
  EXPECT_FALSE(taps.any());
  EXPECT_EQ(read().state, TapState::opened);
}

}  // namespace
}  // namespace meshmq::broker
