#include "admin/context/ask_nodes.hpp"

#include <gtest/gtest.h>

#include <map>

#include "admin/context/context_harness.hpp"

namespace meshmq::admin {
namespace {

using NodeNames = std::vector<std::string>;

/// Holds each node's reply back until the test delivers it.
class AskNodesTest : public ::testing::Test {
 protected:
  std::function<void()> start(const NodeNames& nodes) {
    const auto ask = [this](const std::string& node, auto take) { reply_[node] = take; };
    return ask_nodes<int>(nodes, ask,
                          [this](const NodeReplies<int>& replies) { results_.push_back(replies); });
  }

  std::map<std::string, std::function<void(Result<int>)>> reply_;
  std::vector<NodeReplies<int>> results_;
};

TEST_F(AskNodesTest, KeepsTheOrderOfTheRequestAndNamesSilentNodes) {
  start({"c", "a", "b"});
  reply_["b"](2);
  reply_["a"](fail(Errc::unreachable, "a went down"));
  EXPECT_TRUE(results_.empty());
  reply_["c"](3);
  ASSERT_EQ(results_.size(), 1U);
  const NodeReplies<int>& replies = results_[0];
  ASSERT_EQ(replies.size(), 3U);
  EXPECT_EQ(replies[0].second.value(), 3);
  EXPECT_EQ(replies[1].second.error().message, "a went down");
  EXPECT_EQ(replies[2].second.value(), 2);
  EXPECT_EQ(silent_nodes(replies), NodeNames{"a"});
}

TEST_F(AskNodesTest, GivingUpEndsItOnceAndIgnoresLateReplies) {
  const auto give_up = start({"a", "b"});
  reply_["a"](1);
  give_up();
  reply_["b"](2);
  give_up();
  ASSERT_EQ(results_.size(), 1U);
  EXPECT_EQ(silent_nodes(results_[0]), NodeNames{"b"});
}

TEST_F(AskNodesTest, EndsAtOnceWithoutNodes) {
  start({});
  EXPECT_EQ(results_.size(), 1U);
}

TEST_F(AskNodesTest, AReplyDuringTheRequestDoesNotEndItEarly) {
  const auto ask = [](const std::string&, auto take) { take(1); };
  ask_nodes<int>({"a", "b"}, ask, [this](const NodeReplies<int>& replies) { results_.push_back(replies); });
  ASSERT_EQ(results_.size(), 1U);
  EXPECT_EQ(silent_nodes(results_[0]), NodeNames());
}

class SurveyNodesTest : public testing::ContextTest {
 protected:
  NodeAnswers survey(const json::Value& local) {
    NodeAnswers result;
    survey_nodes(*context_, {{"command"}, [&](const auto& take) { take(local); }}, now_,
                 warning_of_silence(*context_, [&](const NodeAnswers& all) { result = all; }));
    return result;
  }
};

TEST_F(SurveyNodesTest, WarnsOnlyOfNodesWithoutAnAnswer) {
  const EffectScope scope(*context_);
  EXPECT_TRUE(survey(json::Value::object()).all_objects());
  EXPECT_FALSE(survey(json::Value::null()).all_objects());
  EXPECT_TRUE(context_->effect()->warnings().empty());

  const NodeAnswers silent = survey(json::Value());
  EXPECT_FALSE(silent.all_objects());
  EXPECT_EQ(silent.unanswered, NodeNames{context_->name});
  ASSERT_EQ(context_->effect()->warnings().size(), 1U);
  EXPECT_TRUE(context_->effect()->warnings()[0].starts_with("meshmq@127.0.0.1 did not respond"));
}

}  // namespace
}  // namespace meshmq::admin
