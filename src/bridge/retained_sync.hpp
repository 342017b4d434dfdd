#pragma once
// The retained messages that a bridge sends after it has connected.

#include <cstddef>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bridge/sender.hpp"
#include "mqtt/message.hpp"
#include "rule/actions/bridge_settings.hpp"

namespace meshmq::bridge {

class RetainedSync {
 public:
  /// Adds those that a forward matches, except the ones that came from the bridge itself.
  void add(std::span<const mqtt::MessagePtr> messages, const rule::BridgeSettings& settings);
  /// A retained message of the queue goes to this remote topic, and makes the one here needless.
  void supersede(std::string_view topic);
  /// The batch borrows from this object until the next take().
  std::vector<Outgoing> take(std::size_t count);
  bool empty() const { return waiting_.empty(); }
  void clear() { waiting_.clear(); }

 private:
  struct Item {
    mqtt::MessagePtr message{};
    mqtt::QoS qos = mqtt::QoS::at_most_once;
  };
  using ByRemoteTopic = std::map<std::string, Item, std::less<>>;

  ByRemoteTopic waiting_;
  ByRemoteTopic taken_;
};

}  // namespace meshmq::bridge
