#include <gtest/gtest.h>

#include "admin/context/context_harness.hpp"
#include "admin/context/listing.hpp"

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

TEST_F(Listings, OnlyEarlyPagesAreServedAboveTheMemoryMark) {
  control_->memory({.used = 900 << 20, .limit = 1000 << 20}, now_);
  start({});
  settle();
  ASSERT_FALSE(result);
  EXPECT_NE(result.error().message.find("node.memory_mark"), std::string::npos);
  EXPECT_LE(visited, scarce_rows_max + node::Jobs::slice_units);
  start({0, scarce_rows_max});
  settle();
  EXPECT_EQ(result.value().rows.size(), scarce_rows_max);
}

}  // namespace
}  // namespace meshmq::admin::testing
