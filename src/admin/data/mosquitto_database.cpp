#include "admin/data/mosquitto_database.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "mqtt/decoder.hpp"

namespace meshmq::admin {

namespace {

constexpr std::string_view magic("\x00\xB5\x00mosquitto db", 15);
constexpr std::size_t header_bytes =
    magic.size() + 8;  // and a checksum that nobody fills in, and the version
constexpr std::size_t message_head_bytes = 32;

enum Chunk : std::uint32_t { message = 2, retained = 4, client = 6 };

/// Lengths are in network order, ids and times as the machine has them.
template <class Number>
Number big(std::string_view bytes, std::size_t at) {
  Number value = 0;
  for (std::size_t i = 0; i < sizeof value; ++i)
    value = static_cast<Number>(value << 8 | static_cast<std::uint8_t>(bytes[at + i]));
  return value;
}
template <class Number>
Number native(std::string_view bytes, std::size_t at) {
  Number value = 0;
  std::memcpy(&value, bytes.data() + at, sizeof value);
  return value;
}

tl::unexpected<Error> damaged(std::size_t at) {
  return fail(Errc::malformed, fmt::format("mosquitto.db is corrupt or truncated at byte {}", at));
}

void append_length(std::string& to, std::size_t length) {
  do {
    const std::size_t digit = length % 128;
    length /= 128;
    to += static_cast<char>(digit | (length != 0 ? 0x80 : 0));
  } while (length != 0);
}

/// A message as it stands there.
struct Stored {
  std::int64_t expires_s = 0;  ///< since 1970; 0: never
  std::uint8_t qos = 0;
  std::string_view publisher{};
  std::string_view topic{};
  std::string_view payload{};
  std::string_view properties{};  ///< as in PUBLISH, with their length; empty: none
};

std::optional<Stored> read_message(std::string_view body) {
  if (body.size() < message_head_bytes) return std::nullopt;
  std::string_view rest = body.substr(message_head_bytes);
  const std::size_t sizes[] = {big<std::uint16_t>(body, 22), big<std::uint16_t>(body, 24),
                               big<std::uint16_t>(body, 26), big<std::uint32_t>(body, 16)};
  std::string_view parts[4];
  for (std::size_t i = 0; i < 4; ++i) {
    if (rest.size() < sizes[i]) return std::nullopt;
    parts[i] = rest.substr(0, sizes[i]);
    rest.remove_prefix(sizes[i]);
  }
  return Stored{.expires_s = native<std::int64_t>(body, 8),
                .qos = static_cast<std::uint8_t>(body[30]),
                .publisher = parts[0],
                .topic = parts[2],
                .payload = parts[3],
                .properties = rest};
}

/// As a client would have sent it, so that it is checked like any other.
mqtt::MessagePtr make_message(const Stored& stored, WallMillis now) {
  if (stored.qos > 2 || stored.topic.size() > 0xFFFF) return nullptr;
  std::string body;
  body += static_cast<char>(stored.topic.size() >> 8);
  body += static_cast<char>(stored.topic.size() & 0xFF);
  body += stored.topic;
  if (stored.properties.empty()) body += '\0';
  body += stored.properties;
  body += stored.payload;
  std::string packet = "\x31";
  append_length(packet, body.size());
  packet += body;
  mqtt::Decoder decoder;
  const mqtt::DecodeResult result = decoder.decode(packet, {.version = mqtt::Version::v5, .strict = false});
  if (result.status != mqtt::DecodeStatus::packet || result.size != packet.size()) return nullptr;
  const mqtt::Publish& publish = decoder.publish();
  const std::uint32_t left = stored.expires_s == 0
                                 ? mqtt::Message::no_expiry
                                 : static_cast<std::uint32_t>(stored.expires_s - now / 1000);
  return mqtt::Message::make({.topic = publish.topic,
                              .payload = publish.payload,
                              .properties = publish.properties,
                              .publisher = stored.publisher,
                              .qos = static_cast<mqtt::QoS>(stored.qos),
                              .retain = true,
                              .expiry_s = left,
                              .created_at = now});
}

}  // namespace

bool is_mosquitto_database(std::string_view bytes) {
  return bytes.starts_with(magic);
}

Result<MosquittoDatabase> read_mosquitto_database(std::string_view bytes, WallMillis now) {
  if (!is_mosquitto_database(bytes) || bytes.size() < header_bytes) return damaged(0);
  const auto version = big<std::uint32_t>(bytes, magic.size() + 4);
  if (version != 5 && version != 6) {
    return fail(Errc::unsupported,
                fmt::format("mosquitto.db has format version {}, but only 5 and 6 are supported: start and "
                            "stop mosquitto 2 once to upgrade the file",
                            version));
  }
  MosquittoDatabase result;
  std::unordered_map<std::uint64_t, Stored> messages;
  for (std::size_t at = header_bytes; at < bytes.size();) {
    if (bytes.size() - at < 8) return damaged(at);
    const auto chunk = big<std::uint32_t>(bytes, at);
    const std::size_t length = big<std::uint32_t>(bytes, at + 4);
    if (bytes.size() - at - 8 < length) return damaged(at);
    const std::string_view body = bytes.substr(at + 8, length);
    if (chunk == Chunk::client) ++result.sessions;
    if (chunk == Chunk::message) {
      const auto stored = read_message(body);
      if (!stored) return damaged(at);
      messages[native<std::uint64_t>(body, 0)] = *stored;
    }
    if (chunk == Chunk::retained) {
      if (length < 8) return damaged(at);
      const auto stored = messages.find(native<std::uint64_t>(body, 0));
      const Stored found = stored == messages.end() ? Stored{.expires_s = 1} : stored->second;
      if (found.expires_s != 0 && found.expires_s <= now / 1000) {
        ++result.expired;
      } else if (!found.topic.starts_with("$SYS/") && !found.payload.empty()) {
        auto made = make_message(found, now);
        if (!made) return damaged(at);
        result.retained.push_back(std::move(made));
      }
    }
    at += 8 + length;
  }
  return result;
}

}  // namespace meshmq::admin
