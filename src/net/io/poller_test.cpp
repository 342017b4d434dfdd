#include "net/io/poller.hpp"

#include <gtest/gtest.h>
#include <sys/eventfd.h>

#include <optional>
#include <string>

#include "net/io/tick_pace.hpp"

namespace meshmq::net {
namespace {

void handle_one(Poller& poller) {
  poller.collect(Poller::Sleep::yes);
  if (poller.has_events()) poller.handle_next();
}

TEST(Poller, ServesAllInTurnThoughEachTurnHasTimeForOne) {
  Poller poller;
  std::string served;
  std::optional<Poller::Watcher> watcher;
  watcher.emplace(poller, [&](std::uint32_t tag, Readiness) { served += std::to_string(tag); });
  std::vector<UniqueFd> always_ready;
  for (std::uint32_t tag = 0; tag < 3; ++tag) {
    Readiness watched;
    ASSERT_TRUE(
        watcher->watch(always_ready.emplace_back(::eventfd(1, 0)).get(), tag, watched, {.read = true}));
  }
  for (int turn = 0; turn < 5; ++turn) handle_one(poller);
  watcher.reset();
  handle_one(poller);
  EXPECT_EQ(served, "01201") << "and a watcher that is gone hears nothing";
}

TEST(Poller, AnEarlierAlarmOvertakesALaterOne) {
  Poller poller;
  std::string heard;
  poller.after(std::chrono::hours(1), [&] { heard += "z"; });
  poller.after(Duration(0), [&] {
    heard += "a";
    poller.on_beat(Duration(5), [&] { heard += "b"; });
  });
  while (heard.size() < 2) handle_one(poller);
  EXPECT_EQ(heard, "ab");
}

TEST(TickPace, SlowsDownAfterFiveQuietSecondsUntilSomethingHappens) {
  TickPace pace(Duration(100));
  for (int i = 0; i < 49; ++i) ASSERT_EQ(pace.next(), Duration(100));
  EXPECT_EQ(pace.next(), Duration(1000));
  EXPECT_TRUE(pace.note_activity());
  EXPECT_EQ(pace.next(), Duration(100));
  EXPECT_FALSE(pace.note_activity());
}

}  // namespace
}  // namespace meshmq::net
