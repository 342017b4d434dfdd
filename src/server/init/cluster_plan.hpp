#pragma once
// The hosts of a cluster that `meshmq init` sets up, and where their files will be.

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace meshmq::server {

enum class HostKind : std::uint8_t { invalid, name, ipv4, ipv6 };
HostKind kind_of_host(const std::string& host);
/// Such as *.example.com. Clients ignore a wildcard that only one label follows.
bool is_wildcard_name(const std::string& name);

struct ClusterPlan {
  std::vector<std::string> hosts{};
  std::vector<std::string> names{};  ///< under which clients also reach the nodes
  bool in_place = false;
  /// In place: the directory of the nodes' folders. Otherwise the installation prefix, empty for the package.
  std::string root{};

  Result<void> check() const;
  bool has(HostKind kind) const;
  std::string config_dir(const std::string& host) const {
    return root + (in_place ? "/" + host : "/etc/meshmq");
  }
  std::string data_dir(const std::string& host) const {
    return in_place ? config_dir(host) + "/data" : root + "/var/lib/meshmq";
  }

  /// Without the hosts, which are the names of the folders.
  std::string to_json() const;
  static Result<ClusterPlan> from_json(const std::string& text);
};

}  // namespace meshmq::server
