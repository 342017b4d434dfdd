#include "ctl/help.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "admin/commands/command_table.hpp"
#include "base/edit_distance.hpp"

namespace meshmq::ctl {

namespace {

using Candidates = std::vector<std::string_view>;

/// Commands of EMQ X do not agree on these.
bool are_synonyms(std::string_view a, std::string_view b) {
  static const Candidates groups[] = {{"del", "delete", "remove", "rm"},
                                      {"add", "create", "insert"},
                                      {"show", "get", "lookup", "info"},
                                      {"list", "ls"}};
  return std::ranges::any_of(groups, [&](const Candidates& group) {
    return std::ranges::count(group, a) != 0 && std::ranges::count(group, b) != 0;
  });
}

/// Empty if none is similar.
std::string_view most_similar(std::string_view word, const Candidates& candidates) {
  const std::size_t distance_max = word.size() <= 4 ? 1 : 2;
  std::size_t best_distance = distance_max + 1;
  std::string_view best;
  for (const std::string_view candidate : candidates) {
    std::size_t distance = edit_distance(word, candidate);
    if (are_synonyms(word, candidate) || (word.size() >= 3 && candidate.starts_with(word)))
      distance = std::min(distance, distance_max);
    if (distance >= best_distance) continue;
    best_distance = distance;
    best = candidate;
  }
  return best;
}

Candidates subcommands_of(const admin::CommandUsage& command) {
  Candidates found;
  for (const admin::UsageLine& line : command.usage) {
    std::string_view rest = line.form.substr(std::min(command.name.size() + 1, line.form.size()));
    rest = rest.substr(0, rest.find(' '));
    while (!rest.empty() && rest.find_first_of("<[") == std::string_view::npos) {
      found.push_back(rest.substr(0, rest.find('|')));
      rest.remove_prefix(std::min(found.back().size() + 1, rest.size()));
    }
  }
  return found;
}

}  // namespace

std::string overview() {
  return R"(Usage: meshmq_ctl [OPTIONS] COMMAND [ARGUMENTS]

  Node         status broker runtime vm listeners conf log modules plugins
  Cluster      cluster on-node data
  Clients      clients subscriptions banned
  Messages     topics routes trie retainer delayed queues streams
  Access       user clientid sasl auth acl authz admins mgmt
  Integration  rules rule-actions resources resource-types sinks bridges exhook
  Diagnosis    doctor alarms trace slow_subs topic_metrics audit support-bundle

  --table                      Print an aligned table for the whole cluster
  --json                       Print JSON
  --config FILE                Select a local node by its configuration file
  --data-dir DIR               Select a local node by its data directory
  --node NAME --cookie COOKIE  Select a node on any machine
  --help                       Print this help

  meshmq_ctl --table clients list          Who is connected, and where
  meshmq_ctl --table clients refusals      Who was refused, and why
  meshmq_ctl trace explain CLIENT TOPIC    Why a message does not arrive
  meshmq_ctl help COMMAND                  The forms of one command
  meshmq_ctl help --all                    The forms of all commands
)";
}

std::string suggestion(const std::vector<std::string>& words) {
  const bool is_help = !words.empty() && words[0] == "help";
  const auto typed = std::span(words).subspan(is_help ? 1 : 0);
  if (typed.empty()) return {};
  const std::vector<admin::CommandUsage> commands = admin::all_commands();
  Candidates names;
  for (const admin::CommandUsage& command : commands) names.push_back(command.name);
  const auto meant = std::ranges::find(commands, most_similar(typed[0], names), &admin::CommandUsage::name);
  if (meant == commands.end()) return {};
  const std::string_view sub = typed.size() < 2 ? "" : most_similar(typed[1], subcommands_of(*meant));
  if (meant->name == typed[0] && (sub.empty() || sub == typed[1])) return {};
  return fmt::format("Did you mean `meshmq_ctl {}{}{}{}`?\n", is_help ? "help " : "", meant->name,
                     sub.empty() ? "" : " ", sub);
}

}  // namespace meshmq::ctl
