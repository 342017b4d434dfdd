#include "base/short_text.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace meshmq {
namespace {

TEST(ShortText, KeepsTextsOnBothSidesOfItsOwnRoom) {
  ShortText kept;
  for (const std::size_t size : {15U, 16U, 70'000U, 0U, 256U, 1U}) {
    const std::string text(size, 'x');
    ShortText first(text);
    kept = first;
    EXPECT_EQ(ShortText(std::move(first)).str(), text);
    kept = kept.view();
    EXPECT_EQ(fmt::format("{}", kept), text);
    EXPECT_EQ(kept.empty(), size == 0);
  }
}

TEST(ShortText, IsFoundAmongStrings) {
  const std::string long_name(20, 'm');
  const std::set<std::string, std::less<>> names{"a", long_name, "z"};
  EXPECT_TRUE(names.contains(ShortText(long_name)));
  EXPECT_TRUE(names.contains(ShortText("z")));
  EXPECT_FALSE(names.contains(ShortText("m")));
}

}  // namespace
}  // namespace meshmq
