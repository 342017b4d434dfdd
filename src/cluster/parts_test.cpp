#include <gtest/gtest.h>

#include "cluster/contract/routine_frame.hpp"
#include "cluster/contract/wire.hpp"
#include "cluster/routing/route_table.hpp"
#include "cluster/routing/slot_set_pool.hpp"

namespace meshmq::cluster {
namespace {

TEST(OriginLog, KeepsItsNewestEntriesAsTheyWere) {
  const auto entry = [](std::uint64_t n) {
    return LogEntry{LogEntry::Table::clients, n % 2 == 0, std::to_string(n), std::string(n % 7, 'v')};
  };
  OriginLog log(10);
  for (std::uint64_t n = 1; n <= 100; ++n) {
    ASSERT_EQ(log.append(entry(n)), n);
    if (n <= 10) continue;
    EXPECT_FALSE(log.holds_after(n - 11));
    for (std::uint64_t kept = n - 9; kept <= n; ++kept) ASSERT_TRUE(log.at(kept) == entry(kept)) << kept;
  }
}

TEST(OriginLog, KeepsItsNumbersWhenOldEntriesAreDropped) {
  OriginLog log(100);
  for (int n = 1; n <= 50; ++n) log.append({.key = std::to_string(n), .value = {}});
  for (const std::uint64_t seq : {3U, 45U}) {
    log.drop_through(seq);
    log.drop_through(seq - 2);
    EXPECT_FALSE(log.holds_after(seq - 1));
    EXPECT_EQ(log.at(seq + 1).key, std::to_string(seq + 1));
  }
  log.drop_through(50);
  EXPECT_TRUE(log.holds_after(50));
  EXPECT_EQ(log.append({}), 51U);
}

TEST(RoutineFrame, DigestsAreRoutineAndChangesAreNot) {
  EXPECT_TRUE(wire::is_routine(wire::encode(wire::Digest{})));
  EXPECT_TRUE(wire::is_routine(wire::encode(wire::SharedDigest{})));
  EXPECT_FALSE(wire::is_routine(wire::encode(wire::Append{})));
  EXPECT_FALSE(wire::is_routine({}));
}

TEST(RouteTable, ExactTopicsOfAnyLengthComeAndGo) {
  RouteTable table;
  table.set_live(Slot(1), true);
  for (const std::size_t length : {1U, 255U, 256U, 65535U}) {
    const std::string topic(length, 't');
    EXPECT_TRUE(table.add(topic, Slot(1)));
    RouteMatch out;
    table.match(topic, out);
    EXPECT_TRUE(out.slots.contains(Slot(1))) << length;
    EXPECT_TRUE(table.remove(topic, Slot(1)));
    EXPECT_EQ(table.size(), 0U);
  }
}

TEST(SlotSet, HoldsSlotsOnBothSidesOfItsFirstWord) {
  const auto set_of = [](std::initializer_list<std::uint32_t> values) {
    SlotSet set;
    for (const std::uint32_t value : values) set.insert(Slot(value));
    return set;
  };
  SlotSet set = set_of({0, 64});
  set.unite(set_of({63, 200}));
  std::vector<std::uint32_t> visited;
  set.for_each([&](Slot slot) { visited.push_back(slot.value); });
  EXPECT_EQ(visited, (std::vector<std::uint32_t>{0, 63, 64, 200}));
  set.intersect(set_of({63, 64}));
  EXPECT_TRUE(set == set_of({63, 64}));
  set.erase(Slot(63));
  set.erase(Slot(1000));
  EXPECT_TRUE(set.contains(Slot(64)) && !set.contains(Slot(0)) && !set.empty());
  set.erase(Slot(64));
  EXPECT_TRUE(set.empty() && set == SlotSet());
}

TEST(SlotSetPool, EqualSetsAreStoredOnceAndFreed) {
  SlotSetPool pool;
  SlotSetId a = pool.with(0, Slot(3));
  a = pool.with(a, Slot(200));
  SlotSetId b = pool.with(0, Slot(200));
  b = pool.with(b, Slot(3));
  EXPECT_EQ(a, b);
  EXPECT_EQ(pool.size(), 2U);
  a = pool.without(a, Slot(3));
  EXPECT_NE(a, b);
  a = pool.without(a, Slot(200));
  EXPECT_EQ(a, 0U);
  b = pool.without(pool.without(b, Slot(200)), Slot(3));
  EXPECT_EQ(b, 0U);
  EXPECT_EQ(pool.size(), 1U);
}

TEST(RouteTable, OnlyLiveDestinationsMatch) {
  RouteTable table;
  EXPECT_TRUE(table.add("t/+/x", Slot(0)));
  EXPECT_TRUE(table.add("t/+/x", Slot(70)));
  EXPECT_FALSE(table.add("t/+/x", Slot(70)));
  EXPECT_TRUE(table.add("t/a/x", Slot(5)));
  for (const std::uint32_t slot : {0U, 70U}) table.set_live(Slot(slot), true);
  RouteMatch out;
  table.match("t/a/x", out);
  EXPECT_TRUE(out.slots.contains(Slot(0)));
  EXPECT_TRUE(out.slots.contains(Slot(70)));
  EXPECT_FALSE(out.slots.contains(Slot(5))) << "never said to be live";
  table.set_live(Slot(70), false);
  out.clear();
  table.match("t/a/x", out);
  EXPECT_FALSE(out.slots.contains(Slot(70)));
  EXPECT_TRUE(out.away.contains(Slot(70)));
  EXPECT_FALSE(out.away.contains(Slot(5))) << "never was live";
  EXPECT_FALSE(out.away.contains(Slot(0)));
  table.set_live(Slot(70), true);
  out.clear();
  table.match("t/a/x", out);
  EXPECT_TRUE(out.slots.contains(Slot(70)));
  EXPECT_TRUE(out.away.empty());
  EXPECT_TRUE(table.remove("t/+/x", Slot(70)));
  EXPECT_FALSE(table.remove("t/+/x", Slot(70)));
  EXPECT_TRUE(table.remove("t/+/x", Slot(0)));
  EXPECT_EQ(table.size(), 1U);
}

TEST(RouteTable, GroupsAreFoundTogetherWithRoutes) {
  RouteTable table;
  for (const std::uint32_t slot : {0U, 5U, 6U}) table.set_live(Slot(slot), true);
  table.add("t/+", Slot(0));
  EXPECT_TRUE(table.set_group("$share/g/t/+", {Slot(6), {1, 1}, 1}));
  EXPECT_TRUE(table.set_group("$share/g/t/+", {Slot(5), {1, 2}, 3}));
  EXPECT_TRUE(table.set_group("$share/g/t/+", {Slot(7), {9, 9}, 2}));
  EXPECT_TRUE(table.set_group("$share/h/t/a", {Slot(0), {0, 1}, 0}));
  EXPECT_FALSE(table.set_group("$share/h/t/a", {Slot(0), {0, 1}, 0}));
  EXPECT_FALSE(table.set_group("no group", {Slot(0), {1, 1}, 0}));
  RouteMatch out;
  table.match("t/a", out);
  EXPECT_TRUE(out.slots.contains(Slot(0)));
  EXPECT_FALSE(out.slots.contains(Slot(5))) << "a group is no route";
  ASSERT_EQ(out.group_count(), 2U);
  for (std::size_t i = 0; i < 2; ++i) {
    const auto group = out.group(i);
    if (group.name == "$share/h/t/a") continue;
    ASSERT_EQ(group.slots.size(), 2U) << "slot 7 is not live";
    EXPECT_EQ(group.slots[0].slot, Slot(6)) << "by rank, so that all nodes count alike";
    EXPECT_EQ(group.slots[1].weight, (topic::GroupWeight{1, 2}));
  }
  EXPECT_EQ(table.group_weight("$share/g/t/+", Slot(7)), (topic::GroupWeight{9, 9}));
  out.clear();
  EXPECT_FALSE(table.match_group("$share/x/t/+", out));
  EXPECT_TRUE(table.match_group("$share/g/t/+", out));
  EXPECT_EQ(out.group_count(), 1U);
  for (const std::uint32_t slot : {5U, 6U})
    EXPECT_TRUE(table.set_group("$share/g/t/+", {.slot = Slot(slot)}));
  out.clear();
  EXPECT_TRUE(table.match_group("$share/g/t/+", out)) << "slot 7 has members, though it is not live";
  EXPECT_FALSE(out.has_groups());
  EXPECT_TRUE(table.set_group("$share/g/t/+", {.slot = Slot(7)}));
  EXPECT_TRUE(table.set_group("$share/h/t/a", {.slot = Slot(0)}));
  EXPECT_TRUE(table.remove("t/+", Slot(0)));
  EXPECT_EQ(table.size(), 0U);
}

TEST(ControlWire, EveryPrefixOfAFrameIsRefused) {
  const wire::Frame frames[] = {
      wire::Hello{.incarnation = 5,
                  .cluster = ClusterId(9),
                  .records = {{"a@h", {MemberStatus::member, 2, {3, "b@h"}}}}},
      wire::JoinAccept{ClusterId(1), {{"a@h", {MemberStatus::cleaned, 1, {3, "b@h"}}}}, {"a@h", "b@h"}},
      wire::Append{
          1, 2, {{LogEntry::Table::routes, true, "t/#", ""}, {LogEntry::Table::shared, false, "x", "v"}}},
      wire::SnapshotPart{1, 2, true, false, {{LogEntry::Table::routes, true, "t/#", ""}}},
      wire::Digest{1, 2, {{LogEntry::Table::routes, {3, 4}}}},
  };
  for (const wire::Frame& frame : frames) {
    const std::string bytes = wire::encode(frame);
    const auto back = wire::decode(bytes);
    ASSERT_TRUE(back.has_value());
    EXPECT_EQ(wire::encode(*back), bytes);
    EXPECT_TRUE(wire::decode(bytes + "what a later version adds").has_value());
    for (std::size_t n = 0; n < bytes.size(); ++n) {
      EXPECT_FALSE(wire::decode(std::string_view(bytes).substr(0, n)).has_value()) << n;
    }
  }
}

TEST(ControlWire, OnlyTheVersionsOfAForeignHelloAreRead) {
  const auto hello = wire::decode(std::string("\0\xff\xf0\xff\xff and whatever", 18));
  ASSERT_TRUE(hello.has_value());
  ASSERT_TRUE(holds_alternative<wire::Hello>(*hello));
  EXPECT_FALSE(get<wire::Hello>(*hello).is_understood());
  EXPECT_EQ(get<wire::Hello>(*hello).version_min, 0xfff0);
}

TEST(ControlWire, GoldenBytesOfVersionOne) {
  EXPECT_EQ(wire::encode(wire::Ack{1, 2}), std::string("\x0a\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x02", 17));
  EXPECT_EQ(wire::encode(wire::Append{1, 2, {{LogEntry::Table::routes, true, "t/#", ""}}}),
            std::string("\x07\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x02\x01\x81\x03t/#\0", 24));
}

}  // namespace
}  // namespace meshmq::cluster
