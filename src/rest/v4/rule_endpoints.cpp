// Rules, their actions and events, as in EMQ X 4.3.

#include "rest/v4/rule_calls.hpp"
#include "rule/catalog/stored.hpp"

namespace meshmq::rest {

namespace {

void answer_rule(ApiServer& api, const Call& call, const std::string& id, const json::Value& warnings = {}) {
  admin::show_rules(api.context(), {id}, hidden_from(call), call.now,
                    [call, warnings](const json::Value& rows, const std::vector<std::string>& unanswered) {
                      if (rows.size() == 0) return call.fail(Code::not_found, "Not Found");
                      json::Value row = rows.items().front();
                      if (warnings.size() != 0) row.set("warnings", warnings);
                      call.ok(admin::as_json(row), unanswered_meta(unanswered));
                    });
}

void answer_saved_rule(ApiServer& api, const Call& call, const std::string& id) {
  admin::check_rule(api.context(), id, [&api, call, id](const std::vector<std::string>& warnings) {
    json::Value list = json::Value::list();
    for (const std::string& warning : warnings) list.push(warning);
    answer_rule(api, call, id, list);
  });
}

void list_sql_rules(ApiServer& api, const Call& call) {
  const auto page = Page::of(call, api.settings());
  if (!page) return fail_with(call, page.error());
  const std::string_view enabled = call.get("enabled");
  if (!enabled.empty() && enabled != "true" && enabled != "false")
    return fail_with(call, {Errc::invalid_argument, "enabled must be true or false"});
  const auto ids = admin::find_rules(api.context(), {.enabled = enabled,
                                                     .from = call.get("for"),
                                                     .like_id = call.get("_like_id"),
                                                     .like_from = call.get("_like_for"),
                                                     .match_from = call.get("_match_for"),
                                                     .like_description = call.get("_like_description")});
  Call::Members meta = page->meta(ids.size(), false);
  meta.emplace_back("hasnext", ids.size() > page->end());
  admin::show_rules(
      api.context(), ids_on(*page, ids), hidden_from(call), call.now,
      [call, meta](const json::Value& rows, const std::vector<std::string>& unanswered) mutable {
        for (auto& note : unanswered_meta(unanswered)) meta.push_back(std::move(note));
        call.ok(admin::as_json(rows), meta);
      });
}

void test_sql_rule(ApiServer& api, const Call& call, const json::Value& request) {
  const auto result = rule::read_rule(request).and_then([&](const rule::Rule& tested) {
    return admin::test_sql(api.context(), tested.sql, tested.dialect, request["ctx"], call.now);
  });
  if (!result) return call.fail(Code::bad_request, result.error().message);
  result->is_missing() ? call.fail(Code::not_found, "SQL Not Match") : call.ok(admin::as_json(*result));
}

void create_sql_rule(ApiServer& api, const Call& call) {
  const auto request = request_object(call);
  if (!request) return;
  if (call.get("test") == "true") return test_sql_rule(api, call, *request);
  const auto id = admin::create_rule(api.context(), *request, call.now);
  id ? answer_saved_rule(api, call, *id) : call.fail(Code::bad_request, id.error().message);
}

void show_sql_rule(ApiServer& api, const Call& call) {
  answer_rule(api, call, std::string(call.get("id")));
}

void update_sql_rule(ApiServer& api, const Call& call) {
  const auto request = request_object(call);
  if (!request) return;
  const auto updated = admin::update_rule(api.context(), call.get("id"), *request, call.now);
  updated ? answer_saved_rule(api, call, std::string(call.get("id"))) : fail_with(call, updated.error());
}

void delete_sql_rule(ApiServer& api, const Call& call) {
  node::Integration& integration = admin::integration_of(api.context());
  if (!integration.catalog().rules.contains(call.get("id"))) return call.ok();
  answer_done(call, integration.remove(rule::DefinitionKind::rule, call.get("id"), call.now));
}

void reset_rule_metrics(ApiServer& api, const Call& call) {
  const std::string id(call.get("id"));
  if (!admin::integration_of(api.context()).catalog().rules.contains(id))
    return call.fail(Code::not_found, "Not Found");
  admin::survey_rule_nodes(api.context(), {"reset", id}, call.now,
                           [call](const admin::NodeAnswers&) { call.ok(); });
}

void list_action_types(ApiServer&, const Call& call) {
  call.ok(Json::array(rule::known_actions(), [](const rule::KnownAction& action) {
    return admin::as_json(admin::action_type_view(action));
  }));
}

void show_action_type(ApiServer&, const Call& call) {
  const rule::KnownAction* action = rule::find_known_action(call.get("name"));
  if (action == nullptr) return call.fail(Code::not_found, "Not Found");
  call.ok(admin::as_json(admin::action_type_view(*action)));
}

void list_rule_events(ApiServer&, const Call& call) {
  call.ok(admin::as_json(admin::event_views(rule::Dialect::v4)));
}

constexpr Parameter rule_list_parameters[] = {
    page_parameters[0],
    page_parameters[1],
    {"enabled", "boolean", "Only enabled, or only disabled rules"},
    {"for", "string", "A topic filter or event in FROM"},
    {"_like_id", "string", "Part of the ID"},
    {"_like_for", "string", "Part of a topic filter or event in FROM"},
    {"_match_for", "string", "A topic that FROM matches"},
    {"_like_description", "string", "Part of the description"},
};
constexpr Parameter sql_test_parameters[] = {
    {"test", "boolean",
     "Only run the statement on `ctx`, and return its columns; code 404 if it does not match"}};

constexpr Endpoint sql_rule_rows[] = {
    {.method = "GET",
     .path = "/rules",
     .name = "list_rules",
     .help = "List rules with their metrics, oldest first",
     .run = list_sql_rules,
     .data = "[Rule]",
     .query = rule_list_parameters,
     .meta = Meta::more},
    {.method = "POST",
     .path = "/rules",
     .name = "create_rule",
     .help = "Create a rule, or test a statement",
     .run = create_sql_rule,
     .data = "Rule|any",
     .query = sql_test_parameters,
     .body = "RuleRequest",
     .dry_run_parameter = "test"},
    {.method = "GET",
     .path = "/rules/:id",
     .name = "show_rule",
     .help = "Get a rule with its metrics",
     .run = show_sql_rule,
     .data = "Rule"},
    {.method = "PUT",
     .path = "/rules/:id",
     .name = "update_rule",
     .help = "Change the given fields of a rule",
     .run = update_sql_rule,
     .data = "Rule",
     .body = "RuleRequest"},
    {.method = "DELETE",
     .path = "/rules/:id",
     .name = "delete_rule",
     .help = "Delete a rule; its queued records are still delivered",
     .run = delete_sql_rule},
    {.method = "PUT",
     .path = "/rules/:id/reset_metrics",
     .name = "reset_metrics",
     .help = "Reset a rule's metrics on all nodes",
     .run = reset_rule_metrics},
    {.method = "GET",
     .path = "/actions",
     .name = "list_actions",
     .help = "List the actions that rules can have",
     .run = list_action_types,
     .data = "[ActionType]"},
    {.method = "GET",
     .path = "/actions/:name",
     .name = "show_action",
     .help = "Get an action and its parameters",
     .run = show_action_type,
     .data = "ActionType"},
    {.method = "GET",
     .path = "/rule_events",
     .name = "list_events",
     .help = "List the events that rules can read, with their columns",
     .run = list_rule_events,
     .data = "[RuleEvent]"},
};

}  // namespace

std::span<const Endpoint> rule_endpoints() {
  return sql_rule_rows;
}

}  // namespace meshmq::rest
