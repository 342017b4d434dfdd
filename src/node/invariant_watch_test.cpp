#include "node/invariant_watch.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

TEST(InvariantWatch, CountsTheViolationsOfAllThreads) {
  std::string_view violated;
  InvariantWatch watch([&] { return violated; }, Logger());
  Now now;
  watch.tick(now);
  violated = "broken";
  watch.tick(now);
  EXPECT_EQ(watch.violations(), 0U);
  now.mono += InvariantWatch::interval;
  watch.tick(now);
  watch.handle({"in a worker"}, now);
  EXPECT_EQ(watch.violations(), 2U);
}

}  // namespace
}  // namespace meshmq::node
