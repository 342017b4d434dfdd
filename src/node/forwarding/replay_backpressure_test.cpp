// Replays of hints to a node that has fallen behind.

#include <gtest/gtest.h>

#include "node/contract/flush_barrier.hpp"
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

  /// What the peer has received, in order: 0 for a batch of hints, or the round of a flush barrier.
  static std::vector<std::uint64_t> rounds(const Peer& peer) {
    std::vector<std::uint64_t> all;
    for (const Envelope& envelope : peer.received)
      all.push_back(is_flush_barrier(envelope) ? envelope.message->id() : 0);
    return all;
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

TEST_F(SlowReplay, AFlushBarrierStaysBehindADeferredReplay) {
  flap(2);
  tell(SendFlushBarrier{c.slot, 1});
  flap(1);
  tell(SendFlushBarrier{c.slot, 2});
  tell(SendFlushBarrier{c.slot, 3});
  settle(c);
  tell(SendFlushBarrier{c.slot, 4});
  settle(c);
  EXPECT_EQ(rounds(c), (std::vector<std::uint64_t>{0, 0, 1, 0, 2, 3, 4}));
}

TEST_F(SlowReplay, ADeferredReplayHoldsNoBarrierOfAnotherLink) {
  flap(3);
  tell(SendFlushBarrier{d.slot, 1});
  exchange_frames(d);
  EXPECT_EQ(rounds(d), (std::vector<std::uint64_t>{0, 0, 0, 1}));
}

TEST_F(SlowReplay, OnlyTheBarriersOfRoundsThatAreStillOpenAreHeld) {
  flap(3);
  std::vector<std::uint64_t> expected{0, 0, 0};
  for (std::uint64_t round = 1; round <= 100; ++round) {
    tell(SendFlushBarrier{c.slot, round});
    if (round > 100 - open_flush_rounds_max) expected.push_back(round);
  }
  settle(c);
  settle(c);
  EXPECT_EQ(rounds(c), expected);
}

TEST_F(SlowReplay, AHeldBarrierIsSentWhenItsNodeNeedsNoReplayAnyMore) {
  flap(3);
  tell(SendFlushBarrier{c.slot, 1});
  placement.replay_targets = {d.slot};
  place(placement);
  settle(c);
  settle(c);
  EXPECT_EQ(rounds(c), (std::vector<std::uint64_t>{0, 0, 1}));
}

TEST_F(SlowReplay, HeldBarriersDoNotReachTheNextProcessOfTheirNode) {
  flap(3);
  tell(SendFlushBarrier{c.slot, 7});
  worker().link_down(c.link, now);
  c.links.link_down(c.link, now);
  tell(PeerDown{c.slot});
  connect(c);
  tell(SendFlushBarrier{c.slot, 1});
  settle(c);
  settle(c);
  EXPECT_EQ(std::ranges::count(rounds(c), 7U), 0);
  EXPECT_EQ(std::ranges::count(rounds(c), 1U), 1);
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
