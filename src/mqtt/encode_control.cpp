// Every packet but PUBLISH, appended to a string.

#include <cstdint>
#include <string>
#include <string_view>

#include "base/assert.hpp"
#include "base/bytes.hpp"
#include "mqtt/encoder.hpp"
#include "mqtt/packet_properties.hpp"
#include "mqtt/properties.hpp"

namespace meshmq::mqtt {

/// A variable byte integer in front of what is appended between construction and close(). Room for one byte
/// is kept; the rare longer length moves what follows.
class LengthPrefix {
 public:
  explicit LengthPrefix(std::string& out) : out_(out), at_(out.size()) { out_.push_back('\0'); }
  void close();

 private:
  std::string& out_;
  std::size_t at_;
};

/// One property section.
class PropertyWriter {
 public:
  explicit PropertyWriter(std::string& out) : out_(out), length_(out) {}

  /// The members that have a row in packet_properties.hpp.
  template <class AnyPacket>
  void fields(const AnyPacket& packet) {
    for_each_property<AnyPacket>([&](const auto& field) {
      if (field.is_in(packet)) append_property(out_, field.get(packet));
    });
  }
  void user(const UserProperties& properties) {
    for (const Property& p : properties) append_user_property(out_, p.key, p.bytes);
  }
  /// Properties that are encoded already.
  void encoded(std::string_view bytes) { out_.append(bytes); }

  void close() { length_.close(); }

 private:
  std::string& out_;
  LengthPrefix length_;
};

namespace {

/// The fixed header of one packet; the remaining length is filled in when it goes out of scope.
class PacketFrame {
 public:
  PacketFrame(PacketType type, std::uint8_t flags, std::string& out) : length_(start(type, flags, out)) {}
  ~PacketFrame() { length_.close(); }
  PacketFrame(const PacketFrame&) = delete;
  PacketFrame& operator=(const PacketFrame&) = delete;

 private:
  static std::string& start(PacketType type, std::uint8_t flags, std::string& out) {
    out.push_back(static_cast<char>(static_cast<std::uint8_t>(type) << 4 | flags));
    return out;
  }

