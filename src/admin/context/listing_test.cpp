#include <gtest/gtest.h>

#include "admin/context/context_harness.hpp"
#include "admin/context/listing.hpp"
#include "admin/context/node_listings.hpp"
#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::admin::testing {
namespace {

class Listings : public ContextTest {
 protected:
  static constexpr std::size_t count = 50'000;

  /// Lists the numbers below `count` from a table that has them in no order.
  void start(Window window) {
    std::vector<std::size_t> numbers(count);
    for (std::size_t n = 0; n < count; ++n) numbers[n] = n * 7919 % count;
    auto listing =
        listing_of(only(cursor_over(std::move(numbers)), [this](std::size_t) { return ++visited != 0; }));
    listing.less = [](const std::size_t& a, const std::size_t& b) { return a < b; };
    run_listing(
        *context_, listing, window, [this](Now) { return gone; },
        [](Listed<std::size_t> rows) { return rows; }, [this](auto listed) { result = std::move(listed); });
  }

  std::size_t visited = 0;
  bool gone = false;
  Result<Listed<std::size_t>> result;
};

TEST_F(Listings, AWindowIsSortedAndAllRowsAreCounted) {
  for (const std::size_t first : {std::size_t{0}, std::size_t{12'000}, count - 1, count + 5}) {
    start({first, first + 3});
    settle();
    std::vector<std::size_t> expected;
    for (std::size_t n = first; n < std::min(first + 3, count); ++n) expected.push_back(n);
    EXPECT_EQ(result.value().rows, expected);
    EXPECT_EQ(result.value().total, count);
  }
}

TEST_F(Listings, AnIterationReadsOneSliceAndNoneAfterTheCallerHasGone) {
  start({});
  (void)control_->end_of_turn(now_);
  gone = true;
  settle();
  EXPECT_EQ(visited, node::Jobs::slice_units);
  EXPECT_FALSE(result);
}

TEST_F(Listings, AboveTheMemoryMarkLargeOnesRunOneAtATime) {
  control_->memory({.used = 900 << 20, .limit = 1000 << 20}, now_);
  for (int i = 0; i < 3; ++i) start({});
  std::vector<std::size_t> visited_at_end;
  after_step_ = [&] {
    if (std::exchange(result, {}).value().rows.size() == count) visited_at_end.push_back(visited);
  };
  settle();
  ASSERT_EQ(visited_at_end.size(), 3U);
  EXPECT_LE(visited_at_end[0], count + 2 * (scarce_rows_max + Jobs::slice_units));
  EXPECT_TRUE(context_->large_listings.empty());
}

class RoutePages : public ContextTest {
 protected:
  static std::string filter(std::size_t n) { return "t/" + std::to_string(10'000 + n); }

  /// Compares the page with a full scan, and returns its steps.
  std::size_t check(Window window) {
    const std::vector<node::Route> all = control_->listing().routes();
    Listed<node::Route> page;
    run_listing(
        *context_, route_listing(*context_), window, {}, [](Listed<node::Route> rows) { return rows; },
        [&](auto listed) { page = listed.value(); });
    std::size_t slices = 0;
    for (; !control_->jobs().idle(); ++slices) control_->jobs().run_slice(now_);
    settle();
    EXPECT_EQ(page.total, all.size());
    EXPECT_TRUE(
        std::ranges::equal(page.rows, std::span(all).subspan(window.first, window.end - window.first)));
    return slices;
  }
};

TEST_F(RoutePages, CostTheirOwnRowsAndKeepOrderAndTotal) {
  constexpr std::size_t count = 10'000;
  node::SubscribeRequest request{node::WorkerIndex(0), 1, {{broker::queue_lane("q"), true, false}}};
  for (std::size_t n = 0; n < count; ++n) request.filters.push_back({filter(n * 7919 % count), true, false});
  control_->handle(std::move(request), now_);
  for (const char* group : {"$share/g/t/10001", "$share/h/t/10001", "$share/g/a", "$share/g/z", "$share/h/z"})
    control_->handle(node::GroupRequest{node::WorkerIndex(1), group, {1, 1}}, now_);
  EXPECT_EQ(check({0, 10}), 1U);
  EXPECT_GT(check({2000, 2010}), 5U) << "beyond the index";
  EXPECT_EQ(check({2010, 2020}), 3U);
  for (std::size_t n = 0; n < count / 2; ++n)
    control_->handle(node::UnrouteRequest{node::WorkerIndex(0), filter(n)}, now_);
  EXPECT_GT(check({0, 10}), 1U) << "the index has run empty";
  subscribe("b");
  EXPECT_EQ(check({0, 10}), 1U);
}

}  // namespace
}  // namespace meshmq::admin::testing
