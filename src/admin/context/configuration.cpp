#include "admin/context/configuration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <memory>

#include <map>
#include <set>
#include "admin/context/ask_nodes.hpp"
#include "admin/context/context.hpp"
#include "admin/context/switchable_group.hpp"
#include "node/access/access_admin.hpp"
#include "node/tables/shared_settings.hpp"

namespace meshmq::admin {

namespace {

constexpr std::string_view acl_copy_setting = "cluster.acl_copy";
constexpr ConfigResult config_results[] = {ConfigResult::changed, ConfigResult::restart,
                                           ConfigResult::refused, ConfigResult::later,
                                           ConfigResult::overridden};

std::string text_of(const boost::json::object& object, std::string_view name) {
  const auto* value = object.if_contains(name);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

std::vector<ConfigChange> all_with(const ConfigValues& values, const std::string& node, ConfigResult result,
                                   const std::string& message) {
  std::vector<ConfigChange> changes;
  for (const auto& [key, value] : values) changes.push_back({key, node, result, message});
  return changes;
}

void append_changes(std::vector<ConfigChange>& changes, const std::vector<ConfigChange>& more) {
  changes.insert(changes.end(), more.begin(), more.end());
}

/// A change for the whole cluster while the nodes are asked.
class ClusterChange : public std::enable_shared_from_this<ClusterChange> {
 public:
  using Done = std::function<void(const std::vector<ConfigChange>&)>;

  ClusterChange(Context& context, ConfigValues values, ClusterOptions options, Now now, Done done)
      : context_(context),
        values_(std::move(values)),
        options_(options),
        author_{context.audit.author().who, context.audit.author().from, context.name},
        now_(now),
        done_(std::move(done)) {}

  const ConfigValues& values() const { return values_; }
  /// Stores the values, unless this is a dry run or a node has refused them.
  void finish(std::vector<ConfigChange> changes) {
    changes_ = std::move(changes);
    if (options_.live) refuse_what_is_not_live();
    std::erase_if(changes_, [this](const ConfigChange& change) {
      return values_.size() > 1 && change.key == acl_copy_setting && change.result != ConfigResult::refused;
    });
    if (options_.dry_run) return done_(changes_);
    if (!any_refused(changes_)) {
      for (const auto& [key, value] : values_)
        context_.control.shared_settings().put(key, value, author_, now_);
    }
    std::stable_sort(changes_.begin(), changes_.end(),
                     [](const ConfigChange& a, const ConfigChange& b) { return a.node < b.node; });
    std::set<std::string> peers;
    for (const ConfigChange& change : changes_) {
      if (change.result == ConfigResult::changed && change.node != context_.name) peers.insert(change.node);
    }
    if ((peers.empty() && !options_.live) || any_refused(changes_)) return done_(changes_);
    context_.when_known(now_, [self = shared_from_this(), peers] { self->wait_until_applied(peers); });
  }

 private:
  void refuse_what_is_not_live() {
    const std::vector<std::string> older = context_.control.access().members_without_live_access();
    for (ConfigChange& change : changes_) {
      const bool is_older = std::ranges::count(older, change.node) > 0;
      if (change.result == ConfigResult::changed || (change.result == ConfigResult::later && !is_older))
        continue;
      if (is_older) {
        change.message = fmt::format("the node runs an earlier version, and cannot apply {} now: {}",
                                     change.key, change.message);
      } else if (change.result != ConfigResult::refused) {
        change.message = fmt::format("{} cannot be applied now: {}", change.key, change.message);
      }
      change.result = ConfigResult::refused;
    }
    if (!any_refused(changes_)) return;
    // The other members have only tried it.
    std::erase_if(changes_,
                  [](const ConfigChange& change) { return change.result != ConfigResult::refused; });
  }

  /// A node acknowledges a row before its workers have the new settings. They answer a query only after that.
  void wait_until_applied(const std::set<std::string>& peers) {
    const auto ask = [this](const std::string& node, auto take) {
      context_.ask_peer(node, {{"broker", "stats"}, {.json = true}}, now_, take);
    };
    ask_nodes<Answer>(
        {peers.begin(), peers.end()}, ask,
        [self = shared_from_this()](const NodeReplies<Answer>&) { self->done_(self->changes_); });
  }

  Context& context_;
  const ConfigValues values_;
  const ClusterOptions options_;
  const node::SettingAuthor author_;
  const Now now_;
  const Done done_;
  std::vector<ConfigChange> changes_;
};

std::vector<ConfigChange> answer_of(const std::string& node, const ConfigValues& values,
                                    const Result<Answer>& answer) {
  if (!answer)
    return all_with(values, node, ConfigResult::later,
                    "the node is not responding: " + answer.error().message);
  auto changes = answer->outcome == Outcome::done
                     ? parse_changes(answer->text)
                     : fail(Errc::invalid_argument, "the node does not support this command");
  if (!changes) return all_with(values, node, ConfigResult::refused, changes.error().message);
  return *std::move(changes);
}

/// An ACL file travels with its content, unless a member would not know the key.
void add_acl_copy(Context& context, ConfigValues& values) {
  const auto is_copy = [](const auto& value) { return value.first == acl_copy_setting; };
  const auto file = std::ranges::find(values, "acl_file", &ConfigValues::value_type::first);
  if (file == values.end()) return;
  if (!context.control.access().members_without_live_access().empty()) {
    std::erase_if(values, is_copy);
  } else if (std::ranges::none_of(values, is_copy)) {
    if (auto copy = context.configuration->acl_copy_for(file->second))
      values.emplace_back(acl_copy_setting, *std::move(copy));
  }
}

/// Returns the keys that it has added. Without them, the new groups would wait for a restart.
std::set<std::string> enable_new_groups(Context& context, ConfigValues& values, bool live) {
  std::set<std::string> switches;
  for (const auto& [key, value] : values) {
    if (!value.empty() && is_switchable_group(setting_group(key)))
      switches.insert(setting_group(key) + ".enable");
  }
  if (switches.empty() || !context.control.access().members_without_live_access().empty()) return {};
  for (const auto& [key, value] : values) switches.erase(key);
  for (const ConfigEntry& entry : context.configuration->entries()) {
    const std::string key = setting_group(entry.key) + ".enable";
    // To a member that is just joining, the cluster's groups are new too.
    if (live && context.control.shared_settings().value(key) == "true") continue;
    if (!context.configuration->value_of(entry.key).empty()) switches.erase(key);
  }
  for (const std::string& key : switches) values.emplace_back(key, "true");
  return switches;
}

/// Call it before the change: the warnings compare the values with the settings in effect.
ConfigChanged reporting_effect(const Context& context, const ConfigValues& values, bool cluster,
                               const ConfigChanged& done) {
  return
      [&context, effect = context.effect(), warnings = context.configuration->warnings_for(values, cluster),
       done](const std::vector<ConfigChange>& changes) {
        if (any_refused(changes)) return done(changes);
        for (const std::string& warning : warnings) effect->warn(warning);
        note_access_changes(context, changes, *effect);
        done(changes);
      };
}

/// An address makes such a listener the operator's own, without the options of emqx.conf. That must not
/// happen to one that is being enabled, or is open. Drops an unchanged address, and returns the refusals.
std::vector<ConfigChange> keep_emqx5_listeners(const Context& context, ConfigValues& values) {
  const Configuration& running = *context.configuration;
  for (const auto& one : ConfigValues(values)) {
    const auto& [key, address] = one;
    if (address.empty() || !running.is_disabled_in_emqx5(key)) continue;
    const bool switches = std::ranges::count(values, key + ".enable", &ConfigValues::value_type::first) != 0;
    if (!switches && running.value_of(key + ".enable") == "false") continue;
    if (address != running.value_of(key))
      return {{key, context.name, ConfigResult::refused,
               "the EMQX 5 configuration defines this listener as disabled: change its address there"}};
    std::erase(values, one);
  }
  return {};
}

void change_on_members(Context& context, ConfigValues values, ClusterOptions options, Now now,
                       const ConfigChanged& done) {
  if (const auto refused = keep_emqx5_listeners(context, values); !refused.empty()) return done(refused);
  add_acl_copy(context, values);
  const auto change = std::make_shared<ClusterChange>(
      context, values, options, now,
      options.dry_run ? done : reporting_effect(context, values, /*cluster=*/true, done));
  node::ClusterStatus status = context.control.status();
  std::erase(status.running_nodes, context.name);
  RemoteCommand command{{"conf", "try"}, {.json = true}};
  for (const auto& [key, value] : values) command.words.push_back(fmt::format("{}={}", key, value));
  std::vector<ConfigChange> changes;
  for (const std::string& node : status.stopped_nodes)
    append_changes(changes, all_with(values, node, ConfigResult::later, "the node is unreachable"));
  append_changes(changes, context.configuration->try_for_cluster(values));
  const auto ask = [&](const std::string& node, auto take) { context.ask_peer(node, command, now, take); };
  ask_nodes<Answer>(status.running_nodes, ask, [change, changes](const NodeReplies<Answer>& replies) mutable {
    for (const auto& [node, answer] : replies)
      append_changes(changes, answer_of(node, change->values(), answer));
    change->finish(std::move(changes));
  });
}

}  // namespace

void change_cluster_config(Context& context, ConfigValues values, ClusterOptions options, Now now,
                           const ConfigChanged& done) {
  const std::set<std::string> added = enable_new_groups(context, values, options.live);
  change_on_members(
      context, std::move(values), options, now, [added, done](std::vector<ConfigChange> changes) {
        if (!any_refused(changes))
          std::erase_if(changes, [&](const ConfigChange& change) { return added.contains(change.key); });
        done(changes);
      });
}

std::string setting_group(std::string_view key) {
  // How many levels after the prefix belong to the name; the first match applies.
  constexpr std::pair<std::string_view, int> families[] = {{"listener.", 2},
                                                           {"auth.user.", 1},
                                                           {"auth.client.", 1},
                                                           {"auth.mnesia.", 1},
                                                           {"auth.", 1},
                                                           {"exhook.server.", 1},
                                                           {"bridge.mqtt.", 1},
                                                           {"resource.", 1},
                                                           {"action.", 1},
                                                           {"rule.", 1},
                                                           {"queue.", 1},
                                                           {"stream.", 1},
                                                           {"module.subscription.", 1},
                                                           {"dashboard.listener.", 1},
                                                           {"management.listener.", 1}};
  if (key == acl_copy_setting) return "acl_file";
  for (const auto& [prefix, levels] : families) {
    if (!key.starts_with(prefix)) continue;
    std::size_t end = prefix.size() - 1;
    for (int i = 0; i < levels && end != std::string_view::npos; ++i) end = key.find('.', end + 1);
    return std::string(key.substr(0, end));
  }
  return std::string(key);
}

std::vector<ConfigValues> by_setting_group(const ConfigValues& values) {
  std::map<std::string, ConfigValues> named;
  for (const auto& value : values) named[setting_group(value.first)].push_back(value);
  std::vector<ConfigValues> all;
  for (auto& [name, group] : named) all.push_back(std::move(group));
  // Actions and rules refer to resources.
  std::stable_partition(all.begin(), all.end(), [](const ConfigValues& group) {
    return group.front().first.starts_with("resource.");
  });
  return all;
}

std::string describe_refusals(const std::vector<ConfigChange>& changes) {
  std::map<std::string, std::string> by_message;
  for (const ConfigChange& change : changes) {
    if (change.result != ConfigResult::refused || change.message.ends_with(refused_with_others)) continue;
    by_message.try_emplace(change.message,
                           fmt::format("{} on {}: {}", change.key, change.node, change.message));
  }
  std::string text;
  for (const auto& [message, line] : by_message) text += (text.empty() ? "" : "; ") + line;
  return text;
}

std::string_view to_string(ConfigResult result) {
  switch (result) {
    case ConfigResult::changed:
      return "changed";
    case ConfigResult::restart:
      return "restart";
    case ConfigResult::refused:
      return "refused";
    case ConfigResult::later:
      return "later";
    case ConfigResult::overridden:
      return "overridden";
  }
  return "";
}

bool any_refused(const std::vector<ConfigChange>& changes) {
  return std::any_of(changes.begin(), changes.end(),
                     [](const ConfigChange& change) { return change.result == ConfigResult::refused; });
}

void note_access_changes(const Context& context, const std::vector<ConfigChange>& changes, Effect& effect) {
  for (const ConfigChange& change : changes) {
    if (change.result == ConfigResult::changed && context.configuration->affects_access(change.key))
      effect.affects_all();
  }
}

void change_config(Context& context, const ConfigValues& values, bool cluster, Now now,
                   const std::function<void(const std::vector<ConfigChange>&)>& done) {
  if (cluster) return change_on_members(context, values, {}, now, done);
  const ConfigChanged finish = reporting_effect(context, values, /*cluster=*/false, done);
  ConfigValues own = values;
  const auto refused = keep_emqx5_listeners(context, own);
  finish(refused.empty() ? context.configuration->change(own) : refused);
}

Json entry_json(const ConfigEntry& entry) {
  std::vector<std::pair<std::string, Json>> members = {
      {"key", entry.key},     {"value", entry.value},   {"default", entry.fallback},
      {"type", entry.type},   {"unit", entry.unit},     {"expects", entry.expects},
      {"hot", entry.hot},     {"effect", entry.effect}, {"scope", entry.scope},
      {"group", entry.group}, {"help", entry.help},     {"source", entry.source}};
  members.emplace_back("editable", entry.editable);
  if (!entry.pending.empty()) members.emplace_back("pending", entry.pending);
  if (!entry.overrides.empty()) members.emplace_back("overrides", entry.overrides);
  return Json::object(members);
}

Json changes_json(const std::vector<ConfigChange>& changes) {
  return Json::array(changes, [](const ConfigChange& change) {
    return Json::object({{"key", change.key},
                         {"node", change.node},
                         {"result", std::string(to_string(change.result))},
                         {"message", change.message}});
  });
}

Result<std::vector<ConfigChange>> parse_changes(std::string_view json) {
  boost::system::error_code error;
  const auto value = boost::json::parse(json, error);
  const auto* rows = error ? nullptr : value.if_array();
  if (rows == nullptr) return fail(Errc::invalid_argument, "malformed response: expected a list");
  std::vector<ConfigChange> changes;
  for (const auto& row : *rows) {
    const auto* object = row.if_object();
    if (object == nullptr) return fail(Errc::invalid_argument, "malformed response: unexpected list element");
    const std::string word = text_of(*object, "result");
    const auto* result = std::find_if(std::begin(config_results), std::end(config_results),
                                      [&](ConfigResult one) { return to_string(one) == word; });
    if (result == std::end(config_results)) return fail(Errc::invalid_argument, "unknown result " + word);
    changes.push_back(
        {text_of(*object, "key"), text_of(*object, "node"), *result, text_of(*object, "message")});
  }
  return changes;
}

std::optional<std::pair<std::string, std::string>> parse_assignment(std::string_view word) {
  const std::size_t equals = word.find('=');
  if (equals == 0 || equals == std::string_view::npos) return std::nullopt;
  const auto trimmed = [](std::string_view text) {
    while (text.starts_with(' ')) text.remove_prefix(1);
    while (text.ends_with(' ')) text.remove_suffix(1);
    return std::string(text);
  };
  return std::pair(trimmed(word.substr(0, equals)), trimmed(word.substr(equals + 1)));
}

}  // namespace meshmq::admin
