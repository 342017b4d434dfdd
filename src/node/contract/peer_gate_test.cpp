#include "node/contract/peer_gate.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace meshmq::node {
namespace {

using namespace std::chrono_literals;

/// A log and how far its peers are: as cluster::Replicator has them.
struct FakeCluster {
  struct Peer {
    std::uint64_t acknowledged = 0;
    std::uint64_t given_up = 0;
  };

  FakeCluster& replicator() { return *this; }
  std::uint64_t last() const { return written; }
  bool must_wait_for(std::uint64_t) const { return false; }
  std::uint64_t acknowledged_by_all() const {
    std::uint64_t least = written;
    for (const auto& [name, peer] : peers) {
      if (peer.acknowledged >= peer.given_up) least = std::min(least, peer.acknowledged);
    }
    return least;
  }
  void give_up(std::uint64_t entry) {
    for (auto& [name, peer] : peers) {
      if (peer.acknowledged < entry) peer.given_up = entry;
    }
  }

  std::uint64_t written = 0;
  std::map<std::string, Peer> peers;
};

class PeerGateTest : public ::testing::Test {
 protected:
  using Gate = PeerGate<std::string, FakeCluster>;

  /// A row is written, and the answer waits for it.
  void answer(Gate& gate, const std::string& ticket, Duration patience = 5s) {
    ++cluster.written;
    gate.wait(ticket, patience, now);
  }
  std::string passed(Gate& gate) {
    std::string tickets;
    gate.open(now, [&](const std::string& ticket) { tickets += ticket + " "; });
    return tickets;
  }

  FakeCluster cluster;
  Gate subscribes{cluster};
  Gate connects{cluster};
  Now now{TimePoint(10s), 0};
};

TEST_F(PeerGateTest, WaitsForAllPeersAndKeepsTheOrder) {
  answer(subscribes, "alone");
  EXPECT_EQ(passed(subscribes), "alone ");
  cluster.peers = {{"b", {1}}, {"c", {1}}};
  answer(subscribes, "one");
  answer(subscribes, "two");
  cluster.peers["b"].acknowledged = 3;
  EXPECT_EQ(passed(subscribes), "");
  cluster.peers["c"].acknowledged = 2;
  EXPECT_EQ(passed(subscribes), "one ");
  cluster.peers["c"].acknowledged = 3;
  EXPECT_EQ(passed(subscribes), "two ");
}

TEST_F(PeerGateTest, APeerThatHangsCostsAllGatesTogetherOneWait) {
  cluster.peers = {{"b", {}}, {"c", {}}};
  answer(connects, "first", 1s);
  answer(subscribes, "second");
  cluster.peers["b"].acknowledged = 2;
  now.mono += 1s;
  EXPECT_EQ(passed(subscribes), "");
  EXPECT_EQ(passed(connects), "first ");
  EXPECT_EQ(passed(subscribes), "second ") << "it would have had four more seconds";
  answer(subscribes, "third");
  EXPECT_EQ(passed(subscribes), "") << "the others are waited for";
  cluster.peers["b"].acknowledged = 3;
  EXPECT_EQ(passed(subscribes), "third ");

  cluster.peers["c"].acknowledged = 1;
  answer(connects, "fourth");
  cluster.peers["b"].acknowledged = 4;
  EXPECT_EQ(passed(connects), "") << "it has caught up with what was waited for in vain";
  cluster.peers["c"].acknowledged = 4;
  EXPECT_EQ(passed(connects), "fourth ");
}

TEST_F(PeerGateTest, WithoutPatienceNobodyIsWaitedForNorGivenUp) {
  cluster.peers = {{"b", {}}};
  answer(subscribes, "one", 0s);
  EXPECT_EQ(passed(subscribes), "one ");
  answer(connects, "two");
  EXPECT_EQ(passed(connects), "");
}

TEST_F(PeerGateTest, ATicketMayWaitAnew) {
  cluster.peers = {{"b", {}}};
  answer(connects, "a");
  answer(connects, "b");
  ++cluster.written;
  const auto is_a = [](const std::string& ticket) { return ticket == "a"; };
  EXPECT_TRUE(connects.contains(is_a));
  connects.wait_anew(is_a, 5s, now);
  cluster.peers["b"].acknowledged = 2;
  EXPECT_EQ(passed(connects), "b ");
  cluster.peers["b"].acknowledged = 3;
  EXPECT_EQ(passed(connects), "a ");
  EXPECT_FALSE(connects.contains(is_a));
}

}  // namespace
}  // namespace meshmq::node
