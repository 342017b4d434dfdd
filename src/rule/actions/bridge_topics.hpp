#pragma once
// Which topics cross an MQTT bridge, and what they are called on the other side.

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "mqtt/types.hpp"

namespace meshmq::rule {

/// One forward or subscription of a bridge.
struct BridgeTopic {
  std::string filter{};        ///< without `$share/<group>/`
  std::string subscribe_as{};  ///< the filter as it was written
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  std::string strip{};   ///< removed from the topic if it begins with it
  std::string add{};     ///< then put before it; `${node}` is the node's name
  std::string source{};  ///< of a subscription whose messages only rules see: `mqtt:name`
  bool no_local = true;

  std::string rename(std::string_view topic, std::string_view node) const;
};

struct BridgeRoute {
  std::string topic{};
  mqtt::QoS qos_max = mqtt::QoS::at_most_once;
};

/// As in mosquitto, a message crosses once even if several filters match: the most specific filter sets its
/// QoS, and the first one with a prefix renames it. Sources are left out. Nothing if no filter matches.
std::optional<BridgeRoute> find_route(std::span<const BridgeTopic> topics, std::string_view topic,
                                      std::string_view node);

/// `text` with `value` in place of each `placeholder`.
std::string with_value(std::string text, std::string_view placeholder, std::string_view value);

}  // namespace meshmq::rule
