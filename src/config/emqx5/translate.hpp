#pragma once
// The configuration of EMQX 5 in MeshMQ's keys. No code outside this directory knows EMQX 5's keys.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "config/emqx5/deployment.hpp"
#include "config/source/disabled_group.hpp"
#include "config/source/source.hpp"
#include "rule/contract/definitions.hpp"

namespace meshmq::config::emqx5 {

/// As EMQX's tables name it. The chain of a listener is named like `tcp:default`.
inline constexpr std::string_view global_chain = "mqtt:global";

/// All lines begin with a file and line, or with the name of a variable.
struct Translated {
  std::vector<Setting> settings{};  ///< an empty value removes the key
  /// EMQX's defaults where they differ from MeshMQ's; any source overrides them. A listener among them is
  /// opened only if no source names one, or if it has keeps_default_listener.
  std::vector<Setting> defaults{};
  std::vector<DisabledGroup> disabled{};
  std::vector<std::string> errors{};
  std::vector<std::string> unsupported{};  ///< may restrict access or form the cluster, and is not applied
  std::vector<std::string> warnings{};
  std::vector<std::string> omitted{};  ///< the warnings about something that does not run
  /// Origins of the variables that EMQX 5 does not have, but EMQ X 4 does.
  std::set<std::string> left_to_v4{};

  // For the import of an export.
  rule::Definitions definitions{};       ///< they are also among the settings
  std::string user_chain{global_chain};  ///< the authentication chain that uses the built-in database
  std::string scram_chain{};
};

Translated translate(const Deployment& deployment, const Host& host);
/// The keys and addresses of the listeners that an empty configuration opens.
std::map<std::string, std::string, std::less<>> default_plaintext_listeners();

}  // namespace meshmq::config::emqx5
