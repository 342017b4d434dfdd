// /api/v5/rules, /rule_test and /rule_events.

#include "admin/context/rfc3339.hpp"
#include "rest/v4/rule_calls.hpp"
#include "rest/v5/routes.hpp"
#include "rule/catalog/emqx5.hpp"
#include "rule/catalog/stored.hpp"

namespace meshmq::rest::v5 {

namespace {

/// nullptr: the call has been refused.
const rule::Rule* rule_or_refuse(ApiServer& api, const Call& call) {
  const auto& rules = admin::integration_of(api.context()).catalog().rules;
  if (const auto found = rules.find(call.get("id")); found != rules.end()) return &found->second;
  call.refuse(404, "NOT_FOUND", "Rule Id Not Found");
  return nullptr;
}

Json rule_json(const Call& call, const rule::Rule& shown, const std::vector<std::string>& warnings = {}) {
  json::Value object = rule::without_secrets(rule::emqx5::rule_object(shown), hidden_from(call));
  object.set("created_at", admin::format_rfc3339(shown.created_at));
  json::Value list = json::Value::list();
  for (const std::string& warning : warnings) list.push(warning);
  if (!warnings.empty()) object.set("warnings", list);
  return admin::as_json(object);
}

/// The rules that bridges and `local_topic` stand for are shown as part of those.
bool is_part_of_bridge(const std::string& id) {
  const std::string_view owner = std::string_view(id).substr(0, id.rfind(':'));
  return owner.find(':') != std::string_view::npos &&
         (id == rule::emqx5::egress_rule_id(owner) || id == rule::emqx5::ingress_rule_id(owner));
}

void get_rules(ApiServer& api, const Call& call) {
  const auto page = Page::of(call, api.settings());
  if (!page) return fail_with(call, page.error());
  auto ids = admin::find_rules(api.context(), {.enabled = call.get("enable"),
                                               .from = call.get("from"),
                                               .like_id = call.get("like_id"),
                                               .like_from = call.get("like_from"),
                                               .match_from = call.get("match_from"),
                                               .like_description = call.get("like_description")});
  std::erase_if(ids, is_part_of_bridge);
  std::vector<Json> rows;
  for (const std::string& id : ids_on(*page, ids))
    rows.push_back(rule_json(call, admin::integration_of(api.context()).catalog().rules.at(id)));
  answer_cut_page(call, *page, std::move(rows), ids.size());
}

void store_rule(ApiServer& api, const Call& call, const json::Value& request, const rule::Rule& base) {
  auto made =
      rule::with_stored_secrets(request, rule::emqx5::rule_object(base))
          .and_then([&](const json::Value& whole) { return rule::emqx5::translate_rule(whole, base); });
  if (!made) return call.fail(Code::bad_request, made.error().message);
  rule::assign_action_ids(*made);
  const auto stored = admin::integration_of(api.context()).put(*made, call.now);
  if (!stored) return call.fail(Code::bad_request, stored.error().message);
  admin::check_rule(api.context(), made->id, [call, saved = *made](const std::vector<std::string>& warnings) {
    call.ok(rule_json(call, saved, warnings));
  });
}

void post_rule(ApiServer& api, const Call& call) {
  const auto request = request_object(call);
  if (!request) return;
  std::string id((*request)["id"].text());
  if (id.empty()) id = admin::new_definition_id(api.context(), "rule_");
  if (admin::integration_of(api.context()).catalog().rules.contains(id))
    return call.refuse(400, "BAD_REQUEST", "rule id already exists");
  store_rule(api, call, *request, {.id = id, .dialect = rule::Dialect::v5, .created_at = call.now.wall});
}

void get_rule(ApiServer& api, const Call& call) {
  if (const rule::Rule* found = rule_or_refuse(api, call)) call.ok(rule_json(call, *found));
}

void put_rule(ApiServer& api, const Call& call) {
  const rule::Rule* found = rule_or_refuse(api, call);
  if (found == nullptr) return;
  if (const auto request = request_object(call)) store_rule(api, call, *request, *found);
}

void erase_rule(ApiServer& api, const Call& call) {
  if (rule_or_refuse(api, call) == nullptr) return;
  answer_done(
      call,
      admin::integration_of(api.context()).remove(rule::DefinitionKind::rule, call.get("id"), call.now));
}

/// The sum over some nodes' counters of one rule.
json::Value rule_metrics(std::span<const json::Value> nodes) {
  constexpr std::pair<const char*, const char*> counts[] = {{"matched", "matched"},
                                                            {"passed", "passed"},
                                                            {"failed", "failed"},
                                                            {"failed.exception", "exception"},
                                                            {"failed.no_result", "no_result"}};
  constexpr std::pair<const char*, const char*> rates[] = {
      {"matched.rate", "speed"}, {"matched.rate.max", "speed_max"}, {"matched.rate.last5m", "speed_last5m"}};
  constexpr std::pair<const char*, const char*> action_counts[] = {
      {"actions.total", "taken"}, {"actions.success", "success"}, {"actions.failed", "failed"}};
  json::Value sums = json::Value::object();
  for (const auto& [name, ours] : counts) sums.set(name, admin::sum_of(nodes, ours));
  for (const auto& [name, ours] : action_counts) sums.set(name, 0);
  for (const json::Value& node : nodes) {
    for (const auto& [name, ours] : rates) sums.set(name, sums[name].real() + node[ours].real());
    for (const json::Member& action : node["actions"].members()) {
      for (const auto& [name, ours] : action_counts)
        sums.set(name, sums[name].integer() + action.value[ours].integer());
    }
  }
  return sums;
}

void get_rule_metrics(ApiServer& api, const Call& call) {
  const rule::Rule* found = rule_or_refuse(api, call);
  if (found == nullptr) return;
  admin::gather_figures(api.context(), {found->id}, call.now, [call](const admin::NodeAnswers& figures) {
    std::vector<json::Value> all;
    json::Value nodes = json::Value::list();
    for (const json::Value& answer : figures.answers) {
      const auto counters = answer["rules"].items();
      all.insert(all.end(), counters.begin(), counters.end());
      nodes.push(json::Value::object({{"node", answer["node"]}, {"metrics", rule_metrics(counters)}}));
    }
    call.ok(admin::as_json(json::Value::object(
        {{"id", call.get("id")}, {"metrics", rule_metrics(all)}, {"node_metrics", nodes}})));
  });
}

void put_rule_metrics_reset(ApiServer& api, const Call& call) {
  if (const rule::Rule* found = rule_or_refuse(api, call))
    admin::survey_rule_nodes(api.context(), {"reset", found->id}, call.now,
                             [call](const admin::NodeAnswers&) { call.ok(); });
}

void post_rule_test(ApiServer& api, const Call& call) {
  const auto request = request_object(call);
  if (!request) return;
  const auto result = admin::test_sql(api.context(), (*request)["sql"].text(), rule::Dialect::v5,
                                      (*request)["context"], call.now);
  if (!result) return call.fail(Code::bad_request, result.error().message);
  result->is_missing() ? call.refuse(412, "NOT_MATCH", "SQL Not Match") : call.ok(admin::as_json(*result));
}

void get_rule_events(ApiServer&, const Call& call) {
  call.ok(admin::as_json(admin::event_views(rule::Dialect::v5)));
}

constexpr Parameter rule_filters[] = {
    page_number,
    page_limit,
    {"enable", "boolean", "Filter by state"},
    {"from", "string", "Filter by a topic filter of FROM"},
    {"like_id", "string", "Part of the ID"},
    {"like_from", "string", "Part of a topic filter of FROM"},
    {"match_from", "string", "Only rules that read this topic"},
    {"like_description", "string", "Part of the description"},
};

constexpr Endpoint rule_route_rows[] = {
    {.method = "GET",
     .path = "/rules",
     .name = "v5_list_rules",
     .help = "List rules",
     .run = get_rules,
     .data = "[object]",
     .query = rule_filters,
     .meta = Meta::more},
    {.method = "POST",
     .path = "/rules",
     .name = "v5_create_rule",
     .help = "Create a rule",
     .run = post_rule,
     .data = "object",
     .body = "object",
     .status = 201,
     .body_holds = Holds::definitions},
    {.method = "GET",
     .path = "/rules/:id",
     .name = "v5_show_rule",
     .help = "Get a rule",
     .run = get_rule,
     .data = "object"},
    {.method = "PUT",
     .path = "/rules/:id",
     .name = "v5_update_rule",
     .help = "Change a rule",
     .run = put_rule,
     .data = "object",
     .body = "object",
     .body_holds = Holds::definitions},
    {.method = "DELETE",
     .path = "/rules/:id",
     .name = "v5_delete_rule",
     .help = "Delete a rule",
     .run = erase_rule},
    {.method = "GET",
     .path = "/rules/:id/metrics",
     .name = "v5_rule_metrics",
     .help = "Get a rule's metrics",
     .run = get_rule_metrics,
     .data = "object"},
    {.method = "PUT",
     .path = "/rules/:id/metrics/reset",
     .name = "v5_reset_rule_metrics",
     .help = "Reset a rule's metrics",
     .run = put_rule_metrics_reset},
    {.method = "POST",
     .path = "/rule_test",
     .name = "v5_test_rule",
     .help = "Test a statement",
     .run = post_rule_test,
     .data = "any",
     .body = "object",
     .body_holds = Holds::definitions,
     .audited = false},
    {.method = "GET",
     .path = "/rule_events",
     .name = "v5_rule_events",
     .help = "List events",
     .run = get_rule_events,
     .data = "[object]"},
};

}  // namespace

std::span<const Endpoint> rule_routes() {
  return rule_route_rows;
}

}  // namespace meshmq::rest::v5
