#include "rule/attributes/attribute_expression.hpp"
#include "base/seeded_entropy.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace meshmq::rule {
namespace {

/// For a client without a user name and a certificate. An error begins with `!`.
std::string attribute_from(std::string_view text) {
  const Value client = Value::object(
      {{"clientid", "ab-1"}, {"username", ""}, {"user_property", Value::object({{"x-site", "north"}})}});
  const Variables variables{{"EMQXVAR_REGION", "eu"}};
  SeededEntropy random(1);
  const auto value = AttributeExpression::parse(text).and_then([&](const AttributeExpression& expression) {
    return expression.evaluate(client, {.random = &random, .variables = &variables});
  });
  return value ? *value : "!" + value.error().message;
}

void expect_attributes(std::initializer_list<std::pair<std::string_view, std::string_view>> cases) {
  for (const auto& [text, expected] : cases) EXPECT_EQ(attribute_from(text), expected) << text;
}

TEST(AttributeExpression, EmptyDiffersFromUnset) {
  expect_attributes({{"concat(username, 'x')", "x"},
                     {"concat(cn, 'x')", "!a variable is not set"},
                     {"coalesce(concat(cn, 'x'), username, 'guest')", "guest"},
                     {"coalesce([user_property.other, user_property.x-site])", "north"},
                     {"coalesce(split('-b', '-', 'notrim'))", "b"},
                     {"coalesce(nth(3, tokens(clientid, '-')), 'none')", "none"},
                     {"is_empty(cn)", "true"},
                     {"regex_extract(clientid, '(z)')", ""}});
}

TEST(AttributeExpression, ConditionsEvaluateOneBranch) {
  expect_attributes({{"iif(cn, cn, 'no')", "no"},
                     {"iif(clientid, 'yes', nth(0, []))", "yes"},
                     {"iif(not(str_eq(clientid, \"ab-1\")), 1, 2)", "2"},
                     {"iif(num_gte(strlen(clientid), +4), true, false)", "true"}});
}

TEST(AttributeExpression, Functions) {
  expect_attributes({{"hash_to_range(clientid, 10, 1000)", "408"},
                     {"map_to_range('ab', 0, 99999)", "24930"},
                     {"map_to_range(7, 1, 3)", "2"},
                     {"concat([int2hexstr(255), str_comp(10, 9), num_comp(10, 9)])", "FFltgt"},
                     {R"(nth('1', regex_extract(clientid, '(\d+)')))", "1"},
                     {"strlen(rand_str(5))", "5"},
                     {"rand_int(1)", "1"},
                     {"getenv('REGION')", "eu"}});
}

TEST(AttributeExpression, MistakesAreNamed) {
  expect_attributes({{"lower(clientid", "!expected , or ) at the end"},
                     {"lower('a)", "!expected a closing quote at the end"},
                     {"clientid x", "!expected the end before `x`"},
                     {"nht(1)", "!unknown function nht"},
                     {"iif(cn, 1)", "!iif takes 3 arguments"},
                     {"hash_to_range(username, 1, 2)", "!hash_to_range: the first argument is empty"}});
  EXPECT_TRUE(attribute_from("client_id").starts_with("!unknown variable client_id; expected clientid"));
  EXPECT_TRUE(attribute_from(std::string(100'000, '[')).starts_with("!nested more than"));
}

}  // namespace
}  // namespace meshmq::rule
