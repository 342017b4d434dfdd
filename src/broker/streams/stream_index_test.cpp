#include "broker/streams/stream_index.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "base/random.hpp"

namespace meshmq::broker {

TEST(StreamIndex, AgreesWithAMapForAnyOrderOfTimesAndRows) {
  Random random(1);
  StreamIndex index("#");
  std::map<StreamTime, RowNumber> model;
  for (RowNumber i = 1; i < 5000; ++i) {
    const StreamTime wanted = 1 + random.below(random.percent(5) ? 1ULL << 40 : 8000);
    const RowNumber row = random.below(500) == 0 ? i << 32 : i;
    StreamTime unused = wanted;
    while (!model.emplace(unused, row).second) ++unused;
    ASSERT_EQ(index.insert({wanted, row}, "t", 10), unused);
    if (!random.percent(20)) continue;
    ASSERT_EQ(index.front().row, model.extract(model.begin()).mapped());
    index.pop_front();
  }
  for (StreamTime after = 0; after != stream_end;) {
    const auto page = index.select("t", after, stream_end, {100, SIZE_MAX});
    for (const auto& one : page.found) {
      ASSERT_EQ(one.ts, model.begin()->first);
      ASSERT_EQ(one.row, model.extract(model.begin()).mapped());
    }
    after = page.reached;
  }
  EXPECT_TRUE(model.empty());
}

TEST(StreamIndex, AChecksumDependsOnlyOnTheTimesAndOriginsInItsRange) {
  constexpr StreamTime count = 2003;
  StreamIndex in_order("#"), shuffled("#");
  for (StreamTime i = 1; i < count; ++i) {
    in_order.insert({i, i}, "t", 1, i);
    if (i % 4 == 0) in_order.pop_front();
    const StreamTime ts = i * 77 % count;
    shuffled.insert({ts, i << 20}, "t", 1, ts == 1900 ? 0 : ts);
  }
  for (const StreamTime middle : {500U, 513U, 1200U})
    EXPECT_EQ(in_order.checksum(0, 1899), shuffled.checksum(500, middle) + shuffled.checksum(middle, 1899));
  EXPECT_NE(in_order.checksum(0, 1899), shuffled.checksum(499, 1899));
  EXPECT_NE(in_order.checksum(0, 1900), shuffled.checksum(500, 1900));
}

TEST(StreamIndex, ANarrowFilterSelectsFewRowsInBoundedSteps) {
  constexpr std::size_t count = 40'000;
  StreamIndex index("devices/#");
  for (std::size_t i = 1; i <= count; ++i)
    index.insert({i, i}, "devices/" + std::to_string(i % 1000) + "/state", 100);
  EXPECT_LT(index.memory(), 11 * count);
  for (const char* filter : {"devices/7/state", "devices/7/#", "devices/7/+", "devices/7/state/#"}) {
    const auto page = index.select(filter, 0, count, {SIZE_MAX, SIZE_MAX});
    EXPECT_EQ(page.reached, StreamIndex::examined_max);
    EXPECT_EQ(std::ranges::count_if(page.found, [](auto one) { return one.row % 1000 == 7; }), 33);
    EXPECT_LT(page.found.size(), 330U);
  }
  EXPECT_EQ(index.select("devices/#", 0, count, {SIZE_MAX, 1000}).found.size(), 8U);
}

}  // namespace meshmq::broker
