#include "node/sessions/moves/export_queue.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class ExportTurns : public ::testing::Test {
 protected:
  std::string admitted() {
    std::string clients;
    while (const auto turn = queue.next(now)) clients += turn->client_id;
    EXPECT_TRUE(queue.is_balanced());
    return clients;
  }

  ExportQueue queue{1000};
  Now now;
};

TEST_F(ExportTurns, WaitingClientsAndSmallSessionsGoFirst) {
  queue.wait("o", "n", false, 10);
  queue.wait("l", "n", true, 5000);
  queue.wait("s", "n", true, 10);
  EXPECT_EQ(admitted(), "sl");
  queue.confirmed("l", now);
  EXPECT_EQ(admitted(), "o");
}

TEST_F(ExportTurns, TheBudgetFollowsTheConfirmations) {
  const auto page = [this] {
    queue.wait("a", "n", true, 100'000);
    const std::size_t bytes = queue.next(now).value().bytes;
    queue.confirmed("a", now);
    return bytes;
  };
  for (const std::size_t bytes : {1000U, 1000U, 2000U, 4000U}) EXPECT_EQ(page(), bytes);
  now.mono += cluster::ByteBudget::window;
  EXPECT_EQ(page(), 1000U);
}

TEST_F(ExportTurns, ANodeThatConfirmsNothingDelaysOnlyItsOwnMovesAndNotForever) {
  queue.wait("a", "hung", true, 5000);
  queue.wait("b", "hung", true, 5000);
  queue.wait("c", "n", true, 5000);
  EXPECT_EQ(admitted(), "ac");
  now.mono += ExportQueue::confirmation_wait;
  queue.tick(now);
  EXPECT_EQ(admitted(), "b");
}

}  // namespace
}  // namespace meshmq::node
