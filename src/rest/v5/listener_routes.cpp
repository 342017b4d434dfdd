// /api/v5/listeners.

#include <map>

#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"
#include "rest/v5/v4_data.hpp"

namespace meshmq::rest::v5 {

namespace {

struct ClusterListener {
  rule::Value object;
  std::string our_id{};
};
using ClusterListeners = std::map<std::string, ClusterListener, std::less<>>;

void add_listener_status(rule::Value& listener, const rule::Value& node_name, const rule::Value& row) {
  const rule::Value here = rule::Value::object({{"running", row["running"].boolean(true)},
                                                {"current_connections", row["current_conns"]},
                                                {"max_connections", row["max_conns"]}});
  rule::Value sum = listener["status"];
  const bool agrees = sum.is_missing() || sum["running"] == here["running"];
  sum.set("running", agrees ? here["running"] : rule::Value("inconsistent"));
  add_numbers(sum, here);
  rule::Value nodes = listener["node_status"];
  nodes.push(rule::Value::object({{"node", node_name}, {"status", here}}));
  listener.set("enable", listener["enable"].boolean() || here["running"].boolean());
  listener.set("number", static_cast<std::int64_t>(nodes.size()));
  listener.set("status", sum);
  listener.set("node_status", nodes);
}

/// Our `mqtt:tcp:external` is EMQX's `tcp:default`, unless another listener has that name.
rule::Value listener_object(const rule::Value& row, const rule::Value& all) {
  const std::string_view protocol = row["protocol"].text();
  const std::string_view type = protocol.substr(protocol.find(':') + 1);
  std::string_view name = row["identifier"].text().substr(protocol.size() + 1);
  const auto is_default = [&](const rule::Value& one) {
    return one["identifier"].text() == fmt::format("{}:default", protocol);
  };
  if (name == "external" && std::ranges::none_of(all.items(), is_default)) name = "default";
  return rule::Value::object({{"id", fmt::format("{}:{}", type, name)},
                              {"type", type},
                              {"name", name},
                              {"bind", row["listen_on"]},
                              {"acceptors", row["acceptors"]}});
}

ClusterListeners listeners_by_id(const rule::Value& nodes) {
  ClusterListeners all;
  for (const rule::Value& one : nodes.items()) {
    for (const rule::Value& row : one["listeners"].items()) {
      if (row["identifier"].is_missing()) continue;
      const ClusterListener fresh{listener_object(row, one["listeners"]),
                                  std::string(row["identifier"].text())};
      add_listener_status(all.emplace(fresh.object["id"].text(), fresh).first->second.object, one["node"],
                          row);
    }
  }
  return all;
}

void get_listeners(ApiServer& api, const Call& call) {
  with_v4_data(api, call, "list_listeners", [call](const rule::Value& nodes) {
    std::vector<Json> rows;
    for (const auto& [id, listener] : listeners_by_id(nodes)) {
      if (call.get("type").empty() || call.get("type") == listener.object["type"].text())
        rows.push_back(admin::as_json(listener.object));
    }
    call.ok(Json::array(rows));
  });
}

void with_listener(ApiServer& api, const Call& call, const std::function<void(const ClusterListener&)>& use) {
  with_v4_data(api, call, "list_listeners", [call, use](const rule::Value& nodes) {
    const ClusterListeners all = listeners_by_id(nodes);
    const auto found = all.find(call.get("id"));
    found == all.end() ? call.refuse(404, "BAD_LISTENER_ID", "there is no such listener")
                       : use(found->second);
  });
}

void get_listener(ApiServer& api, const Call& call) {
  with_listener(api, call,
                [call](const ClusterListener& listener) { call.ok(admin::as_json(listener.object)); });
}

/// Starting a running listener succeeds, and so does stopping a stopped one.
void post_listener_action(ApiServer& api, const Call& call) {
  const std::string action(call.get("action"));
  if (action != "start" && action != "stop" && action != "restart")
    return bad_request(call, "the action must be start, stop or restart");
  with_listener(api, call, [&api, call, action](const ClusterListener& listener) {
    api.ask_all({action + "_listener", {{"identifier", listener.our_id}}}, call.now,
                [&api, call, action, listener](Gathered gathered) {
                  for (const rule::Value& before : listener.object["node_status"].items()) {
                    if (action != (before["status"]["running"].boolean() ? "start" : "stop")) continue;
                    std::erase_if(gathered.reports,
                                  [&](const auto& one) { return one.first == before["node"].text(); });
                  }
                  if (all_have_answered(call, gathered)) get_listener(api, call);
                });
  });
}

constexpr Parameter listener_filters[] = {{"type", "string", "tcp, ssl, ws or wss"}};

constexpr Endpoint listener_route_rows[] = {
    {.method = "GET",
     .path = "/listeners",
     .name = "v5_list_listeners",
     .help = "List the MQTT listeners, with their status on each node",
     .run = get_listeners,
     .data = "[V5Listener]",
     .query = listener_filters},
    {.method = "GET",
     .path = "/listeners/:id",
     .name = "v5_show_listener",
     .help = "Get the address and status of a listener",
     .run = get_listener,
     .data = "V5Listener"},
    {.method = "POST",
     .path = "/listeners/:id/:action",
     .name = "v5_control_listener",
     .help = "`start`, `stop` or `restart` a listener on all running nodes",
     .run = post_listener_action,
     .data = "V5Listener"},
};

}  // namespace

std::span<const Endpoint> listener_routes() {
  return listener_route_rows;
}

}  // namespace meshmq::rest::v5
