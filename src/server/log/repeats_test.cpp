#include "server/log/repeats.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace meshmq::server {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

class RepeatsTest : public ::testing::Test {
 protected:
  bool refused(const std::string& client, const std::string& peer = "10.0.0.1:5",
               const std::string& why = "wrong password") {
    const std::string text = fmt::format("client '{}' ({}) is refused: {}", client, peer, why);
    return repeats.is_new(LogLevel::warning, text, {client, peer, {}}, now);
  }
  std::vector<std::string> told(bool all = false) {
    std::vector<std::string> lines;
    repeats.tell(now, all, [&](LogLevel, const std::string& text) { lines.push_back(text); });
    return lines;
  }

  Repeats repeats;
  TimePoint now{seconds(1000)};
};

TEST_F(RepeatsTest, EverybodyIsNamedOnceWithEachReason) {
  EXPECT_TRUE(refused("a"));
  EXPECT_TRUE(refused("b"));
  EXPECT_FALSE(refused("a", "10.0.0.1:6")) << "from another port";
  EXPECT_TRUE(refused("a", "10.0.0.1:7", "it is banned"));
  now += minutes(10);
  EXPECT_TRUE(refused("a"));
}

TEST_F(RepeatsTest, WhatIsLeftOutIsCounted) {
  refused("a");
  for (int i = 0; i < 5; ++i) refused("a", fmt::format("10.0.0.1:{}", i));
  EXPECT_TRUE(told().empty()) << "not at every line";
  now += minutes(1);
  EXPECT_EQ(told(), std::vector<std::string>{"5 similar messages were suppressed, the last: client 'a' "
                                             "(10.0.0.1:4) is refused: wrong password"});
  EXPECT_TRUE(told(true).empty());
  refused("a");
  EXPECT_EQ(told(true).size(), 1U) << "at the end nothing is kept back";
}

TEST_F(RepeatsTest, AFloodOfNamesIsBoundedAndLeavesRoomForOthers) {
  std::size_t written = 0;
  for (int i = 0; i < 100'000; ++i)
    written += refused(fmt::format("it's {} \x27quoted", i), "10.0.0.9:1") ? 1 : 0;
  EXPECT_GT(written, 50U);
  EXPECT_LT(written, 400U);
  EXPECT_TRUE(refused("honest", "10.0.0.2:1"));
}

TEST_F(RepeatsTest, AllNamesCountButNotThePort) {
  const auto refuse = [&](const std::string& user, const std::string& peer) {
    const std::string text = fmt::format("client 'a' ({}) with user name '{}' is refused", peer, user);
    return repeats.is_new(LogLevel::warning, text, {"a", peer, {}}, now);
  };
  EXPECT_TRUE(refuse("ann", "10.0.0.1:1"));
  EXPECT_FALSE(refuse("ann", "10.0.0.1:2"));
  EXPECT_TRUE(refuse("bob", "10.0.0.1:3"));
}

TEST_F(RepeatsTest, WithoutANameTheAddressCounts) {
  const auto closed = [&](const std::string& peer) {
    return repeats.is_new(LogLevel::warning, "Refused " + peer + ": no cookie", {{}, peer, {}}, now);
  };
  EXPECT_TRUE(closed("[fe80::ab]:1"));
  EXPECT_FALSE(closed("[fe80::ab]:2"));
  EXPECT_TRUE(closed("10.0.0.1:2"));
}

}  // namespace
}  // namespace meshmq::server
