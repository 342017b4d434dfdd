// /api/v5/clients and /subscriptions.

#include <re2/re2.h>
#include <algorithm>
#include <sstream>
#include "admin/context/rfc3339.hpp"
#include "base/text.hpp"
#include "rest/contract/number.hpp"
#include "rest/contract/schema.hpp"
#include "rest/v4/node_reports.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

void client_form(Call::Members& row, const broker::ClientInfo& client, const Question& question) {
  for (auto& [name, value] : row) {
    if ((name == "username" && client.username.empty()) ||
        (name == "mountpoint" && client.mountpoint.empty()))
      value = Json();
    if (name == "created_at") value = admin::format_rfc3339(client.created_at);
    if (name == "connected_at") value = admin::format_rfc3339(client.connected_at);
    if (name == "disconnected_at") value = admin::format_rfc3339(client.disconnected_at);
  }
  const auto limit = [](std::size_t max) { return max == 0 ? Json("infinity") : Json(max); };
  row.insert(row.end(), {{"inflight_cnt", client.inflight},
                         {"inflight_max", client.inflight_max},
                         {"awaiting_rel_cnt", client.awaiting_rel},
                         {"awaiting_rel_max", limit(client.awaiting_rel_max)},
                         {"mqueue_max", limit(client.queue_max)},
                         {"subscriptions_max", limit(client.subscriptions_max)},
                         {"is_persistent", client.session_expiry_interval_s != 0},
                         {"durable", client.durable}});
  const auto fields = question.params.find("fields");
  if (fields == question.params.end() || fields->second == "all") return;
  const std::vector<std::string> wanted = split_list(fields->second);
  std::erase_if(row, [&](const auto& member) { return std::ranges::count(wanted, member.first) == 0; });
}

Json subscription_form(const std::string& node, const broker::SubscriptionInfo& one) {
  return Json::object({{"node", node},
                       {"clientid", one.client_id},
                       {"topic", one.filter},
                       {"qos", static_cast<int>(one.qos)},
                       {"nl", one.no_local ? 1 : 0},
                       {"rap", one.retain_as_published ? 1 : 0},
                       {"rh", Json()}});
}

void report_client_rows(ApiServer& api, const Question& question, Now, const ReportDone& done) {
  report_clients_as(client_form, api, question, done);
}

void report_subscription_rows(ApiServer& api, const Question& question, Now, const ReportDone& done) {
  report_subscriptions_as(subscription_form, api, question, done);
}

/// A regular expression for exactly the values of a repeated parameter.
std::string any_value_of(const std::string& values) {
  std::string pattern;
  std::istringstream stream(values);
  for (std::string value; std::getline(stream, value, '\0');) {
    if (!value.empty()) pattern.append(pattern.empty() ? "" : "|").append(RE2::QuoteMeta(value));
  }
  return fmt::format("^(?:{})$", pattern);
}

/// The filters as /api/v4 spells them.
Result<Params> v4_filters(const Params& given) {
  Params filters;
  for (const auto& [name, value] : given) {
    if (value.find('\0') != std::string::npos) {
      if (given.contains("like_" + name))
        return fail(Errc::invalid_argument,
                    fmt::format("like_{0} cannot be combined with a repeated {0}", name));
      filters["_like_" + name] = any_value_of(value);
    } else if (name.starts_with("like_")) {
      filters["_" + name] = RE2::QuoteMeta(value);
    } else if (name.ends_with("_at") && !number_of(value)) {
      const auto seconds = admin::parse_rfc3339(value);
      if (!seconds) return fail(Errc::invalid_argument, name + " must be a Unix time or an RFC 3339 time");
      filters["_" + name] = std::to_string(*seconds * 1000 + (name.starts_with("lte_") ? 999 : 0));
    } else if (name.ends_with("_at") || name == "match_topic") {
      filters["_" + name] = value;
    } else {
      filters[name == "share_group" ? "share" : name] = value;
    }
  }
  return filters;
}

void answer_filtered(ApiServer& api, const Call& call, const std::string& report) {
  const auto filters = v4_filters(call.params);
  if (!filters) return bad_request(call, filters.error().message);
  const auto respond = call.get("node").empty() ? answer_page_of_all : answer_page_of_node;
  respond(api, call, {report, *filters}, false);
}

