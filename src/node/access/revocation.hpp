#pragma once
// Clients that are connected when they lose the right to be: banned, or their user is gone.

#include <string>
#include <string_view>

#include "base/time.hpp"
#include "broker/clients.hpp"
#include "node/contract/config.hpp"
#include "node/contract/messages.hpp"

namespace meshmq::node {

/// The address of a client without its port, as bans name it.
std::string host_of(std::string_view peername);

/// Ends the connections of a worker's clients that are named. Zones that ask neither for bans nor for users
/// keep theirs.
void disconnect_revoked(broker::Clients& clients, const Config& config, const AccessRevoked& whom, Now now);

}  // namespace meshmq::node
