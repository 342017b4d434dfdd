#include "node/testing/control_harness.hpp"

namespace meshmq::node {
namespace {

/// This node has one peer, whose frames the test writes.
class SecondCopy : public ControlTest {
 protected:
  void meet_peer() {
    join_silent_peer();
    peer_sends(cluster::wire::SyncRequest{});
    turns();
  }
  void peer_sends(const cluster::wire::Frame& frame) {
    control->link_frame("b@h", cluster::wire::encode(frame), now);
  }
  void peer_acknowledges_all() {
    peer_sends(cluster::wire::Ack{incarnation, UINT64_MAX});
    turns();
  }
  void pass(Duration time) {
    now.mono += time;
    turns();
  }
};

TEST_F(SecondCopy, ASetAndAClearedTopicWaitForThePeer) {
  meet_peer();
  retain("a", "1", 7);
  retain("b", "", 8);
  write_to_disk();
  turns();
  EXPECT_TRUE(kept().empty());
  peer_acknowledges_all();
  EXPECT_EQ(kept(), (std::vector<Token>{7, 8}));
}

TEST_F(SecondCopy, ARowInMemoryOnlyWaitsToo) {
  config.retained_durable = false;
  restart();
  meet_peer();
  retain("a", "1", 7);
  turns();
  EXPECT_TRUE(kept().empty());
  peer_acknowledges_all();
  EXPECT_EQ(kept(), std::vector<Token>{7});
}

TEST_F(SecondCopy, TheAcknowledgementOfASnapshotProvesNoRow) {
  join_silent_peer();
  retain("a", "1", 7);
  write_to_disk();
  peer_sends(cluster::wire::SyncRequest{});
  peer_acknowledges_all();
  EXPECT_TRUE(kept().empty());
  peer_acknowledges_all();
  EXPECT_EQ(kept(), std::vector<Token>{7}) << "the row was repeated";
}

TEST_F(SecondCopy, ASilentPeerCostsOneTimeOutUnderKeepServing) {
  meet_peer();
  retain("a", "1", 7);
  write_to_disk();
  pass(config.forward_ack_wait - Duration(1));
  EXPECT_TRUE(kept().empty());
  pass(Duration(1));
  retain("a", "2", 8);
  write_to_disk();
  EXPECT_EQ(kept(), (std::vector<Token>{7, 8}));
  for (const ToWorker& message : ports.workers[1]) {
    const auto* answer = get_if<Retained>(&message);
    EXPECT_TRUE(answer == nullptr || answer->refusal == broker::PublishRefusal::none);
  }
}

TEST_F(SecondCopy, NoTimeOutAcknowledgesUnderPauseMinority) {
  config.partition_handling = "pause_minority";
  restart();
  retain("a", "alone", 6);
  write_to_disk();
  EXPECT_EQ(kept(), std::vector<Token>{6}) << "a sole voter";
  meet_peer();
  retain("a", "1", 7);
  write_to_disk();
  control->link_down("b@h", LinkError::closed, "", now);
  pass(std::chrono::minutes(1));
  EXPECT_EQ(kept(), std::vector<Token>{6});
}

TEST_F(SecondCopy, NothingWaitsWithoutForwardAck) {
  config.forward_ack = false;
  restart();
  meet_peer();
  retain("a", "1", 7);
  write_to_disk();
  EXPECT_EQ(kept(), std::vector<Token>{7});
}

}  // namespace
}  // namespace meshmq::node
