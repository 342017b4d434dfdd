#pragma once
// The config of a `bridge_mqtt` resource, typed. The members are described in mqtt_bridge.cpp.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "mqtt/types.hpp"
#include "rule/actions/bridge_topics.hpp"
#include "rule/actions/params.hpp"

namespace meshmq::rule {

struct BridgeSettings {
  enum class Notifications : std::uint8_t { off, local, on };

  std::string node{};  ///< that runs the bridge
  std::vector<ServerAddress> addresses{};
  bool round_robin = false;
  Duration connect_timeout = std::chrono::seconds(10);
  Duration reconnect_min = std::chrono::seconds(1);
  Duration reconnect_max = std::chrono::seconds(30);

  mqtt::Version version = mqtt::Version::v3_1_1;
  bool bridge_mode = false;
  std::string client_id{};
  std::string local_client_id{};  ///< the publisher of what it receives
  std::string username{};
  std::string password{};
  bool clean_start = true;
  std::uint16_t keepalive_s = 60;

  Duration ack_timeout = std::chrono::seconds(20);
  std::uint16_t window = 32;
  std::uint32_t packet_bytes_max = 0;  ///< 0: no limit
  bool outgoing_retain = true;
  bool send_retained = false;
  bool attempt_unsubscribe = false;
  Notifications notifications = Notifications::off;
  std::string notification_topic{};

  std::vector<BridgeTopic> forwards{};
  std::vector<BridgeTopic> subscriptions{};
  std::string psk{};  ///< the bytes of the key
};

/// Which bridge it is, and where it runs.
struct BridgePlace {
  std::string_view resource{};
  std::string_view node{};
  std::string_view host{};
  std::string_view random{};  ///< the suffix of `append`
};

/// Packet IDs above this one are left for subscriptions.
inline constexpr std::uint16_t bridge_window_max = 32768;

/// `config` has its defaults. Errors begin with the name of the member.
Result<BridgeSettings> read_bridge_settings(const Value& config, const BridgePlace& place = {});

}  // namespace meshmq::rule
