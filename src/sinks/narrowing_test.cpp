#include "sinks/narrowing.hpp"

#include <gtest/gtest.h>

#include <set>
#include <utility>

namespace meshmq::sinks {
namespace {

/// The records that are found bad among 500, and the number of attempts.
std::pair<std::set<std::size_t>, int> narrow(const std::set<std::size_t>& bad) {
  Narrowing narrowing;
  std::pair<std::set<std::size_t>, int> result;
  for (std::size_t first = 0; first < 500; ++result.second) {
    const std::size_t count = narrowing.next(500 - first);
    if (bad.lower_bound(first) == bad.lower_bound(first + count)) {
      narrowing.succeeded();
      first += count;
    } else if (narrowing.refused(count)) {
      result.first.insert(first++);
    }
  }
  return result;
}

TEST(NarrowingTest, FindsOneBadRecordInFewAttempts) {
  for (std::size_t bad = 0; bad < 500; ++bad) {
    const auto [found, attempts] = narrow({bad});
    EXPECT_EQ(found, std::set{bad});
    EXPECT_LE(attempts, 36) << bad;
  }
}

TEST(NarrowingTest, TakesAboutOneAttemptEachIfAllAreBad) {
  std::set<std::size_t> all;
  while (all.size() < 500) all.insert(all.size());
  EXPECT_EQ(narrow(all).first, all);
  EXPECT_LE(narrow(all).second, 510);
}

}  // namespace
}  // namespace meshmq::sinks
