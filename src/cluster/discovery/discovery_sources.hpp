#pragma once
// The options of the discovery providers, named after their keys under `cluster`, and their responses.
// src/discovery implements the providers.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

/// The discovery strategies. `X(dns)` stands for the value `dns` of cluster.discovery and for
/// discovery::make_dns_provider(). This is a macro because this module may not name symbols of a higher
/// layer.
#define MESHMQ_DISCOVERY_STRATEGIES(X) X(static) X(mcast) X(dns) X(etcd) X(k8s)

namespace meshmq::cluster {

#define MESHMQ_WORD(name) " " #name
/// The values of cluster.discovery.
inline constexpr std::string_view discovery_words = "manual" MESHMQ_DISCOVERY_STRATEGIES(MESHMQ_WORD);
#undef MESHMQ_WORD

/// cluster.mcast.*
struct MulticastOptions {
  std::string addr;
  std::string ports;  ///< comma-separated; the first free one is bound, and all are pinged
  std::string iface;  ///< an address; for IPv6 the name of an interface
  int ttl = 0;
  bool loop = true;
  std::size_t sndbuf = 0;
  std::size_t recbuf = 0;
};

/// cluster.dns.*
struct DnsOptions {
  std::string name;
  std::string app;     ///< the part before the @; empty: as in this node's name
  std::string type;    ///< a, aaaa, srv
  std::string server;  ///< comma-separated; empty: the system's resolvers
};

/// cluster.etcd.*
struct EtcdOptions {
  std::string server;   ///< comma-separated URLs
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
  std::string apiserver;  ///< comma-separated URLs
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
  std::string seeds;    ///< cluster.static.seeds, comma-separated
  MulticastOptions mcast;
  DnsOptions dns;
  EtcdOptions etcd;
  KubernetesOptions k8s;
};

struct DiscoverySettings {
  std::string provider = "manual";               ///< cluster.discovery; manual: disabled
  Duration interval = std::chrono::seconds(5);   ///< cluster.discovery_interval
  std::size_t candidates_max = 1024;             ///< further names in a response are dropped and logged
  Duration meet_wait = std::chrono::seconds(3);  ///< timeout for probing the discovered nodes

  bool enabled() const { return provider != "manual"; }
};

/// A provider's response.
struct Discovered {
  std::vector<std::string> nodes;
  /// How long the response is valid (the TTL of a DNS record). 0: DiscoverySettings::interval.
  Duration valid{0};
  /// In a correct setup, the response lists every node, including this one.
  bool complete = false;
  /// The list is a setting of this node, so the lists of other nodes may differ for good.
  bool fixed = false;
};

/// The state of discovery, for operators.
struct DiscoveryStatus {
  struct Candidate {
    std::string node;
    std::string standing;
  };
  std::string provider;
  WallMillis asked = 0;  ///< 0: never, as below
  WallMillis answered = 0;
  std::string error;  ///< of the last response; empty: it succeeded
  WallMillis acted = 0;
  std::string action;
  std::vector<Candidate> candidates;
};

}  // namespace meshmq::cluster
