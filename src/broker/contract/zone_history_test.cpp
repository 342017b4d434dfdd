#include "broker/contract/zone_history.hpp"

#include <gtest/gtest.h>

namespace meshmq::broker {
namespace {

Config with_inflight(std::uint16_t first, std::uint16_t second) {
  Config config;
  config.inflight_max = first;
  config.more_zones.emplace_back().inflight_max = second;
  return config;
}

TEST(ZoneHistory, LeavesEarlierZonesWhereTheyAre) {
  ZoneHistory zones(with_inflight(1, 2));
  const Config* first = &zones.zone(0);
  const Config* second = &zones.zone(1);
  zones.add(with_inflight(10, 20));
  EXPECT_EQ(first->inflight_max, 1);
  EXPECT_EQ(second->inflight_max, 2);
  EXPECT_EQ(zones.zone(0).inflight_max, 10);
  EXPECT_EQ(zones.zone(1).inflight_max, 20);
  for (const Config* zone : {second, &zones.zone(1)}) EXPECT_EQ(zones.index_of(*zone), 1U);
  for (const Config* zone : {first, &zones.zone(0)}) EXPECT_EQ(zones.index_of(*zone), 0U);
}

TEST(ZoneHistory, ForgetsWhatNobodyPointsTo) {
  ZoneHistory zones(with_inflight(1, 2));
  const Config* used = &zones.zone(1);
  zones.add(with_inflight(3, 4));
  zones.add(with_inflight(5, 6));
  zones.keep_only({used, nullptr});
  EXPECT_EQ(zones.size(), 2U);
  EXPECT_EQ(used->inflight_max, 2);
  EXPECT_EQ(zones.zone(0).inflight_max, 5);
  zones.keep_only({});
  EXPECT_EQ(zones.size(), 1U);
  EXPECT_EQ(zones.zone(1).inflight_max, 6);
}

Config with_fleet() {
  return {.queue_messages_max = 5,
          .zone_name = "external",
          .more_zones = {{.queue_messages_max = 50, .zone_name = "fleet"}}};
}

TEST(ZoneHistory, ASavedZoneIsFoundByNameAndNotByNumber) {
  ZoneHistory zones(with_fleet());
  EXPECT_EQ(&zones.resolve({.name = "fleet", .queue_messages_max = 7}, 0), &zones.zone(1));
  EXPECT_EQ(&zones.resolve({.name = "external"}, 1), &zones.zone(0));
}

TEST(ZoneHistory, AnUnknownZoneKeepsItsSavedLimitsAndItsName) {
  ZoneHistory zones(with_fleet());
  const SavedZone saved{"ships", 500, 4096, true, true};
  const Config& substitute = zones.resolve(saved);
  zones.keep_only({&substitute});
  EXPECT_EQ(SavedZone::of(substitute), saved);
  EXPECT_EQ(&zones.resolve(saved), &substitute);
  EXPECT_EQ(zones.index_of(substitute), ZoneHistory::unlisted);
}

TEST(ZoneHistory, ASessionWithoutAZoneNameGetsTheWidestLimits) {
  ZoneHistory zones(with_fleet());
  EXPECT_EQ(&zones.resolve({}, 1), &zones.zone(1));
  for (const std::size_t index : {0U, 9U}) EXPECT_EQ(zones.resolve({}, index).queue_messages_max, 50U);
}

}  // namespace
}  // namespace meshmq::broker
