// Disabled listeners, authenticators and sources. Each is translated as if it were the only one that has been
// enabled, and the difference is its definition.

#include <fmt/format.h>

#include <algorithm>

#include "config/emqx5/sections.hpp"
#include "config/schema/backend_placeholders.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config::emqx5 {

namespace {

struct TrialTranslation {
  std::map<std::string, Setting> settings;
  std::size_t mistakes = 0;
  std::vector<std::string> new_backends;
};

TrialTranslation translate_enabling(Translator t, const std::string& path) {
  const auto known = std::ssize(t.spare_backends);
  t.assumed_enabled = path;
  translate_mqtt(t);
  translate_access(t);
  translate_listeners(t);
  write_auth_orders(t);
  const Translated result = t.finish();
  TrialTranslation trial{{},
                         result.errors.size() + result.unsupported.size(),
                         {t.spare_backends.begin() + known, t.spare_backends.end()}};
  for (const auto* list : {&result.defaults, &result.settings}) {
    for (const Setting& setting : *list) trial.settings[setting.key] = setting;
  }
  std::erase_if(trial.settings, [](const auto& one) { return one.second.value.empty(); });
  return trial;
}

/// Their paths, with the group if they are listeners.
std::vector<std::pair<std::string, std::string>> disabled_items(Translator t) {
  std::vector<std::pair<std::string, std::string>> found;
  for (const char* list : {"authentication", "authorization.sources"}) {
    for (const Place& item : t.root[list].items()) {
      if (!t.flag(item["enable"], true)) found.emplace_back(item.path, "");
    }
  }
  for (const Place& kind : t.root["listeners"].items()) {
    for (const Place& item : kind.items()) {
      if (!t.flag(item["enable"], true) || !t.flag(item["enabled"], true))
        found.emplace_back(item.path,
                           fmt::format("listener.{}.{}", kind.value->name, own_name(item.value->name)));
    }
  }
  return found;
}

bool is_loadable(const Setting& setting) {
  const Key* row = find_key(setting.key);
  return row != nullptr && parse_value(row->type, setting.value, row->range, row->words) &&
         backend_placeholder_error(setting.key, setting.value).empty();
}

std::optional<DisabledGroup> added_group(const TrialTranslation& base, const TrialTranslation& trial,
                                         const std::string& listener) {
  const bool is_there = listener.empty() ? !trial.new_backends.empty() : trial.settings.contains(listener);
  if (!is_there || trial.mistakes > base.mistakes) return std::nullopt;
  DisabledGroup group{listener.empty() ? "auth." + trial.new_backends.front() : listener, trial.new_backends};
  for (const auto& [key, setting] : trial.settings) {
    const bool is_own = (key + ".").starts_with(group.name + ".");
    const auto former = base.settings.find(key);
    if (is_own && former != base.settings.end()) return std::nullopt;
    if (former != base.settings.end() && former->second.value == setting.value) continue;
    // An invalid precondition would stop the start.
    (is_own && !key.ends_with(".precondition") ? group.settings : group.when_enabled).push_back(setting);
  }
  // Without this key, a listener's own authenticators would wait for a restart.
  for (const std::string& name : group.backends)
    group.when_enabled.push_back({fmt::format("auth.{}.enable", name), "true", disabled_origin});
  return std::ranges::all_of(group.settings, is_loadable) ? std::optional(group) : std::nullopt;
}

}  // namespace

std::vector<DisabledGroup> translate_disabled(const Deployment& deployment, const Host& host) {
  Translator blank(deployment, host);
  const auto items = disabled_items(blank);
  if (items.empty()) return {};
  const TrialTranslation base = translate_enabling(blank, {});
  std::vector<DisabledGroup> groups;
  for (const auto& [path, listener] : items) {
    const TrialTranslation trial = translate_enabling(blank, path);
    blank.spare_backends.insert(blank.spare_backends.end(), trial.new_backends.begin(),
                                trial.new_backends.end());
    if (auto group = added_group(base, trial, listener)) groups.push_back(*std::move(group));
  }
  return groups;
}

}  // namespace meshmq::config::emqx5
