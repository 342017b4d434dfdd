#pragma once
// The messages between threads that the access tables and dynamic security pass on.

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "broker/acl/acl_rule.hpp"
#include "broker/contract/ports/admission.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

/// Clients that are connected with one of these identities must be disconnected.
struct AccessRevoked {
  using Names = std::set<std::string, std::less<>>;
  mqtt::ReasonCode reason = mqtt::ReasonCode::banned;
  Names client_ids{};
  Names usernames{};
  Names hosts{};
  std::vector<broker::AclWho> patterns{};
};

/// Answered by CommandsDone, if there is a token.
struct CommandRequest {
  WorkerIndex worker;
  Token token = 0;
  broker::SecurityCommands commands;
};

}  // namespace meshmq::node
