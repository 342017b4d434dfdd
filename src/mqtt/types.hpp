#pragma once
// Basic MQTT types that all higher modules use.

#include <cstdint>

namespace meshmq::mqtt {

/// [MQTT-3.1.2.2] Protocol level of CONNECT. 3.1 says "MQIsdp", the others "MQTT".
enum class Version : std::uint8_t { v3_1 = 3, v3_1_1 = 4, v5 = 5 };

enum class QoS : std::uint8_t { at_most_once = 0, at_least_once = 1, exactly_once = 2 };

inline QoS min_qos(QoS a, QoS b) {
  return a < b ? a : b;
}
inline QoS max_qos(QoS a, QoS b) {
  return a < b ? b : a;
}

/// [MQTT5 2.2.1] Never 0 on the wire; 0 here means "no packet id".
using PacketId = std::uint16_t;

/// [MQTT5 3.8.3.1] How messages shall be handled that were retained before.
enum class RetainHandling : std::uint8_t {
  send = 0,         ///< at every SUBSCRIBE
  send_if_new = 1,  ///< only if the subscription did not exist
  do_not_send = 2,
};

}  // namespace meshmq::mqtt
