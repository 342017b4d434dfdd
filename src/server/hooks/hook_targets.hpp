#pragma once
// Checks the keys of hook servers, and derives their addresses and TLS settings.

#include "broker/acl/acl_rule.hpp"
#include "config/contract/config.hpp"
#include "server/hooks/grpc_connection.hpp"

namespace meshmq::server {

/// Also checks that the TLS files can be loaded. The error names the key.
Result<GrpcTarget> hook_target(const config::HookServer& server, const broker::Config& zones);
/// A warning if the ACL file leaves nothing for hook servers to authorize; otherwise empty.
std::string unreachable_hook(const config::Config& config, const broker::AclRules& rules);

}  // namespace meshmq::server
