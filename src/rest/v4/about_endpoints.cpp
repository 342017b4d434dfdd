// What the API says of itself, and what load balancers ask.

#include <fmt/format.h>

#include "rest/openapi/openapi.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

void list_all_routes(ApiServer&, const Call& call) {
  call.ok(Json::array(all_endpoints(), [](const Endpoint* route) {
    return Json::object({{"name", route->name},
                         {"method", route->method},
                         {"path", full_path(*route)},
                         {"descr", route->help}});
  }));
}

void document(ApiServer& api, const Call& call) {
  call.raw(openapi(api.context().host.version()));
}

/// As EMQ X 4.3 has it: its health check looks for the words.
void status(ApiServer& api, const Call& call) {
  const admin::Context& context = api.context();
  const std::string reason = context.hindrance();
  const bool ready = reason.empty();
  const std::string state = ready ? "started" : context.host.stopping() ? "stopping" : "not ready: " + reason;
  call.raw(fmt::format("Node {} is {}\nmeshmq is {}", context.name, state, ready ? "running" : "not_running"),
           ready ? 200 : 503);
}

void alive(ApiServer& api, const Call& call) {
  call.ok(Json::object({{"node", api.context().name}, {"status", "ok"}}));
}

void ready(ApiServer& api, const Call& call) {
  admin::Context& context = api.context();
  const std::string reason = context.hindrance();
  if (!reason.empty()) return call.fail(Code::unknown, reason, 503);
  call.ok(Json::object({{"node", context.name}, {"status", "ready"}}));
}

constexpr Endpoint about_rows[] = {
    {.method = "GET",
     .path = "/",
     .name = "list_endpoints",
     .help = "List the API's endpoints",
     .run = list_all_routes,
     .data = "[Endpoint]"},
    {.method = "GET",
     .path = "/openapi.json",
     .name = "openapi",
     .help = "Get the OpenAPI 3.1 document of this API",
     .run = document,
     .credentials = Credentials::none,
     .media = "application/json"},
    {.method = "GET",
     .path = "/status",
     .name = "status",
     .help = "Plain-text health check for load balancers: status 503 and the reason while the node is "
             "starting, stopping or being evacuated",
     .run = status,
     .credentials = Credentials::none,
     .media = "text/plain",
     .outside = true},
    {.method = "GET",
     .path = "/healthz",
     .name = "healthz",
     .help = "Liveness probe",
     .run = alive,
     .data = "Health",
     .credentials = Credentials::none},
    {.method = "GET",
     .path = "/readyz",
     .name = "readyz",
     .help = "Readiness probe: status 503 and the reason if the node should not receive clients",
     .run = ready,
     .data = "Health",
     .credentials = Credentials::none},
};

}  // namespace

std::span<const Endpoint> about_endpoints() {
  return about_rows;
}

}  // namespace meshmq::rest
