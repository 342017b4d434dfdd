// PUBLISH and its four acknowledgements ([MQTT5 3.3 - 3.7]).

#include "mqtt/body_decoder.hpp"

namespace meshmq::mqtt {

void BodyDecoder::publish() {
  Publish& out = decoder_.packet_.emplace<Publish>();
  out.qos = static_cast<QoS>(flags_ >> 1 & 0x03);
  out.dup = (flags_ & 0x08) != 0 && out.qos != QoS::at_most_once;
  out.retain = (flags_ & 0x01) != 0;
  out.topic = in_.bytes16();
  check_topic(out.topic, "topic is not UTF-8", "topic with wildcard");
  if (out.qos != QoS::at_most_once) out.packet_id = packet_id();
  if (is_v5()) publish_properties(out);
  if (out.topic.empty() && out.topic_alias == 0) {
    fail(ReasonCode::protocol_error, "neither topic nor topic alias");
  }
  out.payload = in_.bytes(in_.rest().size());
}

void BodyDecoder::publish_properties(Publish& out) {
  if (!in_.at_end() && in_.rest().front() == 0) {
    in_.u8();
    return;
  }
  constexpr PropertySet allowed =
      allowed_properties<Publish>() | forwardable_properties | set_of({PropertyId::subscription_identifier});
  PropertySection section(in_, allowed,
                          set_of({PropertyId::user_property, PropertyId::subscription_identifier}));
  ForwardableRun forwardable(decoder_.properties_);
  decoder_.subscription_ids_.clear();
  while (const Property* property = section.next()) {
    if (contains(forwardable_properties, property->id)) forwardable.add(section.raw());
    set_property(out, *property);
    if (property->id == PropertyId::response_topic) check_response_topic(property->bytes);
    if (property->id == PropertyId::subscription_identifier) subscription_id(property->number);
  }
  if (section.fault()) fail(section.fault());
  out.properties = forwardable.bytes();
  out.subscription_ids = decoder_.subscription_ids_;
}

void BodyDecoder::subscription_id(std::uint32_t id) {
  // [MQTT-3.3.4-6]
  if (options_.role == Role::server)
    fail(ReasonCode::protocol_error, "subscription identifier in a client's PUBLISH");
  decoder_.subscription_ids_.push_back(id);
}

void BodyDecoder::ack(PacketType type) {
  Ack& out = decoder_.packet_.emplace<Ack>();
  out.type = type;
  out.packet_id = packet_id();
  if (!is_v5() || in_.at_end()) return;
  out.reason = reason_code(type);
  // [MQTT5 3.4.2.2.1] The property length may be left out as well.
  if (!in_.at_end()) properties(out);
}

}  // namespace meshmq::mqtt
