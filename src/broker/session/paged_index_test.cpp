#include "broker/session/paged_index.hpp"

#include <gtest/gtest.h>

#include <map>
#include <tuple>

#include "base/random.hpp"

namespace meshmq::broker {
namespace {

auto fields_of(const QueueEntry& entry) {
  return std::tuple(entry.row, entry.bytes, entry.qos, entry.expires_at, entry.group, entry.topic);
}

TEST(PagedIndex, TakesAFewBytesForEachMessage) {
  constexpr std::size_t count = 100'000;
  PagedIndex index;
  for (std::size_t i = 1; i <= count; ++i)
    index.insert(
        {.row = 1'000'000'000 + 2 * i, .bytes = 450, .qos = mqtt::QoS::at_least_once, .group = "$share/g/t"});
  EXPECT_EQ(index.size(), count);
  EXPECT_LT(index.memory(), 6 * count);
}

TEST(PagedIndex, AgreesWithAMapUnderRandomChanges) {
  Random random(1);
  PagedIndex index;
  std::map<RowNumber, QueueEntry> model;
  const auto taken = [&](const QueueEntry& entry, RowNumber expected) {
    EXPECT_EQ(fields_of(entry), fields_of(model.at(expected)));
    model.erase(expected);
  };
  for (RowNumber step = 1; step < 6000; ++step) {
    const RowNumber row = random.percent(80) ? 3 * step : 1 + random.below(3 * step);
    const auto qos0 =
        std::ranges::find_if(model, [](const auto& item) { return item.second.qos == mqtt::QoS{}; });
    const std::uint64_t what = random.below(100);
    if (model.contains(row)) {
      taken(index.take(row).value(), row);
    } else if (what < 75) {
      const WallMillis expiry =
          random.percent(80) ? never_expires : static_cast<WallMillis>(random.below(20'000));
      index.insert(model[row] = {row, random.below(100'000), static_cast<mqtt::QoS>(random.below(3)), expiry,
                                 random.percent(20) ? "group" : "", random.percent(20) ? "topic" : ""});
    } else if (what < 85 && !model.empty()) {
      taken(index.take_first(), model.begin()->first);
    } else if (what < 98 && qos0 != model.end()) {
      taken(index.take_qos0(), qos0->first);
    } else {
      EXPECT_FALSE(index.take(row));
      const auto now = static_cast<WallMillis>(step);
      for (const QueueEntry& entry : index.take_expired(now, SIZE_MAX)) {
        EXPECT_LE(entry.expires_at, now);
        taken(entry, entry.row);
      }
      EXPECT_TRUE(
          std::ranges::none_of(model, [&](const auto& item) { return item.second.expires_at <= now; }));
    }
    ASSERT_EQ(index.size(), model.size());
  }
  auto next = model.upper_bound(9000);
  index.scan(9000, [&](const QueueEntry& entry) {
    EXPECT_EQ(fields_of(entry), fields_of((next++)->second));
    return true;
  });
  EXPECT_TRUE(next == model.end());
  EXPECT_GT(model.size(), 1000U);
}

}  // namespace
}  // namespace meshmq::broker
