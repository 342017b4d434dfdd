#include "base/csv.hpp"

#include <gtest/gtest.h>

namespace meshmq {
namespace {

TEST(Csv, QuotedCellsKeepSeparatorsBlanksAndLineBreaks) {
  const auto table = read_csv("\nA\tb\r\n\" x\t\"\"\r\ny\"\t z \r\n\t\r\nlast");
  ASSERT_TRUE(table);
  ASSERT_EQ(table->rows.size(), 2U);
  EXPECT_EQ(table->cell(table->rows[0], "a"), " x\t\"\ny");
  EXPECT_EQ(table->cell(table->rows[0], "b"), "z");
  EXPECT_EQ(table->rows[1].line, 6U);
  EXPECT_EQ(table->cell(table->rows[1], "b"), "");
  EXPECT_EQ(table->cell(table->rows[0], "c"), "");
}

TEST(Csv, AmbiguousTextIsRefused) {
  EXPECT_EQ(read_csv("a,A\n").error().message, "line 1: two columns have the same name");
  EXPECT_TRUE(read_csv("a\n\"x\"y").error().message.starts_with("line 2: text after a closing quote"));
}

TEST(Csv, EveryPrefixOfAFileIsReadOrRefusedWithItsLine) {
  const std::string_view whole = "sep=;\na;\"b\"\n\"1\"\"\";2\n";
  for (std::size_t size = 0; size <= whole.size(); ++size) {
    const auto table = read_csv(whole.substr(0, size));
    EXPECT_TRUE(table || table.error().message.starts_with("line ")) << size;
  }
}

}  // namespace
}  // namespace meshmq
