#include "node/sessions/store/surplus_limit.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>

namespace meshmq::node {
namespace {

/// One queue with messages of 100 bytes.
class SurplusRounds : public ::testing::Test {
 protected:
  void settle() {
    limit.write_rows({});
    while (const auto asked = std::exchange(request, std::nullopt)) {
      const std::uint64_t kept = std::min(surplus, asked->bytes_max / 100 * 100);
      usage.queued_bytes -= std::exchange(surplus, kept) - kept;
      shortage = asked->shortage;
      limit.handle(SurplusTrimmed{{kept == 0 ? 0U : 1U, kept / 100, kept, kept}}, {});
    }
  }

  Config config;
  SurplusLimit::Usage usage{.queued_bytes = 1'000'000};
  std::uint64_t surplus = 900'000;
  std::optional<TrimSurplus> request;
  std::optional<broker::Shortage> shortage;
  SurplusLimit limit{config, [this] { return usage; }, [this](TrimSurplus asked) { request = asked; }};
};

TEST_F(SurplusRounds, DoNotRunWithoutAShortage) {
  settle();
  EXPECT_FALSE(shortage);
}

TEST_F(SurplusRounds, MakeRoomInTheStoreInsteadOfRefusing) {
  config.session_store_max = 500'000;
  settle();
  EXPECT_EQ(usage.queued_bytes, 449'900U);
  EXPECT_FALSE(limit.is_exhausted());
}

TEST_F(SurplusRounds, AreExhaustedWhileTheRestIsTooLarge) {
  config.session_store_max = 100'000;
  settle();
  EXPECT_TRUE(limit.is_exhausted());
  config.session_store_max = 0;
  settle();
  EXPECT_FALSE(limit.is_exhausted());
}

TEST_F(SurplusRounds, KeepDiskSpaceFree) {
  usage.free_bytes = 1'000'000;
  settle();
  EXPECT_EQ(shortage, broker::Shortage::disk);
  EXPECT_LE(usage.queued_bytes, 500'000U);
  EXPECT_GT(usage.queued_bytes, 450'000U);
}

TEST_F(SurplusRounds, BoundTheIndexInMemory) {
  usage.memory_mark = 5000 * SurplusLimit::memory_per_message;
  limit.handle(SurplusGrew{9000}, {});
  settle();
  EXPECT_EQ(shortage, broker::Shortage::memory);
  EXPECT_LE(surplus, 500'000U);
  EXPECT_GT(surplus, 450'000U);
}

}  // namespace
}  // namespace meshmq::node
