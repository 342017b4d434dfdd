#pragma once
// Disconnects clients that lose access while connected, because of a ban or a deleted user.

#include <string>
#include <string_view>

#include "base/time.hpp"
#include "broker/clients.hpp"
#include "node/contract/config.hpp"
#include "node/contract/messages.hpp"

namespace meshmq::node {

/// The address of a client without its port, as bans name it.
std::string host_of(std::string_view peername);

/// Whether the client is selected, and its zone does not skip that check of bans or users.
bool loses_access(const Config& config, const AccessRevoked& whom, const broker::ConnectedClient& client);

/// Disconnects the clients of a worker that lose access.
void disconnect_revoked(broker::Clients& clients, const Config& config, const AccessRevoked& whom, Now now);

}  // namespace meshmq::node
