#include "topic/packed_filters.hpp"

#include <gtest/gtest.h>

#include <string>

namespace meshmq::topic {
namespace {

/// Offers so many that the next one of their shape may be taken.
void make_common(PackedFilters& filters, const std::string& tail) {
  for (std::size_t i = 0; i < PackedFilters::common_filters; ++i)
    ASSERT_FALSE(filters.offer(std::to_string(i) + tail, "v"));
}

std::string matched(const PackedFilters& filters, std::string_view name) {
  std::string values;
  filters.match(name, [&](std::string_view value) { values += value; });
  return values;
}

TEST(PackedFilters, TakesAShapeWhileItIsCommon) {
  PackedFilters filters;
  make_common(filters, "/#");
  EXPECT_FALSE(filters.offer("car/+", "x"));
  EXPECT_TRUE(filters.offer("car/#", "c"));
  filters.forget("0/#");
  EXPECT_TRUE(filters.offer("cab/#", "b")) << "one of its shape is here";
  EXPECT_TRUE(filters.update("car/#", ""));
  EXPECT_TRUE(filters.update("cab/#", ""));
  EXPECT_FALSE(filters.update("cab/#", ""));
  EXPECT_FALSE(filters.offer("car/#", "c"));
}

TEST(PackedFilters, MatchesWhateverTheFiltersBeginWith) {
  PackedFilters filters;
  make_common(filters, "/#");
  for (const std::string name : {"cars", "car", "cab", "bus", ""}) {
    ASSERT_TRUE(filters.offer(name + "/#", name + "!"));
    EXPECT_EQ(matched(filters, name + "/door"), name + "!");
    EXPECT_EQ(matched(filters, "cars"), "cars!");
    EXPECT_EQ(matched(filters, "carsharing"), "");
  }
}

TEST(PackedFilters, RefusesLongFiltersAndFurtherShapes) {
  PackedFilters filters;
  const auto tail = [](std::size_t shape) { return std::string(shape + 1, '/') + '#'; };
  for (std::size_t shape = 0; shape <= PackedFilters::shapes_max; ++shape) {
    make_common(filters, tail(shape));
    EXPECT_EQ(filters.offer("car" + tail(shape), "v"), shape < PackedFilters::shapes_max);
  }
  EXPECT_TRUE(filters.update("car" + tail(1), ""));
  EXPECT_TRUE(filters.offer("bus" + tail(PackedFilters::shapes_max), "v"));

  const std::string longest(PackedMap::key_bytes_max - 2, 'a');
  EXPECT_FALSE(filters.offer(longest + "a/#", "x"));
  EXPECT_TRUE(filters.offer(longest + "/#", "l"));
  EXPECT_EQ(matched(filters, longest + "/door"), "l");
}

}  // namespace
}  // namespace meshmq::topic
