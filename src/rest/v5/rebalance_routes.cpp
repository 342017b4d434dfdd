// /api/v5/load_rebalance.

#include <set>
#include "admin/rules/views.hpp"
#include "node/contract/evacuation_control.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

json::Value shedding_object(admin::Context& context) {
  const node::EvacuationStatus status = context.control.evacuation().status();
  const bool evacuates = status.what == node::Shedding::evacuation;
  if (!evacuates && (status.what != node::Shedding::rebalancing || status.done))
    return json::Value::object({{"status", "disabled"}});
  const char* state = !evacuates || status.connections > 0 ? "evicting_conns" : "evicting_sessions";
  json::Value stats = json::Value::object(
      {{"initial_connected", status.connections_at_start}, {"current_connected", status.connections}});
  if (evacuates) stats.set("current_sessions", status.sessions);
  return json::Value::object({{"status", "enabled"},
                              {"process", evacuates ? "evacuation" : "rebalance"},
                              {"state", status.done ? "prohibiting" : state},
                              {"connection_eviction_rate", status.rate},
                              {"stats", stats}});
}

void report_shedding(ApiServer& api, const Question&, Now, const ReportDone& done) {
  done(Report::one(admin::as_json(shedding_object(api.context()))));
}

void get_local_shedding(ApiServer& api, const Call& call) {
  call.ok(admin::as_json(shedding_object(api.context())));
}

void get_global_shedding(ApiServer& api, const Call& call) {
  api.ask_all({"v5_shedding"}, call.now, [call](const Gathered& gathered) {
    if (!all_have_answered(call, gathered)) return;
    std::map<std::string, std::vector<Json>> by_process;
    for (const auto& [name, report] : gathered.reports) {
      json::Value one = first_row(report);
      one.set("node", name);
      by_process[std::string(one["process"].text())].push_back(admin::as_json(one));
    }
    call.ok(Json::object({{"evacuations", Json::array(by_process["evacuation"])},
                          {"rebalances", Json::array(by_process["rebalance"])},
                          {"purges", Json::array({})}}));
  });
}

void get_availability(ApiServer& api, const Call& call) {
  const std::string reason = api.context().not_ready_reason();
  reason.empty() ? call.ok(Json::object({})) : call.refuse(503, "NODE_EVACUATING", reason);
}

/// Runs `cluster evacuate` or `cluster rebalance` on the node of the path.
void run_shedding(ApiServer& api, const Call& call, node::Shedding what, std::vector<std::string> words,
                  const Json& answer) {
  const std::string name(call.get("node"));
  if (std::ranges::count(api.context().control.status().running_nodes, name) == 0)
    return call.refuse(404, "NOT_FOUND", name + " is not a running member of the cluster");
  words.insert(words.begin(), {"cluster", what == node::Shedding::evacuation ? "evacuate" : "rebalance"});
  Call inner = call;
  inner.respond = [call, answer](const http::Response& response) {
    response.status == 200 ? call.ok(answer) : call.respond(response);
  };
  answer_command(api, inner, name, std::move(words));
}

bool names_all_other_nodes(ApiServer& api, const Call& call, const boost::json::value& list) {
  if (!list.is_array()) return false;
  std::set<std::string> named = {std::string(call.get("node"))};
  for (const boost::json::value& item : list.get_array()) {
    if (!item.is_string()) return false;
    named.emplace(item.get_string());
  }
  const std::vector<std::string> running = api.context().control.status().running_nodes;
  return named == std::set(running.begin(), running.end());
}

template <node::Shedding what>
void start_shedding(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::int64_t rate = body.integer("conn_evict_rate", 0, 1, UINT32_MAX);
  if (!body.good()) return bad_request(call, body.problem());
  std::vector<std::string> warnings;
  for (const auto& member : call.body->get_object()) {
    const std::string name(member.key());
    const bool selects_nodes = name == "nodes" || name == "migrate_to";
    if (selects_nodes && !names_all_other_nodes(api, call, member.value()))
      return bad_request(call, name + " must list all other running nodes, or be left out");
    if (!selects_nodes && name != "conn_evict_rate") warnings.push_back(name + " has no effect");
  }
  std::vector<std::string> words = {"start"};
  if (rate > 0) words.insert(words.end(), {"--rate", std::to_string(rate)});
  run_shedding(api, call, what, std::move(words),
               warnings.empty() ? Json::object({}) : Json::object({{"warnings", Json::strings(warnings)}}));
}

template <node::Shedding what>
void stop_shedding(ApiServer& api, const Call& call) {
  run_shedding(api, call, what, {"stop"}, Json::object({}));
}

constexpr Endpoint rebalance_route_rows[] = {
    {.method = "GET",
     .path = "/load_rebalance/status",
     .name = "v5_rebalance_status",
     .help = "Get the progress of this node's evacuation or rebalancing",
     .run = get_local_shedding,
     .data = "object"},
    {.method = "GET",
     .path = "/load_rebalance/global_status",
     .name = "v5_rebalance_global_status",
     .help = "List the `evacuations` and `rebalances` of all nodes",
     .run = get_global_shedding,
     .data = "object"},
    {.method = "GET",
     .path = "/load_rebalance/availability_check",
     .name = "v5_availability_check",
     .help = "Health check for load balancers: status 503 if the node should get no clients",
     .run = get_availability,
     .data = "object",
     .credentials = Credentials::none},
    {.method = "POST",
     .path = "/load_rebalance/:node/start",
     .name = "v5_start_rebalance",
     .help = "Start the rebalancing",
     .run = start_shedding<node::Shedding::rebalancing>,
     .data = "object",
     .body = "V5Rebalance",
     .optional_body = true},
    {.method = "POST",
     .path = "/load_rebalance/:node/stop",
     .name = "v5_stop_rebalance",
     .help = "Stop the rebalancing",
     .run = stop_shedding<node::Shedding::rebalancing>,
     .data = "object"},
    {.method = "POST",
     .path = "/load_rebalance/:node/evacuation/start",
     .name = "v5_start_evacuation",
     .help = "Start the evacuation",
     .run = start_shedding<node::Shedding::evacuation>,
     .data = "object",
     .body = "V5Rebalance",
     .optional_body = true},
    {.method = "POST",
     .path = "/load_rebalance/:node/evacuation/stop",
     .name = "v5_stop_evacuation",
     .help = "Stop the evacuation",
     .run = stop_shedding<node::Shedding::evacuation>,
     .data = "object"},
};

}  // namespace

std::span<const Endpoint> rebalance_routes() {
  return rebalance_route_rows;
}

}  // namespace meshmq::rest::v5

std::span<const meshmq::rest::Reporter> meshmq::rest::v5_rebalance_reporters() {
  static constexpr Reporter reporters[] = {{"v5_shedding", v5::report_shedding}};
  return reporters;
}
