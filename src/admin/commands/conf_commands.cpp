// The configuration of the node that runs.

#include <fmt/format.h>

#include <algorithm>

#include "admin/commands/command.hpp"
#include "admin/context/configuration.hpp"
#include "admin/operations/setting_groups.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine conf_usage[] = {
    {"conf show [<Prefix>]", "Show keys with their values and sources"},
    {"conf show --changed", "Show only the keys that are set, or that change after a restart"},
    {"conf get <Key>", "Show the value, source and description of a key"},
    {"conf set <Key>=<Value> ... [--cluster]", "Set keys on this node, or on all nodes with --cluster"},
    {"conf unset <Key> ... [--cluster]", "Remove values set by conf set"},
    {"conf reload", "Reload the configuration file"},
    {"conf apply <Key>=<Value> ...", "Set keys on all nodes, but only if none needs a restart"},
    {"conf test <Group> [<Key>=<Value> ...]",
     "Try a listener, backend or hook server without saving; also username= password="},
    {"conf enable|disable|delete <Group>", "Switch or delete one, such as auth.http, on all nodes"},
    {"conf acl", "Show the text of acl_file"},
    {"conf acl set <Rules>", "Replace the text of acl_file on all nodes; - reads standard input"},
};

/// `selection` is a prefix, or --changed.
void show(const Context& context, const Call& call, std::string_view selection) {
  const bool only_changed = selection == "--changed";
  std::vector<ConfigEntry> entries = context.configuration->entries();
  std::erase_if(entries, [&](const ConfigEntry& entry) {
    return only_changed ? entry.source == "default" && entry.pending.empty()
                        : !entry.key.starts_with(selection);
  });
  if (entries.empty() && !only_changed) return call.refuse(fmt::format("No key begins with {}", selection));
  std::string text;
  for (const ConfigEntry& entry : entries) {
    text += entry.value.empty() ? fmt::format("## {} =", entry.key)
                                : fmt::format("{} = {}", entry.key, entry.value);
    if (entry.source != "default") text += " ## " + entry.source;
    if (!entry.overrides.empty()) text += " ## overrides " + entry.overrides;
    if (!entry.pending.empty()) text += fmt::format(" ## after a restart: {}", entry.pending);
    text += '\n';
  }
  call.answer(text, Json::array(entries, entry_json));
}

void get(const Context& context, const Call& call, const std::string& key) {
  const std::vector<ConfigEntry> entries = context.configuration->entries();
  const auto entry =
      std::find_if(entries.begin(), entries.end(), [&](const ConfigEntry& one) { return one.key == key; });
  if (entry == entries.end())
    return call.refuse(fmt::format("unknown key {}{}", key, context.configuration->hint(key)));
  std::string text;
  for (const auto& [name, value] :
       {std::pair("key", entry->key), std::pair("value", entry->value), std::pair("pending", entry->pending),
        std::pair("default", entry->fallback), std::pair("expects", entry->expects),
        std::pair("effect", entry->effect), std::pair("source", entry->source),
        std::pair("overrides", entry->overrides), std::pair("help", entry->help)}) {
    if (!value.empty()) text += format_field(name, value, 10);
  }
  call.answer(text, entry_json(*entry));
}

void report(const Call& call, const std::vector<ConfigChange>& changes, std::string_view nothing) {
  std::string text;
  for (const ConfigChange& change : changes) {
    text += fmt::format("{}: {}{}{}{}{}\n", change.node, change.key, change.key.empty() ? "" : ": ",
                        to_string(change.result), change.message.empty() ? "" : ", ", change.message);
  }
  const std::string answer = call.json ? changes_json(changes).text() + "\n" : text;
  if (any_refused(changes)) return call.done({Outcome::refused, answer});
  call.answer(text.empty() ? std::string(nothing) : text, changes_json(changes));
}

/// The words behind `set`, `unset` or `try`, without `--cluster`.
std::vector<std::string> arguments(const Call& call) {
  std::vector<std::string> words(call.words.begin() + 1, call.words.end());
  std::erase(words, "--cluster");
  return words;
}

