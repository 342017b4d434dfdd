#include "admin/rules/operations.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "node/access/access_admin.hpp"
#include "rule/catalog/secrets.hpp"
#include "rule/catalog/stored.hpp"
#include "rule/catalog/warnings.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::admin {

namespace {

tl::unexpected<Error> no_such_definition(std::string_view kind, std::string_view id) {
  return fail(Errc::not_found, fmt::format("{} {} does not exist", kind, id));
}

/// The request applied to a stored resource, which keeps its id and its hidden secrets.
Result<rule::Resource> changed_resource(const rule::Resource& stored, const json::Value& request) {
  return rule::with_stored_secrets(request, rule::to_value(stored))
      .and_then([&](const json::Value& whole) { return rule::read_resource(whole, stored); })
      .map([&](rule::Resource changed) {
        changed.id = stored.id;
        changed.created_at = stored.created_at;
        return changed;
      });
}

Result<void> check_resource_unused(const rule::Catalog& catalog, const std::string& id) {
  for (const std::string& user : catalog.rules_using(rule::DefinitionKind::resource, id)) {
    if (catalog.rules.at(user).enabled)
      return fail(Errc::refused, fmt::format("resource {} is used by rule {}", id, user));
  }
  for (const auto& [user, shared] : catalog.actions) {
    const std::vector<std::string> resources = catalog.resources_of({.actions = {shared.action}});
    if (std::ranges::find(resources, id) != resources.end())
      return fail(Errc::refused, fmt::format("resource {} is used by action {}", id, user));
  }
  return {};
}

Result<void> remove_resource(Context& context, const std::string& id, Now now) {
  node::Integration& integration = integration_of(context);
  return check_resource_unused(integration.catalog(), id).and_then([&] {
    return integration.remove(rule::DefinitionKind::resource, id, now);
  });
}

/// Each definition is checked as if those before it were stored.
Result<void> check_together(const rule::Catalog& stored, const rule::Definitions& definitions) {
  rule::Catalog trial{.resources = stored.resources, .actions = stored.actions, .rules = {}};
  for (const rule::Resource& resource : definitions.resources) {
    if (auto checked = trial.check(resource); !checked) return checked;
    trial.resources[resource.id] = resource;
  }
  for (const rule::SharedAction& action : definitions.actions) {
    if (auto checked = trial.check(action); !checked) return checked;
    trial.actions[action.action.id] = action;
  }
  for (const rule::Rule& one : definitions.rules) {
    if (auto checked = trial.check(one); !checked) return checked;
  }
  return {};
}

struct RuleCheck {
  std::function<void(const std::vector<std::string>&)> done;
  std::vector<std::string> warnings{};
  std::size_t open = 1;

  void finish_one() {
    if (--open == 0) done(warnings);
  }
};

void check_statements(Context& context, const std::vector<rule::CompiledAction>& actions,
                      const std::shared_ptr<RuleCheck>& check) {
  for (const rule::CompiledAction& action : actions) {
    check_statements(context, action.fallbacks, check);
    if (!action.format || action.format->statement().empty()) continue;
    const rule::Resource& resource = integration_of(context).catalog().resources.at(action.resource);
    if (!resource.enabled) continue;
    ++check->open;
    context.host.test_resource(resource, std::string(action.format->statement()),
                               [check, id = action.id](const Result<void>& result) {
                                 if (!result) {
                                   const bool answered = result.error().code == Errc::refused ||
                                                         result.error().code == Errc::invalid_argument;
                                   check->warnings.push_back(fmt::format(
                                       "the statement of action {} {}: {}", id,
                                       answered ? "fails" : "could not be checked", result.error().message));
                                 }
                                 check->finish_one();
                               });
  }
}

}  // namespace

std::string new_definition_id(Context& context, std::string_view prefix) {
  const rule::Catalog& catalog = integration_of(context).catalog();
  while (true) {
    std::string id = fmt::format("{}{:08x}", prefix, context.control.access().entropy().next() >> 32);
    if (!catalog.rules.contains(id) && !catalog.resources.contains(id)) return id;
  }
}

