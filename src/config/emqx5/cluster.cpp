// `node` and `cluster`, and the node name that EMQX's image derives.

#include <fmt/format.h>

#include "config/emqx5/sections.hpp"

namespace meshmq::config::emqx5 {

namespace {

/// Returns the strategy.
std::string translate_discovery(Translator& t, const Place& cluster) {
  const Place written = cluster["discovery_strategy"];
  std::string strategy = t.text(written, "manual");
  if (strategy == "singleton") strategy = "manual";
  Place seeds = cluster["static.seeds"];
  // Replicants find the cluster by this list. All nodes of MeshMQ are alike.
  if (!t.text(cluster["core_nodes"]).empty() && strategy == "manual") {
    strategy = "static";
    seeds = cluster["core_nodes"];
  }
  if (strategy == "static" && t.text(seeds).empty() &&
      t.host.variable("MESHMQ_CLUSTER__STATIC__SEEDS").empty()) {
    t.warn(written, "cluster.static.seeds is empty, so this node joins no cluster");
    strategy = "manual";
  }
  if (strategy != "manual") t.set("cluster.discovery", strategy, written.or_else(seeds));
  t.copy(seeds, "cluster.static.seeds");
  t.copy_each(cluster, "cluster.",
              "dns.name dns.record_type>dns.type etcd.server etcd.node_ttl k8s.apiserver k8s.namespace "
              "k8s.address_type k8s.suffix");
  t.copy(cluster["k8s.service_name"], "cluster.k8s.service_name", strategy == "k8s" ? "emqx" : "");
  t.copy(cluster["etcd.prefix"], "cluster.etcd.prefix");
  const Place tls = cluster["etcd.ssl_options"].or_else(cluster["etcd.ssl"]);
  t.copy_each(tls, "cluster.etcd.ssl.", "cacertfile certfile keyfile");
  t.accept(tls["enable"]);
  return strategy;
}

/// The host part that the other nodes will discover; empty if it cannot be determined.
std::string discovered_host(Translator& t, const Place& cluster, const std::string& strategy) {
  if (strategy == "dns" && t.text(cluster["dns.record_type"]) == "srv")
    return fmt::format("{}.{}", t.host.name(), t.text(cluster["dns.name"]));
  const std::string type = strategy == "k8s" ? t.text(cluster["k8s.address_type"], "ip") : "ip";
  if (type == "ip") return t.host.address();
  const std::string suffix = type == "dns" ? "pod.cluster.local" : "svc.cluster.local";
  t.imply("cluster.k8s.suffix", suffix);
  const std::string domain = fmt::format("{}.{}", t.text(cluster["k8s.namespace"], "default"),
                                         t.text(cluster["k8s.suffix"], suffix));
  if (type != "dns")
    return fmt::format("{}.{}.{}", t.host.name(), t.text(cluster["k8s.service_name"], "emqx"), domain);
  const std::string address = t.host.address();
  return address.empty() ? address : fmt::format("{}.{}", replace_all(address, ".", "-"), domain);
}

/// The image's entry point overrides the name in the file. A single node does not get the container's
/// address here: that changes, and the data directory belongs to one name.
void translate_name(Translator& t, const Place& cluster, const std::string& strategy) {
  const Place written = t.root["node.name"];
  std::string name = t.text(written);
  const std::string prefix = t.host.variable("EMQX_NAME");
  if (strategy == "k8s") t.imply("cluster.k8s.suffix", "pod.local");
  const bool is_variable = written && written.origin.starts_with(variable_origin);
  std::string host = is_variable ? "" : t.host.variable("EMQX_HOST");
  if (!name.empty() && name.find('@') == std::string::npos) name += "@" + t.host.name();
  const auto named = [&] { return fmt::format("{}@{}", prefix.empty() ? "emqx" : prefix, host); };
  if (!host.empty())
    return t.set("node.name", named(), {.origin = std::string(variable_origin) + "EMQX_HOST"});
  const bool is_local = name.empty() || (!is_variable && name.ends_with("@127.0.0.1"));
  const bool is_seed = !name.empty() && t.text(cluster["static.seeds"]).find(name) != std::string::npos;
  if (is_local && strategy != "manual" && !is_seed) host = discovered_host(t, cluster, strategy);
  if (!host.empty()) return t.imply("node.name", named());
  if (!name.empty()) return t.set("node.name", name, written);
  host = "127.0.0.1";
  if (!prefix.empty() || !t.deployment.layers.empty()) t.imply("node.name", named());
}

/// EMQX's own directory is only read, so that it can be started again.
void translate_data_directory(Translator& t) {
  const Place written = t.root["node.data_dir"];
  t.accept(written);
  const bool has_database = t.host.exists(t.deployment.data / "mnesia");
  if (written && written.origin.starts_with(variable_origin) && !has_database && t.deployment.layers.empty())
    t.leave_to_v4(written);
  if (!has_database) return;
  t.lose({.path = "mnesia", .origin = t.deployment.data},
         "EMQX's database is not read: its users, ACL rules and bans apply only after `emqx ctl data export` "
         "and `meshmq_ctl data import`");
}

}  // namespace

void translate_cluster(Translator& t) {
  const Place node = t.root["node"];
  const Place cluster = t.root["cluster"];
  translate_name(t, cluster, translate_discovery(t, cluster));
  translate_data_directory(t);
  t.copy(node["cookie"], "node.cookie");
  if (t.text(node["cookie"]) == "emqxsecretcookie")
    t.warn(node["cookie"],
           "this cookie is publicly known: anyone who can reach the node can join its cluster");
  t.copy_each(cluster, "cluster.", "name autoheal proto_dist");
  t.copy(cluster["autoclean"], "cluster.autoclean", "24h");
  const std::string tls_file = t.deployment.etc / "ssl_dist.conf";
  if (t.text(cluster["proto_dist"]).ends_with("_tls") && t.host.exists(tls_file))
    t.imply("node.ssl_dist_optfile", tls_file);
  if (const Place rpc = t.root["rpc.protocol"].or_else(t.root["rpc.driver"]);
      t.text(rpc) == "ssl" && !t.text(cluster["proto_dist"]).ends_with("_tls"))
    t.refuse(rpc, "messages between nodes are encrypted only with cluster.proto_dist = inet_tls");
  t.ignore(node, "role=core db_role=core");
  t.ignore_rest(node);
  t.ignore_rest(cluster);
}

}  // namespace meshmq::config::emqx5
