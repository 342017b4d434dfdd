#include "rest/v5/parity.hpp"

#include <fmt/format.h>

#include <deque>
#include <set>

#include "config/emqx5/translator.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

constexpr Counterpart counterpart_rows[] = {
    {"GET", "/status", "status"},
    {"GET", "/load_rebalance/availability_check", "readyz"},
    {"GET", "/nodes", "list_nodes list_brokers"},
    {"GET", "/nodes/:node", "get_node get_broker"},
    {"GET", "/clients",
     "list_clients list_node_clients lookup_client_via_username lookup_node_client_via_username"},
    {"GET", "/clients/:clientid", "lookup_client lookup_node_client"},
    {"DELETE", "/clients/:clientid", "kickout_client"},
    {"DELETE", "/clients/:clientid/authorization/cache", "clean_client_acl_cache"},
    {"DELETE", "/authorization/cache", "clean_acl_cache_all"},
    {"GET", "/subscriptions", "list_subscriptions list_node_subscriptions"},
    {"GET", "/clients/:clientid/subscriptions",
     "lookup_client_subscriptions lookup_client_subscriptions_with_node"},
    {"GET", "/topics", "list_routes"},
    {"GET", "/topics/:topic", "lookup_routes"},
    {"POST", "/publish", "mqtt_publish"},
    {"POST", "/publish/bulk", "mqtt_publish_batch"},
    {"POST", "/clients/:clientid/subscribe/bulk", "mqtt_subscribe mqtt_subscribe_batch"},
    {"POST", "/clients/:clientid/unsubscribe/bulk", "mqtt_unsubscribe mqtt_unsubscribe_batch"},
    {"GET", "/listeners", "list_listeners list_node_listeners"},
    {"POST", "/listeners/:id/:action", "restart_listener"},
    {"GET", "/stats", "list_stats"},
    {"GET", "/nodes/:node/stats", "lookup_node_stats"},
    {"GET", "/metrics", "list_all_metrics"},
    {"GET", "/nodes/:node/metrics", "list_node_metrics"},
    {"GET", "/monitor_current", "current_metrics"},
    {"GET", "/prometheus/stats", "prometheus_metrics"},
    {"GET", "/alarms", "list_all_alarms list_all_activated_alarms list_all_deactivated_alarms"},
    {"GET", "/alarms", "list_node_alarms list_node_activated_alarms list_node_deactivated_alarms"},
    {"DELETE", "/alarms", "delete_all_deactivated_alarms"},
    {"GET", "/mqtt/retainer/messages", "list_retained"},
    {"GET", "/mqtt/retainer/message/:topic", "lookup_retained"},
    {"DELETE", "/mqtt/retainer/message/:topic", "delete_retained"},
    {"GET", "/mqtt/delayed/messages", "list_delayed"},
    {"DELETE", "/mqtt/delayed/messages/:node/:msgid", "delete_delayed"},
    {"PUT", "/cluster/:node/invite", "cluster_join"},
    {"DELETE", "/cluster/:node/force_leave", "cluster_force_leave cluster_remove_node"},
    {"GET", "/load_rebalance/global_status", "evacuation_status rebalancing_status"},
    {"POST", "/load_rebalance/:node/evacuation/start", "evacuate_node"},
    {"POST", "/load_rebalance/:node/evacuation/stop", "stop_evacuation"},
    {"POST", "/load_rebalance/:node/start", "rebalance_cluster"},
    {"POST", "/load_rebalance/:node/stop", "stop_rebalancing"},
    {"GET", "/banned", "list_banned"},
    {"POST", "/banned", "add_banned"},
    {"DELETE", "/banned/:as/:who", "delete_banned"},
    {"GET", "/authentication/:id/users", "list_username list_clientid"},
    {"POST", "/authentication/:id/users", "add_username add_clientid"},
    {"GET", "/authentication/:id/users/:user_id", "lookup_username lookup_clientid"},
    {"PUT", "/authentication/:id/users/:user_id", "update_username update_clientid"},
    {"DELETE", "/authentication/:id/users/:user_id", "delete_username delete_clientid"},
    {"POST", "/authentication/:id/import_users", "import_username import_clientid"},
    {"GET", "/authorization/sources/built_in_database/rules/clients", "list_acl_lists_clientid"},
    {"GET", "/authorization/sources/built_in_database/rules/users", "list_acl_lists_username"},
    {"GET", "/authorization/sources/built_in_database/rules/all", "list_acl_lists_all"},
    {"POST", "/authorization/sources/built_in_database/rules/users", "add_acl_list"},
    {"PUT", "/authorization/sources/built_in_database/rules/users/:name", "set_acl_list"},
    {"POST", "/login", "auth_user"},
    {"POST", "/logout", "logout_user"},
    {"POST", "/users/:username/change_pwd", "change_pwd"},
    {"GET", "/users", "list_users"},
    {"POST", "/users", "create_user"},
    {"PUT", "/users/:username", "update_user"},
    {"DELETE", "/users/:username", "delete_user"},
    {"GET", "/api_key", "list_apps"},
    {"POST", "/api_key", "add_app"},
    {"GET", "/api_key/:name", "lookup_app"},
    {"PUT", "/api_key/:name", "update_app"},
    {"DELETE", "/api_key/:name", "del_app"},
    {"POST", "/data/export", "export_data"},
    {"GET", "/data/files", "list_exported_data"},
    {"POST", "/data/import", "import_data"},
    {"GET", "/data/files/:filename", "download_data"},
    {"POST", "/data/files", "upload_data"},
    {"DELETE", "/data/files/:filename", "delete_data"},
    {"GET", "/trace", "list_traces"},
    {"POST", "/trace", "create_trace"},
    {"PUT", "/trace/:name/stop", "stop_trace"},
    {"DELETE", "/trace/:name", "delete_trace"},
    {"GET", "/trace/:name/log", "read_trace"},
    {"GET", "/trace/:name/download", "download_trace"},
    {"GET", "/slow_subscriptions", "list_slow_subscriptions"},
    {"DELETE", "/slow_subscriptions", "clear_slow_subscriptions"},
    {"GET", "/mqtt/topic_metrics", "list_all_topic_metrics"},
    {"GET", "/mqtt/topic_metrics/:topic", "list_topic_metrics"},
    {"POST", "/mqtt/topic_metrics", "register_topic_metrics"},
    {"DELETE", "/mqtt/topic_metrics/:topic", "unregister_topic_metrics"},
    {"GET", "/rules", "list_rules"},
    {"POST", "/rules", "create_rule"},
    {"GET", "/rules/:id", "show_rule"},
    {"PUT", "/rules/:id", "update_rule"},
    {"DELETE", "/rules/:id", "delete_rule"},
    {"PUT", "/rules/:id/metrics/reset", "reset_metrics"},
    {"GET", "/rule_events", "list_events"},
};

