// Clients, connected or not.

#include <algorithm>

#include "admin/commands/refusals.hpp"
#include "admin/context/formats.hpp"
#include "admin/context/node_listings.hpp"
#include "admin/operations/acl.hpp"
#include "admin/operations/clients.hpp"
#include "rest/server/api_server.hpp"
#include "rest/server/paging.hpp"
#include "rest/v4/client_filter.hpp"
#include "rest/v4/node_reports.hpp"

namespace meshmq::rest {

namespace {

std::string_view zone_name(const std::vector<std::string>& zones, std::size_t zone) {
  return zone < zones.size() ? std::string_view(zones[zone]) : std::string_view();
}

Json or_undefined(const std::string& text) {
  return text.empty() ? Json("undefined") : Json(text);
}

/// EMQ X's members of a process (heap_size, reductions, mailbox_len) are 0.
Call::Members row_of(const std::vector<std::string>& zones, const std::string& node,
                     const broker::ClientInfo& c) {
  const auto [host, port] = split_peer(c.peername);
  Call::Members row = {{"node", node},
                       {"clientid", c.client_id},
                       {"username", or_undefined(c.username)},
                       {"ip_address", host},
                       {"port", port},
                       {"proto_name", protocol_name(c.version)},
                       {"proto_ver", protocol_level(c.version)},
                       {"connected", c.connected},
                       {"connected_at", admin::format_datetime(c.connected_at)},
                       {"created_at", admin::format_datetime(c.created_at)},
                       {"clean_start", c.clean_start},
                       {"keepalive", c.keepalive_s},
                       {"expiry_interval", c.session_expiry_interval_s},
                       {"zone", zone_name(zones, c.zone)},
                       {"is_bridge", c.bridge},
                       {"mountpoint", or_undefined(c.mountpoint)},
                       {"subscriptions_cnt", c.subscriptions},
                       {"max_subscriptions", c.subscriptions_max},
                       {"inflight", c.inflight},
                       {"max_inflight", c.inflight_max},
                       {"awaiting_rel", c.awaiting_rel},
                       {"max_awaiting_rel", c.awaiting_rel_max},
                       {"mqueue_len", c.queued},
                       {"max_mqueue", c.queue_max},
                       {"mqueue_dropped", c.dropped_msgs},
                       {"kept", c.kept()},
                       {"copies_at", c.copies_at},
                       {"heap_size", 0},
                       {"reductions", 0},
                       {"mailbox_len", 0}};
  if (c.disconnected_at != 0) row.emplace_back("disconnected_at", admin::format_datetime(c.disconnected_at));
  const auto traffic = admin::traffic_members(c);
  row.insert(row.end(), traffic.begin(), traffic.end());
  return row;
}

void report_clients(ApiServer& api, const Question& question, Now, const ReportDone& done) {
  report_clients_as(nullptr, api, question, done);
}

// ---------------------------------------------------------------- lists

Question clients_like(const Call& call) {
  return {"clients", call.params};
}

void list_clients(ApiServer& api, const Call& call) {
  answer_page_of_all(api, call, clients_like(call), ClientFilter::any(call.params));
}
void list_clients_on_node(ApiServer& api, const Call& call) {
  answer_page_of_node(api, call, clients_like(call), ClientFilter::any(call.params));
}
void list_sessions(ApiServer& api, const Call& call) {
  Question question = clients_like(call);
  question.params["_lasting"] = "1";
  answer_page_of_all(api, call, std::move(question), ClientFilter::any(call.params));
}

/// `clientid` or `username` is a path parameter.
void look_up_client(ApiServer& api, const Call& call) {
  answer_rows_of_all(api, call, clients_like(call));
}
void look_up_client_on_node(ApiServer& api, const Call& call) {
  answer_rows_of_node(api, call, clients_like(call));
}

// ---------------------------------------------------------------- one client

void kick(ApiServer& api, const Call& call) {
  admin::kick_client(api.context(), std::string(call.get("clientid")), call.now,
                     [call](bool found) { found ? call.ok() : call.fail(Code::not_online, "not_found"); });
}

/// Clients keep rules, not decisions: `trace explain` tells what holds for a topic.
void show_acl_cache(ApiServer& api, const Call& call) {
  api.ask_all(clients_like(call), call.now, [call](const Gathered& gathered) {
    const bool found = std::any_of(gathered.reports.begin(), gathered.reports.end(),
                                   [](const auto& answer) { return !answer.second.rows.empty(); });
    found ? call.ok(Json::array({}), gathered.notes()) : call.fail(Code::not_online, "not_found");
  });
}
void clean_acl_cache(ApiServer& api, const Call& call) {
  const broker::Forgetting what{.client_id = std::string(call.get("clientid")), .acl_only = true};
  admin::clear_access_cache(api.context(), what, std::string(call.get("node")), call.now,
                            [call](const Result<void>& done) {
                              done ? call.ok() : call.fail(Code::unknown, done.error().message);
                            });
}

void list_refusals(ApiServer& api, const Call& call) {
  const auto respond = [call](const admin::RecentRows& refusals) {
    Gathered nodes;
    nodes.unanswered = refusals.unanswered;
    call.ok(refusals.json(), nodes.notes());
  };
  admin::gather_refusals(api.context(), std::string(call.get("clientid")), call.now, respond);
}

constexpr Parameter refusal_parameters[] = {
    {"clientid", "string", "Only those of this client, which needs no session"}};

constexpr Parameter client_list_parameters[] = {
    page_parameters[0],
    page_parameters[1],
    {"clientid", "string", "Filter by client ID"},
    {"username", "string", "Filter by username"},
    {"zone", "string", "Filter by zone"},
    {"ip_address", "string", "Filter by IP address"},
    {"conn_state", "string", "connected or disconnected"},
    {"clean_start", "boolean", "true or false"},
    {"proto_name", "string", "MQTT or MQIsdp"},
    {"proto_ver", "integer", "3, 4 or 5"},
    {"_like_clientid", "string", "Regular expression to search for in the client ID"},
    {"_like_username", "string", "Regular expression to search for in the username"},
    {"_gte_created_at", "integer", "Session created at or after this Unix time, in seconds"},
    {"_lte_created_at", "integer", "Session created at or before this Unix time, in seconds"},
    {"_gte_connected_at", "integer", "Connected at or after this Unix time, in seconds"},
    {"_lte_connected_at", "integer", "Connected at or before this Unix time, in seconds"},
};

constexpr Endpoint client_rows[] = {
    {.method = "GET",
     .path = "/clients",
     .name = "list_clients",
     .help = "List the cluster's clients, including offline clients with a session",
     .run = list_clients,
     .data = "[Client]",
     .query = client_list_parameters,
     .meta = Meta::more},
    {.method = "GET",
     .path = "/nodes/:node/clients",
     .name = "list_node_clients",
     .help = "List the clients of one node",
     .run = list_clients_on_node,
     .data = "[Client]",
     .query = client_list_parameters,
     .meta = Meta::more},
    {.method = "GET",
     .path = "/sessions",
     .name = "list_sessions",
     .help = "List clients with a persistent session",
     .run = list_sessions,
     .data = "[Client]",
     .query = client_list_parameters,
     .meta = Meta::more},
    {.method = "GET",
     .path = "/clients/:clientid",
     .name = "lookup_client",
     .help = "Look up a client; returns an empty list if it does not exist",
     .run = look_up_client,
     .data = "[Client]"},
    {.method = "GET",
     .path = "/nodes/:node/clients/:clientid",
     .name = "lookup_node_client",
     .help = "Look up a client on one node",
     .run = look_up_client_on_node,
     .data = "[Client]"},
    {.method = "GET",
     .path = "/clients/username/:username",
     .name = "lookup_client_via_username",
     .help = "List the clients with a username",
     .run = look_up_client,
     .data = "[Client]"},
    {.method = "GET",
     .path = "/nodes/:node/clients/username/:username",
     .name = "lookup_node_client_via_username",
     .help = "List the clients with a username on one node",
     .run = look_up_client_on_node,
     .data = "[Client]"},
    {.method = "DELETE",
     .path = "/clients/:clientid",
     .name = "kickout_client",
     .help = "Disconnect a client and delete its session",
     .run = kick},
    {.method = "GET",
     .path = "/refusals",
     .name = "list_refusals",
     .help = "List the latest 200 denials, failed logins, drops and disconnects of all nodes",
     .run = list_refusals,
     .data = "[Refusal]",
     .query = refusal_parameters},
    {.method = "GET",
     .path = "/clients/:clientid/acl_cache",
     .name = "list_client_acl_cache",
     .help = "Always empty; use `trace explain` to see the ACL decision for a topic",
     .run = show_acl_cache,
     .data = "[any]"},
    {.method = "DELETE",
     .path = "/clients/:clientid/acl_cache",
     .name = "clean_client_acl_cache",
     .help = "Clear the ACL cache of a client",
     .run = clean_acl_cache},
    {.method = "DELETE",
     .path = "/acl-cache",
     .name = "clean_acl_cache_all",
     .help = "Clear the ACL cache of all clients",
     .run = clean_acl_cache},
    {.method = "DELETE",
     .path = "/nodes/:node/acl-cache",
     .name = "clean_acl_cache_node",
     .help = "Clear the ACL cache of one node's clients",
     .run = clean_acl_cache},
};

constexpr Reporter client_reports[] = {{"clients", report_clients}};

}  // namespace

void report_clients_as(ClientForm form, ApiServer& api, const Question& question, const ReportDone& done) {
  auto filter = ClientFilter::of(question.params, api.settings().zones);
  if (!filter) return done(Report::failure(Code::bad_parameter, filter.error().message));
  std::function<bool(const broker::ClientInfo&)> wanted;
  if (ClientFilter::any(question.params) || question.params.contains("_lasting"))
    wanted = std::bind_front(&ClientFilter::fits, *filter);
  const auto convert = [form, asked = Question{question.name, question.params}, node = api.context().name,
                        zones = api.settings().zones](const broker::ClientInfo& client) {
    Call::Members row = row_of(zones, node, client);
    if (form != nullptr) form(row, client, asked);
    return Json::object(row);
  };
  report_listing(api, question, admin::client_listing(api.context(), client_of(question), wanted), convert,
                 done);
}

std::span<const Endpoint> client_endpoints() {
  return client_rows;
}

std::span<const Reporter> client_reporters() {
  return client_reports;
}

}  // namespace meshmq::rest
