#pragma once
// The definitions in effect on a node: their stored form, their checks, and their compilation.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "rule/contract/compiled.hpp"
#include "rule/contract/definitions.hpp"
#include "rule/contract/types.hpp"

namespace meshmq::rule {

/// The stored form is JSON (docs/wire/integration-v1.md).
std::string encode(const Resource& resource);
std::string encode(const SharedAction& action);
std::string encode(const Rule& rule);
Result<Resource> decode_resource(std::string_view stored);
Result<SharedAction> decode_action(std::string_view stored);
Result<Rule> decode_rule(std::string_view stored);

/// Checks the type and the config.
Result<SinkOptions> sink_options(const Resource& resource);
/// The checked config as JSON, in the form that resolve_params() describes.
Result<std::string> effective_config(const Resource& resource);

/// Gives an id to each action that has none, or that of an earlier one. The same rule gets the same ids.
void assign_action_ids(Rule& rule);

struct Catalog {
  template <class Definition>
  using ById = std::map<std::string, Definition, std::less<>>;

  ById<Resource> resources;
  ById<SharedAction> actions;
  ById<Rule> rules;
  std::vector<std::string> ignored_forwards{};  ///< the ids of bridges that get no implied rule

  /// Whether the definition may be stored, as a new one or in place of the one with its id.
  Result<void> check(const Resource& resource) const;
  Result<void> check(const SharedAction& action) const;
  Result<void> check(const Rule& rule) const;
  /// The rules that feed the `forwards` of those bridges for which no stored rule does.
  ById<Rule> implied_rules() const;
  /// A stored or implied rule.
  std::optional<Rule> find_rule(std::string_view id) const;

  /// Also compiles a disabled rule.
  Result<CompiledRulePtr> compile(const Rule& rule) const;
  /// The ids of the rules that use this resource or shared action, directly or not.
  std::vector<std::string> rules_using(DefinitionKind kind, std::string_view id) const;
  /// The ids of the resources that the rule's actions and fallbacks write to, each once.
  std::vector<std::string> resources_of(const Rule& rule) const;
};

}  // namespace meshmq::rule
