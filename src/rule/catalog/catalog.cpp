#include "rule/catalog/catalog.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "base/hash.hpp"
#include "base/printable.hpp"
#include "json/json.hpp"
#include "rule/actions/bridge_settings.hpp"
#include "rule/actions/mqtt_bridge.hpp"
#include "rule/actions/ordering_key.hpp"
#include "rule/actions/record_values.hpp"
#include "rule/actions/registry.hpp"
#include "rule/actions/republish.hpp"
#include "rule/catalog/action_types.hpp"
#include "rule/catalog/corrections.hpp"
#include "rule/catalog/params.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::rule {

namespace {

struct ColumnReaders {
  std::set<std::string> names{};
  bool all = false;

  void add(std::span<const Template::Segment> segments) {
    for (const Template::Segment& one : segments) {
      if (!one.path.empty()) names.insert(one.path[0]);
      all = all || (one.placeholder && one.path.empty());
    }
  }

  void add(const CompiledAction& action) {
    all = all || !action.fallbacks.empty() || action.kind == CompiledAction::Kind::console;
    if (action.republish) add(action.republish->segments());
    if (action.ordering_key) add(action.ordering_key->segments());
    if (action.kind != CompiledAction::Kind::sink) return;
    all = all || action.values->needs_all() || !action.format->reads_only_placeholders();
    add(action.values->placeholders());
  }
};

/// Nothing: they may read all.
std::optional<std::vector<std::string>> columns_read_by(const std::vector<CompiledAction>& actions) {
  ColumnReaders readers;
  for (const CompiledAction& action : actions) readers.add(action);
  if (readers.all) return std::nullopt;
  return std::vector(readers.names.begin(), readers.names.end());
}

constexpr std::size_t definition_id_bytes_max = 255;
constexpr std::size_t definition_bytes_max = 1 << 20;
constexpr std::size_t rule_actions_max = 100;

Result<void> check_definition(std::string_view id, std::size_t stored_bytes) {
  if (id.empty() || id.size() > definition_id_bytes_max || printable(id) != id)
    return fail(Errc::invalid_argument,
                fmt::format("id: expected 1 to {} bytes of printable text", definition_id_bytes_max));
  if (stored_bytes > definition_bytes_max)
    return fail(Errc::limit_exceeded, "the definition is larger than the limit of 1MB");
  return {};
}

Result<const ResourceType*> type_of_resource(const Resource& resource) {
  if (const ResourceType* type = find_resource_type(resource.type)) return type;
  if (resource.type == "bridge_rpc")
    return fail(Errc::unsupported, "type: bridge_rpc works only between EMQ X nodes; use bridge_mqtt");
  std::vector<std::string_view> names;
  for (const ResourceType& type : resource_types()) names.push_back(type.name);
  std::string hint = suggestion(resource.type, names);
  if (hint.empty()) hint = fmt::format("; the types are {}", fmt::join(names, ", "));
  return fail(Errc::invalid_argument, fmt::format("type: unknown resource type '{}'{}", resource.type, hint));
}

Result<Value> resolved_config(const Resource& resource) {
  const auto type = type_of_resource(resource);
  if (!type) return tl::unexpected<Error>(type.error());
  auto config = parse_object(resource.config, "config").and_then([&](const Value& given) {
    return resolve_params(given, resource_params(**type));
  });
  if (!config || (*type)->check == nullptr) return config;
  if (auto checked = (*type)->check(*config); !checked) return tl::unexpected<Error>(checked.error());
  return config;
}

/// Before 4.3 the body of a request was called payload_tmpl.
void rename_payload_tmpl(Value& params, const ActionType& type) {
  const auto has = [&](std::string_view name) {
    return std::ranges::find(type.params, name, &Param::name) != type.params.end();
  };
  if (params.find("payload_tmpl") == nullptr || has("payload_tmpl") || !has("body")) return;
  if (params["body"].text().empty()) params.set("body", params["payload_tmpl"]);
  params.erase("payload_tmpl");
}

/// Compiles actions as they would be if `resource` or `shared` (either may be nullptr) were stored.
struct ActionCompiler {
  const Catalog& catalog;
  Dialect dialect = Dialect::v4;
  const Resource* resource = nullptr;
  const SharedAction* shared = nullptr;
  std::size_t count = 0;
  bool in_shared = false;

