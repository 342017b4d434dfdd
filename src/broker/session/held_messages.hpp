#pragma once
// Restores the order of messages that several nodes have buffered for a session while its node was down.

#include <functional>
#include <vector>

#include "broker/contract/messages/outgoing.hpp"
#include "broker/session/received_messages.hpp"

namespace meshmq::broker {

/// A publisher may have switched nodes during the outage, and the nodes' buffers arrive independently. They
/// are collected here and merged by the time of acceptance. Owned by one session.
class HeldMessages {
 public:
  bool contains(const Outgoing& outgoing) const { return ids_.contains(outgoing.message->id()); }
  void add(Outgoing outgoing);
  std::vector<Outgoing> take_if(const std::function<bool(const Outgoing&)>& selects);
  /// Messages that came from one publisher through one node keep their order, whatever their times say.
  std::vector<Outgoing> merged() &&;

 private:
  std::vector<Outgoing> messages_;  ///< in the order of arrival
  MessageIds ids_;
};

}  // namespace meshmq::broker
