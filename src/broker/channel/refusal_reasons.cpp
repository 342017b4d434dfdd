#include "broker/channel/refusal_reasons.hpp"

namespace meshmq::broker {

namespace {

std::uint64_t acl_inputs(const World& world, const Channel& channel, AclFlags flags, bool is_will) {
  const std::uint64_t use =
      (flags.qos ? qos_bit(*flags.qos) : 0U) | (flags.retain ? 8U : 0U) | (is_will ? 16U : 0U);
  return hash_mix(connection_key(channel.conn, channel.generation), use << 32 | world.access.generation());
}

}  // namespace

void log_acl_denial(World& world, Channel& channel, AclAction action, std::string_view topic,
                    AclFlags flags) {
  const auto kind = action == AclAction::publish ? RefusalKind::publish : RefusalKind::subscribe;
  const auto reason = [&] {
    return "not authorized: " +
           world.access.source_of(channel, AclIdentity(channel).client(), action, topic, flags).text;
  };
  world.observation.refusals.add(refusal_of(kind, *channel.session, topic),
                                 acl_inputs(world, channel, flags, false), std::cref(reason));
}

void log_denied_will(World& world, const Channel& channel, const RefusalEvent& event, AclFlags flags) {
  world.observation.refusals.add(event, acl_inputs(world, channel, flags, true), [&] {
    const AclIdentity who(channel, event.client_id, event.username);
    return "its will is not authorized: " +
           world.access.source_of_will(channel, who.client(), event.topic, flags).text;
  });
}

std::string_view subscription_failure(mqtt::ReasonCode code) {
  switch (code) {
    case mqtt::ReasonCode::wildcard_subscriptions_not_supported:
      return "wildcards are disabled by mqtt.wildcard_subscription";
    case mqtt::ReasonCode::shared_subscriptions_not_supported:
      return "shared subscriptions are disabled by mqtt.shared_subscription";
    case mqtt::ReasonCode::topic_filter_invalid:
      return "the filter is invalid, alone or with zone.*.mountpoint";
    default:
      return mqtt::to_string(code);
  }
}

std::string_view foreign_protocol(std::string_view first_bytes) {
  if (first_bytes.starts_with("\x16\x03"))
    return "TLS handshake on a plain listener; TLS needs a listener.ssl.*";
  if (first_bytes.starts_with("GET "))
    return "HTTP request on an MQTT listener; WebSocket needs a listener.ws.* or listener.wss.*";
  if (first_bytes.starts_with("PROXY ") || first_bytes.starts_with("\r\n\r\n"))
    return "unexpected PROXY header (listener.*.proxy_protocol)";
  return {};
}

}  // namespace meshmq::broker
