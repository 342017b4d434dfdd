#include "node/memory_guard.hpp"

#include <gtest/gtest.h>

#include "node/retained_and_delayed.hpp"
#include "node/testing/control_harness.hpp"

namespace meshmq::node {
namespace {

using broker::MemoryUse;

constexpr std::uint64_t mb = 1024 * 1024;

TEST(MemoryGuard, KnowsItsMarkFromTheLimitOrFromItsKey) {
  Config config;
  Alarms alarms("n@h", {}, Logger(), [](const mqtt::MessagePtr&, Now) {});
  MemoryGuard guard(config, alarms);
  const Now now{};
  EXPECT_FALSE(guard.look({349 * mb, 500 * mb}, now));
  EXPECT_TRUE(guard.look({350 * mb, 500 * mb}, now));
  EXPECT_EQ(guard.use(), MemoryUse::high);
  ASSERT_TRUE(alarms.is_active("memory_mark"));
  EXPECT_NE(alarms.active()[0].message.find("node.memory_mark"), std::string::npos);
  EXPECT_FALSE(guard.look({340 * mb, 500 * mb}, now)) << "a little less is not yet the end of it";
  EXPECT_TRUE(guard.look({395 * mb, 500 * mb}, now));
  EXPECT_EQ(guard.use(), MemoryUse::full);
  EXPECT_EQ(guard.retained_growth_max(), 0U);
  EXPECT_TRUE(guard.look({100 * mb, 500 * mb}, now));
  EXPECT_FALSE(alarms.is_active("memory_mark"));
  config.memory_mark = 50 * mb;
  EXPECT_TRUE(guard.look({55 * mb, 500 * mb}, now));
  config.memory_mark = 0;
  guard.look({1 * mb, 0}, now);
  EXPECT_FALSE(guard.look({UINT64_MAX, 0}, now)) << "no limit is known";
}

class MemoryOfControl : public ControlTest {
 protected:
  /// "kept" or "refused"; nothing: the disk is waited for.
  std::string retain(std::string_view topic, std::size_t size) {
    ports.workers.clear();
    const std::string payload(size, 'x');
    const auto message = mqtt::Message::make({.topic = topic, .payload = payload, .retain = true});
    control->handle(RetainRequest{message, WorkerIndex(1), 9}, now);
    for (const ToWorker& answer : ports.workers[1]) {
      if (const auto* retained = get_if<Retained>(&answer))
        return retained->refusal == broker::PublishRefusal::none ? "kept" : "refused";
    }
    return {};
  }
};

TEST_F(MemoryOfControl, NewRetainedMessagesAreRefusedTheLargeOnesFirst) {
  EXPECT_EQ(retain("known", 10'000), "");
  control->memory({350 * mb, 500 * mb}, now);
  for (const std::uint16_t worker : {0, 1}) {
    const auto* told = get_if<MemoryChanged>(&ports.workers[worker].back());
    ASSERT_NE(told, nullptr);
    EXPECT_EQ(told->use, MemoryUse::high);
  }
  EXPECT_EQ(retain("large", 10'000), "refused");
  EXPECT_EQ(retain("small", 100), "");
  EXPECT_EQ(retain("known", 10'000), "") << "it takes the place of the one before";
  control->memory({450 * mb, 500 * mb}, now);
  EXPECT_EQ(retain("small too", 100), "refused");
  EXPECT_EQ(retain("known", 0), "");
  EXPECT_EQ(control->messages().retained("#").size(), 1U);
}

}  // namespace
}  // namespace meshmq::node
