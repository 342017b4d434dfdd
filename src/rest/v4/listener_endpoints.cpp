// Listeners of every node.

#include <fmt/format.h>

#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

bool speaks_http(std::string_view id) {
  return id.starts_with("http:") || id.starts_with("https:");
}

using LoadedCertificates = std::vector<admin::CertificateExpiry>;

/// `listener.ssl.external.` for `mqtt:ssl:external`, and `dashboard.listener.https.` for `https:dashboard`.
std::string key_prefix_of(const std::string& id) {
  const std::string name = id.substr(id.rfind(':') + 1);
  const std::string protocol = id.substr(0, id.rfind(':'));
  if (speaks_http(id)) return fmt::format("{}.listener.{}.", name, protocol);
  return fmt::format("listener.{}.{}.", protocol.substr(protocol.find(':') + 1), name);
}

std::vector<Json> certificate_rows(const std::string& id, const LoadedCertificates& all) {
  const std::string prefix = key_prefix_of(id);
  std::vector<Json> rows;
  for (const admin::CertificateExpiry& one : all) {
    if (!one.setting.starts_with(prefix)) continue;
    rows.push_back(Json::object({{"key", one.setting.substr(prefix.size())},
                                 {"path", one.path},
                                 {"names", Json::strings(one.names)},
                                 {"expires_at", one.at_s}}));
  }
  return rows;
}

/// As in EMQ X, empty shutdown counts are an empty list, and HTTP listeners have a port but no identifier.
Json listener_row(const LoadedCertificates& certificates, const admin::ListenerInfo& listener) {
  Call::Members counts;
  for (const auto& [reason, count] : listener.shutdown_counts) counts.emplace_back(reason, count);
  const bool http = speaks_http(listener.id);
  const std::string& address = listener.listen_on;
  Call::Members row = {{"protocol", http ? listener.id : listener.id.substr(0, listener.id.rfind(':'))},
                       {"listen_on", http ? address.substr(address.rfind(':') + 1) : address},
                       {"acceptors", listener.acceptors},
                       {"max_conns", listener.connections_max},
                       {"current_conns", listener.connections},
                       {"shutdown_count", counts.empty() ? Json::array({}) : Json::object(counts)}};
  if (!http) row.emplace_back("identifier", listener.id);
  if (!listener.running) row.emplace_back("running", false);
  if (const auto rows = certificate_rows(listener.id, certificates); !rows.empty())
    row.emplace_back("certificates", Json::array(rows));
  return Json::object(row);
}

/// `_bare`: without the enclosing node object.
void report_listeners(ApiServer& api, const Question& question, Now, const ReportDone& done) {
  std::vector<admin::ListenerInfo> all = api.context().host.listeners();
  for (admin::ListenerInfo& stopped : api.context().host.stopped_listeners())
    all.push_back(std::move(stopped));
  LoadedCertificates certificates;
  if (question.params.contains("certificates")) certificates = api.context().host.certificates();
  const Json listeners = Json::array(all, std::bind_front(listener_row, certificates));
  if (question.params.contains("_bare")) return done(Report::one(listeners));
  done(Report::one(Json::object({{"node", api.context().name}, {"listeners", listeners}})));
}

/// The request's name selects the action: restart_listener, stop_listener or start_listener.
void report_listener_done(ApiServer& api, const Question& question, Now, const ReportDone& done) {
  admin::Host& host = api.context().host;
  const auto found = question.params.find("identifier");
  const std::string id = found == question.params.end() ? std::string() : found->second;
  const Result<void> result = question.name == "stop_listener"    ? host.stop_listener(id)
                              : question.name == "start_listener" ? host.start_listener(id)
                                                                  : host.restart_listener(id);
  if (result) return done(Report::one(Json("ok")));
  // One node may have a listener that the others do not.
  if (result.error().code == Errc::not_found) return done(Report{});
  done(Report::failure(Code::unknown, result.error().message));
}

