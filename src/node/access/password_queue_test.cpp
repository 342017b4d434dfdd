#include "node/access/password_queue.hpp"

#include <gtest/gtest.h>

#include <string>

namespace meshmq::node {
namespace {

class PasswordQueueTest : public ::testing::Test {
 protected:
  void add(std::uint64_t id, const std::string& from, const std::string& name = "ann") {
    queue.add({.id = PasswordCheckId(id), .from = from, .name = name});
  }
  std::uint64_t next() {
    const auto job = queue.next();
    return job ? job->id.value : 0;
  }
  PasswordQueue queue;
};

TEST_F(PasswordQueueTest, AddressesTakeTurns) {
  for (std::uint64_t id = 1; id <= 3; ++id) add(id, "guesser");
  add(4, "guest");
  EXPECT_EQ(next(), 1U);
  EXPECT_EQ(next(), 4U);
  EXPECT_EQ(next(), 2U);
  EXPECT_EQ(next(), 3U);
  EXPECT_EQ(next(), 0U);
}

TEST_F(PasswordQueueTest, WhoHasShownTheRightOneGoesFirst) {
  queue.remember("home", "ann", true);
  add(1, "guesser");
  add(2, "home", "bob");
  add(3, "home");
  EXPECT_EQ(next(), 3U);
  queue.remember("home", "ann", false);
  add(4, "home");
  EXPECT_EQ(next(), 1U) << "somebody else is there who only says that he is ann";
}

TEST_F(PasswordQueueTest, KnownOnesDoNotKeepOthersOutForEver) {
  queue.remember("home", "ann", true);
  add(1, "guest");
  for (std::uint64_t id = 2; id < 10; ++id) add(id, "home");
  std::uint64_t turns = 1;
  while (next() != 1) ++turns;
  EXPECT_LE(turns, 4U);
}

TEST_F(PasswordQueueTest, TheLastOfThoseWhoHaveMostHasToGo) {
  queue.remember("home", "ann", true);
  add(1, "guesser");
  add(2, "guesser");
  add(3, "home");
  add(4, "guest");
  EXPECT_EQ(queue.drop_one("guest")->value, 2U);
  EXPECT_EQ(queue.drop_one("guest")->value, 4U) << "of equals the newcomer";
  queue.remove(PasswordCheckId(1));
  EXPECT_EQ(queue.size(), 1U);
  EXPECT_EQ(queue.drop_one("guest")->value, 3U);
  EXPECT_FALSE(queue.drop_one("guest"));
}

}  // namespace
}  // namespace meshmq::node
