#include "config/disabled_groups.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "config/contract/value.hpp"
#include "config/schema/chain_order.hpp"

namespace meshmq::config {

namespace {

std::string_view unsigned_backend(const std::string& word) {
  return std::string_view(word).substr(word.starts_with('-') ? 1 : 0);
}

/// Inserts each of `backends` before its successor in `wanted`, so that several groups can be enabled.
std::string order_with(const std::vector<std::string>& backends, std::string_view current,
                       std::string_view wanted) {
  std::vector<std::string> order = parse_chain_order(current);
  const std::vector<std::string> words = parse_chain_order(wanted);
  auto place = order.end();
  for (auto word = words.rbegin(); word != words.rend(); ++word) {
    const std::string_view name = unsigned_backend(*word);
    if (const auto known = std::ranges::find(order, name, unsigned_backend); known != order.end()) {
      place = known;
    } else if (std::ranges::count(backends, name) != 0) {
      place = order.insert(place, *word);
    }
  }
  return fmt::to_string(fmt::join(order, ", "));
}

/// An operator's own group of the same name must neither be disabled nor inherit any options.
bool is_defined_elsewhere(const Merged& merged, const std::string& group) {
  if (group.starts_with("listener.")) return merged.settings.contains(group);
  return !merged.settings.contains(group + ".enable") &&
         std::ranges::any_of(merged.settings, [&](const auto& one) {
           return one.first.starts_with(group + ".") && !one.second.origin.starts_with("conf set");
         });
}

void add_enabled_settings(Merged& merged, const DisabledGroup& group) {
  for (const Setting& setting : group.when_enabled) {
    const auto [at, is_new] = merged.settings.try_emplace(setting.key, setting);
    const bool is_order = setting.key.ends_with("auth_order") || setting.key.ends_with("acl_order");
    // The order of a new zone is taken whole.
    if (is_order && !(is_new && setting.key.starts_with("zone."))) {
      at->second.value = order_with(group.backends, is_new ? "" : at->second.value, setting.value);
    } else if (is_default_origin(at->second.origin)) {
      at->second = setting;
    }
  }
}

}  // namespace

bool opens_disabled_listener(const Merged& merged) {
  return std::ranges::any_of(merged.disabled_in_emqx5, [&](const std::string& name) {
    const auto address = merged.settings.find(name);
    return name.starts_with("listener.") && address != merged.settings.end() &&
           address->second.origin != disabled_origin;
  });
}

void add_disabled_groups(Merged& merged, const Emqx5Layer& layer) {
  const auto option = merged.settings.find("migration.disabled_listeners");
  const bool omits_listeners = option != merged.settings.end() && option->second.value == "omit";
  for (const DisabledGroup& group : layer.disabled) {
    if (omits_listeners && group.name.starts_with("listener.")) continue;
    if (is_defined_elsewhere(merged, group.name)) continue;
    merged.disabled_in_emqx5.push_back(group.name);
    const std::string key = group.name + ".enable";
    const Setting& enable =
        merged.settings.try_emplace(key, Setting{key, "false", disabled_origin}).first->second;
    const bool is_on = parse_value(Type::boolean, enable.value, {}, {}).value_or(Value()).number != 0;
    for (const Setting& one : group.settings)
      merged.settings.try_emplace(one.key, is_on ? one : Setting{one.key, one.value, disabled_origin});
    if (is_on) add_enabled_settings(merged, group);
  }
}

}  // namespace meshmq::config
