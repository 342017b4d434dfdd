#pragma once
// Which MQTT 5 property is which member of a packet. Decoder, encoder, random packets and packet scripts
// all walk these tables. Properties that travel with a message stay bytes, and have a table of their own.

#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "mqtt/packet.hpp"
#include "mqtt/property_traits.hpp"

namespace meshmq::mqtt {

/// One row. The member's default is what the absence of the property means.
template <class AnyPacket, class Value>
struct PropertyField {
  PropertyId id;
  std::string_view word;  ///< in packet scripts
  Value AnyPacket::*member;

  bool is_in(const AnyPacket& packet) const {
    static constexpr AnyPacket absent{};
    return packet.*member != absent.*member;
  }
  /// The member as a property; an optional without value gives 0 and no bytes.
  Property get(const AnyPacket& packet) const {
    Property property;
    property.id = id;
    read(packet.*member, property);
    return property;
  }
  void set(AnyPacket& packet, const Property& property) const { write(packet.*member, property); }

  static constexpr bool is_flag = std::is_same_v<Value, bool>;
  static constexpr bool is_text = std::is_constructible_v<Value, std::string_view>;

 private:
  template <class T>
  static void read(const std::optional<T>& value, Property& to) {
    if (value) read(*value, to);
  }
  template <class Number>
  static void read(const Number& value, Property& to) {
    to.number = static_cast<std::uint32_t>(value);
  }
  static void read(std::string_view value, Property& to) { to.bytes = value; }