  Result<void> add_all(const std::vector<Action>& actions, std::vector<CompiledAction>& out) {
    for (const Action& action : actions) {
      if (auto added = add(action, out.emplace_back()); !added) return added;
    }
    return {};
  }

  Result<void> add(const Action& action, CompiledAction& out) {
    if (++count > rule_actions_max)
      return fail(Errc::limit_exceeded, fmt::format("more than {} actions and fallbacks", rule_actions_max));
    auto done = parse_object(action.params, "params").and_then([&](Value&& params) {
      return configure(action.name, params, out);
    });
    if (!done) {
      const std::string named = action.name + ": ";
      const std::string& why = done.error().message;
      return fail(done.error().code, fmt::format("action {}{}", why.starts_with(named) ? "" : named, why));
    }
    out.id = action.id;
    return add_all(action.fallbacks, out.fallbacks);
  }

  Result<void> configure(std::string_view name, Value& params, CompiledAction& out) {
    const KnownAction* known = find_known_action(name);
    if (known == nullptr) {
      std::vector<std::string_view> names;
      for (const KnownAction& action : known_actions()) names.push_back(action.type->name);
      return fail(Errc::invalid_argument, "unknown action" + suggestion(name, names));
    }
    if (known->resource != nullptr) return configure_sink(*known, params, out);
    // The dashboard of EMQ X 4.3 sends an empty one with every action.
    if (params[resource_param].text().empty()) params.erase(resource_param);
    if (name == "republish") {
      out.kind = CompiledAction::Kind::republish;
      return Republish::compile(params, dialect).map([&](const auto& made) { out.republish = made; });
    }
    const auto resolved = resolve_params(params, known->type->params);
    if (!resolved) return tl::unexpected<Error>(resolved.error());
    if (name == shared_action) return configure_shared((*resolved)[shared_action_param].text(), out);
    if (known->type->name == "inspect") out.kind = CompiledAction::Kind::console;
    return {};
  }

  Result<void> configure_shared(std::string_view id, CompiledAction& out) {
    if (in_shared) return fail(Errc::invalid_argument, "a shared action cannot refer to another one");
    const auto stored = catalog.actions.find(id);
    const SharedAction* found = stored == catalog.actions.end() ? nullptr : &stored->second;
    if (shared != nullptr && shared->action.id == id) found = shared;
    if (found == nullptr) return fail(Errc::invalid_argument, fmt::format("action '{}' does not exist", id));
    if (!found->enabled) return {};
    in_shared = true;
    auto added = add(found->action, out);
    in_shared = false;
    return added;
  }

