// Where messages go.

#include "rest/server/api_server.hpp"
#include "rest/server/paging.hpp"

namespace meshmq::rest {

namespace {

Json row_of(const node::Route& route) {
  return Json::object({{"topic", route.filter}, {"node", route.node}});
}

void list_routes(ApiServer& api, const Call& call) {
  const auto page = Page::of(call, api.settings());
  if (!page) return call.fail(Code::bad_parameter, page.error().message);
  const auto [routes, total] =
      api.context().control.listing().first_routes(page->end(), call.get("_like_topic"));
  std::vector<Json> rows;
  for (std::size_t i = page->first(); i < routes.size(); ++i) rows.push_back(row_of(routes[i]));
  answer_cut_page(call, *page, std::move(rows), total);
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
