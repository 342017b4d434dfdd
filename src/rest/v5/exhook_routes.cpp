// /api/v5/exhooks

#include "admin/monitor/hook_figures.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

/// One server or hook as each node reports it.
using HookViews = std::vector<std::pair<std::string, rule::Value>>;

/// In the order of their first appearance.
void add_hook_views(std::vector<HookViews>& groups, const std::string& node, const rule::Value& list) {
  for (const rule::Value& item : list.items()) {
    const auto same = std::ranges::find_if(
        groups, [&](const HookViews& views) { return views.front().second["name"] == item["name"]; });
    (same == groups.end() ? groups.emplace_back() : *same).emplace_back(node, item);
  }
}

rule::Value with_cluster_metrics(const HookViews& views) {
  rule::Value sum;
  rule::Value of_nodes;
  for (const auto& [node, view] : views) {
    for (const rule::Member& metric : view["metrics"].members())
      sum.set(metric.name(), sum[metric.name()].integer() + metric.value.integer());
    of_nodes.push(rule::Value::object({{"node", node}, {"metrics", view["metrics"]}}));
  }
  rule::Value result = views.front().second;
  result.set("metrics", std::move(sum));
  result.set("node_metrics", std::move(of_nodes));
  return result;
}

rule::Value cluster_hook_server(const HookViews& views) {
  rule::Value states;
  std::vector<HookViews> hook_views;
  for (const auto& [node, view] : views) {
    states.push(rule::Value::object({{"node", node}, {"status", view["status"]}}));
    add_hook_views(hook_views, node, view["hooks"]);
  }
  rule::Value hooks = rule::Value::list();
  for (const HookViews& one : hook_views) hooks.push(with_cluster_metrics(one));
  rule::Value server = with_cluster_metrics(views);
  for (const char* of_one_node : {"status", "version", "error"}) server.erase(of_one_node);
  server.set("node_status", std::move(states));
  server.set("hooks", std::move(hooks));
  return server;
}

/// A node of an earlier version has no hook servers, and reports none.
rule::Value cluster_hook_servers(const Gathered& gathered) {
  std::vector<HookViews> groups;
  for (const auto& [node, report] : gathered.reports) add_hook_views(groups, node, first_row(report));
  rule::Value servers = rule::Value::list();
  for (const HookViews& views : groups) servers.push(cluster_hook_server(views));
  return servers;
}

void list_exhooks(ApiServer& api, const Call& call) {
  api.ask_all({"v5_exhooks"}, call.now, [call](const Gathered& gathered) {
    call.ok(Json::raw(rule::to_json(cluster_hook_servers(gathered))));
  });
}

template <bool OnlyHooks>
void show_exhook(ApiServer& api, const Call& call) {
  api.ask_all({"v5_exhooks"}, call.now, [call](const Gathered& gathered) {
    const rule::Value servers = cluster_hook_servers(gathered);
    for (const rule::Value& server : servers.items()) {
      if (server["name"].text() == call.get("name"))
        return call.ok(Json::raw(rule::to_json(OnlyHooks ? server["hooks"] : server)));
    }
    call.refuse(404, "NOT_FOUND", "there is no hook server with this name");
  });
}

void report_exhooks(ApiServer& api, const Question&, Now, const ReportDone& done) {
  done(Report::one(Json::array(api.context().hook_servers, admin::hook_server_json)));
}

constexpr Endpoint exhook_route_rows[] = {
    {.method = "GET",
     .path = "/exhooks",
     .name = "v5_list_exhooks",
     .help = "List the hook servers, with their state and counters on each node",
     .run = list_exhooks,
     .data = "[V5HookServer]"},
    {.method = "GET",
     .path = "/exhooks/:name",
     .name = "v5_show_exhook",
     .help = "Get one hook server",
     .run = show_exhook<false>,
     .data = "V5HookServer"},
    {.method = "GET",
     .path = "/exhooks/:name/hooks",
     .name = "v5_list_exhook_hooks",
     .help = "List the hooks of one server, with their counters",
     .run = show_exhook<true>,
     .data = "[V5Hook]"},
};

}  // namespace

std::span<const Endpoint> exhook_routes() {
  return exhook_route_rows;
}

}  // namespace meshmq::rest::v5

std::span<const meshmq::rest::Reporter> meshmq::rest::v5_exhook_reporters() {
  static constexpr Reporter reporters[] = {{"v5_exhooks", v5::report_exhooks}};
  return reporters;
}
