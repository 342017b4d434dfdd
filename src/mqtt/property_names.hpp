#pragma once
// The names that EMQX gives to MQTT 5 properties in rules and hooks.

#include <string_view>

#include "mqtt/properties.hpp"

namespace meshmq::mqtt {

struct PropertyName {
  PropertyId id{};
  std::string_view name{};
  bool text = false;
};

/// Those that clients send, but for Authentication-Data, which is a secret.
inline constexpr PropertyName property_names[] = {
    {PropertyId::payload_format_indicator, "Payload-Format-Indicator"},
    {PropertyId::message_expiry_interval, "Message-Expiry-Interval"},
    {PropertyId::content_type, "Content-Type", true},
    {PropertyId::response_topic, "Response-Topic", true},
    {PropertyId::correlation_data, "Correlation-Data", true},
    {PropertyId::subscription_identifier, "Subscription-Identifier"},
    {PropertyId::session_expiry_interval, "Session-Expiry-Interval"},
    {PropertyId::authentication_method, "Authentication-Method", true},
    {PropertyId::request_problem_information, "Request-Problem-Information"},
    {PropertyId::request_response_information, "Request-Response-Information"},
    {PropertyId::server_reference, "Server-Reference", true},
    {PropertyId::reason_string, "Reason-String", true},
    {PropertyId::receive_maximum, "Receive-Maximum"},
    {PropertyId::topic_alias_maximum, "Topic-Alias-Maximum"},
    {PropertyId::maximum_packet_size, "Maximum-Packet-Size"},
};

}  // namespace meshmq::mqtt
