#include "topic/filter_shape.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "topic/filter.hpp"

namespace meshmq::topic {
namespace {

/// All texts of up to four of these levels.
std::vector<std::string> all_of(const std::vector<std::string>& levels) {
  std::vector<std::string> texts = levels;
  for (std::size_t i = 0; level_count(texts[i]) < 4; ++i) {
    for (const std::string& level : levels) texts.push_back(texts[i] + '/' + level);
  }
  return texts;
}

TEST(FilterShape, MakesAFilterOfExactlyTheNamesThatItMatches) {
  const std::vector<std::string> names = all_of({"a", "bc", "", "$s"});
  std::array<char, 32> buffer{};
  for (const std::string& filter : all_of({"a", "", "$s", "+", "#"})) {
    if (!is_valid_filter(filter)) continue;
    const auto shape = FilterShape::of(filter);
    ASSERT_EQ(shape.has_value(), has_wildcard(filter)) << filter;
    if (!shape) continue;
    for (const std::string& name : names)
      ASSERT_EQ(shape->filter_for(name, buffer) == filter, matches(filter, name)) << filter << ' ' << name;
  }
}

TEST(FilterShape, DependsOnTheWildcardsAlone) {
  EXPECT_EQ(FilterShape::of("car/+/cmd/#"), FilterShape::of("bus/+//#"));
  for (const char* other : {"car/+/cmd", "car/+/cmd/+", "+/1/cmd/#", "car/+/#"})
    EXPECT_NE(FilterShape::of("car/+/cmd/#"), FilterShape::of(other)) << other;
}

TEST(FilterShape, HasLimits) {
  const std::string deep(FilterShape::levels_max - 1, '/');
  EXPECT_FALSE(FilterShape::of(deep + "/+"));
  std::array<char, 18> buffer{};
  EXPECT_EQ(FilterShape::of(deep + "+/#").value().filter_for(deep + "last", buffer), deep + "+/#");

  const FilterShape shape = FilterShape::of("a/#").value();
  EXPECT_EQ(shape.filter_for(std::string(16, 'a') + "/longer", buffer), std::string(16, 'a') + "/#");
  EXPECT_EQ(shape.filter_for(std::string(17, 'a'), buffer), "");
}

}  // namespace
}  // namespace meshmq::topic
