// How nodes tell each other that their system clocks differ from their node times.

#include <gtest/gtest.h>

#include "cluster/contract/clocks.hpp"
#include "cluster/contract/wire.hpp"

namespace meshmq::cluster {
namespace {

template <class Frame>
void expect_system_ahead_is_appended(Frame frame) {
  const std::string plain = wire::encode(frame);
  frame.system_ahead = -7'200'000;
  const std::string extended = wire::encode(frame);
  EXPECT_TRUE(extended.starts_with(plain));
  for (const std::string& bytes : {plain, extended, extended.substr(0, extended.size() - 1)}) {
    const auto decoded = wire::decode(bytes);
    ASSERT_TRUE(decoded);
    EXPECT_EQ(get_if<Frame>(&*decoded)->system_ahead, bytes == extended ? -7'200'000 : 0);
  }
}

TEST(ClockReports, TheDifferenceIsAnOptionalLastField) {
  expect_system_ahead_is_appended(wire::Hello{.sent_at = 1});
  expect_system_ahead_is_appended(wire::Hello{.sent_at = 1, .rack = "r"});
  expect_system_ahead_is_appended(wire::SharedDigest{.heard = VersionVector(), .sent_at = 1});
}

TEST(ClockReports, AStepBackOfAPeerIsNotTakenForADelayedFrame) {
  Clocks clocks;
  clocks.set(1000);
  clocks.told("b", 7'201'000);
  clocks.told("b", 1000, 7'200'000);
  EXPECT_EQ(clocks.ahead_of("b"), 0);
  EXPECT_EQ(clocks.system_ahead_at("b"), 7'200'000);
}

}  // namespace
}  // namespace meshmq::cluster
