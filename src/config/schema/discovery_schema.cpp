// Keys of cluster.discovery.

#include "config/schema/assign.hpp"
#include "config/schema/schema.hpp"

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
     "Cluster name; separates clusters that share a network or a discovery service",
     set_discovery<&D::cluster>},
    {"cluster.discovery",
     Type::word,
     restart,
     "manual",
     "Node discovery method; with manual, nodes are added by `meshmq_ctl cluster join`",
     provider,
     {},
     cluster::discovery_words},
    {"cluster.discovery_interval",
     Type::duration_ms,
     restart,
     "5s",
     "Interval between discovery queries",
     discovery_interval,
     {100, INT64_MAX}},
    {"cluster.static.seeds", Type::text, restart, "",
     "Comma-separated names of the seed nodes for static discovery", set_discovery<&D::seeds>},
    {"cluster.mcast.addr", Type::text, restart, "239.192.0.1", "Multicast group for discovery, IPv4 or IPv6",
     mcast<&M::addr>},
    {"cluster.mcast.ports", Type::text, restart, "4369,4370",
     "UDP ports for multicast discovery; the node binds the first free one and sends to all",
     mcast<&M::ports>},
    {"cluster.mcast.iface", Type::text, restart, "0.0.0.0",
     "Interface for multicast discovery: a local IPv4 address, or an interface name for an IPv6 group",
     mcast<&M::iface>},
    {"cluster.mcast.ttl",
     Type::integer,
     restart,
     "255",
     "TTL (hop limit) of multicast discovery datagrams",
     mcast<&M::ttl>,
     {0, 255}},
    {"cluster.mcast.loop", Type::flag, restart, "on",
     "Deliver multicast discovery datagrams to nodes on the same host too", mcast<&M::loop>},
    {"cluster.mcast.sndbuf",
     Type::bytes,
     restart,
     "16KB",
     "Send buffer size of the multicast discovery socket",
     mcast<&M::sndbuf>,
     {1024, INT32_MAX}},
    {"cluster.mcast.recbuf",
     Type::bytes,
     restart,
     "16KB",
     "Receive buffer size of the multicast discovery socket",
     mcast<&M::recbuf>,
     {1024, INT32_MAX}},
    {"cluster.dns.name", Type::text, restart, "", "DNS name whose records list the nodes", dns<&Dns::name>},
    {"cluster.dns.app", Type::text, restart, "",
     "Part before the @ in the names of nodes discovered by DNS; if unset, taken from node.name",
     dns<&Dns::app>},
    {"cluster.dns.type",
     Type::word,
     restart,
     "a",
     "DNS record type for discovery: a (IPv4), aaaa (IPv6) or srv",
     dns<&Dns::type>,
     {},
     "a aaaa srv"},
    {"cluster.dns.server", Type::text, restart, "",
     "DNS servers for discovery, as a comma-separated list of address:port; if unset, the system resolvers",
     dns<&Dns::server>},
    {"cluster.etcd.server", Type::text, restart, "", "Comma-separated URLs of the etcd servers",
     etcd<&E::server>},
    {"cluster.etcd.version",
     Type::word,
     restart,
     "auto",
     "etcd API version; auto uses v3 with etcd 3.4 or later, otherwise v2",
     etcd<&E::version>,
     {},
     "auto v2 v3"},
    {"cluster.etcd.lock", Type::flag, restart, "off",
     "Use an etcd lock so that nodes starting together join one at a time; not required for correctness",
     etcd<&E::lock>},
    {"cluster.etcd.prefix", Type::text, restart, "meshmqcl",
     "Prefix of the etcd keys, followed by cluster.name", etcd<&E::prefix>},
    {"cluster.etcd.node_ttl",
     Type::duration_ms,
     restart,
     "1m",
     "TTL of a node's registration in etcd; a node that does not renew it is removed",
     etcd<&E::node_ttl>,
     {1000, INT64_MAX}},
    {"cluster.etcd.user", Type::text, restart, "", "Username for etcd", etcd<&E::user>},
    secret_key({"cluster.etcd.password", Type::text, restart, "", "Password for etcd", etcd<&E::password>}),
    {"cluster.etcd.ssl.cacertfile", Type::text, restart, "",
     "CA certificates (PEM) for verifying https etcd servers; if unset, the system trust store is used",
     etcd<&E::cacertfile>},
    {"cluster.etcd.ssl.certfile", Type::text, restart, "",
     "Client certificate (PEM) that the node presents to etcd", etcd<&E::certfile>},
    {"cluster.etcd.ssl.keyfile", Type::text, restart, "",
     "Private key (PEM) of the client certificate for etcd", etcd<&E::keyfile>},
    {"cluster.k8s.apiserver", Type::text, restart, "",
     "Comma-separated URLs of the Kubernetes API servers; if unset, taken from the pod's environment",
     k8s<&K::apiserver>},
    {"cluster.k8s.service_name", Type::text, restart, "",
     "Kubernetes service whose pods are the cluster's nodes", k8s<&K::service_name>},
    {"cluster.k8s.namespace", Type::text, restart, "default", "Kubernetes namespace of the service",
     k8s<&K::ns>},
    {"cluster.k8s.address_type",
     Type::word,
     restart,
     "ip",
     "Host part of the node names on Kubernetes. ip: the pod's address; dns: the address with dashes, plus "
     "suffix; hostname: the pod's host name, plus suffix",
     k8s<&K::address_type>,
     {},
     "ip dns hostname"},
    {"cluster.k8s.app_name", Type::text, restart, "",
     "Part before the @ in the names of nodes discovered on Kubernetes; if unset, taken from node.name",
     k8s<&K::app_name>},
    {"cluster.k8s.suffix", Type::text, restart, "",
     "DNS suffix of the node names on Kubernetes, after the namespace: pod.cluster.local or "
     "svc.cluster.local",
     k8s<&K::suffix>},
    {"cluster.k8s.token_file", Type::text, restart, "/var/run/secrets/kubernetes.io/serviceaccount/token",
     "File with the service account token for the Kubernetes API", k8s<&K::token_file>},
    {"cluster.k8s.cacertfile", Type::text, restart, "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt",
     "CA certificates (PEM) for verifying the Kubernetes API server; if the file does not exist, the system "
     "trust store is used",
     k8s<&K::cacertfile>},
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
    missing.push_back({key, "required for cluster.discovery = " + chosen + remark});
  };
  need("static", "cluster.static.seeds", config.discovery.seeds);
  need("dns", "cluster.dns.name", config.discovery.dns.name);
  need("etcd", "cluster.etcd.server", config.discovery.etcd.server);
  need("k8s", "cluster.k8s.service_name", config.discovery.k8s.service_name);
  need("k8s", "cluster.k8s.apiserver", config.discovery.k8s.apiserver,
       " outside a pod: KUBERNETES_SERVICE_HOST is not set");
  return missing;
}

}  // namespace meshmq::config
