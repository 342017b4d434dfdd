#include "net/loop/newcomer_share.hpp"

#include <gtest/gtest.h>

namespace meshmq::net {
namespace {

TEST(NewcomerShare, GrowsOnlyWhileABacklogWaitsBehindLongTurns) {
  NewcomerShare share;
  const std::uint64_t few = share.take(1'000'000);
  EXPECT_LE(few, 8U);
  share.used_up(1'000'000);
  EXPECT_EQ(share.take(1'000'300), few);
  share.used_up(1'000'400);
  EXPECT_EQ(share.take(2'000'000), 64U);
  EXPECT_EQ(share.take(3'000'000), few) << "the backlog was emptied";
}

}  // namespace
}  // namespace meshmq::net
