#pragma once
// Turns groups of keys into definitions, and blames a line of the configuration for each mistake.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "config/source/source.hpp"
#include "rule/catalog/catalog.hpp"

namespace meshmq::config {

class RuleCollector {
 public:
  using Settings = std::map<std::string, Setting>;

  /// All must outlive it.
  RuleCollector(const Settings& settings, std::vector<std::string>& errors,
                std::vector<std::string>& warnings)
      : settings_(settings), errors_(errors), warnings_(warnings) {}

  /// The value of a key, or its default.
  std::string value(const std::string& key) const;
  /// The keys that begin with `prefix` and a dot, without that beginning.
  std::vector<std::string> below(const std::string& prefix) const;
  /// The distinct first levels of those; numbers in their order.
  std::vector<std::string> names_below(const std::string& prefix) const;

  /// Checks a definition against the earlier ones. `group`: the key, or the prefix of its keys.
  void add(const std::string& group, rule::Resource resource);
  void add(const std::string& group, rule::SharedAction action);
  void add(const std::string& group, rule::Rule rule);
  bool has_resource(std::string_view id) const { return catalog_.resources.contains(id); }

  void error(const std::string& group, std::string_view message);
  void warn(const std::string& group, std::string_view message);
  rule::Definitions finish();

 private:
  template <class Definition>
  void insert(const std::string& group, std::string id, Definition definition,
              rule::Catalog::ById<Definition>& into);
  std::string located(const std::string& group, std::string_view message) const;

  const Settings& settings_;
  std::vector<std::string>& errors_;
  std::vector<std::string>& warnings_;
  rule::Catalog catalog_;
};

/// rule.*, resource.*, action.*
void collect_definitions(RuleCollector& collector);
/// bridge.mqtt.*
void collect_bridges(RuleCollector& collector);
/// web.hook.*, rule_engine.events.*
void collect_emqx_plugins(RuleCollector& collector);

}  // namespace meshmq::config