bool assignments(const Call& call, ConfigValues& values) {
  for (const std::string& word : arguments(call)) {
    auto value = parse_assignment(word);
    if (!value) return false;
    values.push_back(*std::move(value));
  }
  return !values.empty();
}

bool set(Context& context, const Call& call, const ConfigValues& values) {
  const bool cluster = std::find(call.words.begin(), call.words.end(), "--cluster") != call.words.end();
  change_config(context, values, cluster, call.now,
                [call](const std::vector<ConfigChange>& changes) { report(call, changes, ""); });
  return true;
}

bool unset(Context& context, const Call& call) {
  ConfigValues values;
  for (const std::string& key : arguments(call)) values.emplace_back(key, "");
  return !values.empty() && set(context, call, values);
}

bool apply_live(Context& context, const Call& call, const Result<ConfigValues>& values) {
  if (values) {
    change_cluster_config(context, *values, {.live = true}, call.now,
                          [call](const auto& changes) { report(call, changes, ""); });
  } else {
    call.refuse(values.error().message);
  }
  return true;
}

bool test_settings(Context& context, const Call& call) {
  GroupTest request{.group = call.words[1]};
  for (const std::string& word : std::span(call.words).subspan(2)) {
    const auto value = parse_assignment(word);
    if (!value) return false;
    if (value->first == "username" || value->first == "password") {
      (value->first == "username" ? request.username : request.password) = value->second;
    } else {
      request.changes.push_back(*value);
    }
  }
  test_group(context, request, call.now, [call](const Result<std::string>& result) {
    result ? call.answer(*result + "\n", Json(*result)) : call.refuse(result.error().message);
  });
  return true;
}

bool run_live_conf(Context& context, const Call& call) {
  const std::string& word = call.words[0];
  if (ConfigValues values; word == "apply")
    return assignments(call, values) && apply_live(context, call, values);
  if (word == "test") return call.words.size() > 1 && test_settings(context, call);
  if (call.is("enable", 1) || call.is("disable", 1))
    return apply_live(context, call, group_switch(context, call.words[1], word == "enable"));
  if (call.is("delete", 1)) return apply_live(context, call, group_deletion(context, call.words[1]));
  if (call.is("acl", 2) && call.words[1] == "set")
    return apply_live(context, call, acl_file_replacement(call.words[2]));
  if (!call.is("acl", 0)) return false;
  const auto text = context.configuration->acl_text();
  text ? call.answer(text->ends_with('\n') ? *text : *text + "\n", Json(*text))
       : call.refuse(text.error().message);
  return true;
}

bool run_conf(Context& context, const Call& call) {
  if (call.words.empty() || context.configuration == nullptr) return false;
  const std::string& word = call.words[0];
  ConfigValues values;
  if (call.is("show", 0) || call.is("show", 1)) {
    show(context, call, call.words.size() > 1 ? call.words[1] : std::string());
  } else if (call.is("get", 1)) {
    get(context, call, call.words[1]);
  } else if (word == "set") {
    return assignments(call, values) && set(context, call, values);
  } else if (word == "unset") {
    return unset(context, call);
  } else if (word == "try") {
    // Asked by another node: change_config().
    if (!assignments(call, values)) return false;
    const auto changes = context.configuration->try_for_cluster(values);
    call.done({Outcome::done, changes_json(changes).text() + "\n"});
  } else if (call.is("reload", 0)) {
    const auto changes = context.configuration->reload();
    note_access_changes(context, changes, *context.effect());
    report(call, changes, "Nothing has changed\n");
  } else {
    return run_live_conf(context, call);
  }
  return true;
}

constexpr SecretArguments conf_secrets[] = {{SecretArguments::Kind::omitted, "acl", 3},
                                            {SecretArguments::Kind::settings}};
constexpr Command conf_rows[] = {{"conf", conf_usage, run_conf, conf_secrets, "show,get,acl $"}};

}  // namespace

std::span<const Command> conf_commands() {
  return conf_rows;
}

}  // namespace meshmq::admin
