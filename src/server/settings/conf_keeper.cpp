#include "server/settings/conf_keeper.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/printable.hpp"
#include "config/schema/effect.hpp"
#include "config/schema/schema.hpp"
#include "config/schema/secrecy.hpp"
#include "config/source/nearest.hpp"
#include "config/source/spelling.hpp"
#include "sasl/same_secret.hpp"
#include "server/settings/config_sources.hpp"
#include "server/settings/configuration.hpp"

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

}  // namespace

RuntimeConfig::RuntimeConfig(config::Request request, config::Merged running, std::string node,
                             const DataDir& data, Logger log, Apply apply)
    : request_(std::move(request)),
      node_(std::move(node)),
      data_(data),
      log_(log),
      apply_(std::move(apply)),
      layers_(config::read_layers(request_)),
      running_(std::move(running)),
      desired_(running_) {}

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

bool RuntimeConfig::has_secret(const std::string& key, std::string_view value) const {
  return sasl::same_secret(value_in(running_, key), value);
}

std::string RuntimeConfig::hint(std::string_view key) const {
  const std::string near = config::nearest_key(key);
  return near.empty() ? "" : "; did you mean " + near + "?";
}

// ---------------------------------------------------------------- changes

RuntimeConfig::Plan RuntimeConfig::plan(config::Layers layers) const {
  Plan plan;
  plan.layers = std::move(layers);
  plan.desired = config::merge(plan.layers);
  config::Loaded desired = config::load(plan.desired, request_.environment);
  if (desired.merged.has_emqx5) check_emqx_leftovers(desired);
  if (desired.errors.empty()) check_files(desired);
  plan.errors = std::move(desired.errors);
  plan.warnings = std::move(desired.warnings);
  if (!plan.errors.empty()) return plan;
  config::Merged effective = running_;
  for (const std::string& key : differences(running_, plan.desired)) {
    if (!is_hot(key)) {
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
      const std::string warning = closing_listener_warning(running_, plan.desired);
      if (!warning.empty() && key.starts_with("listener.")) change.message += "; warning: " + warning;
    } else if (!plan.hot.contains(key)) {
      change.message = "unchanged";
    } else if (config::effect_of(key) == Effect::new_clients) {
      change.message = "takes effect for new connections";
    }
    result.push_back(std::move(change));
  }
  return result;
}

std::string RuntimeConfig::obstacle(const std::string& key, const std::string& value) const {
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
    if (why.empty()) why = "not applied because another key in the request was rejected";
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
  return outcome(plan(std::move(layers)), values);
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
  Plan planned = plan(std::move(layers));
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

void RuntimeConfig::cluster_changed(const ConfigValues& values) {
  ConfigValues fresh;
  for (const auto& [key, value] : values) {
    const auto known = layers_.saved.cluster.find(key);
    if (value != (known == layers_.saved.cluster.end() ? std::string() : known->second))
      fresh.emplace_back(key, value);
  }
  if (fresh.empty() || take_for_cluster(fresh)) return;
  // Some of them may be of use alone.
  for (const auto& one : fresh) take_for_cluster({one});
}

bool RuntimeConfig::take_for_cluster(const ConfigValues& values) {
  for (const auto& [key, value] : values) {
    const std::string why = obstacle(key, value);
    if (!why.empty() && values.size() == 1)
      log_.error("conf set --cluster: {} is not applied on this node: {}", key, why);
    if (!why.empty()) return false;
  }
  config::Layers layers = layers_;
  put_for_cluster(layers.saved, values);
  Plan planned = plan(std::move(layers));
  if (!planned.errors.empty()) {
    if (values.size() == 1)
      log_.error("conf set --cluster: {} is not applied on this node: {}", values[0].first,
                 planned.errors.front());
    return false;
  }
  if (const auto done = carry_out(std::move(planned)); !done)
    log_.error("conf set --cluster: {}", done.error().message);
  return true;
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
  return data_.replace(config::Saved::cluster_file, config::format_saved(saved.cluster), owner_only);
}

void RuntimeConfig::tell(const Plan& plan) const {
  const auto value_or_default = [](const config::Merged& merged, const std::string& key) {
    return merged.settings.contains(key) ? config::loggable(key, value_in(merged, key), hidden)
                                         : std::string("(default)");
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
  tell(plan);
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
  running_ = std::move(plan.effective.merged);
  if (!plan.hot.empty()) apply_({plan.effective.config, plan.hot});
  return {};
}

}  // namespace meshmq::server
