#include "node/access/auth_chain.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

using mqtt::ReasonCode;

class AuthChainTest : public ::testing::Test {
 protected:
  struct Backend final : AuthBackend {
    std::string_view name() const override { return "directory"; }
    std::optional<AuthAnswer> ask(AuthQuestionId id, const broker::AdmissionRequest& request) override {
      EXPECT_EQ(request.password, "pass");
      asked.push_back(id);
      return at_once;
    }
    void cancel(AuthQuestionId id) override {
      cancelled.push_back(id);
      if (on_cancel) on_cancel(id);
    }

    std::optional<AuthAnswer> at_once;
    std::function<void(AuthQuestionId)> on_cancel;
    std::vector<AuthQuestionId> asked;
    std::vector<AuthQuestionId> cancelled;
  };
  using Codes = std::map<Token, ReasonCode>;

  AuthChainTest() {
    chain.add(first);
    chain.add(second);
  }
  void ask(Token token) { chain.ask({WorkerIndex(0), token}, {.username = "ann", .password = "pass"}, now); }
  void pass(int seconds) {
    now.mono += std::chrono::seconds(seconds);
    chain.tick(now);
  }
  void record(Token token, broker::Admission admission) {
    EXPECT_TRUE(codes.emplace(token, admission.reason).second) << "decided twice";
    last = std::move(admission);
  }

  Config config;
  Now now{};
  Backend first;
  Backend second;
  Codes codes;
  broker::Admission last;
  AuthChain chain{config, [this](const auto& asker, const auto& said) { record(asker.second, said); }};
};

TEST_F(AuthChainTest, TheFirstBackendThatKnowsDecides) {
  first.at_once = AuthAnswer::deny(ReasonCode::banned, "no");
  ask(1);
  first.at_once = AuthAnswer::allow();
  ask(2);
  EXPECT_EQ(codes, (Codes{{1, ReasonCode::banned}, {2, ReasonCode::success}}));
  EXPECT_FALSE(last.anonymous);
  EXPECT_TRUE(second.asked.empty());
}

TEST_F(AuthChainTest, LateAnswersFindTheirClientsInAnyOrder) {
  second.at_once = AuthAnswer::unknown();
  ask(1);
  ask(2);
  EXPECT_TRUE(codes.empty());
  chain.answered(first.asked.at(1), AuthAnswer::deny(ReasonCode::banned, "no"));
  chain.answered(first.asked.at(0), AuthAnswer::unknown());
  EXPECT_EQ(codes, (Codes{{1, ReasonCode::success}, {2, ReasonCode::banned}}));
  EXPECT_TRUE(last.anonymous);
}

TEST_F(AuthChainTest, AFailureRefusesThoughTheNextWouldAllow) {
  second.at_once = AuthAnswer::allow();
  ask(1);
  chain.answered(first.asked.at(0), AuthAnswer::failed("no route"));
  EXPECT_EQ(last.why, "directory has failed: no route");
  first.at_once = AuthAnswer::failed("no route");
  ask(2);
  EXPECT_EQ(codes, (Codes{{1, ReasonCode::server_unavailable}, {2, ReasonCode::server_unavailable}}));
}

TEST_F(AuthChainTest, SilenceRefusesAtOneDeadlineForAllBackends) {
  second.on_cancel = [this](AuthQuestionId id) { chain.answered(id, AuthAnswer::allow()); };
  ask(1);
  pass(9);
  chain.answered(first.asked.at(0), AuthAnswer::unknown());
  EXPECT_TRUE(codes.empty());
  pass(1);
  EXPECT_EQ(second.cancelled, second.asked);
  chain.answered(second.asked.at(0), AuthAnswer::allow());
  EXPECT_EQ(codes, (Codes{{1, ReasonCode::server_unavailable}}));
}

TEST_F(AuthChainTest, ASecondAnswerDoesNotSpeakForTheNextBackend) {
  ask(1);
  chain.answered(first.asked.at(0), AuthAnswer::unknown());
  chain.answered(first.asked.at(0), AuthAnswer::allow());
  EXPECT_TRUE(codes.empty());
}

TEST_F(AuthChainTest, ADenialRefusesWhateverItsCode) {
  first.at_once = AuthAnswer::deny(ReasonCode::success, "no");
  ask(1);
  EXPECT_EQ(codes, (Codes{{1, ReasonCode::not_authorized}}));
}

TEST_F(AuthChainTest, OpenQuestionsAreLimitedAndThoseThatEndMakeRoom) {
  config.auth_pending_max = 1;
  ask(1);
  ask(2);
  chain.withdraw({WorkerIndex(0), 1});
  EXPECT_EQ(first.cancelled, first.asked);
  ask(3);
  chain.answered(first.asked.at(1), AuthAnswer::allow());
  ask(4);
  EXPECT_EQ(codes, (Codes{{2, ReasonCode::server_busy}, {3, ReasonCode::success}}));
}

}  // namespace
}  // namespace meshmq::node