  Result<void> configure_sink(const KnownAction& known, Value& params, CompiledAction& out) const {
    out.kind = CompiledAction::Kind::sink;
    out.resource = params[resource_param].text();
    if (out.resource.empty()) return fail(Errc::invalid_argument, "$resource: required");
    const auto stored = catalog.resources.find(out.resource);
    const Resource* found = stored == catalog.resources.end() ? nullptr : &stored->second;
    if (resource != nullptr && resource->id == out.resource) found = resource;
    if (found == nullptr)
      return fail(Errc::invalid_argument, fmt::format("resource '{}' does not exist", out.resource));
    if (found->type != known.resource->name)
      return fail(Errc::invalid_argument, fmt::format("resource '{}' has the type {}, not {}", out.resource,
                                                      found->type, known.resource->name));
    const auto config = resolved_config(*found);
    if (!config) return tl::unexpected<Error>(config.error());
    out.lanes = static_cast<std::uint16_t>((*config)["lanes"].integer(1));
    if (const std::string_view key = (*config)["ordering_key"].text(); !key.empty())
      out.ordering_key = std::make_shared<const OrderingKey>(key);
    params.erase(resource_param);
    rename_payload_tmpl(params, *known.type);
    return resolve_params(params, known.type->params)
        .and_then([&](const Value& resolved) {
          out.values = std::make_shared<const RecordValues>(resolved, dialect);
          out.revision = begin_revision(known.type->name, resolved, *config, dialect);
          return known.type->compile(resolved, *config, dialect);
        })
        .map([&](const RecordFormatPtr& format) { out.format = format; });
  }
};

/// Whether the rules that use a definition still compile once it has been replaced.
Result<void> check_dependents(const ActionCompiler& changed, const std::vector<std::string>& ids) {
  for (const std::string& id : ids) {
    const Rule& rule = changed.catalog.rules.at(id);
    ActionCompiler compiler = changed;
    compiler.dialect = rule.dialect;
    std::vector<CompiledAction> unused;
    const auto done = compiler.add_all(rule.actions, unused);
    if (!done && changed.catalog.compile(rule))
      return fail(done.error().code, fmt::format("rule {} would fail: {}", id, done.error().message));
  }
  return {};
}

using References = std::set<std::pair<DefinitionKind, std::string>>;

void collect_references(const Catalog& catalog, const Action& action, References& out) {
  const Value params = json::parse_json(action.params).value_or(Value());
  if (const std::string_view id = params[resource_param].text(); !id.empty())
    out.emplace(DefinitionKind::resource, id);
  const std::string_view id = params[shared_action_param].text();
  if (!id.empty() && out.emplace(DefinitionKind::action, id).second) {
    if (const auto shared = catalog.actions.find(id); shared != catalog.actions.end())
      collect_references(catalog, shared->second.action, out);
  }
  for (const Action& fallback : action.fallbacks) collect_references(catalog, fallback, out);
}

References references_of(const Catalog& catalog, const Rule& rule) {
  References references;
  for (const Action& action : rule.actions) collect_references(catalog, action, references);
  return references;
}

bool forwards_to(const Action& action, std::string_view resource) {
  if (action.name == bridge_forward_action &&
      json::parse_json(action.params).value_or(Value())[resource_param].text() == resource)
    return true;
  return std::ranges::any_of(action.fallbacks, [&](const Action& one) { return forwards_to(one, resource); });
}

bool has_forwarding_rule(const Catalog& catalog, std::string_view resource) {
  const auto forwards = [&](const Action& action) { return forwards_to(action, resource); };
  return std::ranges::any_of(
             catalog.rules,
             [&](const auto& one) { return std::ranges::any_of(one.second.actions, forwards); }) ||
         std::ranges::any_of(catalog.actions, [&](const auto& one) { return forwards(one.second.action); });
}

void assign_ids(std::vector<Action>& actions, std::string_view owner, std::set<std::string>& taken) {
  constexpr std::uint64_t suffixes = 1'000'000'000'000;
  for (Action& action : actions) {
    for (std::uint64_t seed = taken.size(); action.id.empty() || taken.contains(action.id); ++seed)
      action.id = fmt::format("{}_{}", action.name, hash_bytes(owner, seed) % suffixes);
    taken.insert(action.id);
    assign_ids(action.fallbacks, owner, taken);
  }
}

}  // namespace

Result<SinkOptions> sink_options(const Resource& resource) {
  return resolved_config(resource).and_then(
      [&](const Value& config) { return queue_options(*find_resource_type(resource.type), config); });
}

Result<std::string> effective_config(const Resource& resource) {
  return resolved_config(resource).map([](const Value& config) { return json::to_json(config); });
}

void assign_action_ids(Rule& rule) {
  std::set<std::string> taken;
  assign_ids(rule.actions, rule.id, taken);
}

Result<void> Catalog::check(const Resource& resource) const {
  if (auto checked = check_definition(resource.id, encode(resource).size()); !checked) return checked;
  // The id is a level of the dead-letter topic and of alarm names.
  if (resource.id.find_first_of("/+#") != std::string::npos)
    return fail(Errc::invalid_argument, "id: must not contain /, + or #");
  const auto options = sink_options(resource);
  if (!options) return tl::unexpected<Error>(options.error());
  const auto stored = resources.find(resource.id);
  if (stored == resources.end()) return {};
  if (stored->second.type != resource.type)
    return fail(Errc::invalid_argument, "type: cannot be changed; create another resource");
  const auto before = sink_options(stored->second);
  if (before && before->lanes != options->lanes)
    return fail(Errc::invalid_argument,
                fmt::format("lanes: cannot be changed from {}; create another resource", before->lanes));
  return check_dependents({.catalog = *this, .resource = &resource},
                          rules_using(DefinitionKind::resource, resource.id));
}

