#include "mqtt/decoder.hpp"

#include "mqtt/body_decoder.hpp"
#include "mqtt/packet_rules.hpp"

namespace meshmq::mqtt {

namespace {

/// [MQTT-2.2.3] The fixed header as far as it has arrived.
struct FixedHeader {
  enum class State { incomplete, complete, malformed } state = State::incomplete;
  std::size_t bytes = 0;
  std::size_t remaining = 0;
  bool shortest = true;  ///< [MQTT-1.5.5-1]
};

constexpr std::string_view needless_length = "remaining length is not minimally encoded";

FixedHeader read_fixed_header(std::string_view bytes) {
  FixedHeader header;
  for (std::size_t i = 1; i < 5; ++i) {
    if (i == bytes.size()) return header;
    const auto byte = static_cast<std::uint8_t>(bytes[i]);
    header.remaining |= static_cast<std::size_t>(byte & 0x7F) << (7 * (i - 1));
    if ((byte & 0x80) != 0) continue;
    header.bytes = i + 1;
    header.shortest = byte != 0 || i == 1;
    header.state = FixedHeader::State::complete;
    return header;
  }
  header.state = FixedHeader::State::malformed;
  return header;
}

constexpr std::size_t plain_ack_bytes = 4;

/// The packet id of a PUBACK, PUBREC, PUBREL or PUBCOMP that says nothing else; 0 for any other packet. At
/// QoS 1 and 2 most packets are such, and they are valid in every version and direction.
PacketId id_of_plain_ack(std::string_view bytes) {
  if (bytes.size() < plain_ack_bytes || bytes[1] != 2) return 0;
  if (bytes[0] != 0x40 && bytes[0] != 0x50 && bytes[0] != 0x62 && bytes[0] != 0x70) return 0;
  return static_cast<PacketId>(static_cast<std::uint8_t>(bytes[2]) << 8 |
                               static_cast<std::uint8_t>(bytes[3]));
}

/// A PUBLISH without properties, whose topic and packet id are valid in every mode, fills `packet`. All
/// others are left to BodyDecoder, which also says what is wrong.
bool decode_plain_publish(std::uint8_t first, std::string_view body, Version version, Packet& packet) {
  ByteReader in(body);
  const auto qos = static_cast<QoS>(first >> 1 & 0x03);
  const std::string_view topic = in.bytes16();
  const PacketId id = qos == QoS::at_most_once ? 0 : in.u16();
  const bool has_properties = version == Version::v5 && in.u8() != 0;
  if (!in.ok() || has_properties || topic.empty() || (id == 0 && qos != QoS::at_most_once)) return false;
  if (const TopicText found = check_topic_text(topic); found.name != NameText::valid || found.has_wildcard)
    return false;
  packet.emplace<Publish>(Publish{.topic = topic,
                                  .payload = in.rest(),
                                  .packet_id = id,
                                  .qos = qos,
                                  .dup = (first & 0x08) != 0 && id != 0,
                                  .retain = (first & 0x01) != 0});
  return true;
}

}  // namespace

DecodeResult Decoder::decode(std::string_view bytes, const DecodeOptions& options) {
  DecodeResult result;
  result.answer_version = options.version;
  const auto refuse = [&result](const Fault& fault) {
    result.status = DecodeStatus::error;
    result.reason = fault.reason;
    result.text = fault.text;
    return result;
  };
  const auto wait_for = [&result](std::size_t size) {
    result.size = size;
    return result;
  };
  const auto take = [&result](std::size_t size) {
    result.status = DecodeStatus::packet;
    result.size = size;
    return result;
  };
  const auto fits = [max = options.packet_bytes_max](std::size_t size) { return max == 0 || size <= max; };

  if (bytes.empty()) return wait_for(2);
  const auto first = static_cast<std::uint8_t>(bytes[0]);
  result.type = static_cast<PacketType>(first >> 4);
  if (const PacketId id = id_of_plain_ack(bytes); id != 0 && fits(plain_ack_bytes)) {
    packet_.emplace<Ack>(Ack{result.type, id});
    return take(plain_ack_bytes);
  }
  if (const Fault fault = check_first_byte(first, options)) return refuse(fault);

  const FixedHeader header = read_fixed_header(bytes);
  if (header.state == FixedHeader::State::incomplete) return wait_for(bytes.size() + 1);
  if (header.state == FixedHeader::State::malformed) {
    return refuse({ReasonCode::malformed_packet, "remaining length of more than four bytes"});
  }
  // The version of a CONNECT is in its body, so the check of its flags, which 3.1 does not use, is deferred.
  const bool bad_length = !header.shortest && options.strict;
  if (bad_length && options.version == Version::v5 && result.type != PacketType::connect) {
    return refuse({ReasonCode::malformed_packet, needless_length});
  }
  const std::size_t total = header.bytes + header.remaining;
  if (!fits(total)) {
    return refuse({ReasonCode::packet_too_large, "packet larger than mqtt.max_packet_size"});
  }
  if (bytes.size() < total) return wait_for(total);

  const std::string_view rest = bytes.substr(header.bytes, header.remaining);
  if (result.type == PacketType::publish && decode_plain_publish(first, rest, options.version, packet_))
    return take(total);
  BodyDecoder body(*this, rest, first & 0x0F, options);
  Fault fault = body.decode(result.type);
  result.answer_version = body.answer_version();
  if (!fault && bad_length && result.answer_version == Version::v5) {
    fault = {ReasonCode::malformed_packet, needless_length};
  }
  if (!fault && result.type == PacketType::connect) {
    fault = check_connect_flags(first, result.answer_version, options.strict);
  }
  return fault ? refuse(fault) : take(total);
}

Fault BodyDecoder::decode(PacketType type) {
  switch (type) {
    case PacketType::connect:
      connect();
      break;
    case PacketType::connack:
      connack();
      break;
    case PacketType::publish:
      publish();
      break;
    case PacketType::puback:
    case PacketType::pubrec:
    case PacketType::pubrel:
    case PacketType::pubcomp:
      ack(type);
      break;
    case PacketType::subscribe:
      subscribe();
      break;
    case PacketType::suback:
      suback();
      break;
    case PacketType::unsubscribe:
      unsubscribe();
      break;
    case PacketType::unsuback:
      unsuback();
      break;
    case PacketType::pingreq:
      decoder_.packet_.emplace<Pingreq>();
      break;
    case PacketType::pingresp:
      decoder_.packet_.emplace<Pingresp>();
      break;
    case PacketType::disconnect:
      disconnect();
      break;
    case PacketType::auth:
      auth();
      break;
  }
  if (!in_.ok()) fail(ReasonCode::malformed_packet, {});
  if (!fault_ && !in_.at_end()) fail(ReasonCode::malformed_packet, "unexpected bytes after the last field");
  return fault_;
}

void BodyDecoder::fail(ReasonCode reason, std::string_view text) {
  if (fault_) return;
  // A short read shows up as zeros and empty strings that other checks then stumble over.
  fault_ = in_.ok() ? Fault{reason, text} : Fault{ReasonCode::malformed_packet, "packet ends inside a field"};
  in_ = ByteReader({});
}

std::string_view BodyDecoder::name(std::string_view fault_text) {
  const std::string_view text = in_.bytes16();
  // Other clients never receive these names, so a noncharacter harms nobody.
  if (const NameText found = check_name(text); found != NameText::has_noncharacter)
    check_name_text(text, found, fault_text);
  return text;
}

void BodyDecoder::check_name_text(std::string_view text, NameText found, std::string_view fault_text) {
  if (found == NameText::valid) return;
  const bool passes = is_lenient_server() && text.find('\0') == std::string_view::npos;
  if (found == NameText::bad_utf8 && !passes) fail(ReasonCode::malformed_packet, fault_text);
  if (!options_.strict || options_.role != Role::server) return;
  if (found == NameText::has_control)
    fail(ReasonCode::malformed_packet, "control character in a client id, username, topic or filter");
  if (found == NameText::has_noncharacter)
    fail(ReasonCode::malformed_packet, "Unicode noncharacter in a topic (mqtt.strict_mode)");
}

void BodyDecoder::check_topic(std::string_view topic, std::string_view utf8_fault,
                              std::string_view wildcard_fault) {
  const TopicText found = check_topic_text(topic);
  check_name_text(topic, found.name, utf8_fault);
  if (found.has_wildcard) fail(ReasonCode::topic_name_invalid, wildcard_fault);
}

// [MQTT-3.3.2-14], [MQTT-4.7.3-1]; that it is UTF-8 was checked with the other properties.
void BodyDecoder::check_response_topic(std::string_view topic) {
  const TopicText found = check_topic_text(topic);
  check_name_text(topic, found.name, "response topic is not UTF-8");
  if (found.has_wildcard) fail(ReasonCode::protocol_error, "response topic with wildcard");
  if (topic.empty()) fail(ReasonCode::protocol_error, "empty response topic");
}

PacketId BodyDecoder::packet_id() {
  const PacketId id = in_.u16();
  if (id == 0 && !is_lenient_server()) fail(ReasonCode::protocol_error, "packet id 0");
  return id;
}

ReasonCode BodyDecoder::reason_code(PacketType type) {
  const auto code = static_cast<ReasonCode>(in_.u8());
  if (!is_reason_allowed(type, code))
    fail(ReasonCode::protocol_error, "reason code not allowed in this packet");
  return code;
}

std::string_view to_string(PacketType type) {
  switch (type) {
    case PacketType::connect:
      return "CONNECT";
    case PacketType::connack:
      return "CONNACK";
    case PacketType::publish:
      return "PUBLISH";
    case PacketType::puback:
      return "PUBACK";
    case PacketType::pubrec:
      return "PUBREC";
    case PacketType::pubrel:
      return "PUBREL";
    case PacketType::pubcomp:
      return "PUBCOMP";
    case PacketType::subscribe:
      return "SUBSCRIBE";
    case PacketType::suback:
      return "SUBACK";
    case PacketType::unsubscribe:
      return "UNSUBSCRIBE";
    case PacketType::unsuback:
      return "UNSUBACK";
    case PacketType::pingreq:
      return "PINGREQ";
    case PacketType::pingresp:
      return "PINGRESP";
    case PacketType::disconnect:
      return "DISCONNECT";
    case PacketType::auth:
      return "AUTH";
  }
  return "reserved";
}

}  // namespace meshmq::mqtt
