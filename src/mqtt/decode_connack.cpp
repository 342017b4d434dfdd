// CONNACK ([MQTT5 3.2]).

#include "mqtt/body_decoder.hpp"

namespace meshmq::mqtt {

void BodyDecoder::connack() {
  Connack& out = decoder_.packet_.emplace<Connack>();
  const std::uint8_t flags = in_.u8();
  if (options_.version != Version::v3_1) {
    if ((flags & 0xFE) != 0) fail(ReasonCode::malformed_packet, "reserved CONNACK flags");
    out.session_present = (flags & 0x01) != 0;
  }
  if (!is_v5()) {
    const std::uint8_t code = in_.u8();
    if (code > 5) fail(ReasonCode::protocol_error, "unknown CONNACK return code");
    out.reason = from_connack_return_code(code);
  } else {
    out.reason = reason_code(PacketType::connack);
    properties(out);
  }
  // [MQTT-3.2.2-6]
  if (out.session_present && out.reason != ReasonCode::success) {
    fail(ReasonCode::protocol_error, "session present in a refusal");
  }
}

}  // namespace meshmq::mqtt
