// Keys of cluster.discovery.

#include "config/assign.hpp"
#include "config/schema.hpp"

namespace meshmq::config {

namespace {

template <auto Field>
void set_discovery(Target& t, const Value& v) {
  assign(t.config.discovery.*Field, v);
}

void provider(Target& t, const Value& v) {
  t.config.node.discovery.provider = v.text;
}
void discovery_interval(Target& t, const Value& v) {
  assign(t.config.node.discovery.interval, v);
}

template <auto Field>
void mcast(Target& t, const Value& v) {
  assign(t.config.discovery.mcast.*Field, v);
}

template <auto Field>
void dns(Target& t, const Value& v) {
  assign(t.config.discovery.dns.*Field, v);
}

template <auto Field>
void etcd(Target& t, const Value& v) {
  assign(t.config.discovery.etcd.*Field, v);
}

template <auto Field>
void k8s(Target& t, const Value& v) {
  assign(t.config.discovery.k8s.*Field, v);
}

using D = cluster::DiscoverySources;
using M = cluster::MulticastOptions;
using Dns = cluster::DnsOptions;
using E = cluster::EtcdOptions;
using K = cluster::KubernetesOptions;

constexpr Key discovery_table[] = {
    {"cluster.name", Type::text, restart, "meshmqcl",
     "Name of the cluster, where several share a network or a directory of names",
     set_discovery<&D::cluster>},
    {"cluster.discovery",
     Type::word,
     restart,
     "manual",
     "How nodes find each other: manual is `meshmq_ctl cluster join`",
     provider,
     {},
     cluster::discovery_words},
    {"cluster.discovery_interval",
     Type::duration_ms,
     restart,
     "5s",
     "Pause between two questions where to find others",
     discovery_interval,
     {100, INT64_MAX}},
    {"cluster.static.seeds", Type::text, restart, "", "Names of nodes, with commas",
     set_discovery<&D::seeds>},
    {"cluster.mcast.addr", Type::text, restart, "239.192.0.1", "Multicast group, IPv4 or IPv6",
     mcast<&M::addr>},
    {"cluster.mcast.ports", Type::text, restart, "4369,4370",
     "UDP ports: the first free one is taken, all are called", mcast<&M::ports>},
    {"cluster.mcast.iface", Type::text, restart, "0.0.0.0",
     "Where to: an IPv4 address of this host, or for an IPv6 group the name of an interface",
     mcast<&M::iface>},
    {"cluster.mcast.ttl",
     Type::integer,
     restart,
     "255",
     "Routers that a datagram may pass",
     mcast<&M::ttl>,
     {0, 255}},
    {"cluster.mcast.loop", Type::flag, restart, "on", "Also to other nodes on this host", mcast<&M::loop>},
    {"cluster.mcast.sndbuf",
     Type::bytes,
     restart,
     "16KB",
     "Send buffer",
     mcast<&M::sndbuf>,
     {1024, INT32_MAX}},
    {"cluster.mcast.recbuf",
     Type::bytes,
     restart,
     "16KB",
     "Receive buffer",
     mcast<&M::recbuf>,
     {1024, INT32_MAX}},
    {"cluster.dns.name", Type::text, restart, "", "Name whose records are the nodes", dns<&Dns::name>},
    {"cluster.dns.app", Type::text, restart, "",
     "What stands before the @ of nodes' names; not set: as in node.name", dns<&Dns::app>},
    {"cluster.dns.type",
     Type::word,
     restart,
     "a",
     "Records: IPv4 addresses, IPv6 addresses, targets of services",
     dns<&Dns::type>,
     {},
     "a aaaa srv"},
    {"cluster.dns.server", Type::text, restart, "",
     "Servers to ask, with commas: address:port; not set: the system's", dns<&Dns::server>},
    {"cluster.etcd.server", Type::text, restart, "", "URLs of etcd, with commas", etcd<&E::server>},
    {"cluster.etcd.version",
     Type::word,
     restart,
     "auto",
     "Its API; auto: v3 from etcd 3.4 on, v2 before",
     etcd<&E::version>,
     {},
     "auto v2 v3"},
    {"cluster.etcd.lock", Type::flag, restart, "off",
     "Nodes that start together go one after the other; they need not, since all join in one order",
     etcd<&E::lock>},
    {"cluster.etcd.prefix", Type::text, restart, "meshmqcl", "What keys begin with; cluster.name follows",
     etcd<&E::prefix>},
    {"cluster.etcd.node_ttl",
     Type::duration_ms,
     restart,
     "1m",
     "A node that does not renew its key for so long is forgotten",
     etcd<&E::node_ttl>,
     {1000, INT64_MAX}},
    {"cluster.etcd.user", Type::text, restart, "", "User of etcd", etcd<&E::user>},
    {"cluster.etcd.password", Type::text, restart, "", "Its password", etcd<&E::password>},
    {"cluster.etcd.ssl.cacertfile", Type::text, restart, "",
     "Who signs the certificates of https servers; not set: whom the system trusts", etcd<&E::cacertfile>},
    {"cluster.etcd.ssl.certfile", Type::text, restart, "", "This node's certificate", etcd<&E::certfile>},
    {"cluster.etcd.ssl.keyfile", Type::text, restart, "", "Its key", etcd<&E::keyfile>},
    {"cluster.k8s.apiserver", Type::text, restart, "",
     "URLs of Kubernetes' API servers, with commas; not set: where a pod finds it", k8s<&K::apiserver>},
    {"cluster.k8s.service_name", Type::text, restart, "", "Service whose pods are the nodes",
     k8s<&K::service_name>},
    {"cluster.k8s.namespace", Type::text, restart, "default", "Its namespace", k8s<&K::ns>},
    {"cluster.k8s.address_type",
     Type::word,
     restart,
     "ip",
     "What nodes are called after the @: address, address with dashes and suffix, host name and suffix",
     k8s<&K::address_type>,
     {},
     "ip dns hostname"},
    {"cluster.k8s.app_name", Type::text, restart, "", "What stands before the @; not set: as in node.name",
     k8s<&K::app_name>},
    {"cluster.k8s.suffix", Type::text, restart, "",
     "What follows service and namespace, or the namespace alone: pod.cluster.local, svc.cluster.local",
     k8s<&K::suffix>},
    {"cluster.k8s.token_file", Type::text, restart, "/var/run/secrets/kubernetes.io/serviceaccount/token",
     "Who this node is for the API server", k8s<&K::token_file>},
    {"cluster.k8s.cacertfile", Type::text, restart, "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt",
     "Who signs the API servers' certificates; no such file: whom the system trusts", k8s<&K::cacertfile>},
};

}  // namespace

std::span<const Key> discovery_keys() {
  return discovery_table;
}

std::vector<MissingKey> missing_discovery_keys(const Config& config) {
  const std::string& chosen = config.node.discovery.provider;
  std::vector<MissingKey> missing;
  const auto need = [&](std::string_view strategy, const char* key, const std::string& value,
                        const char* remark = "") {
    if (strategy != chosen || !value.empty()) return;
    missing.push_back({key, "needed for cluster.discovery = " + chosen + remark});
  };
  need("static", "cluster.static.seeds", config.discovery.seeds);
  need("dns", "cluster.dns.name", config.discovery.dns.name);
  need("etcd", "cluster.etcd.server", config.discovery.etcd.server);
  need("k8s", "cluster.k8s.service_name", config.discovery.k8s.service_name);
  need("k8s", "cluster.k8s.apiserver", config.discovery.k8s.apiserver,
       " outside a pod: KUBERNETES_SERVICE_HOST is not in the environment");
  return missing;
}

}  // namespace meshmq::config
