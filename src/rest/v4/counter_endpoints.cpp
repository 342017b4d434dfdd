// Statistics and metrics: as JSON, and for Prometheus.

#include <cmath>
#include "admin/monitor/metrics.hpp"
#include "admin/rules/figures.hpp"
#include "json/json.hpp"
#include "node/queues/queue_control.hpp"
#include "node/streams/stream_control.hpp"
#include "rest/monitor/prometheus.hpp"
#include "rest/server/api_server.hpp"
#include "rest/v4/node_reports.hpp"

namespace meshmq::rest {

namespace {

/// `stats` or `metrics`; `_bare`: without the node around them.
void report_counters(ApiServer& api, const Question& question, Now now, const ReportDone& done) {
  admin::Context& context = api.context();
  context.query(node::QueryKind::stats, {}, now,
                [&context, question, done](const std::vector<node::QueryReply>& replies) {
                  const bool stats = question.name == "stats";
                  const Json counters = admin::counters_json(stats ? admin::stats_of(context, replies)
                                                                   : admin::metrics_of(context, replies));
                  if (question.params.contains("_bare")) return done(Report::one(counters));
                  done(Report::one(Json::object({{"node", context.name}, {question.name, counters}})));
                });
}

void list_stats(ApiServer& api, const Call& call) {
  answer_rows_of_all(api, call, {"stats"});
}
void node_stats(ApiServer& api, const Call& call) {
  answer_of_node(api, call, {"stats", {{"_bare", "1"}}});
}
void list_metrics(ApiServer& api, const Call& call) {
  answer_rows_of_all(api, call, {"metrics"});
}
void node_metrics(ApiServer& api, const Call& call) {
  answer_of_node(api, call, {"metrics", {{"_bare", "1"}}});
}

void current_metrics(ApiServer& api, const Call& call) {
  api.ask_all({"v5_current"}, call.now, [call](const Gathered& gathered) {
    const auto sum = [&](std::string_view name) {
      double total = 0;
      for (const auto& [node, report] : gathered.reports) {
        for (const std::string& row : report.rows)
          total += json::parse_json(row).value_or(json::Value())[name].real();
      }
      return std::llround(total);
    };
    call.ok(Json::object({{"received", sum("received_msg_rate")}, {"sent", sum("sent_msg_rate")}}),
            gathered.notes());
  });
}

node::WorkerTimes times_of(const std::vector<node::QueryReply>& replies) {
  node::WorkerTimes times;
  for (const node::QueryReply& reply : replies) {
    if (!reply.times) continue;
    times.delivery.merge(reply.times->delivery);
    times.forward.merge(reply.times->forward);
    times.turns.merge(reply.times->turns);
  }
  return times;
}

/// Installations may have a rule for each device. Those that have matched nothing here are left out.
std::vector<std::pair<std::string, node::RuleCounters>> active_rules(const node::Integration& integration) {
  std::vector<std::pair<std::string, node::RuleCounters>> rules;
  for (const auto& [id, definition] : integration.catalog().rules) {
    node::RuleCounters counters = integration.counters(id);
    if (counters.passed + counters.exception + counters.no_result > 0 || !counters.actions.empty())
      rules.emplace_back(id, std::move(counters));
  }
  return rules;
}

void expose(ApiServer& api, const Call& call, PrometheusNames names) {
  api.context().query(node::QueryKind::stats, {}, call.now,
                      [&api, call, names](const std::vector<node::QueryReply>& replies) {
                        call.raw(exposition(exposed_by(api, replies, call.now), names));
                      });
}

void prometheus(ApiServer& api, const Call& call) {
  expose(api, call, api.settings().emqx_names ? PrometheusNames::emqx : PrometheusNames::own);
}

/// EMQ X's place for its own names.
void emqx_prometheus(ApiServer& api, const Call& call) {
  const std::string_view type = call.get("type");
  if (!type.empty() && type != "prometheus") return call.raw("type must be prometheus\n", 400);
  expose(api, call, PrometheusNames::emqx);
}

constexpr Parameter type_parameters[] = {{"type", "string", "prometheus"}};

constexpr Endpoint counter_rows[] = {
    {.method = "GET",
     .path = "/stats",
     .name = "list_stats",
     .help = "Get current and peak statistics of all nodes",
     .run = list_stats,
     .data = "[NodeStats]"},
    {.method = "GET",
     .path = "/nodes/:node/stats",
     .name = "lookup_node_stats",
     .help = "Get current and peak statistics of one node",
     .run = node_stats,
     .data = "counters"},
    {.method = "GET",
     .path = "/metrics",
     .name = "list_all_metrics",
     .help = "Get the counters of all nodes since they started",
     .run = list_metrics,
     .data = "[NodeMetrics]"},
    {.method = "GET",
     .path = "/nodes/:node/metrics",
     .name = "list_node_metrics",
     .help = "Get the counters of one node since it started",
     .run = node_metrics,
     .data = "counters"},
    {.method = "GET",
     .path = "/monitor/current_metrics",
     .name = "current_metrics",
     .help = "Get the messages `received` and `sent` per second in the cluster",
     .run = current_metrics,
     .data = "counters"},
    {.method = "GET",
     .path = "/metrics",
     .name = "prometheus_metrics",
     .help = "Get this node's metrics in Prometheus format",
     .run = prometheus,
     .credentials = Credentials::none,
     .media = exposition_type,
     .outside = true,
     .is_metrics = true},
    {.method = "GET",
     .path = "/emqx_prometheus",
     .name = "emqx_prometheus",
     .help = "Get this node's metrics in Prometheus format, with EMQ X's names",
     .run = emqx_prometheus,
     .query = type_parameters,
     .media = exposition_type},
};

constexpr Reporter counter_reports[] = {{"stats", report_counters}, {"metrics", report_counters}};

}  // namespace

Exposed exposed_by(ApiServer& api, const std::vector<node::QueryReply>& replies, Now now) {
  admin::Context& context = api.context();
  const admin::SystemLoad system = context.host.system_load();
  return {.node = context.name,
          .version = std::string(context.host.version()),
          .counters = admin::metrics_of(context, replies),
          .sizes = admin::stats_of(context, replies),
          .control = context.control.stats(),
          .cluster = context.control.status(),
          .alarms = context.control.alarms().active().size(),
          .listeners = context.host.listeners(),
          .runtime = context.host.runtime(),
          .system = system,
          .cpu_use = api.cpu_use(system),
          .times = times_of(replies),
          .route_lag = context.control.route_lag(),
          .uptime = now.mono - context.started.mono,
          .ready = context.not_ready_reason().empty(),
          .partitioned = context.control.alarms().is_active("partition"),
          .drift = context.control.profiles().drift(),
          .certificates = context.host.certificates(),
          .rules = active_rules(admin::integration_of(context)),
          .sinks = admin::integration_of(context).sinks(now),
          .queues = context.control.queues().stats(),
          .streams = context.control.streams().stats(),
          .now = now.wall};
}

std::span<const Endpoint> counter_endpoints() {
  return counter_rows;
}

std::span<const Reporter> counter_reporters() {
  return counter_reports;
}

}  // namespace meshmq::rest
