#include "admin/commands/command_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "admin/commands/command.hpp"
#include "admin/context/listing.hpp"
#include "admin/context/when_committed.hpp"
#include "base/text.hpp"

namespace meshmq::admin {

namespace {

constexpr auto groups = {
    broker_commands,   cluster_commands, client_commands,  route_commands, listener_commands, access_commands,
    auth_commands,     user_commands,    account_commands, alarm_commands, delayed_commands,  conf_commands,
    data_commands,     log_commands,     trace_commands,   watch_commands, module_commands,   rule_commands,
    resource_commands, bridge_commands,  exhook_commands,  queue_commands, stream_commands,   relay_commands,
    doctor_commands,   bundle_commands};

const Command* find(std::string_view name) {
  for (const auto group : groups) {
    for (const Command& command : group()) {
      if (command.name == name) return &command;
    }
  }
  return nullptr;
}

std::string usage_of_all() {
  std::string text = "Usage: meshmq_ctl\n";
  for (const auto group : groups) {
    for (const Command& command : group())
      text.append(110, '-').append("\n").append(format_usage(command.usage));
  }
  return text;
}

/// `form` is an item of Command::read_only.
bool begins_with_form(std::span<const std::string> words, std::string_view form) {
  if (form.empty() || form == "$") return form.empty() || words.empty();
  const std::string_view first = form.substr(0, form.find(' '));
  return !words.empty() && words.front() == first &&
         begins_with_form(words.subspan(1), form.substr(std::min(first.size() + 1, form.size())));
}

Answer unknown_command(const std::string& name) {
  return {Outcome::usage,
          fmt::format("unknown command {}\nRun `meshmq_ctl help` for a list of commands\n", name)};
}

}  // namespace

Answer help(const std::vector<std::string>& words) {
  if (words.size() < 2 || words[1] == "--all") return {Outcome::done, usage_of_all()};
  const Command* command = find(words[1]);
  return command == nullptr ? unknown_command(words[1]) : Answer{Outcome::done, format_usage(command->usage)};
}

std::span<const SecretArguments> secret_arguments_of(std::string_view command) {
  const Command* row = find(command);
  return row == nullptr ? std::span<const SecretArguments>() : row->secrets;
}

namespace {

constexpr std::string_view dry_run_flag = "--dry-run";

bool is_dry_run(const std::vector<std::string>& words) {
  constexpr std::string_view about_access[] = {"acl",  "admins", "auth", "banned", "clientid",
                                               "conf", "mgmt",   "sasl", "user"};
  return std::ranges::count(words, dry_run_flag) != 0 && std::ranges::count(about_access, words[0]) != 0;
}

}  // namespace

std::vector<std::string> resolve_dry_run(std::vector<std::string> words) {
  if (!is_dry_run(words)) return words;
  std::erase(words, dry_run_flag);
  words.insert(words.begin(), {"auth", "preview"});
  return words;
}

bool only_reads(const std::vector<std::string>& words) {
  const Command* command = words.size() < 2 ? nullptr : find(words[0]);
  if (command == nullptr || command->read_only == "*" || is_dry_run(words)) return true;
  if (words[0] == "data" && words[1] == "import") return std::ranges::count(words, "--dry-run") != 0;
  return std::ranges::any_of(split_list(command->read_only), [&](const std::string& form) {
    return begins_with_form(std::span(words).subspan(1), form);
  });
}

std::vector<CommandUsage> all_commands() {
  std::vector<CommandUsage> result;
  for (const auto group : groups) {
    for (const Command& command : group()) result.push_back({command.name, command.usage});
  }
  return result;
}

void CommandTable::run(const std::vector<std::string>& words, RunOptions options, Now now, Done done) {
  if (words.empty() || words[0] == "help") return done(help(words));
  const Command* command = find(words[0]);
  if (command == nullptr) return done(unknown_command(words[0]));
  if (is_dry_run(words)) return run(resolve_dry_run(words), options, now, std::move(done));
  const EffectScope scope(context_);
  done = [complete = scope.completion(!only_reads(words)), respond = std::move(done)](Answer result) {
    complete([respond, answer = std::move(result)](const Effect& effect) mutable {
      for (const std::string& line : effect.warnings()) answer.notice += fmt::format("Warning: {}\n", line);
      respond(std::move(answer));
    });
  };
  const std::uint64_t count = context_.write_count();
  const bool json = options.json;
  const auto known = [=, &context = context_, done = std::move(done)](Answer answer) {
    if (!context.has_written_since(count)) return done(std::move(answer));
    when_committed(context, now,
                   [answer = std::move(answer), json, now, done](const Result<void>& committed) mutable {
                     if (committed || answer.outcome != Outcome::done) return done(std::move(answer));
                     Call{{}, json, now, done}.refuse(committed.error().message);
                   });
  };
  const Call call{{words.begin() + 1, words.end()}, json, now, known, command->usage, options.caller_gone};
  if (!command->run(context_, call)) call.done({Outcome::usage, format_usage(command->usage)});
}

void CommandTable::serve(std::string_view question, Now now, std::function<void(const std::string&)> done) {
  const auto command = decode_command(question);
  if (!command) return done(encode(Answer{Outcome::refused, command.error().message + "\n"}));
  run(command->words, {command->options.json, peer_timeout(now)}, now,
      [done = std::move(done)](const Answer& answer) { done(encode(answer)); });
}

}  // namespace meshmq::admin
