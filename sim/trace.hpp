#pragma once
// What --verbose prints of a node's inner life.

#include <string>

#include "node/contract/messages.hpp"

namespace meshmq::sim {

/// Messages that concern no session have no description.
std::string describe(const node::ToWorker& message);
/// Empty unless the message concerns one session.
std::string client_id_of(const node::ToWorker& message);

}  // namespace meshmq::sim
