#include "config/rules/collector.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "config/schema/schema.hpp"

namespace meshmq::config {

std::string RuleCollector::value(const std::string& key) const {
  if (const auto found = settings_.find(key); found != settings_.end()) return found->second.value;
  const Key* row = find_key(key);
  return row == nullptr ? std::string() : std::string(row->fallback);
}

std::vector<std::string> RuleCollector::below(const std::string& prefix) const {
  const std::string start = prefix + ".";
  std::vector<std::string> rests;
  for (auto it = settings_.lower_bound(start); it != settings_.end() && it->first.starts_with(start); ++it)
    rests.push_back(it->first.substr(start.size()));
  return rests;
}

std::vector<std::string> RuleCollector::names_below(const std::string& prefix) const {
  std::set<std::pair<std::size_t, std::string>> by_length;
  for (const std::string& rest : below(prefix)) {
    const std::string name = rest.substr(0, rest.find('.'));
    by_length.emplace(name.size(), name);
  }
  std::vector<std::string> names;
  names.reserve(by_length.size());
  for (const auto& [length, name] : by_length) names.push_back(name);
  return names;
}

template <class Definition>
void RuleCollector::insert(const std::string& group, std::string id, Definition definition,
                           rule::Catalog::ById<Definition>& into) {
  if (into.contains(id)) return error(group, "other keys define the same id");
  if (const auto checked = catalog_.check(definition); !checked) return error(group, checked.error().message);
  into.emplace(std::move(id), std::move(definition));
}

void RuleCollector::add(const std::string& group, rule::Resource resource) {
  std::string id = resource.id;
  insert(group, std::move(id), std::move(resource), catalog_.resources);
}

void RuleCollector::add(const std::string& group, rule::SharedAction action) {
  std::string id = action.action.id;
  insert(group, std::move(id), std::move(action), catalog_.actions);
}

void RuleCollector::add(const std::string& group, rule::Rule rule) {
  rule::assign_action_ids(rule);
  std::string id = rule.id;
  insert(group, std::move(id), std::move(rule), catalog_.rules);
}

/// Messages name the param at fault as `name: ` or in quotes. Otherwise the first key is blamed.
std::string RuleCollector::located(const std::string& group, std::string_view message) const {
  const std::vector<std::string> rests = below(group);
  const auto named = std::ranges::find_if(rests, [&](const std::string& rest) {
    const std::string name = rest.substr(rest.rfind('.') + 1);
    return message.find(name + ": ") != message.npos ||
           message.find(fmt::format("\"{}\"", name)) != message.npos;
  });
  std::string key = group;
  if (named != rests.end()) key += "." + *named;
  if (!settings_.contains(key) && !rests.empty()) key += "." + rests.front();
  const auto setting = settings_.find(key);
  return fmt::format("{}: {}: {}", setting == settings_.end() ? "default" : setting->second.origin, group,
                     message);
}

void RuleCollector::error(const std::string& group, std::string_view message) {
  errors_.push_back(located(group, message));
}

void RuleCollector::warn(const std::string& group, std::string_view message) {
  warnings_.push_back(located(group, message));
}

rule::Definitions RuleCollector::finish() {
  rule::Definitions all;
  for (auto& [id, resource] : catalog_.resources) all.resources.push_back(std::move(resource));
  for (auto& [id, action] : catalog_.actions) all.actions.push_back(std::move(action));
  for (auto& [id, rule] : catalog_.rules) all.rules.push_back(std::move(rule));
  return all;
}

}  // namespace meshmq::config
