#pragma once
// What the journal needs to know about the records of streams.

#include <cstddef>
#include <cstdint>

#include "base/bytes.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// Begins the publisher field of a record. No client ID has these bytes [MQTT-1.5.4-1], [MQTT-1.5.4-2].
inline constexpr std::uint16_t stream_record_marker = 0x00FF;
/// Older records have long been confirmed to the node that sent them.
inline constexpr std::size_t unconfirmed_records_max = 16'384;

inline bool has_stream_record_marker(const mqtt::Message& message) {
  ByteReader r(message.publisher());
  return r.rest().size() >= sizeof(stream_record_marker) && r.u16() == stream_record_marker;
}

}  // namespace meshmq::broker
