// /api/v5/nodes, /monitor_current and /sessions_count.

#include <algorithm>
#include <cmath>
#include "admin/monitor/metrics.hpp"
#include "rest/monitor/emqx_samples.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

struct CurrentSize {
  std::string_view name;
  std::string_view ours;
  bool is_replicated = false;  ///< every node has the figure of the cluster
};

/// EMQX 5 counts offline sessions among the connections.
constexpr CurrentSize current_sizes[] = {
    {"connections", "sessions.count"},        {"live_connections", "connections.count"},
    {"subscriptions", "subscriptions.count"}, {"shared_subscriptions", "subscriptions.shared.count"},
    {"topics", "topics.count", true},         {"retained_msg_count", "retained.count", true},
};
constexpr std::pair<std::string_view, float RatePoint::*> current_rates[] = {
    {"received_msg_rate", &RatePoint::received},
    {"sent_msg_rate", &RatePoint::sent},
    {"dropped_msg_rate", &RatePoint::dropped},
};

Json running_node(admin::Context& context, const admin::Counters& sizes, Now now) {
  const admin::RuntimeInfo runtime = context.host.runtime();
  const auto size = [](std::uint64_t bytes) {
    return fmt::format("{:.2f}M", static_cast<double>(bytes) / (1024 * 1024));
  };
  return Json::object({{"node", context.name},
                       {"node_status", "running"},
                       {"role", "core"},
                       {"edition", "Opensource"},
                       {"version", context.host.version()},
                       {"uptime", (now.mono - context.started.mono).count()},
                       {"connections", counter_value(sizes, "sessions.count")},
                       {"live_connections", counter_value(sizes, "connections.count")},
                       {"load1", runtime.load1},
                       {"load5", runtime.load5},
                       {"load15", runtime.load15},
                       {"max_fds", runtime.descriptors_max},
                       {"memory_total", size(context.host.system_load().memory_bytes)},
                       {"memory_used", size(runtime.resident_bytes)}});
}

Json stopped_node(const std::string& name) {
  return Json::object({{"node", name}, {"node_status", "stopped"}, {"role", "core"}});
}

Json current_figures(ApiServer& api, const admin::Counters& sizes, Now now) {
  RatePoint latest;
  for (const auto& point : api.history().points(now.mono)) latest = point.value_or(latest);
  Call::Members members;
  for (const CurrentSize& size : current_sizes)
    members.emplace_back(size.name, counter_value(sizes, size.ours));
  for (const auto& [name, rate] : current_rates) members.emplace_back(name, latest.*rate);
  return Json::object(members);
}

void report_figures(ApiServer& api, const Question& question, Now now, const ReportDone& done) {
  const bool of_node = question.name == "v5_node";
  api.context().query(node::QueryKind::stats, {}, now, [&api, of_node, now, done](const auto& replies) {
    const admin::Counters sizes = admin::stats_of(api.context(), replies);
    done(Report::one(of_node ? running_node(api.context(), sizes, now) : current_figures(api, sizes, now)));
  });
}

void get_nodes(ApiServer& api, const Call& call) {
  const std::vector<std::string> stopped = api.context().control.status().stopped_nodes;
  api.ask_all({"v5_node"}, call.now, [call, stopped](const Gathered& gathered) {
    std::vector<Json> rows;
    for (const auto& [name, report] : gathered.reports) {
      // A node of an earlier version runs, but does not know the question.
      rows.push_back(report.rows.empty()
                         ? Json::object({{"node", name}, {"node_status", "running"}, {"role", "core"}})
                         : Json::raw(report.rows.front()));
    }
    for (const std::string& name : gathered.unanswered) rows.push_back(stopped_node(name));
    for (const std::string& name : stopped) rows.push_back(stopped_node(name));
    call.ok(Json::array(rows));
  });
}

void get_node(ApiServer& api, const Call& call) {
  const std::string name(call.get("node"));
  const node::ClusterStatus members = api.context().control.status();
  if (std::ranges::count(members.running_nodes, name) > 0) return answer_of_node(api, call, {"v5_node"});
  if (std::ranges::count(members.stopped_nodes, name) > 0) return call.ok(stopped_node(name));
  call.refuse(404, "NOT_FOUND", name + " is not a member of the cluster");
}

std::int64_t cluster_figure(const Gathered& gathered, std::string_view name, bool is_replicated = false) {
  double total = 0;
  for (const auto& answer : gathered.reports) {
    const double value = first_row(answer.second)[name].real();
    total = is_replicated ? std::max(total, value) : total + value;
  }
  return std::llround(total);
}

void get_monitor_current(ApiServer& api, const Call& call) {
  api.ask_all({"v5_current"}, call.now, [call](const Gathered& gathered) {
    if (!all_have_answered(call, gathered)) return;
    Call::Members members;
    for (const CurrentSize& size : current_sizes)
      members.emplace_back(size.name, cluster_figure(gathered, size.name, size.is_replicated));
    for (const auto& rate : current_rates)
      members.emplace_back(rate.first, cluster_figure(gathered, rate.first));
    call.ok(Json::object(members));
  });
}

void get_sessions_count(ApiServer& api, const Call& call) {
  if (!call.get("since").empty() && call.get("since") != "0")
    return bad_request(call, "since must be 0, because sessions that have ended are not recorded");
  api.ask_all({"v5_current"}, call.now, [call](const Gathered& gathered) {
    if (all_have_answered(call, gathered)) call.ok(cluster_figure(gathered, "connections"));
  });
}

constexpr Parameter since_parameters[] = {{"since", "integer", "Must be 0"}};

constexpr Endpoint node_route_rows[] = {
    {.method = "GET",
     .path = "/nodes",
     .name = "v5_list_nodes",
     .help = "List the nodes of the cluster",
     .run = get_nodes,
     .data = "[V5Node]"},
    {.method = "GET",
     .path = "/nodes/:node",
     .name = "v5_show_node",
     .help = "Get one node",
     .run = get_node,
     .data = "V5Node"},
    {.method = "GET",
     .path = "/monitor_current",
     .name = "v5_monitor_current",
     .help = "Get the current sizes and message rates of the cluster",
     .run = get_monitor_current,
     .data = "V5Current"},
    {.method = "GET",
     .path = "/sessions_count",
     .name = "v5_sessions_count",
     .help = "Count the sessions of the cluster",
     .run = get_sessions_count,
     .data = "integer",
     .query = since_parameters},
};

}  // namespace

std::span<const Endpoint> node_routes() {
  return node_route_rows;
}

}  // namespace meshmq::rest::v5

std::span<const meshmq::rest::Reporter> meshmq::rest::v5_node_reporters() {
  static constexpr Reporter reporters[] = {{"v5_node", v5::report_figures},
                                           {"v5_current", v5::report_figures}};
  return reporters;
}
