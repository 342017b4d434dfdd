#include <gtest/gtest.h>

#include "config/schema/schema.hpp"

namespace meshmq::config {
namespace {

TEST(AccessKeys, NoneIsInATableThatLeavesItUnmarked) {
  for (const Key& row : keys()) {
    const std::string_view group = group_of(row.key);
    if (group != "access" && group != "auth" && group != "exhook" && group != "client_attrs") continue;
    // The rows of a bootstrap file are replicated.
    EXPECT_EQ(row.affects_access(), row.key.find(".bootstrap_") == std::string_view::npos) << row.key;
  }
  EXPECT_EQ(find_key("zone.a.mountpoint")->affects, Affects::access);
  EXPECT_NE(find_key("zone.a.max_inflight")->affects, Affects::access);
}

}  // namespace
}  // namespace meshmq::config
