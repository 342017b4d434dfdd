#pragma once
// Scenarios in which a node goes away while a client waits for its session.

#include "sim/combined/combined.hpp"

namespace meshmq::sim {

/// A broken link holds back the request for a session, until its node has handed it over and stopped.
void stop_before_request_arrives(Combined& run);
/// The former owner takes the session back, while its client has long been waiting on the third node.
void lose_power_during_move(Combined& run);

}  // namespace meshmq::sim
