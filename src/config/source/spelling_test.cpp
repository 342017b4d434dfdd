#include "config/source/spelling.hpp"

#include <gtest/gtest.h>

#include "config/schema/schema.hpp"
#include "config/source/source.hpp"

namespace meshmq::config {
namespace {

TEST(Spelling, EveryFlagTakesTrueAndFalse) {
  for (const Key& row : keys()) {
    if (row.type != Type::flag) continue;
    const std::string key =
        row.key.find('*') == row.key.npos ? std::string(row.key) : instance_of(row.key, "x");
    EXPECT_EQ(canonical_spelling(key, "true"), "on") << key;
    EXPECT_EQ(canonical_spelling(key, "false"), "off") << key;
  }
}

TEST(Spelling, OtherValuesStayAsWritten) {
  EXPECT_EQ(canonical_spelling("allow_anonymous", "false"), "false");
  EXPECT_EQ(canonical_spelling("auth.user.1.password", "true"), "true");
  EXPECT_EQ(canonical_spelling("node.workers", "true"), "true");
  EXPECT_EQ(canonical_spelling("no.such.key", "true"), "true");
  EXPECT_EQ(canonical_spelling("node.epmd", "yes"), "yes");
}

TEST(Spelling, AppliesToFilesVariablesAndArguments) {
  const std::vector<std::pair<std::string, std::string>> variables{{"MESHMQ_NODE__EPMD", "false"}};
  const std::vector<std::string> arguments{"node.epmd=false"};
  for (const Source& source :
       {parse_file("node.epmd = false", "f"), read_environment(variables), read_arguments(arguments)}) {
    ASSERT_FALSE(source.settings.empty());
    EXPECT_EQ(source.settings.back().value, "off");
  }
}

}  // namespace
}  // namespace meshmq::config
