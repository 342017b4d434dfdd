#pragma once
// The ACL files of EMQ X and MeshMQ open `$SYS/#` to the user `dashboard`, and monitors use that name without
// a password. Dead letters hold other clients' payloads, so the name alone must not grant them.

#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// For a client that has just connected, after start_delivery_filter() and while its admission is known.
void guard_dead_letters(World& world, Channel& channel);

}  // namespace meshmq::broker
