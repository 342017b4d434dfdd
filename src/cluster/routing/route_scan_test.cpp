#include <gtest/gtest.h>

#include <map>
#include "cluster/routing/route_table.hpp"

namespace meshmq::cluster {
namespace {

/// Covers the packed topics, the packed filters, the trie and the long topics.
std::string scanned_filter(const std::string& root, int n) {
  const std::string name = root + std::to_string(n);
  if (n % 50 == 0) return name + std::string(300, 'x');
  return n % 2 == 0 ? name : name + "/#";
}

TEST(RouteScan, VisitsEachRowOnceWhileTheTableGrowsAndShrinks) {
  for (const bool starts_large : {false, true}) {
    RouteTable table(7);
    bool large = false;
    const auto resize = [&] {
      large = !large;
      for (int n = 0; n < 6000; ++n)
        large ? table.add(scanned_filter("churn", n), Slot(1))
              : table.remove(scanned_filter("churn", n), Slot(1));
    };
    std::map<std::string, int> expected;
    for (int n = 0; n < 1000; ++n) {
      table.add(scanned_filter("stays", n), Slot(0));
      expected[scanned_filter("stays", n)] = 1;
    }
    if (starts_large) resize();
    std::map<std::string, int> seen;
    const Cursor<RouteRow> rows = table.rows();
    for (bool complete = false; !complete; resize()) {
      Budget budget(400);
      std::size_t visits = 0;
      complete = rows.advance(budget, [&](const RouteRow& row) {
        ++visits;
        if (row.slots.contains(Slot(0))) ++seen[std::string(row.filter)];
      });
      EXPECT_LE(visits, 400U + 256U);
    }
    EXPECT_TRUE(seen == expected);
  }
}

}  // namespace
}  // namespace meshmq::cluster
