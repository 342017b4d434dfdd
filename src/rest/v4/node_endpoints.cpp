// Nodes and brokers.

#include <fmt/format.h>

#include "admin/context/formats.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

/// EMQ X writes the version of Erlang here.
constexpr std::string_view otp_release = "none";

/// `118.27M`
std::string megabytes(std::uint64_t bytes) {
  return fmt::format("{:.2f}M", static_cast<double>(bytes) / (1024.0 * 1024.0));
}

Json load(double value) {
  return fmt::format("{:.2f}", value);
}

/// `_text`: memory in words, as lists have it.
void report_node(ApiServer& api, const Question& question, Now now, const ReportDone& done) {
  admin::Context& context = api.context();
  const bool words = question.params.contains("_text");
  context.query(
      node::QueryKind::stats, {}, now,
      [&context, words, now, done](const std::vector<node::QueryReply>& replies) {
        std::size_t connections = 0;
        for (const node::QueryReply& reply : replies) connections += reply.stats.connections;
        const admin::RuntimeInfo info = context.host.runtime();
        const std::uint64_t memory = context.host.system_load().memory_bytes;
        const auto size = [words](std::uint64_t bytes) {
          return words ? Json(megabytes(bytes)) : Json(bytes);
        };
        done(Report::one(Json::object({{"node", context.name},
                                       {"node_status", "Running"},
                                       {"version", context.host.version()},
                                       {"otp_release", otp_release},
                                       {"uptime", admin::format_uptime(now.mono - context.started.mono)},
                                       {"connections", connections},
                                       {"load1", load(info.load1)},
                                       {"load5", load(info.load5)},
                                       {"load15", load(info.load15)},
                                       {"max_fds", info.descriptors_max},
                                       {"memory_total", size(memory)},
                                       {"memory_used", size(info.resident_bytes)},
                                       {"process_available", 0},
                                       {"process_used", info.threads}})));
      });
}

void report_broker(ApiServer& api, const Question&, Now now, const ReportDone& done) {
  const admin::Context& context = api.context();
  done(Report::one(Json::object({{"node", context.name},
                                 {"node_status", "Running"},
                                 {"version", context.host.version()},
                                 {"sysdescr", admin::description},
                                 {"otp_release", otp_release},
                                 {"uptime", admin::format_uptime(now.mono - context.started.mono)},
                                 {"datetime", admin::format_datetime(now.wall)}})));
}

/// Those that run with all they say, the others by name.
void list_all(ApiServer& api, const Call& call, const Question& question) {
  const std::vector<std::string> stopped = api.context().control.status().stopped_nodes;
  api.ask_all(question, call.now, [call, stopped](const Gathered& gathered) {
    std::vector<Json> rows;
    for (const auto& [node, report] : gathered.reports) {
      if (!report.rows.empty()) rows.push_back(Json::raw(report.rows.front()));
    }
    for (const std::string& node : stopped)
      rows.push_back(Json::object({{"name", node}, {"node", node}, {"node_status", "Stopped"}}));
    call.ok(Json::array(rows), gathered.notes());
  });
}

void list_nodes(ApiServer& api, const Call& call) {
  list_all(api, call, {"node", {{"_text", "1"}}});
}
void list_brokers(ApiServer& api, const Call& call) {
  list_all(api, call, {"broker"});
}
void show_node(ApiServer& api, const Call& call) {
  answer_of_node(api, call, {"node"});
}
void show_broker(ApiServer& api, const Call& call) {
  // As EMQ X, which answers 101 of all others.
  answer_of_node(api, call, {"broker"}, Code::unknown);
}

constexpr Endpoint node_rows[] = {
    {.method = "GET",
     .path = "/nodes",
     .name = "list_nodes",
     .help = "List the nodes of the cluster",
     .run = list_nodes,
     .data = "[Node|StoppedNode]"},
    {.method = "GET",
     .path = "/nodes/:node",
     .name = "get_node",
     .help = "Get one node; memory is given in bytes",
     .run = show_node,
     .data = "Node"},
    {.method = "GET",
     .path = "/brokers",
     .name = "list_brokers",
     .help = "List version and uptime of all nodes",
     .run = list_brokers,
     .data = "[Broker|StoppedNode]"},
    {.method = "GET",
     .path = "/brokers/:node",
     .name = "get_broker",
     .help = "Get version and uptime of one node",
     .run = show_broker,
     .data = "Broker"},
};

constexpr Reporter node_reports[] = {{"node", report_node}, {"broker", report_broker}};

}  // namespace

std::span<const Endpoint> node_endpoints() {
  return node_rows;
}

std::span<const Reporter> node_reporters() {
  return node_reports;
}

}  // namespace meshmq::rest
