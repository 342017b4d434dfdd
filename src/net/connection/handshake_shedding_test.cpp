#include "net/connection/handshake_shedding.hpp"

#include <gtest/gtest.h>

namespace meshmq::net {
namespace {

using namespace std::chrono_literals;

TEST(HandshakeShedding, FewDeparturesDoNotAffectClientsThatWait) {
  HandshakeShedding shedding;
  for (int client = 0; client < 1000; ++client) {
    const bool left = client % 10 == 0;
    ASSERT_EQ(shedding.sheds({8s, left}, {}), left);
  }
}

TEST(HandshakeShedding, DeparturesWithoutABacklogAreIgnored) {
  HandshakeShedding shedding;
  for (int client = 0; client < 100; ++client) ASSERT_FALSE(shedding.sheds({1ms, true}, {}));
  EXPECT_FALSE(shedding.sheds({8s, false}, {}));
}

TEST(HandshakeShedding, ManyDeparturesShortenTheBacklogForAWhile) {
  HandshakeShedding shedding;
  for (int client = 0; client < 8; ++client) ASSERT_TRUE(shedding.sheds({8s, true}, {}));
  EXPECT_TRUE(shedding.sheds({7s, false}, {}));
  EXPECT_FALSE(shedding.sheds({5s, false}, {}));
  EXPECT_FALSE(shedding.sheds({7s, false}, TimePoint(6s)));
}

}  // namespace
}  // namespace meshmq::net
