// DISCONNECT and AUTH ([MQTT5 3.14, 3.15]).

#include "mqtt/body_decoder.hpp"

namespace meshmq::mqtt {

void BodyDecoder::disconnect() {
  Disconnect& out = decoder_.packet_.emplace<Disconnect>();
  if (!is_v5() || in_.at_end()) return;
  out.reason = reason_code(PacketType::disconnect);
  // [MQTT5 3.14.2.2.1] The property length may be left out.
  if (in_.at_end()) return;
  properties(out);
  // [MQTT-3.14.2-2]
  if (out.session_expiry_s && options_.role == Role::client) {
    fail(ReasonCode::protocol_error, "session expiry in a server's DISCONNECT");
  }
}

void BodyDecoder::auth() {
  Auth& out = decoder_.packet_.emplace<Auth>();
  // [MQTT5 3.15.2.1] Nothing at all stands for success without properties.
  if (in_.at_end()) return;
  out.reason = reason_code(PacketType::auth);
  properties(out);
  // [MQTT5 3.15.2.2.2]
  if (!out.authentication_method) fail(ReasonCode::protocol_error, "AUTH without a method");
}

}  // namespace meshmq::mqtt
