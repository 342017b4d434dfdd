#pragma once
// Where names of other nodes may come from, in the words of the keys below `cluster`: src/discovery asks.

#include <cstddef>
#include <string>
#include <string_view>

#include "base/time.hpp"

/// Strategies of discovery. `X(dns)` stands for the word `dns` of cluster.discovery and for
/// discovery::make_dns_provider(). A macro, because this room may not name what a higher one defines.
#define MESHMQ_DISCOVERY_STRATEGIES(X) X(static) X(mcast) X(dns) X(etcd) X(k8s)

namespace meshmq::cluster {

#define MESHMQ_WORD(name) " " #name
/// The values of cluster.discovery.
inline constexpr std::string_view discovery_words = "manual" MESHMQ_DISCOVERY_STRATEGIES(MESHMQ_WORD);
#undef MESHMQ_WORD

/// cluster.mcast.*
struct MulticastOptions {
  std::string addr;
  std::string ports;  ///< with commas; the first free one is bound, all are called
  std::string iface;  ///< an address; for IPv6 the name of an interface
  int ttl = 0;
  bool loop = true;
  std::size_t sndbuf = 0;
  std::size_t recbuf = 0;
};

/// cluster.dns.*
struct DnsOptions {
  std::string name;
  std::string app;     ///< what stands before the @; empty: as in this node's name
  std::string type;    ///< a, aaaa, srv
  std::string server;  ///< with commas; empty: the system's
};

/// cluster.etcd.*
struct EtcdOptions {
  std::string server;   ///< URLs with commas
  std::string version;  ///< auto, v2, v3
  bool lock = false;
  std::string prefix;
  Duration node_ttl{};
  std::string user;
  std::string password;
  std::string cacertfile;
  std::string certfile;
  std::string keyfile;
};

/// cluster.k8s.*
struct KubernetesOptions {
  std::string apiserver;  ///< URLs with commas
  std::string service_name;
  std::string ns;            ///< .namespace
  std::string address_type;  ///< ip, dns, hostname
  std::string app_name;      ///< as DnsOptions::app
  std::string suffix;
  std::string token_file;
  std::string cacertfile;
};

struct DiscoverySources {
  std::string cluster;  ///< cluster.name
  std::string seeds;    ///< cluster.static.seeds, with commas
  MulticastOptions mcast;
  DnsOptions dns;
  EtcdOptions etcd;
  KubernetesOptions k8s;
};

}  // namespace meshmq::cluster
