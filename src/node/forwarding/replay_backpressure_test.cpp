// Replays of hints to a node that has fallen behind.

#include <gtest/gtest.h>

#include "node/testing/routing_fixture.hpp"

namespace meshmq::node {
namespace {

/// Node b has failed over, and one hint for it congests a link. Nodes c and d get the replays.
class SlowReplay : public PublishCommit {
 protected:
  explicit SlowReplay(std::size_t link_bytes_max = 50) : PublishCommit(link_bytes_max) {
    connect(d);
    lose_b();
    publish();
    commit();
  }

  void flap(std::size_t changes) {
    for (std::size_t change = 0; change < changes; ++change) {
      placement.unambiguous = !placement.unambiguous;
      place(placement);
      exchange_frames(d);
    }
  }

  void settle(Peer& peer) {
    exchange_frames(peer);
    wait(Duration(200));
    commit();
  }

  std::uint64_t deferrals() {
    tell(Query{});
    return ports.metrics.replays_deferred;
  }

  Peer d{"d@h", Slot(4)};
  SessionPlacement placement{.promoted = {"b@h"}, .replay_targets = {c.slot, d.slot}};
};

TEST_F(SlowReplay, ACongestedLinkHoldsTwoReplaysAndGetsOneForAllLaterChanges) {
  flap(50);
  EXPECT_EQ(d.received.size(), 50U);
  EXPECT_EQ(deferrals(), 48U);
  settle(c);
  EXPECT_EQ(c.received.size(), 2U);
  settle(c);
  settle(c);
  EXPECT_EQ(c.received.size(), 3U);
}

TEST_F(SlowReplay, AHintIsErasedOnlyAfterItsDeferredReplay) {
  flap(3);
  wait(config.forward_keep);  // the link to b has given up
  settle(c);
  settle(d);
  EXPECT_EQ(rows(broker::RowKind::hint), 1);
  settle(c);
  EXPECT_EQ(c.received.size(), 3U);
  EXPECT_EQ(rows(broker::RowKind::hint), 0);
}

class ReplayWithRoom : public SlowReplay {
 protected:
  ReplayWithRoom() : SlowReplay(1'000'000) {}
};

TEST_F(ReplayWithRoom, ALinkThatIsNotCongestedGetsEveryReplayAtOnce) {
  flap(5);
  exchange_frames(c);
  EXPECT_EQ(c.received.size(), 5U);
}

TEST_F(SlowReplay, TheWavesOfAFailoverAreBoundedToo) {
  placement.complete = false;
  placement.promoting = true;
  placement.promoting_peers = {c.slot};
  for (std::size_t wave = 0; wave < 9; ++wave) {
    placement.partly_promoted = std::vector<std::string>(wave % 2, "e@h");
    place(placement);
  }
  settle(c);
  EXPECT_EQ(c.received.size(), 2U);
  settle(c);
  EXPECT_EQ(c.received.size(), 3U);
}

}  // namespace
}  // namespace meshmq::node