  template <class T>
  static void write(std::optional<T>& value, const Property& from) {
    write(value.emplace(), from);
  }
  template <class Number>
  static void write(Number& value, const Property& from) {
    value = static_cast<Number>(from.number);
  }
  static void write(std::string_view& value, const Property& from) { value = from.bytes; }
};
template <class AnyPacket, class Value>
PropertyField(PropertyId, std::string_view, Value AnyPacket::*) -> PropertyField<AnyPacket, Value>;

/// Rows are in encoding order. User properties follow in every packet and have no row.
template <class AnyPacket>
inline constexpr std::tuple<> property_fields{};

template <>
inline constexpr auto property_fields<Connect> = std::tuple{
    PropertyField{PropertyId::session_expiry_interval, "session_expiry", &Connect::session_expiry_s},
    PropertyField{PropertyId::receive_maximum, "receive_max", &Connect::receive_maximum},
    PropertyField{PropertyId::maximum_packet_size, "packet_max", &Connect::packet_bytes_max},
    PropertyField{PropertyId::topic_alias_maximum, "alias_max", &Connect::topic_alias_max},
    PropertyField{PropertyId::request_response_information, "response_information",
                  &Connect::request_response_information},
    PropertyField{PropertyId::request_problem_information, "problem_information",
                  &Connect::request_problem_information},
    PropertyField{PropertyId::authentication_method, "auth_method", &Connect::authentication_method},
    PropertyField{PropertyId::authentication_data, "auth_data", &Connect::authentication_data},
};

template <>
inline constexpr auto property_fields<Connack> = std::tuple{
    PropertyField{PropertyId::session_expiry_interval, "session_expiry", &Connack::session_expiry_s},
    PropertyField{PropertyId::receive_maximum, "receive_max", &Connack::receive_maximum},
    PropertyField{PropertyId::maximum_qos, "qos_max", &Connack::qos_max},
    PropertyField{PropertyId::retain_available, "retain", &Connack::retain_available},
    PropertyField{PropertyId::maximum_packet_size, "packet_max", &Connack::packet_bytes_max},
    PropertyField{PropertyId::assigned_client_identifier, "client", &Connack::assigned_client_id},
    PropertyField{PropertyId::topic_alias_maximum, "alias_max", &Connack::topic_alias_max},
    PropertyField{PropertyId::reason_string, "reason_string", &Connack::reason_string},
    PropertyField{PropertyId::wildcard_subscription_available, "wildcards",
                  &Connack::wildcard_subscription_available},
    PropertyField{PropertyId::subscription_identifier_available, "subscription_ids",
                  &Connack::subscription_identifiers_available},
    PropertyField{PropertyId::shared_subscription_available, "shared",
                  &Connack::shared_subscription_available},
    PropertyField{PropertyId::server_keep_alive, "keep_alive", &Connack::server_keep_alive_s},
    PropertyField{PropertyId::response_information, "response_information", &Connack::response_information},
    PropertyField{PropertyId::server_reference, "server", &Connack::server_reference},
    PropertyField{PropertyId::authentication_method, "auth_method", &Connack::authentication_method},
    PropertyField{PropertyId::authentication_data, "auth_data", &Connack::authentication_data},
};

/// Subscription identifiers follow: there may be several.
template <>
inline constexpr auto property_fields<Publish> = std::tuple{
    PropertyField{PropertyId::message_expiry_interval, "expiry", &Publish::expiry_s},
    PropertyField{PropertyId::topic_alias, "alias", &Publish::topic_alias},
};

template <>
inline constexpr auto property_fields<Will> = std::tuple{
    PropertyField{PropertyId::will_delay_interval, "will_delay", &Will::delay_s},
    PropertyField{PropertyId::message_expiry_interval, "will_expiry", &Will::expiry_s},
};

template <>
inline constexpr auto property_fields<Ack> = std::tuple{
    PropertyField{PropertyId::reason_string, "reason_string", &Ack::reason_string},
};

template <>
inline constexpr auto property_fields<Subscribe> = std::tuple{
    PropertyField{PropertyId::subscription_identifier, "subscription", &Subscribe::subscription_id},
};

template <>
inline constexpr auto property_fields<Suback> = std::tuple{
    PropertyField{PropertyId::reason_string, "reason_string", &Suback::reason_string},
};

template <>
inline constexpr auto property_fields<Unsuback> = std::tuple{
    PropertyField{PropertyId::reason_string, "reason_string", &Unsuback::reason_string},
};

template <>
inline constexpr auto property_fields<Disconnect> = std::tuple{
    PropertyField{PropertyId::session_expiry_interval, "session_expiry", &Disconnect::session_expiry_s},
    PropertyField{PropertyId::reason_string, "reason_string", &Disconnect::reason_string},
    PropertyField{PropertyId::server_reference, "server", &Disconnect::server_reference},
};

template <>
inline constexpr auto property_fields<Auth> = std::tuple{
    PropertyField{PropertyId::authentication_method, "auth_method", &Auth::authentication_method},
    PropertyField{PropertyId::authentication_data, "auth_data", &Auth::authentication_data},
    PropertyField{PropertyId::reason_string, "reason_string", &Auth::reason_string},
};

/// A property of a PUBLISH or will that reaches the subscribers as it came; user properties do so too.
struct MessageProperty {
  PropertyId id;
  std::string_view word;  ///< in packet scripts
};
inline constexpr MessageProperty message_properties[] = {
    {PropertyId::payload_format_indicator, "payload_format"},
    {PropertyId::content_type, "content_type"},
    {PropertyId::response_topic, "response_topic"},
    {PropertyId::correlation_data, "correlation"},
};

inline constexpr PropertySet forwardable_properties = [] {
  PropertySet all = set_of({PropertyId::user_property});
  for (const MessageProperty& row : message_properties) all |= set_of({row.id});
  return all;
}();

/// `visit` is called with each row of the packet's table; the compiler unrolls the walk.
template <class AnyPacket, class Visit>
constexpr void for_each_property(Visit visit) {
  std::apply([&](const auto&... field) { (visit(field), ...); }, property_fields<AnyPacket>);
}

/// Sets the property's member, if it has one.
template <class AnyPacket>
void set_property(AnyPacket& packet, const Property& property) {
  for_each_property<AnyPacket>([&](const auto& field) {
    if (field.id == property.id) field.set(packet, property);
  });
}

template <class AnyPacket>
consteval PropertySet allowed_properties() {
  PropertySet allowed = set_of({PropertyId::user_property});
  for_each_property<AnyPacket>([&](const auto& field) { allowed |= set_of({field.id}); });
  return allowed;
}

template <class AnyPacket>
bool has_properties(const AnyPacket& packet) {
  bool any = false;
  for_each_property<AnyPacket>([&](const auto& field) { any = any || field.is_in(packet); });
  return any || !packet.user_properties.empty();
}

}  // namespace meshmq::mqtt
