#include "mqtt/testing/packet_text.hpp"

#include <fmt/format.h>

#include <cctype>
#include <optional>

#include "mqtt/packet_properties.hpp"

namespace meshmq::mqtt::testing {

namespace {

/// Collects ` name=value` for every value that differs from its default.
class Line {
 public:
  explicit Line(std::string_view head) : text_(head) {}

  void flag(std::string_view name, bool value, bool if_absent = false) {
    if (value != if_absent) text_ += fmt::format(" {}{}", value ? "" : "no_", name);
  }
  void number(std::string_view name, std::uint64_t value, std::uint64_t if_absent) {
    if (value != if_absent) text_ += fmt::format(" {}={}", name, value);
  }
  void bytes(std::string_view name, std::string_view value) {
    if (!value.empty()) quoted(name, value);
  }
  void bytes(std::string_view name, const std::optional<std::string_view>& value) {
    if (value) quoted(name, *value);
  }
  void reason(ReasonCode code) {
    if (code != ReasonCode::success) text_ += fmt::format(" reason={:02x}", static_cast<unsigned>(code));
  }
  template <class AnyPacket>
  void fields(const AnyPacket& packet) {
    for_each_property<AnyPacket>([&](const auto& field) {
      if (!field.is_in(packet)) return;
      const Property p = field.get(packet);
      if (field.is_text) return quoted(field.word, p.bytes);
      if (field.is_flag) return flag(field.word, p.number != 0, p.number == 0);
      text_ += fmt::format(" {}={}", field.word, p.number);
    });
  }
  template <class AnyPacket>
  void properties(const AnyPacket& packet) {
    fields(packet);
    for (const Property& p : packet.user_properties) {
      quoted("user", p.key);
      quoted("to", p.bytes);
    }
  }
  /// Properties that travel with a message, in their order.
  void all(std::string_view encoded) {
    for (const Property& p : PropertyList(encoded)) {
      if (p.id == PropertyId::user_property) {
        quoted("user", p.key);
        quoted("to", p.bytes);
      }
      for (const MessageProperty& row : message_properties) {
        if (row.id == p.id)
          is_string(p.id) ? quoted(row.word, p.bytes) : number(row.word, p.number, UINT64_MAX);
      }
      if (!contains(forwardable_properties, p.id))
        text_ += fmt::format(" property={:02x}", static_cast<unsigned>(p.id));
    }
  }
  std::string take() { return std::move(text_); }

 private:
  void quoted(std::string_view name, std::string_view value) {
    text_ += fmt::format(" {}='", name);
    for (const char c : value) {
      const bool plain = std::isprint(static_cast<unsigned char>(c)) != 0 && c != '\'' && c != '\\';
      text_ += plain ? std::string(1, c) : fmt::format("\\{:02x}", static_cast<unsigned char>(c));
    }
    text_ += '\'';
  }

  std::string text_;
};

void put_will(const Will& will, Line& line) {
  line.bytes("will_topic", will.topic);
  line.bytes("will_payload", will.payload);
  line.all(will.properties);
  line.fields(will);
  line.number("will_qos", static_cast<unsigned>(will.qos), 0);
  line.flag("will_retain", will.retain);
}

std::string text_of(const Connect& p) {
  Line line(fmt::format("CONNECT v{}", static_cast<unsigned>(p.version)));
  line.flag("bridge", p.bridge);
  line.flag("clean", p.clean_start);
  line.number("keep_alive", p.keep_alive_s, 0);
  line.bytes("client", p.client_id);
  if (p.will) put_will(*p.will, line);
  line.bytes("username", p.username);
  line.bytes("password", p.password);
  line.properties(p);
  return line.take();
}

std::string text_of(const Connack& p) {
  Line line("CONNACK");
  line.flag("session", p.session_present);
  line.reason(p.reason);
  line.properties(p);
  return line.take();
}

std::string text_of(const Publish& p) {
  Line line("PUBLISH");
  line.bytes("topic", p.topic);
  line.number("id", p.packet_id, 0);
  line.number("qos", static_cast<unsigned>(p.qos), 0);
  line.flag("dup", p.dup);
  line.flag("retain", p.retain);
  line.fields(p);
  for (const std::uint32_t id : p.subscription_ids) line.number("subscription", id, 0);
  line.all(p.properties);
  line.bytes("payload", p.payload);
  return line.take();
}

std::string text_of(const Ack& p) {
  Line line(to_string(p.type));
  line.number("id", p.packet_id, 0);
  line.reason(p.reason);
  line.properties(p);
  return line.take();
}

std::string text_of(const Subscribe& p) {
  Line line("SUBSCRIBE");
  line.number("id", p.packet_id, 0);
  line.properties(p);
  for (const Subscription& s : p.subscriptions) {
    line.bytes("filter", std::optional(s.filter));
    line.number("qos", static_cast<unsigned>(s.qos), 0);
    line.flag("no_local", s.no_local);
    line.flag("as_published", s.retain_as_published);
    line.number("retain_handling", static_cast<unsigned>(s.retain_handling), 0);
  }
  return line.take();
}

template <class CodesAck>
std::string text_of_codes(std::string_view name, const CodesAck& p) {
  Line line(name);
  line.number("id", p.packet_id, 0);
  line.properties(p);
  for (const ReasonCode code : p.codes) line.number("code", static_cast<unsigned>(code), 256);
  return line.take();
}

std::string text_of(const Suback& p) {
  return text_of_codes("SUBACK", p);
}
std::string text_of(const Unsuback& p) {
  return text_of_codes("UNSUBACK", p);
}

std::string text_of(const Unsubscribe& p) {
  Line line("UNSUBSCRIBE");
  line.number("id", p.packet_id, 0);
  line.properties(p);
  for (const std::string_view filter : p.filters) line.bytes("filter", std::optional(filter));
  return line.take();
}

std::string text_of(const Pingreq&) {
  return "PINGREQ";
}
std::string text_of(const Pingresp&) {
  return "PINGRESP";
}

std::string text_of(const Disconnect& p) {
  Line line("DISCONNECT");
  line.reason(p.reason);
  line.properties(p);
  return line.take();
}

std::string text_of(const Auth& p) {
  Line line("AUTH");
  line.reason(p.reason);
  line.properties(p);
  return line.take();
}

int hex_digit(char c) {
  return c <= '9' ? c - '0' : std::tolower(static_cast<unsigned char>(c)) - 'a' + 10;
}

}  // namespace

std::string describe(const Packet& packet) {
  return std::visit([](const auto& p) { return text_of(p); }, packet);
}

std::string bytes_from(std::string_view notation) {
  std::string bytes;
  for (std::size_t i = 0; i < notation.size();) {
    if (notation[i] == ' ') {
      ++i;
    } else if (notation[i] == '\'') {
      const std::size_t end = notation.find('\'', i + 1);
      bytes += notation.substr(i + 1, end - i - 1);
      i = end + 1;
    } else {
      bytes += static_cast<char>(hex_digit(notation[i]) * 16 + hex_digit(notation[i + 1]));
      i += 2;
    }
  }
  return bytes;
}

}  // namespace meshmq::mqtt::testing
