#include "hocon/reader.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace meshmq::hocon {
namespace {

using Cases = std::vector<std::pair<std::string, std::string>>;

/// The document as JSON with single quotes, or the error.
std::string shown(const Result<Value>& value) {
  if (!value) return value.error().message;
  std::string json = to_json(*value);
  for (char& c : json) c = c == '"' ? '\'' : c;
  return json;
}

std::string shown(const std::string& text, const Includer& includer = {}) {
  return shown(read(File{"f", text}, includer));
}

void expect_all(const Cases& cases) {
  for (const auto& [text, expected] : cases) EXPECT_EQ(shown(text), expected) << text;
}

void expect_errors(const Cases& cases) {
  for (const auto& [text, start] : cases) EXPECT_EQ(shown(text).substr(0, start.size()), start);
}

std::string repeated(const std::string& text, std::size_t count) {
  std::string result;
  while (count-- > 0) result += text;
  return result;
}

TEST(HoconTest, BracesCommasAndEqualSignsAreOptional) {
  expect_all(
      {{"", "{}"},
       {R"({"a": [1, true, null, {"b": -1.5e3}]})", "{'a':[1,true,null,{'b':-1.5e3}]}"},
       {"a { b = 1 c = x d: \"y\" e { f = [] } } # c\n// d", "{'a':{'b':1,'c':'x','d':'y','e':{'f':[]}}}"},
       {"a = [1,\n2,\n],\nb =\n 3,", "{'a':[1,2],'b':3}"},
       {"a\n{\n}", "{'a':{}}"},
       {R"(a.b = 1, "a.b" = 2, A."x y".z = 3)", "{'A':{'x y':{'z':3}},'a':{'b':1},'a.b':2}"}});
}

TEST(HoconTest, UnquotedValues) {
  expect_all({{"a = [emqx@10.0.0.1, a-b|c%, 15s, 1MB, 80%, 1m30s]",
               "{'a':['emqx@10.0.0.1','a-b|c%','15s','1MB','80%','1m30s']}"},
              {"a = [007, +1, .5, -0.25, 0]", "{'a':[7,1,0.5,-0.25,0]}"}});
  for (const char* value : {"/etc/x", "127.0.0.1", "1.5s", "200/s", "http://h", "h:1883"})
    EXPECT_NE(shown(std::string("\na = ") + value).find("need double quotes"), std::string::npos) << value;
}

TEST(HoconTest, Strings) {
  const auto text = [](const std::string& written) {
    return read(File{"f", "a = " + written})->items[0].text;
  };
  EXPECT_EQ(text(R"("a\tb\"\\ \d ${x} # y")"), "a\tb\"\\ \\d ${x} # y");
  EXPECT_EQ(text(R"("\u0041\u00e9\u20ac\ud83d\ude00")"), "A\xC3\xA9\xE2\x82\xAC\xF0\x9F\x98\x80");
  EXPECT_EQ(text("\"\"\"\n  a \"b\" \\n\n\"\"\""), "\n  a \"b\" \\n\n");
  EXPECT_EQ(text("\"\"\"~\n    a\n\n      b~\"\"\""), "a\n\n  b");
  EXPECT_EQ(text("\"\"\"~\n    a\n  ~\"\"\""), "a\n");
  EXPECT_EQ(text("foo bar \"!\""), "foobar!");
}

TEST(HoconTest, LaterValuesMergeOrReplace) {
  expect_all({{"a {x = 1}, a {y = 2}, a.x = 3", "{'a':{'x':3,'y':2}}"},
              {"a = [1, 2], a = [3]", "{'a':[3]}"},
              {"a = [{x = 1}, {x = 2}], a.2.y = 5, a.3 = 6, a {}", "{'a':[{'x':1},{'x':2,'y':5},6]}"},
              {"a = [{x = 1} {y = 2}\n{z = 3}]", "{'a':[{'x':1,'y':2},{'z':3}]}"},
              {"a = [1], a.3 = 2", "f:1: cannot set element 3 of a list that has 1"}});
}

TEST(HoconTest, Substitutions) {
  expect_all({{"a = ${b.c} \"s\", b.c = 5", "{'a':'5s','b':{'c':5}}"},
              {"a = 1, a = ${?no}, b = ${?no}, c = [${?no}]", "{'a':1,'c':[]}"},
              {"b {x = 1}, a = ${b}, a.y = 2, c = ${a.y}", "{'a':{'x':1,'y':2},'b':{'x':1},'c':2}"},
              {"a {x = ${a.y}, y = [1] [2]}", "{'a':{'x':[1,2],'y':[1,2]}}"}});
  expect_errors({{"\na = ${HOME}", "f:2: ${HOME} names no key"},
                 {"a = ${b}, b = ${a}", "f:1: values and substitutions form a cycle"},
                 {"a {b = ${a}}", "f:1: values and substitutions form a cycle"}});
}

TEST(HoconTest, LayersAndIncludesKeepTheirOrigins) {
  const std::map<std::string, std::string> files = {{"in", "\n\nb = 2"}, {"loop", "include \"loop\""}};
  const Includer includer = [&](const std::string& name, const std::string&) -> Result<File> {
    if (!files.contains(name)) return fail(Errc::not_found, "no " + name);
    return File{name, files.at(name)};
  };
  const File layers[] = {{"one", "a = \"\"\"\n\"\"\"\nl = [{x = 1}]"},
                         {"two", "l.1.y = 2\no { include \"in\" }\ninclude \"none\""}};
  const auto value = read(layers, includer);
  ASSERT_EQ(shown(value), "{'a':'\\n','l':[{'x':1,'y':2}],'o':{'b':2}}");
  EXPECT_EQ(value->find("l")->items[0].find("x")->origin, "one:3");
  EXPECT_EQ(value->find("l")->items[0].find("y")->origin, "two:1");
  EXPECT_EQ(value->find("o.b")->origin, "in:3");
  EXPECT_EQ(shown("\ninclude required(\"none\")", includer), "f:2: no none");
  EXPECT_TRUE(shown("include \"loop\"", includer).starts_with("loop:1: includes form a loop"));
}

TEST(HoconTest, EncodingsGiveTheSameResultOrAreNamed) {
  const std::string text = "a = \"\"\"~\r\n  x\r\n  y~\"\"\"\r\nb = 1\r\n";
  std::string utf16 = "\xFF\xFE";
  for (const char c : text) utf16 += {c, '\0'};
  for (const std::string& bytes : {text, "\xEF\xBB\xBF" + text, utf16, "# caf\xE9\n" + text})
    EXPECT_EQ(shown(bytes), "{'a':'x\\ny','b':1}");
  expect_errors({{"\na = \"caf\xE9\"", "f:2: this string is not UTF-8"},
                 {"a = \xE2\x80\x9Cx\xE2\x80\x9D", "f:1: strings need straight double quotes"}});
}

TEST(HoconTest, ErrorsNameTheLine) {
  expect_errors({{"\na {\nb = 1\n", "f:2: this { is never closed"},
                 {"a = [\n1", "f:1: this [ is never closed"},
                 {"a = 1\n}", "f:2: expected `key = value`"},
                 {"a = \"x\nb = 1", "f:1: the closing quote is missing"},
                 {"a += 1", "f:1: expected `key = value`"},
                 {"a = x [1]", "f:1: values of different types"}});
}

TEST(HoconTest, Limits) {
  std::string doubling = "k0 = \"" + std::string(1000, 'x') + "\"\n";
  for (int i = 0; i < 20; ++i) doubling += fmt::format("k{0} = ${{k{1}}}${{k{1}}}\n", i + 1, i);
  EXPECT_NE(shown(doubling).find("exceeds the limit of 16 MB"), std::string::npos);
  std::string wide;
  for (std::size_t i = 0; i <= members_max; ++i) wide += fmt::format("k{} = 1,", 100'000 + i);
  expect_errors(
      {{"a = " + repeated("[", 100'000), "f:1: values are nested more than 64 deep"},
       {repeated("a.", 64) + "a = 1", "f:1: values are nested more than 64 deep"},
       {"a = [" + repeated("1,", values_max) + "]", "f:1: the document has more than 200000 values"},
       {wide, "f:1: an object has more than 10000 keys"}});
}

TEST(HoconTest, AVariableIsLiteralUnlessItIsHocon) {
  for (const auto& [text, expected] : Cases{{"[a@h, \"b@h\"]", "['a@h','b@h']"},
                                            {"{x = 1}", "{'x':1}"},
                                            {"\"quoted\"", "'quoted'"},
                                            {"false", "false"},
                                            {"a@h,b@h", "'a@h,b@h'"},
                                            {"127.0.0.1:1883", "'127.0.0.1:1883'"},
                                            {"http://h/x", "'http://h/x'"},
                                            {"12ab", "'12ab'"},
                                            {"${EMQX_ETC_DIR}/f", "'${EMQX_ETC_DIR}/f'"},
                                            {"${username}", "'${username}'"},
                                            {"", "''"}}) {
    EXPECT_EQ(shown(read_variable(text, "v")), expected);
  }
  EXPECT_EQ(read_variable("{x = 1}", "v").find("x")->origin, "v");
}

}  // namespace
}  // namespace meshmq::hocon