void get_clients(ApiServer& api, const Call& call) {
  const std::string_view state = call.get("conn_state");
  if (!state.empty() && state != "connected" && state != "disconnected" && state != "idle")
    return bad_request(call, "conn_state must be connected, disconnected or idle");
  const auto known = std::ranges::find(v5_shapes(), "V5Client", &Shape::name)->fields;
  for (const std::string& name : split_list(call.get("fields"))) {
    if (call.get("fields") != "all" && std::ranges::count(known, name, &Field::name) == 0)
      return bad_request(call, fmt::format("fields: a client has no field '{}'", name));
  }
  answer_filtered(api, call, "v5_clients");
}

void get_subscriptions(ApiServer& api, const Call& call) {
  answer_filtered(api, call, "v5_subscriptions");
}

/// Calls `found` with the client's node and row, or refuses the call.
void find_client(ApiServer& api, const Call& call,
                 const std::function<void(const std::string&, const std::string&)>& found) {
  api.ask_all({"v5_clients", call.params}, call.now, [call, found](const Gathered& gathered) {
    for (const auto& [name, report] : gathered.reports) {
      if (!report.rows.empty()) return found(name, report.rows.front());
    }
    if (all_have_answered(call, gathered)) call.refuse(404, "CLIENTID_NOT_FOUND", "no client has this ID");
  });
}

void get_client(ApiServer& api, const Call& call) {
  find_client(api, call, [call](const std::string&, const std::string& row) { call.ok(Json::raw(row)); });
}

void get_client_subscriptions(ApiServer& api, const Call& call) {
  find_client(api, call, [&api, call](const std::string& node, const std::string&) {
    Call to_node = call;
    to_node.params["node"] = node;
    answer_rows_of_node(api, to_node, {"v5_subscriptions", call.params});
  });
}

constexpr Parameter client_filters[] = {
    page_number,
    page_limit,
    {"node", "string", "Filter by node"},
    {"clientid", "string", "Filter by client ID; may be repeated", true},
    {"username", "string", "Filter by username; may be repeated", true},
    {"ip_address", "string", "Filter by IP address"},
    {"conn_state", "string", "connected or disconnected"},
    {"clean_start", "boolean", "true or false"},
    {"proto_ver", "integer", "3, 4 or 5"},
    {"like_clientid", "string", "Part of the client ID"},
    {"like_username", "string", "Part of the username"},
    {"gte_created_at", "string", "Session created at or after this Unix time or RFC 3339 time"},
    {"lte_created_at", "string", "Session created at or before this time"},
    {"gte_connected_at", "string", "Connected at or after this time"},
    {"lte_connected_at", "string", "Connected at or before this time"},
    {"fields", "string", "The fields to return, separated by commas; all by default"},
};
constexpr Parameter subscription_filters[] = {
    page_number,
    page_limit,
    {"node", "string", "Filter by node"},
    {"clientid", "string", "Filter by client ID"},
    {"topic", "string", "Filter by exact topic filter"},
    {"qos", "integer", "Filter by QoS"},
    {"share_group", "string", "Filter by shared group"},
    {"match_topic", "string", "Only subscriptions that match this topic"},
};

constexpr Endpoint client_route_rows[] = {
    {.method = "GET",
     .path = "/clients",
     .name = "v5_list_clients",
     .help = "List clients, including offline clients with a session",
     .run = get_clients,
     .data = "[V5Client]",
     .query = client_filters,
     .meta = Meta::more},
    {.method = "GET",
     .path = "/clients/:clientid",
     .name = "v5_show_client",
     .help = "Get a client",
     .run = get_client,
     .data = "V5Client"},
    {.method = "GET",
     .path = "/clients/:clientid/subscriptions",
     .name = "v5_list_client_subscriptions",
     .help = "List the subscriptions of a client",
     .run = get_client_subscriptions,
     .data = "[V5Subscription]"},
    {.method = "GET",
     .path = "/subscriptions",
     .name = "v5_list_subscriptions",
     .help = "List the subscriptions of the cluster",
     .run = get_subscriptions,
     .data = "[V5Subscription]",
     .query = subscription_filters,
     .meta = Meta::more},
};

}  // namespace

std::span<const Endpoint> client_routes() {
  return client_route_rows;
}

}  // namespace meshmq::rest::v5

std::span<const meshmq::rest::Reporter> meshmq::rest::v5_client_reporters() {
  static constexpr Reporter reporters[] = {{"v5_clients", v5::report_client_rows},
                                           {"v5_subscriptions", v5::report_subscription_rows}};
  return reporters;
}
