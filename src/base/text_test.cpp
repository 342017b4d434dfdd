#include "base/text.hpp"

#include <gtest/gtest.h>

#include <string>

namespace meshmq {
namespace {

using namespace std::string_literals;

std::string utf16(const std::u16string& text, bool little) {
  std::string bytes;
  for (const char16_t unit : text) {
    const char low = static_cast<char>(unit & 0xFF);
    const char high = static_cast<char>(unit >> 8);
    bytes += little ? low : high;
    bytes += little ? high : low;
  }
  return bytes;
}

TEST(Text, IsTheSameHoweverItWasSaved) {
  const std::string text = "a = \"kü\U0001F600\"\nb\n";
  const std::u16string wide = u"a = \"kü\U0001F600\"\nb\n";
  EXPECT_EQ(plain_text(text), text);
  EXPECT_EQ(plain_text("\xEF\xBB\xBF" + text), text);
  EXPECT_EQ(plain_text("a = \"kü\U0001F600\"\r\nb\r\n"), text);
  EXPECT_EQ(plain_text("a = \"kü\U0001F600\"\rb\r"), text);
  for (const bool little : {true, false}) {
    EXPECT_EQ(plain_text(utf16(wide, little)), text);
    EXPECT_EQ(plain_text(utf16(u"\uFEFF" + wide, little)), text);
  }
  EXPECT_EQ(plain_text(""), "");
  EXPECT_EQ(plain_text("x"), "x");
  EXPECT_EQ(plain_text(utf16(u"\uFEFFa\xD800z", true)), "a\uFFFDz") << "half of a pair";
}

TEST(Text, ThatIsNotUtf8IsNamedByItsLine) {
  EXPECT_EQ(*checked_text("a = kü\r\n", "x.conf", '#'), "a = kü\n");
  const auto latin = checked_text("# gr\xFC\xDF\na = 1 # \xFC\nb = k\xFC\n", "x.conf", '#');
  ASSERT_FALSE(latin);
  EXPECT_EQ(latin.error().message, "x.conf:3: byte 6 is 0xfc, which is not UTF-8: save the file as UTF-8");
  EXPECT_FALSE(checked_text("{\"a\": \"# \xFC\"}", "x.json", 0)) << "there are no comments";
  EXPECT_FALSE(checked_text("ab\0c"s, "x", '#'));
}

TEST(Text, HasNothingThatNobodySees) {
  EXPECT_EQ(*checked_text("\u200Ba\u00A0=\u202F1\u00A0\n\uFEFFb\n\x1A", "x.conf", '#'), "a = 1 \nb\n");
  EXPECT_EQ(*checked_text("{\"a\": \"1\u00A02\"}", "x.json", 0), "{\"a\": \"1\u00A02\"}");
  const auto sheet = checked_text("\n\"{allow, {user, \"\"a\"\"}, pubsub}.\"\n", "x.conf", '%');
  ASSERT_FALSE(sheet);
  EXPECT_EQ(sheet.error().message,
            "x.conf: the lines are quoted, as in a spreadsheet export: save it as plain text");
  EXPECT_FALSE(checked_text("{\\rtf1\\ansi\na = 1\\\n}", "x.conf", '#'));
}

TEST(Text, OfAListHasCommas) {
  EXPECT_EQ(split_list(" a, b c ,,\td ,"), (std::vector<std::string>{"a", "b c", "d"}));
  EXPECT_TRUE(split_list(" ").empty());
}

TEST(Text, FindsWhatIsNoCharacter) {
  EXPECT_EQ(find_no_utf8("aé€\U0010FFFF"), std::string::npos);
  for (const std::string bad : {"\x80", "\xC1\x81", "\xC3", "\xE0\x9F\x80", "\xED\xA0\x80", "\xE2\x82",
                                "\xF0\x8F\x80\x80", "\xF4\x90\x80\x80", "\xF5\x80\x80\x80"})
    EXPECT_EQ(find_no_utf8("ab" + bad), 2U);
}

}  // namespace
}  // namespace meshmq
