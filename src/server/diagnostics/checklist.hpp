#pragma once
// The production checklist, as far as a node can check it.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/finding.hpp"
#include "broker/acl/acl_rule.hpp"
#include "config/contract/config.hpp"

namespace meshmq::server {

/// What the checks need besides the settings.
struct NodeFacts {
  std::vector<std::string> members{};      ///< running or not
  std::vector<std::string> seeds{};        ///< of static discovery
  std::vector<broker::AclRulesPtr> acl{};  ///< the rules for all clients, in order
  bool has_acl_backends = false;
  std::optional<std::uint64_t> free_disk_bytes{};
  std::uint64_t stored_bytes = 0;
  std::uint64_t backlog_limits = 0;  ///< of all queues, streams and sinks together, in bytes
  std::size_t descriptors_max = SIZE_MAX;
  std::vector<std::string> pending_keys{};  ///< changed, but not in effect until a restart
};

/// Public secrets, anonymous access and unverified client names.
Findings check_exposure(const config::Config& config);
/// Everything else.
Findings check_deployment(const config::Config& config, const NodeFacts& facts);

}  // namespace meshmq::server
