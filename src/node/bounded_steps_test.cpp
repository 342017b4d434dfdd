// Work that grows with a table is spread over iterations of the event loop.

#include <fmt/format.h>

#include "base/random.hpp"
#include "node/retained/retained_store.hpp"
#include "node/testing/control_harness.hpp"
#include "topic/filter.hpp"

namespace meshmq::node {
namespace {

TEST(Jobs, KindsTakeTurnsAndSoDoTheJobsOfAKind) {
  Jobs jobs;
  std::string order;
  for (const char name : {'a', 'b', 'X'}) {
    jobs.start(name == 'X' ? "rare" : "common", [&order, name, slices = 2](Budget& budget, Now) mutable {
      order += name;
      budget.exhaust();
      return --slices == 0;
    });
  }
  for (std::size_t slice = 1; !jobs.idle(); ++slice) {
    jobs.run_slice({});
    EXPECT_EQ(order.size(), slice);
  }
  EXPECT_EQ(order, "aXbXab");
}

TEST(RetainedScan, FindsExactlyTheMatchingTopicsInSlicesOfAnySize) {
  Random random(3);
  const auto draw = [&](std::size_t choices) {
    constexpr const char* levels[] = {"a", "ab", "a-", "", "$x", "%", "\x01", "\xc3\xa4", "+", "+", "+", "#"};
    std::string text = levels[random.next() % choices];
    while (text.empty() || (text.back() != '#' && random.next() % 3 != 0))
      text.append("/").append(levels[random.next() % choices]);
    return text;
  };
  RetainedStore store;
  for (std::uint64_t n = 1; n < 600; ++n)
    store.store(mqtt::Message::make({.topic = draw(8), .payload = n % 5 == 0 ? "" : "x"}), {n, 1});
  const auto everything = all_rows(store.scan_all(0));
  ASSERT_EQ(everything.size(), store.size());
  for (std::size_t n = 0; n < 1000; ++n) {
    const std::string filter = draw(12);
    auto expected = everything;
    std::erase_if(expected, [&](const auto& message) { return !topic::matches(filter, message->topic()); });
    std::vector<mqtt::MessagePtr> found;
    const auto cursor = store.scan(filter);
    for (Budget budget(0); !cursor.advance(budget, [&](const auto& message) { found.push_back(message); });)
      budget = Budget(1 + n % 7);
    ASSERT_TRUE(found == expected) << filter;
    EXPECT_EQ(cursor.size.value_or(found.size()), found.size());
  }
}

class BoundedSteps : public ControlTest {
 protected:
  static constexpr std::size_t table_rows = 3 * Jobs::slice_units;

  BoundedSteps() {
    for (std::size_t n = 0; n < table_rows; ++n) retain(fmt::format("dev/{:04}/state", n), "old", 0, 60);
  }
  void request(std::uint64_t connection, Token token, const std::string& filter, std::size_t times = 1) {
    const std::vector<broker::SubscribeFilter> filters(times, {filter});
    control->handle(
        SubscribeRequest{
            .worker = WorkerIndex(0), .token = token, .filters = filters, .connection = connection},
        now);
  }
  const SubscribeDone* answer_to(Token token) {
    for (const ToWorker& message : ports.workers[0]) {
      if (const auto* done = get_if<SubscribeDone>(&message); done != nullptr && done->token == token)
        return done;
    }
    return nullptr;
  }
  std::size_t turns_until_idle() {
    std::size_t count = 1;
    while (control->end_of_turn(now)) ++count;
    return count;
  }
};

TEST_F(BoundedSteps, AnExpensiveSubscribeDelaysOnlyItsOwnConnection) {
  request(1, 1, "dev/+/alarm", 10);
  request(1, 2, "dev/0001/state");
  request(2, 3, "dev/0002/#");
  request(3, 4, "+/+/alarm");
  turns(2);
  EXPECT_EQ(answers(0), "3:dev/0002/state, ");
  EXPECT_GE(turns_until_idle(), 10 * table_rows / Jobs::slice_units);
  EXPECT_EQ(answers(0), "3:dev/0002/state, 4: 1: 2:dev/0001/state, ");
}

TEST_F(BoundedSteps, ALookupStopsWhenItsClientIsGone) {
  request(1, 1, "dev/#", 100);
  turns();
  request(1, 2, "dev/#");
  control->handle(SubscriberGone{WorkerIndex(0), 1}, now);
  EXPECT_LE(turns_until_idle(), 3U) << "what it has found is released in slices";
  EXPECT_EQ(answers(0), "1: 2: ");
}

TEST_F(BoundedSteps, ValuesThatChangeDuringALookupAreNotSentStale) {
  request(1, 1, "dev/#");
  turns();
  ASSERT_EQ(answer_to(1), nullptr);
  retain("dev/0000/state", "");
  retain("dev/0001/state", "new");
  turns_until_idle();
  ASSERT_EQ(answer_to(1)->retained[0].size(), table_rows - 1);
  EXPECT_EQ(answer_to(1)->retained[0][0]->payload(), "new");
}

TEST_F(BoundedSteps, AboveTheMemoryMarkLargeResultsAreCutAndCollectedOneAtATime) {
  control->memory({.used = 1000, .limit = 1000}, now);
  for (Token n = 1; n <= 5; ++n) request(n, n, "dev/#", 50);
  turns(15);
  ASSERT_NE(answer_to(1), nullptr) << "taking turns, it would need 30 iterations";
  turns_until_idle();
  for (Token n = 1; n <= 5; ++n) {
    ASSERT_NE(answer_to(n), nullptr);
    EXPECT_EQ(answer_to(n)->retained.at(1).size(), table_rows);
    EXPECT_TRUE(answer_to(n)->retained.at(2).empty());
  }
}

TEST_F(BoundedSteps, MessagesThatExpireTogetherAreRemovedInSlices) {
  now.mono += std::chrono::seconds(61);
  now.wall += 61'000;
  control->tick(now);
  EXPECT_EQ(control->stats().retained, table_rows - Tombstones::sweep_max);
  turns_until_idle();
  EXPECT_EQ(control->stats().retained, 0U);
}

}  // namespace
}  // namespace meshmq::node
