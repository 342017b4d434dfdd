#pragma once
// Events about other nodes, as the parts of the control thread receive them.

#include <cstdint>
#include <string>
#include <variant>

#include "cluster/contract/link_error.hpp"
#include "cluster/routing/slot.hpp"

namespace meshmq::node {

struct PeerCame {
  cluster::Slot slot;
  std::uint64_t incarnation = 0;
};
struct PeerWent {
  cluster::Slot slot;
  bool lost = false;  ///< without a graceful shutdown
};
/// The node is no longer a member.
struct PeerForgotten {
  cluster::Slot slot;
};
/// A link to the node has closed, or a connection attempt has failed.
struct PeerMissed {
  cluster::LinkError error{};
};
/// A frame for one part: see peer_frames.hpp.
struct PeerMessage {
  std::string bytes;
};

struct PeerEvent {
  std::string node;
  std::variant<PeerCame, PeerWent, PeerForgotten, PeerMissed, PeerMessage> what;
};

}  // namespace meshmq::node
