#pragma once
// What happens to other nodes, as the parts of the control thread hear of it.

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
  bool lost = false;  ///< it did not want to go
};
/// It is no member any more.
struct PeerForgotten {
  cluster::Slot slot;
};
/// A link to it is gone, or a dial has failed.
struct PeerMissed {
  cluster::LinkError error{};
};
/// A frame of a part: peer_frames.hpp.
struct PeerMessage {
  std::string bytes;
};

struct PeerEvent {
  std::string node;
  std::variant<PeerCame, PeerWent, PeerForgotten, PeerMissed, PeerMessage> what;
};

}  // namespace meshmq::node
