// Where messages go.

#include "admin/context/node_listings.hpp"
#include "rest/server/api_server.hpp"
#include "rest/server/paging.hpp"

namespace meshmq::rest {

namespace {

Json row_of(const node::Route& route) {
  return Json::object({{"topic", route.filter}, {"node", route.node}});
}

void list_routes(ApiServer& api, const Call& call) {
  node::RouteListing::Wanted wanted;
  if (const std::string part(call.get("_like_topic")); !part.empty())
    wanted = [part](std::string_view filter) { return filter.find(part) != std::string_view::npos; };
  answer_page(api, call, admin::route_listing(api.context(), wanted),
              [](const node::Route& route) { return row_of(route); });
}

void look_up_route(ApiServer& api, const Call& call) {
  std::vector<Json> rows;
  for (const node::Route& route : api.context().control.listing().routes_of(call.get("topic")))
    rows.push_back(row_of(route));
  call.ok(Json::array(rows));
}

void explain(ApiServer& api, const Call& call) {
  if (call.get("topic").empty()) return call.fail(Code::missing_parameter, "topic is missing");
  const std::string_view node = call.get("node");
  answer_command(api, call, node.empty() ? api.context().name : std::string(node),
                 {"routes", "match", std::string(call.get("topic"))});
}

constexpr Parameter list_parameters[] = {
    page_parameters[0],
    page_parameters[1],
    {"_like_topic", "string", "Filter by substring of the topic filter"}};
constexpr Parameter explain_parameters[] = {
    {"topic", "string", "A topic name"},
    {"node", "string", "Node where the message is published; default: this node"}};

constexpr Endpoint routing_rows[] = {
    {.method = "GET",
     .path = "/routes",
     .name = "list_routes",
     .help = "List routes (topic filters and their nodes)",
     .run = list_routes,
     .data = "[Route]",
     .query = list_parameters,
     .meta = Meta::page},
    {.method = "GET",
     .path = "/routes/:topic",
     .name = "lookup_routes",
     .help = "List the routes of one topic filter",
     .run = look_up_route,
     .data = "[Route]"},
    {.method = "GET",
     .path = "/explain",
     .name = "explain_topic",
     .help = "Explain how a topic is routed: matching filters, nodes, shared groups and subscribers",
     .run = explain,
     .data = "Explanation",
     .query = explain_parameters},
};

}  // namespace

std::span<const Endpoint> routing_endpoints() {
  return routing_rows;
}

}  // namespace meshmq::rest