Result<std::string> create_rule(Context& context, const json::Value& request, Now now) {
  node::Integration& integration = integration_of(context);
  auto made = rule::with_stored_secrets(request, {}).and_then([](const json::Value& whole) {
    return rule::read_rule(whole);
  });
  if (!made) return tl::unexpected<Error>(std::move(made.error()));
  if (made->sql.empty()) return fail(Errc::invalid_argument, "rawsql: required");
  if (made->id.empty()) made->id = new_definition_id(context, "rule:");
  if (integration.catalog().rules.contains(made->id))
    return fail(Errc::already_exists, fmt::format("rule {} already exists", made->id));
  made->created_at = now.wall;
  rule::assign_action_ids(*made);
  return integration.put(*made, now).map([&] { return made->id; });
}

Result<void> update_rule(Context& context, std::string_view id, const json::Value& request, Now now) {
  node::Integration& integration = integration_of(context);
  const auto found = integration.catalog().rules.find(id);
  if (found == integration.catalog().rules.end()) return no_such_definition("rule", id);
  const rule::Rule& stored = found->second;
  auto changed =
      rule::with_stored_secrets(request, rule::to_value(stored)).and_then([&](const json::Value& whole) {
        return rule::read_rule(whole, stored);
      });
  if (!changed) return tl::unexpected<Error>(std::move(changed.error()));
  changed->id = stored.id;
  changed->created_at = stored.created_at;
  rule::assign_action_ids(*changed);
  return integration.put(*changed, now);
}

Result<json::Value> test_sql(Context& context, std::string_view sql, rule::Dialect dialect,
                             const json::Value& columns, Now now) {
  if (!columns.is_object() && !columns.is_missing())
    return fail(Errc::invalid_argument, "the context must be a JSON object");
  const auto statement = rule::Statement::parse(sql, dialect);
  if (!statement) return tl::unexpected<Error>(statement.error());
  Entropy& random = context.control.access().entropy();
  rule::Evaluator evaluator;
  const json::Value given = columns.is_object() ? columns.view() : json::Value::object();
  const auto results = evaluator.test(
      *statement, given, {.node = context.name, .rule_id = "sql_test", .now = now, .random = &random});
  if (!results) return tl::unexpected<Error>(results.error());
  if (results->empty()) return json::Value();
  if (!statement->is_foreach()) return results->front();
  json::Value list = json::Value::list();
  for (const json::Value& result : *results) list.push(result);
  return list;
}

Result<std::string> create_resource(Context& context, const json::Value& request, Now now) {
  node::Integration& integration = integration_of(context);
  auto made = rule::with_stored_secrets(request, {}).and_then([](const json::Value& whole) {
    return rule::read_resource(whole);
  });
  if (!made) return tl::unexpected<Error>(std::move(made.error()));
  if (made->id.empty()) made->id = new_definition_id(context, "resource:");
  if (integration.catalog().resources.contains(made->id))
    return fail(Errc::already_exists, fmt::format("resource {} already exists", made->id));
  made->created_at = now.wall;
  return integration.put(*made, now).map([&] { return made->id; });
}

Result<void> update_resource(Context& context, std::string_view id, const json::Value& request, Now now) {
  node::Integration& integration = integration_of(context);
  const auto found = integration.catalog().resources.find(id);
  if (found == integration.catalog().resources.end()) return no_such_definition("resource", id);
  return changed_resource(found->second, request).and_then([&](const rule::Resource& changed) {
    return integration.put(changed, now);
  });
}

void test_resource(Context& context, const rule::Resource& resource, const OperationDone& done) {
  if (const auto options = rule::sink_options(resource); !options)
    return done(tl::unexpected<Error>(options.error()));
  context.host.test_resource(resource, {}, done);
}

void test_resource(Context& context, const json::Value& request, const OperationDone& done) {
  const auto& resources = integration_of(context).catalog().resources;
  const auto found = resources.find(request["id"].text());
  const auto resource =
      changed_resource(found == resources.end() ? rule::Resource{.id = "test"} : found->second, request);
  if (!resource) return done(tl::unexpected<Error>(resource.error()));
  test_resource(context, *resource, done);
}