Result<void> Catalog::check(const SharedAction& action) const {
  if (auto checked = check_definition(action.action.id, encode(action).size()); !checked) return checked;
  CompiledAction unused;
  ActionCompiler compiler{.catalog = *this, .dialect = Dialect::v5, .in_shared = true};
  if (auto added = compiler.add(action.action, unused); !added) return added;
  if (!actions.contains(action.action.id)) return {};
  return check_dependents({.catalog = *this, .shared = &action},
                          rules_using(DefinitionKind::action, action.action.id));
}

Result<void> Catalog::check(const Rule& rule) const {
  if (auto checked = check_definition(rule.id, encode(rule).size()); !checked) return checked;
  const auto compiled = compile(rule);
  if (!compiled) return tl::unexpected<Error>(compiled.error());
  return {};
}

Catalog::ById<Rule> Catalog::implied_rules() const {
  ById<Rule> implied;
  for (const auto& [id, resource] : resources) {
    if (resource.type != bridge_type_name || rules.contains("bridge:" + id)) continue;
    if (std::ranges::count(ignored_forwards, id) > 0) continue;
    const auto settings =
        resolved_config(resource).and_then([](const Value& config) { return read_bridge_settings(config); });
    if (!settings || settings->forwards.empty() || has_forwarding_rule(*this, id)) continue;
    std::vector<std::string> filters;
    for (const BridgeTopic& forward : settings->forwards) filters.push_back(forward.filter);
    const Rule made = forwarding_rule(id, filters);
    implied.emplace(made.id, made);
  }
  return implied;
}

std::optional<Rule> Catalog::find_rule(std::string_view id) const {
  if (const auto stored = rules.find(id); stored != rules.end()) return stored->second;
  const ById<Rule> implied = implied_rules();
  const auto found = implied.find(id);
  return found == implied.end() ? std::nullopt : std::optional(found->second);
}

Result<CompiledRulePtr> Catalog::compile(const Rule& rule) const {
  auto statement = Statement::parse(rule.sql, rule.dialect);
  if (!statement) return fail(statement.error().code, "sql: " + statement.error().message);
  const From& from = statement->from();
  CompiledRule compiled{.id = rule.id,
                        .dialect = rule.dialect,
                        .statement = std::make_shared<const Statement>(*statement),
                        .filters = from.filters,
                        .events = from.events,
                        .sources = from.sources,
                        .stop_on_failure = rule.stop_on_failure,
                        .reserved = topic::ReservedPrefixes::named_in(rule.sql, "'")};
  Rule named = rule;
  assign_action_ids(named);
  ActionCompiler compiler{.catalog = *this, .dialect = rule.dialect};
  if (auto added = compiler.add_all(named.actions, compiled.actions); !added)
    return tl::unexpected<Error>(added.error());
  complete_revisions(compiled);
  compiled.read_columns = columns_read_by(compiled.actions);
  return std::make_shared<const CompiledRule>(std::move(compiled));
}

std::vector<std::string> Catalog::rules_using(DefinitionKind kind, std::string_view id) const {
  const std::pair wanted(kind, std::string(id));
  std::vector<std::string> ids;
  for (const auto& [rule_id, rule] : rules) {
    if (references_of(*this, rule).contains(wanted)) ids.push_back(rule_id);
  }
  return ids;
}

std::vector<std::string> Catalog::resources_of(const Rule& rule) const {
  std::vector<std::string> ids;
  for (const auto& [kind, id] : references_of(*this, rule)) {
    if (kind == DefinitionKind::resource) ids.push_back(id);
  }
  return ids;
}

}  // namespace meshmq::rule
