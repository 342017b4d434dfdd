#include "rest/v5/routes.hpp"

namespace meshmq::rest {

namespace {

/// A route whose handler serves both versions.
Endpoint as_v5(std::string_view method, std::string_view v4_path, std::string_view path) {
  Endpoint endpoint;
  for (const Endpoint* known : all_endpoints()) {
    if (known->method == method && known->path == v4_path) endpoint = *known;
  }
  endpoint.path = path;
  return endpoint;
}

std::span<const Endpoint> common_routes() {
  static const Endpoint rows[] = {as_v5("POST", "/auth", "/login"), as_v5("GET", "/status", "/status")};
  return rows;
}

}  // namespace

std::vector<const Endpoint*> v5_endpoints() {
  std::vector<const Endpoint*> all;
  for (const auto table : {common_routes, v5::rule_routes, v5::bridge_routes}) {
    for (const Endpoint& endpoint : table()) all.push_back(&endpoint);
  }
  return all;
}

}  // namespace meshmq::rest