void list_listeners(ApiServer& api, const Call& call) {
  answer_rows_of_all(api, call, {"listeners"});
}
void list_listeners_on_node(ApiServer& api, const Call& call) {
  Question question{"listeners", {{"_bare", "1"}}};
  if (call.get("certificates") == "true") question.params["certificates"] = "1";
  answer_of_node(api, call, question);
}

void answer_listener_done(const Call& call, bool any) {
  if (!any) return call.fail(Code::unknown, "no such listener " + std::string(call.get("identifier")));
  call.ok();
}

/// Refuses to act on HTTP listeners: stopping one could abort this very request.
bool refuses(const Call& call) {
  if (!speaks_http(call.get("identifier"))) return false;
  call.fail(Code::unknown, "HTTP listeners cannot be started, stopped or restarted through the API", 403);
  return true;
}

void restart_listener(ApiServer& api, const Call& call) {
  if (refuses(call)) return;
  api.ask_all({"restart_listener", call.params}, call.now, [call](const Gathered& gathered) {
    if (const Report* failed = gathered.failure()) return call.fail(failed->code, failed->message);
    bool any = false;
    for (const auto& [node, report] : gathered.reports) any = any || !report.rows.empty();
    answer_listener_done(call, any);
  });
}

void do_with_listener(ApiServer& api, const Call& call, const char* what) {
  if (refuses(call)) return;
  api.ask(std::string(call.get("node")), {what, call.params}, call.now, [call](const Result<Report>& report) {
    if (!report) return call.fail(Code::badrpc, report.error().message);
    if (report->code != Code::ok) return call.fail(report->code, report->message);
    answer_listener_done(call, !report->rows.empty());
  });
}
void restart_listener_on_node(ApiServer& api, const Call& call) {
  do_with_listener(api, call, "restart_listener");
}
void stop_listener_on_node(ApiServer& api, const Call& call) {
  do_with_listener(api, call, "stop_listener");
}
void start_listener_on_node(ApiServer& api, const Call& call) {
  do_with_listener(api, call, "start_listener");
}

constexpr Parameter node_listener_parameters[] = {
    {"certificates", "boolean", "Include the certificates that are in use"}};

constexpr Endpoint listener_rows[] = {
    {.method = "GET",
     .path = "/listeners",
     .name = "list_listeners",
     .help = "List the listeners of all nodes",
     .run = list_listeners,
     .data = "[NodeListeners]"},
    {.method = "GET",
     .path = "/nodes/:node/listeners",
     .name = "list_node_listeners",
     .help = "List the listeners of one node",
     .run = list_listeners_on_node,
     .data = "[Listener]",
     .query = node_listener_parameters},
    {.method = "PUT",
     .path = "/listeners/:identifier/restart",
     .name = "restart_listener",
     .help = "Restart a listener on all nodes, disconnecting its clients",
     .run = restart_listener},
    {.method = "PUT",
     .path = "/nodes/:node/listeners/:identifier/restart",
     .name = "restart_node_listener",
     .help = "Restart a listener on one node, disconnecting its clients",
     .run = restart_listener_on_node},
    {.method = "PUT",
     .path = "/nodes/:node/listeners/:identifier/stop",
     .name = "stop_node_listener",
     .help = "Stop a listener on one node, disconnecting its clients",
     .run = stop_listener_on_node},
    {.method = "PUT",
     .path = "/nodes/:node/listeners/:identifier/start",
     .name = "start_node_listener",
     .help = "Start a stopped listener on one node",
     .run = start_listener_on_node},
};

constexpr Reporter listener_reports[] = {{"listeners", report_listeners},
                                         {"restart_listener", report_listener_done},
                                         {"stop_listener", report_listener_done},
                                         {"start_listener", report_listener_done}};

}  // namespace

std::span<const Endpoint> listener_endpoints() {
  return listener_rows;
}

std::span<const Reporter> listener_reporters() {
  return listener_reports;
}

}  // namespace meshmq::rest
