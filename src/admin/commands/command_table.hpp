#pragma once
// The words that operators say, by meshmq_ctl or from an Erlang node, and what happens then.

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "admin/commands/secret_arguments.hpp"
#include "admin/context/answer.hpp"
#include "admin/context/formats.hpp"
#include "base/time.hpp"

namespace meshmq::admin {

class Context;

/// One command: its name, and its forms.
struct CommandUsage {
  std::string_view name;
  std::span<const UsageLine> usage;
};
/// In the order in which they are listed.
std::vector<CommandUsage> all_commands();
/// Whether the command line changes nothing, as its row declares.
bool only_reads(const std::vector<std::string>& words);
/// Turns a command about access that has `--dry-run` into `auth preview`, and returns other commands as they
/// are. meshmq_ctl does this too, because an older node could take the flag for an argument.
std::vector<std::string> resolve_dry_run(std::vector<std::string> words);
/// The answer to `help [COMMAND]`, which needs no running node.
Answer help(const std::vector<std::string>& words);

/// Commands run at the same time do not wait for each other. Thread rule: one owner, the control thread.
class CommandTable {
 public:
  using Done = std::function<void(Answer)>;

  /// `context` must outlive the table.
  explicit CommandTable(Context& context) : context_(context) {}

  /// A RemoteCommand of another node; `done` gets an encoded Answer.
  void serve(std::string_view question, Now now, std::function<void(const std::string&)> done);
  /// `done` is called once, perhaps before run() returns.
  void run(const std::vector<std::string>& words, RunOptions options, Now now, Done done);

 private:
  Context& context_;
};

}  // namespace meshmq::admin
