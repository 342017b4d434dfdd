// Under pause_minority, a client connects while two other nodes have a row for its session.

#include <gtest/gtest.h>

#include "node/sessions/moves/session_moves.hpp"

namespace meshmq::node {
namespace {

class MissingOwner : public ::testing::Test, public SessionMovesPorts {
 protected:
  void to_home(std::string_view, ToWorker message) override {
    if (const auto* done = get_if<ClaimDone>(&message)) events += done->busy ? "refused;" : "accepted;";
  }
  bool send_to_peer(const std::string& node, std::string /*bytes*/) override {
    events += "asks " + node + ";";
    return true;
  }
  std::string_view node_of(Slot slot) const override { return slot == missing ? "missing" : "former"; }
  bool running(const std::string& node) const override { return node == "former"; }
  bool sessions_are_missing(const std::string& node) const override { return node == "missing"; }
  bool refuses_second_session() const override { return true; }
  bool everybody_runs() const override { return false; }
  RowStamp next_stamp(Now) override { return {100, 1}; }
  void observe(RowStamp) override {}
  void publish_row(ClientKey, const ClientRow&) override {}
  void withdraw_row(ClientKey) override {}
  bool connack_waits(ClientKey) const override { return false; }
  void wait_anew(ClientKey, Now) override {}
  std::uint64_t request_flush_barrier() override { return 1; }

  std::string connect(std::uint64_t time_of_former, bool clean_start) {
    SessionMoves moves{*this, 5, Logger()};
    moves.set(moves.key_of("x"), former, {{time_of_former, 1}, 0});
    moves.set(moves.key_of("x"), missing, {{50, 2}, 0});
    SessionClaim claim{WorkerIndex(0), 1, "x", clean_start};
    moves.handle(claim, Now());
    return events;
  }

  static constexpr Slot former{101};
  static constexpr Slot missing{102};
  std::string events;
};

TEST_F(MissingOwner, AnOlderSessionIsNotResumed) {
  EXPECT_EQ(connect(40, false), "refused;");
}

TEST_F(MissingOwner, ItsPromotedSessionIsResumed) {
  EXPECT_EQ(connect(50, false), "asks former;");
}

TEST_F(MissingOwner, ACleanStartEndsTheOlderSession) {
  EXPECT_EQ(connect(40, true), "asks former;");
}

}  // namespace
}  // namespace meshmq::node
