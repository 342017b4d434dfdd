#pragma once
// The configuration of EMQX 5 in MeshMQ's keys. No code outside this directory knows EMQX 5's keys.

#include <set>
#include <string>
#include <vector>

#include "config/emqx5/deployment.hpp"
#include "config/source/source.hpp"

namespace meshmq::config::emqx5 {

/// All lines begin with a file and line, or with the name of a variable.
struct Translated {
  std::vector<Setting> settings{};  ///< an empty value removes the key
  /// EMQX's defaults where they differ from MeshMQ's; any source overrides them. A listener among them is
  /// opened only if no source names one, or if it has keeps_default_listener.
  std::vector<Setting> defaults{};
  std::vector<std::string> errors{};
  std::vector<std::string> unsupported{};  ///< may restrict access or form the cluster, and is not applied
  std::vector<std::string> warnings{};
  /// Origins of the variables that EMQX 5 does not have, but EMQ X 4 does.
  std::set<std::string> left_to_v4{};
};

Translated translate(const Deployment& deployment, const Host& host);

}  // namespace meshmq::config::emqx5
