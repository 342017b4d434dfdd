// A store that was damaged, or that a later version wrote: nobody is judged by tables with holes.

#include "node/tables/quarantine.hpp"

#include "node/contract/peer_frames.hpp"
#include "node/tables/quarantine_notes.hpp"
#include "node/testing/control_harness.hpp"

namespace meshmq::node {
namespace {

class QuarantineTest : public ControlTest {
 protected:
  QuarantineTest() { damaged(); }

  void damaged() { disk[{about_store, damage_note}] = "the store is damaged"; }
  /// Why no client may come in; empty: they may.
  std::string reason() {
    const auto alarms = control->alarms().active();
    EXPECT_TRUE(alarms.empty() || !control->ready());
    return alarms.empty() ? "" : alarms.front().message;
  }
  void later() {
    now.mono += std::chrono::seconds(2);
    control->tick(now);
    turns(1);
    control->tick(now);
  }
  /// The last frame of this kind.
  template <class Frame>
  std::optional<Frame> sent() const {
    std::optional<Frame> result;
    for (const std::string& bytes : ports.frames) {
      const auto frame = cluster::wire::decode(bytes);
      if (frame && holds_alternative<Frame>(*frame)) result = get<Frame>(*frame);
    }
    return result;
  }
  void hear(const cluster::wire::Frame& frame) {
    control->link_frame("b@h", cluster::wire::encode(frame), now);
  }
  /// The peer is asked, and holds what this node holds.
  void peer_agrees() {
    ports.frames.clear();
    later();
    const auto asked = sent<cluster::wire::VerifyRequest>();
    ASSERT_TRUE(asked);
    hear(cluster::wire::VerifyRequest{1});
    auto same = sent<cluster::wire::VerifyReply>();
    ASSERT_TRUE(same);
    same->id = asked->id;
    hear(*same);
    control->tick(now);
  }
  static std::string row_of_version(char version) {
    return std::string(1, version) + std::string("\0\0\0\0\0\0\0\x09\0\0\0\0\0\0\0\x01", 16) + "value";
  }
};

TEST_F(QuarantineTest, LastsUntilAnOperatorEndsItsAlarm) {
  restart();
  EXPECT_EQ(reason(), "the store is damaged");
  later();
  write_to_disk();
  restart();
  EXPECT_EQ(reason(), "the store is damaged") << "a restart mends nothing";
  EXPECT_TRUE(control->alarms().deactivate("store_damaged", now));
  later();
  EXPECT_EQ(reason(), "");
  write_to_disk();
  restart();
  EXPECT_EQ(reason(), "");
  turns(1);
  EXPECT_TRUE(control->ready());
}

TEST_F(QuarantineTest, EndsWhenAMemberHoldsTheSame) {
  restart();
  join_silent_peer();
  later();
  EXPECT_NE(reason(), "") << "it has not answered";
  restart();
  join_silent_peer();
  peer_agrees();
  EXPECT_EQ(reason(), "");
}

TEST_F(QuarantineTest, WhoIsInQuarantineHimselfGivesNothingBack) {
  restart();
  join_silent_peer();
  const auto said = sent<cluster::wire::Message>();
  ASSERT_TRUE(said && owner_of(said->bytes) == FrameOwner::quarantine) << "members tell each other";
  hear(*said);
  ports.frames.clear();
  later();
  EXPECT_FALSE(sent<cluster::wire::VerifyRequest>());
  hear(cluster::wire::Message{std::string("\x48\0", 2)});
  peer_agrees();
  EXPECT_EQ(reason(), "");
}

TEST_F(QuarantineTest, RowsOfALaterVersionThatDecideWhoMayComeInAreNotPassedOver) {
  const std::pair user{StoreArea::rows, std::string("\x02user")};
  disk = {{{StoreArea::rows, "\x01retained"}, row_of_version('\x02')}};
  restart();
  EXPECT_EQ(reason(), "") << "a message decides nothing";
  disk[user] = row_of_version('\x02');
  restart();
  EXPECT_EQ(reason().find("1 rows of users, ACL rules, bans"), 0U) << reason();
  EXPECT_TRUE(control->alarms().deactivate("store_damaged", now));
  later();
  EXPECT_EQ(reason(), "");
  write_to_disk();
  EXPECT_EQ(disk[user], row_of_version('\x02')) << "the later version finds it again";
  restart();
  EXPECT_EQ(reason(), "") << "this one is given up";
  disk[{StoreArea::rows, std::string("\x05") + "ban of another"}] = row_of_version('\x02');
  restart();
  EXPECT_NE(reason(), "") << "that one is not";
}

}  // namespace
}  // namespace meshmq::node
