#include "ctl/help.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "admin/commands/command_table.hpp"

namespace meshmq::ctl {
namespace {

TEST(Overview, FitsOneScreen) {
  EXPECT_LT(std::ranges::count(overview(), '\n'), 24);
  std::istringstream text(overview());
  for (std::string line; std::getline(text, line);) EXPECT_LE(line.size(), 80U) << line;
}

TEST(Overview, NamesEveryCommand) {
  std::string text = overview();
  text.resize(text.find("--table"));
  std::ranges::replace(text, '\n', ' ');
  for (const admin::CommandUsage& command : admin::all_commands())
    EXPECT_NE(text.find(fmt::format(" {} ", command.name)), std::string::npos) << command.name;
}

TEST(Suggestion, CorrectsCommandAndSubcommandWithoutRepeatingArguments) {
  const std::pair<std::vector<std::string>, std::string> cases[] = {
      {{"client", "list"}, "clients list"},
      {{"clutser", "stauts"}, "cluster status"},
      {{"subs", "ls"}, "subscriptions list"},
      {{"user", "remove", "ann"}, "user del"},
      {{"users", "add", "ann", "password"}, "user add"},
      {{"help", "alarm"}, "help alarms"}};
  for (const auto& [words, meant] : cases)
    EXPECT_EQ(suggestion(words), fmt::format("Did you mean `meshmq_ctl {}`?\n", meant));
}

TEST(Suggestion, IsEmptyForCorrectOrUnrelatedWords) {
  const std::vector<std::string> cases[] = {
      {}, {""}, {"help"}, {"nonsense"}, {"clients", "show"}, {"clients", "nonsense"}};
  for (const auto& words : cases) EXPECT_EQ(suggestion(words), "");
}

}  // namespace
}  // namespace meshmq::ctl