  LengthPrefix length_;
};

void put_string(ByteWriter& w, std::string_view text) {
  MESHMQ_ASSERT(text.size() <= 0xFFFF, "MQTT strings have 16-bit lengths");
  w.bytes16(text);
}

std::uint8_t connect_flags(const Connect& packet) {
  std::uint8_t flags = packet.clean_start ? 0x02 : 0;
  if (packet.will) {
    flags |= 0x04;
    flags |= static_cast<std::uint8_t>(static_cast<std::uint8_t>(packet.will->qos) << 3);
    if (packet.will->retain) flags |= 0x20;
  }
  if (packet.password) flags |= 0x40;
  if (packet.username) flags |= 0x80;
  return flags;
}

template <class AnyPacket>
void put_properties(const AnyPacket& packet, std::string& out) {
  PropertyWriter w(out);
  w.fields(packet);
  w.user(packet.user_properties);
  w.close();
}

void put_will(const Will& will, Version version, std::string& out) {
  if (version == Version::v5) {
    PropertyWriter properties(out);
    properties.fields(will);
    properties.encoded(will.properties);
    properties.close();
  }
  ByteWriter w(out);
  put_string(w, will.topic);
  put_string(w, will.payload);
}

std::uint8_t subscription_options(const Subscription& entry, Version version) {
  std::uint8_t options = static_cast<std::uint8_t>(entry.qos);
  if (version != Version::v5) return options;
  if (entry.no_local) options |= 0x04;
  if (entry.retain_as_published) options |= 0x08;
  return static_cast<std::uint8_t>(options | static_cast<std::uint8_t>(entry.retain_handling) << 4);
}

}  // namespace

void LengthPrefix::close() {
  std::size_t length = out_.size() - at_ - 1;
  MESHMQ_ASSERT(length <= remaining_length_max, "the length exceeds MQTT's maximum");
  char encoded[4];
  std::size_t count = 0;
  for (; length >= 0x80; length >>= 7) encoded[count++] = static_cast<char>(length | 0x80);
  encoded[count++] = static_cast<char>(length);
  out_[at_] = encoded[0];
  out_.insert(at_ + 1, encoded + 1, count - 1);
}

void encode_packet(const Connect& packet, Version version, std::string& out) {
  MESHMQ_ASSERT(packet.version == version, "the version must match the CONNECT packet's");
  const PacketFrame frame(PacketType::connect, 0, out);
  ByteWriter w(out);
  w.bytes16(version == Version::v3_1 ? "MQIsdp" : "MQTT");
  w.u8(static_cast<std::uint8_t>(static_cast<std::uint8_t>(version) | (packet.bridge ? 0x80 : 0)));
  w.u8(connect_flags(packet));
  w.u16(packet.keep_alive_s);
  if (version == Version::v5) put_properties(packet, out);
  put_string(w, packet.client_id);
  if (packet.will) put_will(*packet.will, version, out);
  if (packet.username) put_string(w, *packet.username);
  if (packet.password) put_string(w, *packet.password);
}

void encode_packet(const Connack& packet, Version version, std::string& out) {
  const PacketFrame frame(PacketType::connack, 0, out);
  ByteWriter w(out);
  w.u8(packet.session_present && version != Version::v3_1 ? 1 : 0);
  if (version == Version::v5) {
    w.u8(static_cast<std::uint8_t>(packet.reason));
    put_properties(packet, out);
  } else {
    w.u8(to_connack_return_code(packet.reason));
  }
}

void encode_packet(const Ack& packet, Version version, std::string& out) {
  const PacketFrame frame(packet.type, packet.type == PacketType::pubrel ? 0x02 : 0, out);
  ByteWriter w(out);
  w.u16(packet.packet_id);
  if (version != Version::v5) return;
  const bool with_properties = has_properties(packet);
  if (packet.reason == ReasonCode::success && !with_properties) return;
  w.u8(static_cast<std::uint8_t>(packet.reason));
  if (with_properties) put_properties(packet, out);
}

void encode_packet(const Subscribe& packet, Version version, std::string& out) {
  const PacketFrame frame(PacketType::subscribe, 0x02, out);
  ByteWriter w(out);
  w.u16(packet.packet_id);
  if (version == Version::v5) put_properties(packet, out);
  for (const Subscription& entry : packet.subscriptions) {
    put_string(w, entry.filter);
    w.u8(subscription_options(entry, version));
  }
}

void encode_packet(const Suback& packet, Version version, std::string& out) {
  const PacketFrame frame(PacketType::suback, 0, out);
  ByteWriter w(out);
  w.u16(packet.packet_id);
  if (version == Version::v5) put_properties(packet, out);
  for (const ReasonCode code : packet.codes) w.u8(to_suback_code(code, version));
}

void encode_packet(const Unsubscribe& packet, Version version, std::string& out) {
  const PacketFrame frame(PacketType::unsubscribe, 0x02, out);
  ByteWriter w(out);
  w.u16(packet.packet_id);
  if (version == Version::v5) put_properties(packet, out);
  for (const std::string_view filter : packet.filters) put_string(w, filter);
}

void encode_packet(const Unsuback& packet, Version version, std::string& out) {
  const PacketFrame frame(PacketType::unsuback, 0, out);
  ByteWriter w(out);
  w.u16(packet.packet_id);
  if (version != Version::v5) return;
  put_properties(packet, out);
  for (const ReasonCode code : packet.codes) w.u8(static_cast<std::uint8_t>(code));
}

void encode_packet(const Pingreq&, Version, std::string& out) {
  out.append(make_pingreq().bytes());
}

void encode_packet(const Pingresp&, Version, std::string& out) {
  out.append(make_pingresp().bytes());
}

void encode_packet(const Disconnect& packet, Version version, std::string& out) {
  const PacketFrame frame(PacketType::disconnect, 0, out);
  if (version != Version::v5) return;
  const bool with_properties = has_properties(packet);
  if (packet.reason == ReasonCode::normal_disconnection && !with_properties) return;
  out.push_back(static_cast<char>(packet.reason));
  if (with_properties) put_properties(packet, out);
}

void encode_packet(const Auth& packet, Version version, std::string& out) {
  MESHMQ_ASSERT(version == Version::v5, "AUTH exists in MQTT 5 only");
  const PacketFrame frame(PacketType::auth, 0, out);
  if (packet.reason == ReasonCode::success && !packet.authentication_method) return;
  out.push_back(static_cast<char>(packet.reason));
  put_properties(packet, out);
}

void encode_packet(const Packet& packet, Version version, std::string& out) {
  std::visit([&](const auto& p) { encode_packet(p, version, out); }, packet);
}

}  // namespace meshmq::mqtt