void check_backlog_empty(Context& context, const std::string& id, Now now, OperationDone done) {
  gather_figures(context, {}, now, [id, done = std::move(done)](const NodeAnswers& figures) {
    const std::int64_t backlog = sink_summary(id, figures)["backlog"].integer();
    if (backlog == 0 && figures.unanswered.empty()) return done({});
    const std::string why =
        backlog > 0 ? fmt::format("{} records have not been delivered", backlog)
                    : fmt::format("{} did not report a backlog", fmt::join(figures.unanswered, ", "));
    done(fail(Errc::refused,
              fmt::format("resource {}: {}; force the deletion to discard the backlog", id, why)));
  });
}

void delete_resource(Context& context, const std::string& id, bool force, Now now,
                     const OperationDone& done) {
  const rule::Catalog& catalog = integration_of(context).catalog();
  if (!catalog.resources.contains(id)) return done(no_such_definition("resource", id));
  if (auto unused = check_resource_unused(catalog, id); !unused) return done(unused);
  if (!force) {
    return check_backlog_empty(context, id, now, [&context, id, now, done](const Result<void>& empty) {
      done(empty ? remove_resource(context, id, now) : empty);
    });
  }
  if (auto removed = remove_resource(context, id, now); !removed) return done(removed);
  survey_rule_nodes(context, {"drop", id, ""}, now, [](const NodeAnswers&) {});
  survey_rule_nodes(context, {"discard", id}, now, [done](const NodeAnswers&) { done({}); });
}

void discard_backlog(Context& context, const std::string& id, Now now,
                     std::function<void(const Result<std::int64_t>&)> done) {
  survey_rule_nodes(context, {"discard", id}, now, [done = std::move(done)](const NodeAnswers& result) {
    if (result.unanswered.empty()) return done(sum_of(result.answers, "discarded"));
    done(
        fail(Errc::unreachable, fmt::format("no answer from {}; the other nodes have discarded their backlog",
                                            fmt::join(result.unanswered, ", "))));
  });
}

void check_rule(Context& context, const std::string& id,
                std::function<void(const std::vector<std::string>&)> done) {
  const rule::Catalog& catalog = integration_of(context).catalog();
  const auto check = std::make_shared<RuleCheck>(RuleCheck{std::move(done)});
  if (const auto compiled = catalog.compile(catalog.find_rule(id).value_or(rule::Rule()))) {
    check->warnings = rule::warnings_of(**compiled);
    check_statements(context, (*compiled)->actions, check);
  }
  check->finish_one();
}

void check_definitions(Context& context, const rule::Definitions& definitions,
                       std::function<void(const std::vector<std::string>&)> done) {
  const rule::Catalog& catalog = integration_of(context).catalog();
  const auto check = std::make_shared<RuleCheck>(RuleCheck{std::move(done)});
  for (const rule::Resource& resource : definitions.resources)
    std::ranges::copy(rule::warnings_of(resource), std::back_inserter(check->warnings));
  for (const rule::SharedAction& shared : definitions.actions) {
    for (const std::string& id : catalog.rules_using(rule::DefinitionKind::action, shared.action.id)) {
      const auto user = catalog.compile(catalog.rules.at(id));
      if (!user) continue;
      for (const std::string& warning : rule::warnings_of(**user))
        check->warnings.push_back(fmt::format("rule {}: {}", id, warning));
    }
    // An action is usually saved before its first rule.
    const auto alone = catalog.compile(
        {.sql = R"(SELECT * FROM "#")", .dialect = rule::Dialect::v5, .actions = {shared.action}});
    if (alone) check_statements(context, (*alone)->actions, check);
  }
  check->finish_one();
}

Result<void> store_definitions(Context& context, const rule::Definitions& definitions, Now now) {
  node::Integration& integration = integration_of(context);
  Result<void> outcome = check_together(integration.catalog(), definitions);
  const auto put_all = [&](const auto& list) {
    for (const auto& definition : list) {
      if (outcome) outcome = integration.put(definition, now);
    }
  };
  put_all(definitions.resources);
  put_all(definitions.actions);
  put_all(definitions.rules);
  return outcome;
}

}  // namespace meshmq::admin
