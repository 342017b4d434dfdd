// Each discarded message has one reason, and EMQ X's counters keep their meaning.

#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

using DiscardsTest = Journal;

TEST_F(DiscardsTest, AnEvictionIsAlsoADroppedDelivery) {
  crash({.queue_messages_max = 2});
  reader("a").vanishes();
  for (const char* payload : {"1", "2", "3"}) comes(payload, 1);
  EXPECT_EQ(h->metrics().discards.of(Discard::queue_full), 1U);
  EXPECT_EQ(h->metrics().discards.total(), 1U);
  EXPECT_EQ(h->metrics().delivery_dropped, 1U);
  EXPECT_EQ(h->metrics().delivery_dropped_queue_full, 1U);
}

TEST_F(DiscardsTest, TheQueueOfAnExpiredSessionIsCountedAlsoWhereItIsPagedOut) {
  reader("a").vanishes();
  for (int i = 0; i < 900; ++i) comes(std::string(500, 'x') + std::to_string(i), 1);
  write();
  h->advance(std::chrono::seconds(101));
  EXPECT_EQ(h->metrics().discards.of(Discard::session_ended), 900U);
  EXPECT_EQ(h->metrics().delivery_dropped, 0U);
}

}  // namespace
}  // namespace meshmq::broker::testing
