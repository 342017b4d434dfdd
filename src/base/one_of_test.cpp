#include "base/one_of.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

namespace meshmq {
namespace {

TEST(OneOf, CopiesMovesAndDestroysItsValue) {
  using Any = OneOf<int, std::string, std::shared_ptr<int>>;
  const auto counted = std::make_shared<int>();
  std::vector<Any> values{Any(), std::string("text"), counted};
  values.resize(100, values.back());
  EXPECT_EQ(counted.use_count(), 99);
  values[2] = values[1];
  values.resize(3);
  EXPECT_EQ(counted.use_count(), 1);
  EXPECT_EQ(get<int>(values[0]), 0);
  EXPECT_EQ(get<std::string>(values[1]) + get<std::string>(values[2]), "texttext");
  EXPECT_EQ(get_if<int>(&values[1]), nullptr);
}

TEST(OneOf, VisitsAMoveOnlyValue) {
  OneOf<std::unique_ptr<char>, std::unique_ptr<int>> one = std::make_unique<int>(300);
  one.visit([](auto& pointer) { ++*pointer; });
  const auto moved = std::move(one);
  EXPECT_EQ(moved.visit([](const auto& pointer) { return *pointer + 1; }), 302);
}

}  // namespace
}  // namespace meshmq
