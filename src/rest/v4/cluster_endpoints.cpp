// Who belongs to the cluster. EMQ X 4.3 has this on its command line only.

#include "rest/contract/body.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

void here(ApiServer& api, const Call& call, std::vector<std::string> words) {
  answer_command(api, call, api.context().name, std::move(words));
}

void cluster_status(ApiServer& api, const Call& call) {
  here(api, call, {"cluster", "status"});
}
void heal_log(ApiServer& api, const Call& call) {
  here(api, call, {"cluster", "heal-log"});
}
void discovery(ApiServer& api, const Call& call) {
  here(api, call, {"cluster", "discovery"});
}
void heal(ApiServer& api, const Call& call) {
  here(api, call, {"cluster", "heal"});
}
void verify(ApiServer& api, const Call& call) {
  api.context().verify(call.now, [call](const cluster::VerifyReport& report) {
    call.ok(Json::object({{"nodes", Json::strings(report.nodes)},
                          {"silent", Json::strings(report.silent)},
                          {"differences", Json::strings(report.all_differences())},
                          {"busy", Json::strings(report.busy)},
                          {"rows", report.rows},
                          {"shared_rows", report.shared_rows},
                          {"copies", report.copies},
                          {"copied_rows", report.copied_rows}}));
  });
}

/// A node's clients go elsewhere: `words` of `cluster`.
void shed(ApiServer& api, const Call& call, const char* what, const char* verb) {
  const std::string_view node = call.get("node");
  std::vector<std::string> words = {"cluster", what, verb};
  if (call.body) {
    Body body(call.body.get());
    const std::int64_t rate = body.integer("rate", 0, 1, UINT32_MAX);
    if (!body.good()) return call.fail(body.code(), body.problem());
    if (rate > 0) words.insert(words.end(), {"--rate", std::to_string(rate)});
  }
  answer_command(api, call, node.empty() ? api.context().name : std::string(node), std::move(words));
}
void evacuation(ApiServer& api, const Call& call) {
  shed(api, call, "evacuate", "status");
}
void evacuate(ApiServer& api, const Call& call) {
  shed(api, call, "evacuate", "start");
}
void stop_evacuation(ApiServer& api, const Call& call) {
  shed(api, call, "evacuate", "stop");
}
void rebalancing(ApiServer& api, const Call& call) {
  shed(api, call, "rebalance", "status");
}
void rebalance(ApiServer& api, const Call& call) {
  shed(api, call, "rebalance", "start");
}
void stop_rebalancing(ApiServer& api, const Call& call) {
  shed(api, call, "rebalance", "stop");
}

void with_node(ApiServer& api, const Call& call, const char* verb) {
  Body body(call.body.get());
  const std::string node = body.needed("node");
  if (!body.good()) return call.fail(body.code(), body.problem());
  here(api, call, {"cluster", verb, node});
}
void join(ApiServer& api, const Call& call) {
  with_node(api, call, "join");
}
void force_leave(ApiServer& api, const Call& call) {
  with_node(api, call, "force-leave");
}
void leave(ApiServer& api, const Call& call) {
  here(api, call, {"cluster", "leave"});
}
/// Its answer would come over links that end.
void node_leave(ApiServer& api, const Call& call) {
  const std::string node(call.get("node"));
  if (node == api.context().name) return leave(api, call);
  here(api, call, {"cluster", "force-leave", node});
}

constexpr Endpoint cluster_rows[] = {
    {.method = "GET",
     .path = "/cluster",
     .name = "cluster_status",
     .help = "Get running and stopped nodes, and any network partition",
     .run = cluster_status,
     .data = "Cluster"},
    {.method = "POST",
     .path = "/cluster/join",
     .name = "cluster_join",
     .help = "Join the cluster of another node",
     .run = join,
     .data = "Cluster",
     .body = "NodeName"},
    {.method = "POST",
     .path = "/cluster/leave",
     .name = "cluster_leave",
     .help = "Leave the cluster",
     .run = leave,
     .data = "Cluster"},
    {.method = "POST",
     .path = "/cluster/force-leave",
     .name = "cluster_force_leave",
     .help = "Remove another node from the cluster",
     .run = force_leave,
     .data = "Cluster",
     .body = "NodeName"},
    {.method = "DELETE",
     .path = "/cluster/:node",
     .name = "cluster_remove_node",
     .help = "Remove a node from the cluster; for this node, leave the cluster",
     .run = node_leave,
     .data = "Cluster"},
    {.method = "GET",
     .path = "/cluster/heal-log",
     .name = "cluster_heal_log",
     .help = "List healed network partitions, oldest first",
     .run = heal_log,
     .data = "[Heal]"},
    {.method = "POST",
     .path = "/cluster/heal",
     .name = "cluster_heal",
     .help = "Heal a network partition when cluster.autoheal = off",
     .run = heal,
     .data = "Healing"},
    {.method = "GET",
     .path = "/cluster/verify",
     .name = "cluster_verify",
     .help = "Compare the replicated tables of all running nodes",
     .run = verify,
     .data = "Verification"},
    {.method = "GET",
     .path = "/cluster/discovery",
     .name = "cluster_discovery",
     .help = "Get the state of node discovery",
     .run = discovery,
     .data = "Discovery"},
    {.method = "GET",
     .path = "/nodes/:node/evacuation",
     .name = "evacuation_status",
     .help = "Get the progress of a node's evacuation",
     .run = evacuation,
     .data = "Shedding"},
    {.method = "POST",
     .path = "/nodes/:node/evacuation",
     .name = "evacuate_node",
     .help = "Evacuate a node: move its clients to the other nodes",
     .run = evacuate,
     .data = "Shedding",
     .body = "Rate"},
    {.method = "DELETE",
     .path = "/nodes/:node/evacuation",
     .name = "stop_evacuation",
     .help = "Stop the evacuation; the node accepts clients again",
     .run = stop_evacuation,
     .data = "Shedding"},
    {.method = "GET",
     .path = "/nodes/:node/rebalancing",
     .name = "rebalancing_status",
     .help = "Get the progress of the rebalancing started on a node",
     .run = rebalancing,
     .data = "Shedding"},
    {.method = "POST",
     .path = "/nodes/:node/rebalancing",
     .name = "rebalance_cluster",
     .help = "Rebalance clients across the nodes",
     .run = rebalance,
     .data = "Shedding",
     .body = "Rate"},
    {.method = "DELETE",
     .path = "/nodes/:node/rebalancing",
     .name = "stop_rebalancing",
     .help = "Stop rebalancing",
     .run = stop_rebalancing,
     .data = "Shedding"},
};

}  // namespace

std::span<const Endpoint> cluster_endpoints() {
  return cluster_rows;
}

}  // namespace meshmq::rest
