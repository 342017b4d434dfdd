#include "topic/reserved.hpp"

#include <gtest/gtest.h>

namespace meshmq::topic {
namespace {

TEST(ReservedPrefixes, OnlyWholeFirstLevelsAreReserved) {
  for (const char* name : {"a", "$aws/x", "$SYSTEM/x", "a/$SYS/x"})
    EXPECT_TRUE(ReservedPrefixes().cover(name)) << name;
  for (const char* name : {"$SYS", "$SYS/x", "$delayed/1/x", "$events/x"})
    EXPECT_FALSE(ReservedPrefixes().cover(name)) << name;
}

TEST(ReservedPrefixes, ADelayDoesNotOpenOtherPrefixes) {
  const auto named = ReservedPrefixes::named_in("$delayed/5/${clientid}");
  EXPECT_TRUE(named.cover("$delayed/5/x"));
  EXPECT_FALSE(named.cover("$delayed/5/$SYS/x"));
}

TEST(ReservedPrefixes, AStatementNamesThemInItsStrings) {
  const auto named =
      ReservedPrefixes::named_in(R"(SELECT '$delayed/1/x' AS t FROM "$events/client_connected")", "'");
  EXPECT_TRUE(named.cover("$delayed/1/x"));
  EXPECT_FALSE(named.cover("$events/x"));
}

}  // namespace
}  // namespace meshmq::topic
