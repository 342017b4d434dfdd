#include "rest/v5/routes.hpp"
#include "rest/v5/parity.hpp"
#include "rest/v5/v4_data.hpp"

#include <utility>

namespace meshmq::rest {

namespace {

/// A route whose handler serves both versions.
struct SharedRoute {
  std::string_view v4_name;
  std::string_view name;
  std::string_view method;
  std::string_view path;
  std::string_view data = {};
};

constexpr SharedRoute shared_routes[] = {
    {"auth_user", "v5_login", "POST", "/login", "V5Token"},
    {"logout_user", "v5_logout", "POST", "/logout"},
    {"delete_user", "v5_delete_dashboard_user", "DELETE", "/users/:username"},
    {"change_pwd", "v5_change_pwd", "POST", "/users/:username/change_pwd"},
    {"status", "v5_status", "GET", "/status"},
    {"kickout_client", "v5_kick_client", "DELETE", "/clients/:clientid"},
    {"clean_acl_cache_all", "v5_clean_acl_cache", "DELETE", "/authorization/cache"},
    {"clean_client_acl_cache", "v5_clean_client_acl_cache", "DELETE",
     "/clients/:clientid/authorization/cache"},
    {"delete_all_deactivated_alarms", "v5_clear_alarms", "DELETE", "/alarms"},
    {"clear_slow_subscriptions", "v5_clear_slow_subscriptions", "DELETE", "/slow_subscriptions"},
};

/// By the beginning of the path.
constexpr std::pair<std::string_view, std::string_view> v5_alternatives[] = {
    {"/alarms", "/api/v4/alarms"},
    {"/api_key", "/api/v4/apps, or api_key.bootstrap_file"},
    {"/auth",
     "/api/v4/access/chain for the state of backends, and the keys auth_order and acl_order for their order"},
    {"/clients", "/api/v4/clients, /api/v4/mqtt/subscribe or /api/v4/mqtt/unsubscribe"},
    {"/cluster", "/api/v4/cluster"},
    {"/configs", "/api/v4/configs"},
    {"/data", "/api/v4/data/file"},
    {"/exhooks", "/api/v4/configs for the keys exhook.*"},
    {"/listeners", "/api/v4/listeners"},
    {"/monitor", "/api/v5/monitor_current"},
    {"/mqtt/delayed", "/api/v4/delayed"},
    {"/mqtt/retainer", "/api/v4/retained"},
    {"/prometheus", "/api/v5/prometheus/stats or /metrics"},
    {"/sso", "/api/v4/configs for the keys dashboard.sso.oidc.*"},
    {"/trace", "/api/v4/trace"},
    {"/users", "/api/v4/users"},
};

Endpoint as_v5(const SharedRoute& route) {
  Endpoint endpoint = v5::v4_endpoint(route.v4_name);
  endpoint.name = route.name;
  endpoint.method = route.method;
  endpoint.path = route.path;
  endpoint.data = route.data;
  return endpoint;
}

std::vector<Endpoint> v5_rows() {
  std::vector<Endpoint> rows;
  for (const SharedRoute& route : shared_routes) rows.push_back(as_v5(route));
  for (const auto table :
       {v5::node_routes,      v5::prometheus_routes, v5::client_routes,  v5::publish_routes,
        v5::ban_routes,       v5::chain_routes,      v5::user_routes,    v5::acl_routes,
        v5::counter_routes,   v5::listener_routes,   v5::message_routes, v5::session_routes,
        v5::account_routes,   v5::watch_routes,      v5::cluster_routes, v5::file_routes,
        v5::rebalance_routes, v5::config_routes,     v5::backend_routes, v5::rule_routes,
        v5::bridge_routes,    v5::exhook_routes,     v5::queue_routes,   v5::policy_routes,
        v5::diagnosis_routes, v5::dynsec_routes,     v5::sink_routes,    v5::stream_routes,
        v5::meshmq_routes}) {
    for (const Endpoint& endpoint : table()) rows.push_back(endpoint);
  }
  for (Endpoint& endpoint : rows) endpoint.v5 = true;
  return rows;
}

}  // namespace

std::vector<const Endpoint*> v5_endpoints() {
  static const std::vector<Endpoint> rows = v5_rows();
  std::vector<const Endpoint*> all;
  for (const Endpoint& endpoint : rows) all.push_back(&endpoint);
  return all;
}

std::string_view v5_alternative(std::string_view path) {
  path.remove_prefix(std::string_view("/api/v5").size());
  for (const auto& [beginning, alternative] : v5_alternatives) {
    if (path.starts_with(beginning)) return alternative;
  }
  return "a route that /api/v4/openapi.json lists";
}

}  // namespace meshmq::rest
