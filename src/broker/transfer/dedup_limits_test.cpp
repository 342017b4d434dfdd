// Crossing a limit on remembered IDs is counted, and can repeat a message but not lose one.

#include <gtest/gtest.h>

#include "broker/channel/connect/connecting.hpp"
#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class IdLimits : public MovingSession {
 protected:
  void deliver(std::string_view letters, std::string_view topic = "t") {
    for (const char& one : letters) {
      mqtt::MessageParts parts = letter({&one, 1});
      parts.topic = topic;
      parts.qos = mqtt::QoS::exactly_once;
      h->delivers(parts);
    }
    write();
  }
  std::uint64_t overflows() {
    h->advance(std::chrono::seconds(1));
    return h->metrics().session_dedup_overflow;
  }
  void start_other_node_with(const DedupLimits& limits) {
    disk.clear();
    crash({.dedup = limits});
  }
};

TEST_F(IdLimits, AtTheWorkersLimitASessionKeepsItsShare) {
  crash({.dedup = {.worker_ids = 4}});
  TestClient& busy = h->connect(durable("busy")).subscribes("u", 2);
  write();
  busy.ignores().vanishes();
  deliver("wxyz", "u");
  deliver("abab");
  EXPECT_EQ(overflows(), 0U);
  deliver("c");
  EXPECT_EQ(overflows(), 1U);
  deliver("bca");
  EXPECT_EQ(resumed(), "abca");
}

TEST_F(IdLimits, ASessionThatMovesOnDropsTooManyArrivalIds) {
  deliver("abc");
  std::string snapshot = exported();
  for (const std::size_t limit : {4U, 3U}) {
    start_other_node_with({.arrival_ids = limit});
    ASSERT_TRUE(transfer().restore(snapshot, {}, h->now));
    write();
    snapshot = exported();
    EXPECT_EQ(overflows(), 4 - limit);
  }
  arrives(snapshot);
  EXPECT_EQ(resumed(), "abc");
}

TEST_F(IdLimits, ASecondSessionStopsRememberingAndItsMergeLosesNothing) {
  deliver("abcd");
  const std::string older = exported();
  start_other_node_with({.unmerged_ids = 2});
  h->router.hold_claims = true;
  TestClient& client = h->connecting(durable("a"));
  h->broker.connecting().claim_done(h->router.claims.at(0), false, true, h->now);
  h->router.hold_claims = false;
  write();
  client.subscribes("t", 2);
  write();
  client.ignores().vanishes();
  deliver("bc");
  EXPECT_EQ(overflows(), 0U);
  deliver("d");
  EXPECT_EQ(overflows(), 1U);
  ASSERT_TRUE(transfer().import(older, h->now));
  std::string got = resumed();
  std::ranges::sort(got);
  EXPECT_EQ(got, "abcd");
}

}  // namespace
}  // namespace meshmq::broker::testing