class MeshmqRoutes {
 public:
  MeshmqRoutes() {
    std::set<std::string, std::less<>> covered;
    for (const Counterpart& row : counterpart_rows) {
      for (std::string& name : config::emqx5::words_of(row.v4_names)) covered.insert(std::move(name));
    }
    for (const Endpoint* endpoint : all_endpoints()) {
      if (!covered.contains(endpoint->name)) add(*endpoint);
    }
  }
  std::span<const Endpoint> rows() const { return rows_; }

 private:
  void add(Endpoint row) {
    row.path = texts_.emplace_back(fmt::format("/meshmq{}", row.path == "/" ? "" : row.path));
    row.name = texts_.emplace_back(fmt::format("v5_meshmq_{}", row.name));
    std::vector<Parameter>& query = queries_.emplace_back(row.query.begin(), row.query.end());
    for (Parameter& parameter : query) {
      if (parameter.name == "_page") parameter = page_number;
      if (parameter.name == "_limit") parameter = page_limit;
    }
    row.query = query;
    if (row.meta == Meta::page) row.meta = Meta::more;
    rows_.push_back(row);
  }

  std::deque<std::string> texts_;
  std::deque<std::vector<Parameter>> queries_;
  std::vector<Endpoint> rows_;
};

}  // namespace

std::span<const Counterpart> counterparts() {
  return counterpart_rows;
}

std::span<const Endpoint> meshmq_routes() {
  static const MeshmqRoutes routes;
  return routes.rows();
}

}  // namespace meshmq::rest::v5
