#include "server/settings/conf_keeper.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "admin/context/switchable_group.hpp"
#include "base/printable.hpp"
#include "config/login_changes.hpp"
#include "config/schema/effect.hpp"
#include "config/schema/schema.hpp"
#include "config/schema/secrecy.hpp"
#include "config/source/nearest.hpp"
#include "config/source/spelling.hpp"
#include "server/settings/acl_source.hpp"
#include "server/settings/address_checks.hpp"
#include "server/settings/config_sources.hpp"
#include "server/settings/configuration.hpp"
#include "server/settings/setting_warnings.hpp"

namespace meshmq::server {

namespace {

using admin::ConfigChange;
using admin::ConfigResult;
using admin::ConfigValues;
using config::Effect;

constexpr std::string_view hidden = "******";

bool is_hot(std::string_view key) {
  const Effect effect = config::effect_of(key);
  return effect == Effect::at_once || effect == Effect::new_clients;
}

std::string value_in(const config::Merged& merged, const std::string& key) {
  const auto found = merged.settings.find(key);
  return found == merged.settings.end() ? std::string() : found->second.value;
}

std::string shown(const std::string& key, const std::string& value) {
  return !value.empty() && config::is_secret(key) ? std::string(hidden) : value;
}

std::set<std::string> differences(const config::Merged& a, const config::Merged& b) {
  std::set<std::string> keys;
  for (const auto* one : {&a, &b}) {
    for (const auto& [key, setting] : one->settings) {
      if (value_in(a, key) != value_in(b, key)) keys.insert(key);
    }
  }
  return keys;
}

void put(config::Values& values, const std::string& key, const std::string& value) {
  if (value.empty()) {
    values.erase(key);
  } else {
    values[key] = value;
  }
}

/// What is set for all nodes is meant for this one too: it takes the place of a value of its own.
void put_for_cluster(config::Saved& saved, const ConfigValues& values) {
  for (const auto& [key, value] : values) {
    put(saved.cluster, key, value);
    saved.node.erase(key);
  }
}

/// The default listener is open only while no other is configured. Empty unless a restart would close it.
std::string closing_listener_warning(const config::Merged& running, const config::Merged& desired) {
  if (running.listener_named || !desired.listener_named || desired.settings.contains("listener.tcp.external"))
    return {};
  return "the restart closes port 1883, which is open by default only while no listener is configured; to "
         "keep it, set listener.tcp.external = 0.0.0.0:1883";
}

/// All checks that need no socket.
config::Loaded load_and_check(const config::Merged& merged, const config::Request& request,
                              const config::Config& running) {
  config::Loaded loaded = config::load(merged, request.environment);
  if (loaded.merged.has_emqx5) check_emqx_leftovers(loaded);
  // Parsing a large file again for every change would stall the control thread.
  std::string& seed = loaded.config.access.dynsec_file;
  const std::string configured = seed;
  if (running.node.access.dynsec && seed == running.access.dynsec_file) seed.clear();
  if (loaded.errors.empty()) check_files(loaded);
  seed = configured;
  return loaded;
}

/// Removes and returns the keys that the nodes set by themselves. They are saved apart, because 0.3.0 would
/// not start with them.
config::Values take_implied_keys(config::Values& values) {
  config::Values implied;
  for (const auto& [key, value] : values) {
    const bool enables =
        value == "true" && key == admin::setting_group(key) + ".enable" && admin::is_switchable_group(key);
    if (enables || key == config::Saved::acl_copy_key) implied.emplace(key, value);
  }
  for (const auto& [key, value] : implied) values.erase(key);
  return implied;
}

}  // namespace

bool is_access_key(std::string_view key) {
  if (const config::Key* row = config::find_key(key)) return row->affects_access();
  // A later version has set it. Only its name tells whether serving clients without it could be unsafe.
  constexpr std::string_view of_zones[] = {"acl",        "auth",       "anonymous",
                                           "mountpoint", "enable_ban", "use_username_as_clientid"};
  const std::string_view group = config::group_of(key);
  const std::string_view last = key.substr(key.rfind('.') + 1);
  if (group == "zone")
    return std::ranges::any_of(of_zones, [&](auto word) { return last.find(word) != last.npos; });
  // The rows of a bootstrap file are replicated.
  if (last.starts_with("bootstrap_")) return false;
  return group == "access" || group == "auth" || group == "exhook" || group == "client_attrs" ||
         key.starts_with("mqtt.client_attrs");
}

RuntimeConfig::RuntimeConfig(config::Request request, config::Merged running, std::string node,
                             const DataDir& data, Logger log, Apply apply)
    : request_(std::move(request)),
      node_(std::move(node)),
      data_(data),
      log_(log),
      apply_(std::move(apply)),
      layers_(config::read_layers(request_)),
      running_(std::move(running)),
      desired_(running_),
      current_(config::load(running_, request_.environment).config) {
  complete(current_);
  zone_numbers_.renumber(current_);
}

// ---------------------------------------------------------------- what holds

std::vector<admin::ConfigEntry> RuntimeConfig::entries() const {
  std::vector<admin::ConfigEntry> result;
  for (const config::Holding& holding : config::load(running_, request_.environment).holdings) {
    const config::Key& row = *holding.row;
    const std::string next = value_in(desired_, holding.key);
    const auto overridden = desired_.overridden.find(holding.key);
    const bool pending = next != value_in(running_, holding.key);
    result.push_back(
        {.key = holding.key,
         .value = shown(holding.key, holding.value),
         .pending = pending ? shown(holding.key, next.empty() ? std::string(row.fallback) : next) : "",
         .fallback = shown(holding.key, std::string(row.fallback)),
         .type = std::string(config::type_name(row.type)),
         .unit = std::string(config::units_of(row.type)),
         .expects = config::describe_type(row.type, row.range, row.words),
         .hot = is_hot(holding.key),
         .effect = std::string(to_string(config::effect_of(holding.key))),
         .scope = std::string(config::scope_of(holding.key)),
         .group = std::string(config::group_of(holding.key)),
         .help = std::string(row.help),
         .source = holding.origin,
         .editable = obstacle(holding.key, "").empty(),
         .overrides = overridden == desired_.overridden.end() ? "" : overridden->second.file_line});
  }
  return result;
}

std::string RuntimeConfig::value_of(const std::string& key) const {
  return value_in(running_, key);
}

bool RuntimeConfig::has_own_value(const std::string& key) const {
  config::Layers layers = layers_;
  layers.saved.cluster.erase(key);
  if (key.starts_with("zone.")) layers.saved.cluster.erase(key.substr(0, key.find('.', 5)) + ".inherits");
  const config::Merged merged = config::merge(layers);
  return merged.settings.contains(key) || (key == "listener.tcp.external" && !running_.listener_named);
}

Result<std::string> RuntimeConfig::acl_text() const {
  // The default rules yield to acl_nomatch = deny. Saved as a text, they would not.
  if (current_.access.acl_file.empty() && !current_.node.broker.acl_nomatch_allow) return std::string();
  return access::acl_text(acl_file_or_copy(current_.access));
}

std::optional<std::string> RuntimeConfig::acl_copy_for(const std::string& acl_file) const {
  const auto copy =
      acl_file.empty() || !access::is_acl_path(acl_file) ? Result<std::string>() : make_acl_copy(acl_file);
  if (!copy || *copy == current_.access.acl_copy) return std::nullopt;
  return *copy;
}

std::string RuntimeConfig::hint(std::string_view key) const {
  const std::string near = config::nearest_key(key);
  return near.empty() ? "" : "; did you mean " + near + "?";
}

// ---------------------------------------------------------------- changes

RuntimeConfig::Plan RuntimeConfig::plan(config::Layers layers, NewGroups groups) const {
  Plan plan;
  plan.layers = std::move(layers);
  plan.desired = config::merge(plan.layers);
  config::Loaded desired = load_and_check(plan.desired, request_, current());
  plan.errors = std::move(desired.errors);
  plan.warnings = std::move(desired.warnings);
  if (!plan.errors.empty()) return plan;
  plan.bad_addresses = unusable_addresses(current_, desired.config);
  const auto would_bind = [&](const std::string& key) {
    const std::string group = admin::setting_group(key);
    return plan.bad_addresses.contains(group) && (key == group || key == group + ".enable");
  };
  config::Merged effective = running_;
  const std::set<std::string> pending = differences(running_, plan.desired);
  if (groups == NewGroups::wait)
    plan.staged = staged_.after({running_, plan.desired, pending, differences(desired_, plan.desired)});
  for (const std::string& key : pending) {
    if (!is_hot(key) || would_bind(key) || plan.staged.waits(key)) {
      plan.cold.insert(key);
      continue;
    }
    plan.hot.insert(key);
    const auto wanted = plan.desired.settings.find(key);
    if (wanted == plan.desired.settings.end()) {
      effective.settings.erase(key);
    } else {
      effective.settings[key] = wanted->second;
    }
  }
  plan.effective = config::load(std::move(effective), request_.environment);
  complete(plan.effective.config);
  plan.errors = plan.effective.errors;
  return plan;
}

std::vector<ConfigChange> RuntimeConfig::refused(const std::vector<std::string>& errors) const {
  std::vector<ConfigChange> result;
  for (const std::string& error : errors) result.push_back({"", node_, ConfigResult::refused, error});
  return result;
}

std::vector<ConfigChange> RuntimeConfig::outcome(const Plan& plan, const ConfigValues& values) const {
  std::vector<ConfigChange> result;
  for (const auto& [key, value] : values) {
    ConfigChange change{key, node_, ConfigResult::changed, ""};
    if (!plan.errors.empty()) {
      change.result = ConfigResult::refused;
      change.message = fmt::format("{}", fmt::join(plan.errors, "; "));
    } else if (plan.cold.contains(key)) {
      change.result = ConfigResult::restart;
      change.message = "takes effect after a restart of the node";
      if (const auto awaited = plan.staged.awaited_by(key); !awaited.empty())
        change.message +=
            fmt::format(", or when you set {}.enable=true", fmt::join(awaited, ".enable=true "));
    } else if (!plan.hot.contains(key)) {
      change.message = "unchanged";
    } else if (config::effect_of(key) == Effect::new_clients) {
      change.message = "takes effect for new connections";
    }
    result.push_back(std::move(change));
  }
  if (plan.errors.empty() && !result.empty()) add_warnings(plan, result);
  return result;
}

/// A warning goes to the first key that it is about. One that the change has caused elsewhere goes to the
/// first of all.
void RuntimeConfig::add_warnings(const Plan& plan, std::vector<ConfigChange>& changes) const {
  const auto add = [](ConfigChange& change, const std::string& warning) {
    change.message += fmt::format("{}warning: {}", change.message.empty() ? "" : "; ", warning);
  };
  const std::string closing = closing_listener_warning(running_, plan.desired);
  for (ConfigChange& change : changes) {
    if (!closing.empty() && change.key.starts_with("listener.")) add(change, closing);
    const auto bad = plan.bad_addresses.find(admin::setting_group(change.key));
    if (bad != plan.bad_addresses.end() && change.result == ConfigResult::restart)
      add(change, bad->second + "; the node would not start like this");
  }
  if (!warnings_ && !plan.warnings.empty())
    warnings_ = load_and_check(desired_, request_, current()).warnings;
  for (const std::string& warning : plan.warnings) {
    const auto about = std::ranges::find_if(changes, [&](const ConfigChange& change) {
      const std::string& key = change.key;
      const std::string subject = key.starts_with("zone.") ? key.substr(0, key.find('.', 5)) : key;
      return warning.find(subject + ":") != std::string::npos;
    });
    if (about != changes.end()) {
      add(*about, warning);
    } else if (warnings_ && std::ranges::count(*warnings_, warning) == 0) {
      add(changes.front(), warning);
    }
  }
}

std::string RuntimeConfig::value_error(const std::string& key, const std::string& value) const {
  const config::Key* row = config::find_key(key);
  if (row == nullptr || key.find('*') != std::string::npos) return "unknown key" + hint(key);
  if (config::effect_of(key) == Effect::file_only)
    return "this key can only be set in the configuration file, because other programs read it there";
  if (!value.empty() && !config::can_be_saved(key, config::canonical_spelling(key, value)))
    return "the value must be a single line and must not contain a comment (#)";
  if (!value.empty()) {
    const auto parsed = config::parse_value(row->type, value, row->range, row->words);
    if (!parsed)
      return fmt::format("{} = {}: expected {}", key, shortened(config::loggable(key, value, hidden), 200),
                         parsed.error().message);
  }
  return "";
}

std::string RuntimeConfig::obstacle(const std::string& key, const std::string& value) const {
  if (std::string error = value_error(key, value); !error.empty()) return error;
  for (const config::Source* source : {&layers_.environment, &layers_.arguments}) {
    for (const config::Setting& setting : source->settings) {
      if (setting.key == key)
        return fmt::format("the key is set by {}, which takes precedence", setting.origin);
    }
  }
  return "";
}

std::vector<ConfigChange> RuntimeConfig::unusable(const ConfigValues& values) const {
  std::vector<ConfigChange> result;
  bool any = false;
  for (const auto& [key, value] : values) {
    std::string why = obstacle(key, value);
    any = any || !why.empty();
    if (why.empty()) why = admin::refused_with_others;
    result.push_back({key, node_, ConfigResult::refused, std::move(why)});
  }
  if (!any) result.clear();
  return result;
}

std::vector<ConfigChange> RuntimeConfig::change(const ConfigValues& values) {
  if (auto wrong = unusable(values); !wrong.empty()) return wrong;
  config::Layers layers = layers_;
  for (const auto& [key, value] : values) put(layers.saved.node, key, value);
  Plan planned = plan(std::move(layers));
  auto result = outcome(planned, values);
  if (!planned.errors.empty()) return result;
  if (const auto done = carry_out(std::move(planned)); !done) return refused({done.error().message});
  return result;
}

std::vector<ConfigChange> RuntimeConfig::try_for_cluster(const ConfigValues& values) const {
  if (auto wrong = unusable(values); !wrong.empty()) return wrong;
  config::Layers layers = layers_;
  put_for_cluster(layers.saved, values);
  std::vector<ConfigChange> result = outcome(plan(layers), values);
  for (ConfigChange& change : result) {
    // Only a cluster-wide value that changes replaces the node's own.
    const auto before = layers_.saved.cluster.find(change.key);
    const std::string& wanted = layers.saved.cluster[change.key];
    const auto own = layers_.saved.node.find(change.key);
    if (change.result == ConfigResult::refused || own == layers_.saved.node.end() || own->second == wanted ||
        wanted != (before == layers_.saved.cluster.end() ? "" : before->second))
      continue;
    change.result = ConfigResult::overridden;
    change.message = "the node has a value of its own; remove it there with `conf unset`";
  }
  return result;
}

std::vector<std::string> RuntimeConfig::warnings_for(const ConfigValues& values, bool cluster) const {
  if (!unusable(values).empty()) return {};
  config::Layers layers = layers_;
  if (cluster) {
    put_for_cluster(layers.saved, values);
  } else {
    for (const auto& [key, value] : values) put(layers.saved.node, key, value);
  }
  return setting_warnings(current_, config::load(config::merge(layers), request_.environment), values);
}

std::vector<std::string> RuntimeConfig::acl_warnings() const {
  return acl_reload_warnings(current_, desired_);
}

Result<config::Config> RuntimeConfig::preview(const ConfigValues& values) const {
  return plan_for_cluster(values, NewGroups::start).map([](const Plan& planned) {
    return planned.effective.config;
  });
}

config::Config RuntimeConfig::without_saved() const {
  config::Layers layers = layers_;
  layers.saved = {};
  return config::load(config::merge(layers), request_.environment).config;
}

std::vector<ConfigChange> RuntimeConfig::reload() {
  if (on_reload) on_reload();
  config::Layers layers = config::read_layers(request_);
  layers.saved = layers_.saved;
  // A full disk or an editor may have truncated the file, and the defaults could weaken access control.
  if (layers.file.errors.empty() && layers.file.settings.empty() && !layers_.file.settings.empty())
    layers.file.errors.push_back(request_.file.value_or("the configuration") + " contains no settings");
  for (const std::string& file : layers_.emqx5.files) {
    if (layers.file.errors.empty() && std::ranges::count(layers.emqx5.files, file) == 0)
      layers.file.errors.push_back(file + " is missing or contains no settings");
  }
  Plan planned = plan(std::move(layers), NewGroups::start);
  for (const std::string& error : planned.errors) log_.error("Configuration not reloaded: {}", error);
  if (!planned.errors.empty()) return refused(planned.errors);
  ConfigValues changed;
  for (const auto* keys : {&planned.hot, &planned.cold}) {
    for (const std::string& key : *keys) changed.emplace_back(key, "");
  }
  auto result = outcome(planned, changed);
  for (const auto& [key, by] : planned.desired.overridden) {
    if (!by.by_saved_value()) continue;
    result.push_back({key, node_, ConfigResult::overridden, by.describe(key)});
    log_.warning("{}: {}", key, by.describe(key));
  }
  if (const auto done = carry_out(std::move(planned)); !done) return refused({done.error().message});
  return result;
}

void RuntimeConfig::cluster_changed(const ConfigValues& values, NewGroups groups) {
  if (!unapplied_access_.empty()) groups = NewGroups::start;
  for (const auto& [key, value] : values) unapplied_[key] = value;
  unapplied_access_.clear();
  ConfigValues fresh;
  for (const auto& [key, value] : std::exchange(unapplied_, {})) {
    const auto known = layers_.saved.cluster.find(key);
    if (value != (known == layers_.saved.cluster.end() ? std::string() : known->second))
      fresh.emplace_back(key, value);
  }
  if (fresh.empty() || take_for_cluster(fresh, groups).empty()) return logged_.clear();
  ConfigValues usable;
  for (const ConfigValues& group : admin::by_setting_group(fresh)) {
    ConfigValues tried = usable;
    tried.insert(tried.end(), group.begin(), group.end());
    if (const auto planned = plan_for_cluster(tried, groups)) {
      usable = std::move(tried);
    } else {
      note_unapplied(group, planned.error().message);
    }
  }
  // In one change, so that no client meets a part of it.
  if (const std::string why = usable.empty() ? "" : take_for_cluster(usable, groups); !why.empty())
    note_unapplied(usable, why);
}

void RuntimeConfig::note_unapplied(const ConfigValues& group, const std::string& why) {
  const std::string name =
      group.size() == 1 ? group.front().first : admin::setting_group(group.front().first);
  const std::string error = fmt::format("{} is not applied on this node: {}", name, why);
  if (logged_.insert(error).second) log_.error("conf set --cluster: {}", error);
  for (const auto& value : group) {
    unapplied_.insert(value);
    // A listener that does not open admits nobody, but one that is open may lack a restriction.
    const bool is_open = std::ranges::any_of(current_.listeners, [&](const config::Listener& listener) {
      return listener.tls.setting == admin::setting_group(value.first);
    });
    if ((is_open || is_access_key(value.first)) && !layers_.saved.node.contains(value.first))
      unapplied_access_ = "the cluster's " + error;
  }
}

Result<RuntimeConfig::Plan> RuntimeConfig::plan_for_cluster(const ConfigValues& values,
                                                            NewGroups groups) const {
  for (const auto& [key, value] : values) {
    if (std::string why = value_error(key, value); !why.empty())
      return fail(Errc::invalid_argument, std::move(why));
  }
  config::Layers layers = layers_;
  put_for_cluster(layers.saved, values);
  Plan planned = plan(std::move(layers), groups);
  if (!planned.errors.empty()) return fail(Errc::invalid_argument, planned.errors.front());
  return planned;
}

std::string RuntimeConfig::take_for_cluster(const ConfigValues& values, NewGroups groups) {
  auto planned = plan_for_cluster(values, groups);
  if (!planned) return planned.error().message;
  for (const auto& [key, value] : values) {
    if (const std::string why = obstacle(key, value);
        !why.empty() && value != value_in(planned->desired, key))
      log_.error("conf set --cluster: {} is not applied on this node: {}", key, why);
  }
  // Even on a full disk they must apply. The next start takes them from the cluster again.
  if (const auto saved = save(planned->layers.saved); !saved)
    log_.error("conf set --cluster: {}", saved.error().message);
  put_in_effect(*std::move(planned));
  return {};
}

Result<void> RuntimeConfig::add_pins(const config::Values& pins) {
  config::Layers layers = layers_;
  layers.saved.pinned.insert(pins.begin(), pins.end());
  // Even on a full disk they must apply. The next start takes them from the cluster again.
  if (const auto saved =
          data_.replace(config::Saved::pinned_file, config::format_pins(layers.saved.pinned), 0644);
      !saved)
    log_.error("Cannot save the pinned settings: {}", saved.error().message);
  Plan planned = plan(std::move(layers));
  if (!planned.errors.empty()) return fail(Errc::invalid_argument, planned.errors.front());
  return carry_out(std::move(planned));
}

// ---------------------------------------------------------------- carrying out

Result<void> RuntimeConfig::save(const config::Saved& saved) const {
  // Either may hold a password.
  constexpr unsigned owner_only = 0600;
  if (saved.node != layers_.saved.node) {
    auto done = data_.replace(config::Saved::node_file, config::format_saved(saved.node), owner_only);
    if (!done) return done;
  }
  if (saved.cluster == layers_.saved.cluster) return {};
  config::Values cluster = saved.cluster;
  config::Values before = layers_.saved.cluster;
  if (const config::Values implied = take_implied_keys(cluster); implied != take_implied_keys(before)) {
    auto done = data_.replace(config::Saved::acl_copy_file, config::format_saved(implied), owner_only);
    if (!done) return done;
  }
  return data_.replace(config::Saved::cluster_file, config::format_saved(cluster), owner_only);
}

void RuntimeConfig::tell(const Plan& plan) const {
  const auto value_or_default = [](const config::Merged& merged, const std::string& key) {
    const std::string value = value_in(merged, key);
    const auto rules = admin::setting_group(key) == "acl_file" ? node::from_inline_acl(value) : std::nullopt;
    if (rules) return printable(shortened(*rules, 2000));
    return merged.settings.contains(key) ? config::loggable(key, value, hidden) : std::string("(default)");
  };
  for (const auto* keys : {&plan.hot, &plan.cold}) {
    for (const std::string& key : *keys) {
      // What waits for a restart since an earlier change is no change.
      const bool now = keys == &plan.hot;
      if (!now && value_in(plan.desired, key) == value_in(desired_, key)) continue;
      const auto setting = plan.desired.settings.find(key);
      const SettingChange change{
          .key = key,
          .before = value_or_default(now ? running_ : desired_, key),
          .after = value_or_default(plan.desired, key),
          .origin = setting == plan.desired.settings.end() ? std::string("default") : setting->second.origin,
          .now = now};
      log_.log(LogLevel::notice, "{} = {} {}; previous value: {} ({})", key, change.after,
               now ? "is now in effect" : "takes effect after a restart", change.before, change.origin);
      if (on_change) on_change(change);
    }
  }
}

Result<void> RuntimeConfig::carry_out(Plan plan) {
  if (auto saved = save(plan.layers.saved); !saved) return saved;
  put_in_effect(std::move(plan));
  return {};
}

void RuntimeConfig::put_in_effect(Plan plan) {
  tell(plan);
  for (const auto& [key, why] : plan.bad_addresses) log_.warning("{}: {}", key, why);
  if (const std::string warning = closing_listener_warning(running_, plan.desired);
      !warning.empty() && !desired_.listener_named)
    log_.warning("A listener was configured: {}", warning);
  if (std::ranges::any_of(plan.hot, [](const std::string& key) { return key.ends_with("acl_nomatch"); })) {
    for (const std::string& warning : plan.warnings) {
      if (warning.starts_with("acl_nomatch")) log_.warning("{}", warning);
    }
  }
  layers_ = std::move(plan.layers);
  desired_ = std::move(plan.desired);
  staged_ = std::move(plan.staged);
  const config::Merged before = std::exchange(running_, std::move(plan.effective.merged));
  warnings_ = std::move(plan.warnings);
  if (plan.hot.empty()) return;
  zone_numbers_.renumber(plan.effective.config);
  const config::Config former = std::exchange(current_, std::move(plan.effective.config));
  apply_({current_, plan.hot, former, config::login_changes(plan.hot, before, running_)});
}

}  // namespace meshmq::server
