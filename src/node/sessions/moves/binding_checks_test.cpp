#include "node/sessions/moves/binding_checks.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

/// A client connects with a clean start, while "b@h" has the directory row of its ID.
class BindingChecksTest : public ::testing::Test, public SessionMovesPorts {
 protected:
  using Events = std::vector<std::string>;

  void SetUp() override {
    moves.set(moves.key_of("x"), Slot(101), {{5, 1}, 0});
    BoundClaim claim{{WorkerIndex(0), 1, "x", true}, "ann"};
    checks.handle(claim, now);
    ASSERT_EQ(take(), Events{"query b@h"});
  }
  void to_home(std::string_view, ToWorker message) override {
    if (const auto* refused = get_if<ClaimRefused>(&message))
      events.emplace_back(refused->why == broker::ClaimFailure::other_user ? "denied" : "unavailable");
    if (holds_alternative<ClaimDone>(message)) events.emplace_back("accepted");
  }
  bool send_to_peer(const std::string& node, std::string bytes) override {
    ByteReader r(bytes);
    events.push_back((read_frame(r) == PeerFrame::binding_query ? "query " : "claim ") + node);
    request = r.u64();
    return true;
  }
  std::string_view node_of(Slot slot) const override { return slot == Slot(101) ? "b@h" : "c@h"; }
  bool running(const std::string& node) const override { return node != down; }
  bool supports_binding(const std::string&) const override { return true; }
  bool promote_replica(const std::string& node, const std::string&) override {
    return fails_over && node == down;
  }
  bool everybody_runs() const override { return down.empty(); }
  RowStamp next_stamp(Now) override { return {100, 1}; }
  void observe(RowStamp) override {}
  void publish_row(ClientKey, const ClientRow&) override { events.emplace_back("row"); }
  void withdraw_row(ClientKey) override {}
  bool connack_waits(ClientKey) const override { return false; }
  void wait_anew(ClientKey, Now) override {}
  std::uint64_t request_flush_barrier() override { return 1; }

  Events take() { return std::exchange(events, {}); }
  Events reply(const std::string& node, Binding binding) {
    std::string bytes;
    ByteWriter w(bytes);
    write(w, PeerFrame::binding_reply);
    w.u64(request);
    w.u8(static_cast<std::uint8_t>(binding));
    EXPECT_TRUE(checks.frame(node, bytes, now));
    return take();
  }
  Events after(Duration time) {
    now.mono += time;
    checks.tick(now);
    return take();
  }

  Now now{};
  Events events;
  std::string down;
  bool fails_over = false;
  std::uint64_t request = 0;
  SessionMoves moves{*this, 1, Logger()};
  BindingChecks checks{*this, moves};
};

TEST_F(BindingChecksTest, OnlyTheAskedNodeCanAllowTheClaim) {
  EXPECT_EQ(reply("c@h", Binding::same_user), Events{});
  EXPECT_EQ(reply("b@h", Binding::same_user), Events{"claim b@h"});
}

TEST_F(BindingChecksTest, FollowsASessionThatHasMoved) {
  moves.set(moves.key_of("x"), Slot(102), {{6, 1}, 0});
  EXPECT_EQ(reply("b@h", Binding::no_session), Events{"query c@h"});
  EXPECT_EQ(reply("c@h", Binding::unsettled), Events{});
  EXPECT_EQ(after(Duration(100)), Events{"query c@h"});
  EXPECT_EQ(reply("c@h", Binding::other_user), Events{"denied"});
}

TEST_F(BindingChecksTest, ASilentNodeMakesTheSessionUnavailable) {
  EXPECT_EQ(after(BindingChecks::timeout - Duration(1)), Events{});
  EXPECT_EQ(after(Duration(1)), Events{"unavailable"});
  EXPECT_EQ(reply("b@h", Binding::same_user), Events{});
}

TEST_F(BindingChecksTest, AnIdThatDidNotFailOverIsFree) {
  down = "b@h";
  fails_over = true;
  checks.peer_down(down);
  EXPECT_EQ(after(Duration(100)), Events{});
  fails_over = false;
  EXPECT_EQ(after(Duration(100)), Events{"accepted"});
}

TEST_F(BindingChecksTest, ASessionFromOutsideVoidsNothingWhileAMemberIsDown) {
  down = "b@h";
  moves.directory().register_session("y", {9, 1}, /*clean_start=*/true);
  checks.joined(now);
  EXPECT_EQ(moves.directory().void_before("y"), 0U);
  EXPECT_TRUE(checks.is_unchecked("y", now));
  down.clear();
  EXPECT_FALSE(checks.is_unchecked("y", now));
}

TEST_F(BindingChecksTest, AClientThatHasLeftClaimsNothing) {
  checks.cancel({WorkerIndex(0), 1});
  EXPECT_EQ(reply("b@h", Binding::same_user), Events{});
}

}  // namespace
}  // namespace meshmq::node
