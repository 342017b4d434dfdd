#pragma once
// Identifiers and forward declarations, for headers that management code includes. They use this file in
// place of the ports, the messages and the cluster, which tools/check_layers.py keeps out of its sight.

#include <cstdint>
#include <string>

#include "base/strong_id.hpp"
#include "broker/contract/ids.hpp"
#include "cluster/contract/operation_id.hpp"

namespace meshmq::cluster {
class Cluster;
class RouteWriter;
}  // namespace meshmq::cluster

namespace meshmq::node {

class ControlPorts;
class SharedWriter;
struct Config;
struct ToControl;

using broker::Token;
using broker::WorkerIndex;
/// One forwarding connection of one worker; chosen by the shell, never reused.
using LinkId = StrongId<struct LinkIdTag, std::uint64_t>;
/// Identifies one password check; chosen by Control.
using PasswordCheckId = StrongId<struct PasswordCheckIdTag, std::uint64_t>;
/// Identifies an operator's command until it is done; chosen by the caller.
using cluster::OperationId;

/// A request from another node.
struct PeerCall {
  std::string node;
  std::uint64_t id = 0;
};

}  // namespace meshmq::node
