// Clock steps and lost members change large tables in slices.

#include <gtest/gtest.h>

#include "cluster/replication/owned_tables.hpp"
#include "cluster/replication/stale_rows.hpp"
#include "cluster/routing/route_table.hpp"
#include "node/retained/delayed.hpp"
#include "node/retained/retained_store.hpp"

namespace meshmq::node {
namespace {

TEST(TableJobs, RetainedMessagesLookAdjustedAsSoonAsTheClockSteps) {
  constexpr std::size_t messages = 4000;
  RetainedStore store;
  const auto put = [&](const std::string& topic, WallMillis at) {
    store.store(mqtt::Message::make({.topic = topic, .payload = "v", .expiry_s = 1, .created_at = at}),
                {static_cast<std::uint64_t>(at), 1});
  };
  for (std::size_t n = 0; n < messages; ++n) put(std::to_string(n), 1);
  std::set<std::string> saved;
  const auto save = [&](std::string_view topic, auto...) { saved.emplace(topic); };
  store.clock_stepped({.by = 10'000}, save);
  put("999", 10'001);
  store.clock_stepped({.by = 20'000}, save);
  EXPECT_LE(saved.size(), messages / 2 + 1);
  EXPECT_EQ(store.find("998")->created_at(), 30'001);
  EXPECT_EQ(store.match("997", 30'500).size(), 1U);
  for (Budget budget(0); !store.continue_clock_step(budget);) budget = Budget(100);
  EXPECT_EQ(saved.size(), messages);
  for (const auto& message : store.match("#", 0)) ASSERT_EQ(message->created_at(), 30'001);
}

TEST(TableJobs, DelayedMessagesKeepTheirDelayThroughOverlappingClockSteps) {
  for (const WallMillis second_step : {-10'000, 5000}) {
    const Config config;
    std::uint64_t writes = 0;
    std::optional<Delayed> delayed;
    const auto write = [&](std::string_view key, std::string_view value, Now) {
      delayed->rows().apply(key, {++writes, 1}, value);
    };
    delayed.emplace(config, write, Logger(), Now());
    for (std::uint64_t id = 1; id <= 20; ++id)
      delayed->add(mqtt::Message::make({.topic = "t", .id = id}), 1000, {});
    delayed->clock_stepped({.by = 10'000});
    Budget budget(5 * Budget::heavy_row);
    EXPECT_FALSE(delayed->continue_clock_step(budget, {}));
    EXPECT_EQ(writes, 30U);
    delayed->tick({}, true, [](auto...) { ADD_FAILURE() << "published early"; }, {{}, 10'000});
    delayed->clock_stepped({.by = second_step});
    while (!delayed->continue_clock_step(budget, {})) budget = Budget(1);
    ASSERT_EQ(delayed->size(), 20U);
    for (const DelayedMessage& one : delayed->list()) EXPECT_EQ(one.due, 11'000 + second_step);
  }
}

TEST(TableJobs, TheGroupsOfOneFilterAreErasedInSlices) {
  cluster::RouteTable routes(1);
  cluster::GroupRows groups(routes, 1);
  const cluster::RowOwner owner{cluster::Slot(1), "b"};
  for (int n = 0; n < 300; ++n)
    groups.apply(owner, true, "$share/" + std::to_string(n) + "/t", cluster::GroupRows::value_of({1, 1}));
  cluster::StaleRows stale(owner, 0);
  stale.add_table(cluster::LogEntry::Table::groups, groups);
  Budget budget(30);
  EXPECT_FALSE(stale.erase(budget));
  EXPECT_GT(routes.find("t").groups.size(), 280U);
  stale.keep(cluster::LogEntry::Table::groups, "$share/200/t");
  while (!stale.erase(budget)) budget = Budget(30);
  EXPECT_EQ(routes.find("t").groups.size(), 1U);
}

}  // namespace
}  // namespace meshmq::node
