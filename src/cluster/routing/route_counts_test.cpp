// What the statistics of the route table count.

#include <gtest/gtest.h>

#include "cluster/routing/route_table.hpp"

namespace meshmq::cluster {
namespace {

TEST(RouteCounts, LeaveOutInternalTopics) {
  RouteTable table(1);
  const auto counted = [&] {
    std::size_t sum = 0;
    table.for_each_set([&](const SlotSet&, std::size_t filters) { sum += filters; });
    return sum;
  };
  const std::string_view lane("$\0sink/a/0", 10);
  table.add("$SYS/a", Slot(1));
  table.add(lane, Slot(1));
  table.add(lane, Slot(2));
  EXPECT_EQ(counted(), 1U);
  for (const Slot slot : {Slot(2), Slot(1)}) {
    table.remove(lane, slot);
    EXPECT_EQ(counted(), 1U);
  }
}

}  // namespace
}  // namespace meshmq::cluster
