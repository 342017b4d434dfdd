// The history of connections, and what `doctor` finds among a worker's clients.

#include <gtest/gtest.h>

#include "broker/testing/broker_harness.hpp"

namespace meshmq::broker::testing {
namespace {

ClientProblems problems_of(Harness& h) {
  std::optional<ClientProblems> found;
  h.broker.clients().find_problems(h.now, [&](const ClientProblems& problems) { found = problems; });
  h.run();
  return found.value();
}

std::string endings_of(Harness& h, std::string_view client_id) {
  std::string text;
  for (const EndedConnection& one : h.broker.observation().connections.list(client_id))
    text += one.reason + " ";
  return text;
}

TestClient& connect_expiring(Harness& h, std::string_view client_id, std::uint32_t expiry_s) {
  mqtt::Connect packet{.client_id = client_id};
  packet.session_expiry_s = expiry_s;
  return h.connect(packet);
}

TEST(ConnectionHistory, ListsEachEndOnceAndTheLatestFirst) {
  Harness h;
  h.connect("a").says_goodbye();
  h.connect("a").vanishes();
  h.connect("a");
  h.connect("a");
  h.broker.clients().kick("a", h.now);
  EXPECT_EQ(endings_of(h, "a"), "kicked discarded tcp_closed normal ");
  EXPECT_EQ(endings_of(h, "b"), "");
}

TEST(ConnectionHistory, AReconnectLoopDisplacesOnlyItsOwnRing) {
  Harness h;
  h.connect("quiet").vanishes();
  for (int i = 0; i < 300; ++i) h.connect("loop");
  h.connect("loop").says_goodbye();
  const ConnectionLog& log = h.broker.observation().connections;
  ASSERT_EQ(log.list("loop").size(), ConnectionLog::ring_size);
  EXPECT_EQ(log.list("loop").front().detail, "the client sent DISCONNECT");
  EXPECT_EQ(log.displaced(), 301 - ConnectionLog::ring_size);
  EXPECT_EQ(endings_of(h, "quiet"), "tcp_closed ");
}

TEST(ConnectionHistory, ClientsThatShareARingSeeOnlyTheirOwnRecords) {
  constexpr std::size_t capacity = ConnectionLog::rings * ConnectionLog::ring_size;
  ConnectionLog log;
  Session session;
  for (std::size_t i = 0; i < 2 * capacity; ++i) {
    session.client_id = session.peername = std::to_string(i);
    log.add(session, "normal", {});
    const auto listed = log.list(session.client_id);
    ASSERT_EQ(listed.size(), 1U);
    ASSERT_EQ(listed[0].peer, std::to_string(i));
  }
  EXPECT_GE(log.displaced(), capacity);
}

TEST(FindClientProblems, OnlyRepeatedAndRecentTakeoversAreDuplicates) {
  Harness h;
  for (int i = 0; i < 3; ++i) h.connect("twin");
  EXPECT_EQ(problems_of(h).duplicate_ids.count, 0U);
  for (int i = 0; i < 3; ++i) h.connect("twin");
  EXPECT_EQ(problems_of(h).duplicate_ids.examples, std::vector<std::string>{"twin"});
  EXPECT_EQ(
      h.broker.observation().connections.duplicate_ids(h.now.mono + ConnectionLog::takeover_window).count,
      0U);
}

TEST(FindClientProblems, AShortQueueIsNoProblem) {
  Config config;
  config.inflight_max = 1;
  Harness h(config);
  h.connect("slow").subscribes("t", 1);
  TestClient& publisher = h.connect("publisher");
  for (int i = 0; i < 100; ++i) publisher.publishes("t", "x", 1);
  EXPECT_EQ(problems_of(h).held_by_max_inflight.count, 0U);
  publisher.publishes("t", "x", 1);
  EXPECT_EQ(problems_of(h).held_by_max_inflight.count, 1U);
}

TEST(FindClientProblems, OnlyExpiryWithMessagesCountsUntilItIsRaised) {
  Harness h;
  connect_expiring(h, "empty", 1).vanishes();
  for (const char* id : {"expired", "kicked"}) connect_expiring(h, id, 1).subscribes("t", 1).vanishes();
  h.connect("publisher").publishes("t", "x", 1);
  h.broker.clients().kick("kicked", h.now);
  h.advance(std::chrono::seconds(3));
  EXPECT_EQ(problems_of(h).expired_with_messages.examples, std::vector<std::string>{"expired"});
  connect_expiring(h, "expired", 2);
  EXPECT_EQ(problems_of(h).expired_with_messages.count, 0U);
}

TEST(FindClientProblems, ExpiredSessionsAreBoundedInNumberAndAge) {
  Harness h;
  for (int i = 0; i < 120; ++i) connect_expiring(h, std::to_string(i), 1).subscribes("t", 1).vanishes();
  h.connect("publisher").publishes("t", "x", 1).says_goodbye();
  h.advance(std::chrono::seconds(3));
  EXPECT_EQ(problems_of(h).expired_with_messages.count, ExpiredSessions::records_max);
  EXPECT_EQ(problems_of(h).expired_with_messages.examples.size(), AffectedClients::examples_max);
  h.now.mono += std::chrono::hours(24);
  EXPECT_EQ(problems_of(h).expired_with_messages.count, 0U);
}

}  // namespace
}  // namespace meshmq::broker::testing
