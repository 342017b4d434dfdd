#include "node/forwarding/forward_origin.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

TEST(ForwardOrigin, NothingIsAcknowledgedBehindAFrameThatWaitsForTheDisk) {
  ForwardOrigin origin;
  origin.greet(1);
  for (std::uint64_t seq = 1; seq <= 3; ++seq) ASSERT_TRUE(origin.take_number(seq));
  origin.await_disk(20, 1);
  origin.await_disk(30, 2);
  EXPECT_TRUE(origin.committed(30));
  EXPECT_EQ(origin.committed_until(), 1U);
  EXPECT_FALSE(origin.take_number(2)) << "it is resent, and not delivered again";
  EXPECT_TRUE(origin.committed(20));
  EXPECT_EQ(origin.committed_until(), 3U);
}

TEST(ForwardOrigin, WhatASenderRepeatsAfterItsCrashIsKnownByItsId) {
  ForwardOrigin origin;
  origin.greet(1);
  ASSERT_TRUE(origin.take_number(1) && origin.take_id(77));
  origin.await_disk(10, 0);
  origin.greet(2);
  EXPECT_TRUE(origin.take_number(1));
  EXPECT_FALSE(origin.take_id(77));
  EXPECT_TRUE(origin.take_id(78));
  EXPECT_EQ(origin.committed_until(), 0U) << "the first one is still not on disk";
}

}  // namespace
}  // namespace meshmq::node
