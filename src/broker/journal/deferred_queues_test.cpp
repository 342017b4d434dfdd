// Which sessions of a replica wait for its second pass.

#include <gtest/gtest.h>

#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class DeferredQueues : public Journal {
 protected:
  DeferredQueues() {
    for (const char* id : {"a", "b", "c", "d"}) reader(id).subscribes(id, 1).vanishes();
  }
  void queue(std::string_view topic, std::size_t bytes) {
    h->delivers({.topic = topic,
                 .payload = std::string(bytes, 'x'),
                 .qos = mqtt::QoS::at_least_once,
                 .created_at = h->now.wall,
                 .id = bytes});
  }
  /// The client ids of the sessions that remain, each followed by the length of its queue.
  std::string remaining(std::size_t bytes, std::string_view awaited) {
    write();
    JournalReplay replay = JournalReplay::of_replica(0);
    for (const auto& [key, value] : disk) EXPECT_TRUE(replay.load(key, value));
    replay.defer_long_queues(bytes, [&](std::string_view id) { return id == awaited; });
    std::string result;
    const Replayed replayed = replay.finish(h->now);
    for (const ReplayedSession& one : replayed.sessions) {
      if (one.deferred) continue;
      result += one.session->client_id.str();
      result += std::to_string(one.session->queue ? one.session->queue->size() : 0);
    }
    return result;
  }
};

TEST_F(DeferredQueues, TheLongestGoFirstUnlessTheirClientsWait) {
  queue("a", 3000);
  queue("b", 4000);
  queue("c", 9000);
  EXPECT_EQ(remaining(5000, ""), "a1d0");
  EXPECT_EQ(remaining(5000, "b"), "b1d0");
  EXPECT_EQ(remaining(5000, "c"), "a1d0") << "it would not fit alone";
}

TEST_F(DeferredQueues, ASharedMessageCountsOnce) {
  queue("t", 4000);
  EXPECT_EQ(remaining(5000, ""), "a1b1c1d1");
}

}  // namespace
}  // namespace meshmq::broker::testing
