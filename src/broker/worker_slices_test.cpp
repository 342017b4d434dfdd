#include <gtest/gtest.h>

#include <set>
#include "base/cursor.hpp"
#include "broker/clients.hpp"
#include "broker/testing/broker_harness.hpp"

namespace meshmq::broker::testing {
namespace {

TEST(WorkerSlices, AListingResumesWhileSessionsAreAdded) {
  Harness h;
  constexpr std::size_t clients = 400;
  constexpr std::size_t each = 50;
  for (std::size_t n = 0; n < clients; ++n) {
    auto& client = h.connect("c" + std::to_string(n));
    for (std::size_t i = 0; i < each; ++i) client.subscribes("t/" + std::to_string(i)).ignores();
  }
  std::set<std::pair<std::string, std::string>> seen;
  int added = 0;
  for (ListingProgress at; !at.complete;) {
    const auto slice = h.broker.clients().subscriptions({}, {}, &at);
    EXPECT_LT(slice.size(), Budget::scan_slice + 10 * each);
    for (const auto& row : slice) EXPECT_TRUE(seen.emplace(row.client_id, row.filter).second);
    for (int i = 0; i < 200; ++i) h.connect("late" + std::to_string(++added));
  }
  EXPECT_EQ(seen.size(), clients * each);

  ListingProgress at;
  std::size_t copied = 0;
  while (!at.complete) copied += h.broker.clients().subscriptions({}, {.rows_max = 10}, &at).size();
  EXPECT_LE(copied, each);
  EXPECT_EQ(copied + at.omitted, clients * each);
  EXPECT_EQ(at.visited, 1 + each);
}

TEST(WorkerSlices, RetainedMessagesArePreparedWhenTheirTurnComes) {
  const auto message = [](std::string_view topic) { return mqtt::Message::make({.topic = topic}); };
  for (const bool compacts : {false, true}) {
    RetainedBacklog backlog;
    int prepared = 0;
    const auto prepare = [&](const mqtt::MessagePtr& stored) {
      ++prepared;
      return stored->topic() == "x" ? std::nullopt : std::optional(Outgoing{stored, {}});
    };
    backlog.push_batch({message("a"), message("x"), message("b"), message("c")}, prepare);
    backlog.outdate("b");
    backlog.push_back({message("b"), {}});
    backlog.push_batch({message("d"), message("x")}, prepare);
    EXPECT_EQ(backlog.next()->message->topic(), "a");
    EXPECT_EQ(prepared, 1);
    if (compacts) backlog.compact();
    std::string sent;
    while (backlog.next() != nullptr) sent += backlog.pop_front().message->topic();
    EXPECT_EQ(sent, "acbd");
    EXPECT_TRUE(backlog.empty());
  }
}

TEST(WorkerSlices, ABatchOfRetainedMessagesHasTheSubscriptionsOptions) {
  Harness h;
  auto& other = h.connect("other");
  auto& reader = h.connect("reader");
  std::string expected = "SUBACK id=1 code=0\n";
  for (int n = 100; n < 300; ++n) {
    const std::string topic = "r/" + std::to_string(n);
    (n % 2 == 0 ? other : reader).sends(mqtt::Publish{.topic = topic, .payload = "v", .retain = true});
    if (n % 2 == 0) expected += "PUBLISH topic='" + topic + "' retain payload='v'\n";
  }
  EXPECT_EQ(reader.subscribes({.filter = "r/#", .no_local = true}).receives(), expected);
}

}  // namespace
}  // namespace meshmq::broker::testing
