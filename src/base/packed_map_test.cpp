#include "base/packed_map.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "base/random.hpp"

namespace meshmq {
namespace {

using PlainMap = std::map<std::string, std::string>;

void expect_rows(const PackedMap& map, PlainMap model) {
  for (const auto& [key, value] : model) ASSERT_EQ(map.find(key), value) << key;
  std::erase_if(model, [](const auto& row) { return row.second.empty(); });
  ASSERT_EQ(map.size(), model.size());
  map.for_each([&](std::string_view key, std::string_view value) {
    EXPECT_EQ(model[std::string(key)], value);
    model.erase(std::string(key));
  });
  EXPECT_TRUE(model.empty());
}

TEST(PackedMap, TwinsGrowAndShrinkApartAndHoldEqualRowsOnce) {
  Random random(1);
  PackedMap maps[2];
  maps[0].share_with(maps[1]);
  maps[1].share_with(maps[0]);
  PlainMap model;
  for (int round = 0; round < 90; ++round) {
    PackedMap& ahead = maps[round % 2];
    PackedMap& behind = maps[1 - round % 2];
    const bool erases = round / 30 == 1;
    PlainMap changes;
    for (int i = 0; i < 100; ++i)
      changes[std::to_string(random.next() % 400)] = std::string(erases ? 0 : random.next() % 9, 'v');
    for (const auto& [key, value] : changes) ahead.set(key, value);
    expect_rows(behind, model);
    for (const auto& [key, value] : changes) behind.set(key, model[key] = value);
    expect_rows(ahead, model);
    for (const auto& [key, value] : model) ASSERT_TRUE(ahead.find(key).data() == behind.find(key).data());
  }
}

TEST(PackedMap, TakesTheLongestRowAndAKeyThatLiesInItself) {
  PackedMap map;
  const std::string key(PackedMap::key_bytes_max, 'k');
  const std::string value(PackedMap::value_bytes_max, 'v');
  map.set(key, value);
  map.set("a", "a");
  map.set(map.find("a"), "b");
  expect_rows(map, {{key, value}, {"a", "b"}});
}

}  // namespace
}  // namespace meshmq
