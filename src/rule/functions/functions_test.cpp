#include <gtest/gtest.h>
#include <zlib.h>

#include <fstream>
#include <set>
#include <string>

#include "rule/functions/library.hpp"
#include "rule/testing/sql_runner.hpp"

namespace meshmq::rule {
namespace {

class RuleFunctions : public ::testing::Test, protected testing::SqlRunner {};

/// The manual's rows end in "| `example` | `result` |".
TEST_F(RuleFunctions, EveryFunctionHasATrueExampleInTheManual) {
  const Variables variables{{"EMQXVAR_SITE", "north"}};
  environment.variables = &variables;
  std::ifstream manual(MESHMQ_SOURCE_DIR "/docs/integrate/sql-functions.md");
  std::string examples;
  for (std::string row; std::getline(manual, row);) {
    if (!row.starts_with("| `") || !row.ends_with("` |")) continue;
    const std::size_t result = row.rfind("` | `");
    const std::size_t example = row.rfind("| `", result) + 3;
    const std::string expression = row.substr(example, result - example);
    examples.append(" ").append(expression);
    for (const Dialect each : {Dialect::v4, Dialect::v5}) {
      dialect = each;
      EXPECT_EQ(value(expression, R"({"a":{"b":2},"n":null})"),
                row.substr(result + 5, row.size() - result - 8))
          << expression;
    }
  }
  functions::for_each_function([&](const Function& function) {
    const auto called_after = [&](const char* before) {
      return examples.find(std::string(before).append(function.name) + '(') != std::string::npos;
    };
    EXPECT_TRUE(called_after(" ") || called_after("(") || called_after("[")) << function.name;
  });
}

TEST_F(RuleFunctions, Variants) {
  const std::pair<const char*, const char*> cases[] = {
      {"[round(2.5), int(-1.5), int(true), int('07'), bool(0), float('1.5e3')]", "[3,-2,1,7,false,1500.0]"},
      {"[str(1.0), str(-0.25), str([1]), str(null()), float2str(0.999, 2)]",
       R"(["1.0","-0.25","[1]","undefined","1.0"])"},
      {"[bitsr(-8, 100), bitsl(8, -2), bitsl(0, 99)]", "[-1,2,0]"},
      {"[subbits('abc', 8), subbits('abc', 25, 8), subbits('abc', 17, 99)]", R"([97,"undefined",99])"},
      {"subbits(hexstr2bin('FEFF'), 1, 16, 'integer', 'signed', 'little')", "-2"},
      {"subbits(hexstr2bin('FFFFFFFFFFFFFFFF'), 64)", "18446744073709551615"},
      {"[subbits(hexstr2bin('41AC0000'), 1, 32, 'float'), subbits(hexstr2bin('C100'), 1, 16, 'float')]",
       "[21.5,-2.5]"},
      {"subbits(hexstr2bin('0410'), 5, 8, 'bits')", R"("A")"},
      {"[split('a//b/', '/', 'notrim'), split('a/b/c', '/', 'trailing'), split('a', '')]",
       R"([["a","","b",""],["a/b","c"],["a"]])"},
      {"[replace('a,b,c', ',', '-', 'leading'), find('abab!', 'ab', 'trailing'), find('a', 'x')]",
       R"(["a-b,c","ab!",""])"},
      {"[tokens(unescape('a\\r\\nb c'), ' ', 'nocrlf'), pad('a', 4, 'both'), rtrim('a..', '.')]",
       R"([["a","b","c"]," a  ","a"])"},
      {"[lower('ÄΣЯŽ'), upper('straße'), reverse('äb'), substr('äöü', 1, 1), substr('a', 5)]",
       R"(["äσяž","STRASSE","bä","ö",""])"},
      {"regex_replace('a1', '([a-z])([0-9])', '\\2\\g{1}\\&')", R"("1a&")"},
      {"[regex_replace('ab', 'x*', '-'), regex_replace('aa', '^a', ''), regex_replace('', '^', 'x')]",
       R"(["-a-b-","a","x"])"},
      {"[regex_match('t/a', topic), regex_extract('a', '(b)'), regex_extract('a', '(a)(b)?')]",
       R"([true,[],["a"]])"},
      {"sprintf('~.2f ~4..0B ~-3s| ~.16b ~p ~c~~ ~e', 0.125, 42, 'a', 255, 'x', 65, 1500.0)",
       R"("0.13 0042 a  | ff <<\"x\">> A~ 1.50000e+3")"},
      {"[bin2hexstr(hexstr2bin('ABC')), bin2hexstr(term_encode(1))]", R"(["0ABC","836101"])"},
      {"unix_ts_to_rfc3339(-1, 'millisecond')", R"("1969-12-31T23:59:59.999+00:00")"},
      {"rfc3339_to_unix_ts('2023-11-15T00:13:20.5+02:00', 'millisecond')", "1700000000500"},
      {"format_date('millisecond', -5400, '%Y%m%d %S.%6N %z %::z %q')",
       R"("20231114 20.123000 -0130 -01:30:00 %q")"},
      {"date_to_unix_ts('second', '+08:00', '%Y-%m-%d %H:%M:%S', '2023-11-15 06:13:20')", "1700000000"},
      {"[getenv('PATH'), map_get('x', map_new(), 5), kv_store_get('x', 6), coalesce([null(), 7])]",
       R"(["",5,6,7])"},
  };
  for (const auto& [expression, expected] : cases) EXPECT_EQ(value(expression), expected) << expression;
}

TEST_F(RuleFunctions, WrongArgumentsFail) {
  for (const char* expression : {"abs(1.5)",
                                 "sqrt(-1)",
                                 "log(0)",
                                 "mod(1, 0)",
                                 "round(1e30)",
                                 "bitsl(1, 63)",
                                 "bool('yes')",
                                 "int('1x')",
                                 "map('[1]')",
                                 "nth(3, [1])",
                                 "first([])",
                                 "last([])",
                                 "length('a')",
                                 "substr('a', -1)",
                                 "split('a', 'b', 'c')",
                                 "ascii('')",
                                 "json_decode('{')",
                                 "base64_decode('*')",
                                 "hexstr2bin('x')",
                                 "gunzip('a')",
                                 "unzip('')",
                                 "term_decode('a')",
                                 "sprintf('~s')",
                                 "sprintf('~f', 'a')",
                                 "hash('x', 'a')",
                                 "regex_match('a', '(' + '')",
                                 "now_timestamp('day')",
                                 "rfc3339_to_unix_ts('2023-02-30T00:00:00Z')",
                                 "unix_ts_to_rfc3339(1700000000000000)",
                                 "timezone_to_second('CET')",
                                 "topic(3)",
                                 "unescape('\\q')",
                                 "str_utf8(hexstr2bin('FF'))"}) {
    EXPECT_TRUE(value(expression).starts_with("error: ")) << expression << ": " << value(expression);
  }
}

TEST_F(RuleFunctions, DecompressionIsBounded) {
  const std::string zeros(limits::decompressed_bytes + 1, '\0');
  std::string packed(1 << 20, '\0');
  uLongf size = packed.size();
  ASSERT_EQ(compress2(reinterpret_cast<Bytef*>(packed.data()), &size,
                      reinterpret_cast<const Bytef*>(zeros.data()), zeros.size(), 1),
            Z_OK);
  EXPECT_TRUE(
      value("zip_uncompress(payload)", packed.substr(0, size)).ends_with("exceeds the limit of 16 MiB"));
}

TEST_F(RuleFunctions, StoresOutliveTheMessage) {
  value("[kv_store_put('k', payload.a), proc_dict_put('k', payload.a)]", R"({"a":["first"]})");
  EXPECT_EQ(value("[kv_store_get('k'), proc_dict_get('k')]"), R"([["first"],["first"]])");
  event.client.connected_at = 5;
  EXPECT_EQ(value("[kv_store_get('k'), proc_dict_get('k')]"), R"([["first"],"undefined"])");
  const std::string large(1 << 20, 'x');
  for (int i = 0; i < 40; ++i)
    EXPECT_EQ(value("proc_dict_put(" + std::to_string(i) + ", payload)", large), R"("undefined")");
  EXPECT_EQ(value("[is_null(proc_dict_get(0)), is_null(proc_dict_get(25))]"), "[true,false]");
}

TEST_F(RuleFunctions, UuidsDiffer) {
  std::set<std::string> seen;
  for (int i = 0; i < 20; ++i) seen.insert(value("uuid_v4()"));
  EXPECT_EQ(seen.size(), 20U);
  EXPECT_EQ(
      value(
          "regex_match(uuid_v4(), '^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$')"),
      "true");
}

}  // namespace
}  // namespace meshmq::rule
