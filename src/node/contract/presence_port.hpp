#pragma once
// Between the rules, which want an event for each disconnect, and the part that notices failed nodes.

#include <functional>
#include <string>
#include <string_view>

#include "broker/contract/ports.hpp"
#include "mqtt/event.hpp"

namespace meshmq::node {

/// Thread rule: the control thread.
class PresencePort {
 public:
  virtual ~PresencePort() = default;
  /// A client of this node has connected, or disconnected if `description` is empty.
  virtual void set(const std::string& client_id, std::string_view description) = 0;
  /// The worker no longer reports its clients.
  virtual void clear(broker::WorkerIndex worker) = 0;

  /// Runs the rules for a client of another node, and calls back when their results are committed or refused.
  std::function<void(mqtt::EventKind, std::string_view client_id, std::string_view description,
                     std::function<void(bool)>)>
      raise;
};

}  // namespace meshmq::node
