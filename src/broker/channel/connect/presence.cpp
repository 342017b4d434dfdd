#include "broker/channel/connect/presence.hpp"

#include <string>
#include <utility>
#include <vector>

#include "topic/filter.hpp"

namespace meshmq::broker {

namespace {

/// `10.0.0.1:1234` or `[::1]:1234` without the port; a peer without a port is local.
std::string_view host_part(std::string_view peername) {
  const std::size_t colon = peername.rfind(':');
  if (colon == std::string_view::npos) return "127.0.0.1";
  std::string_view address = peername.substr(0, colon);
  if (address.starts_with('[') && address.ends_with(']')) address = address.substr(1, address.size() - 2);
  return address;
}

std::vector<std::pair<std::string, Json>> common(const Session& session, const Channel& channel, Now now) {
  return {{"clientid", session.client_id.view()},
          {"ipaddress", host_part(session.peername)},
          {"proto_name", channel.version == mqtt::Version::v3_1 ? "MQIsdp" : "MQTT"},
          {"proto_ver", static_cast<int>(channel.version)},
          {"sockport", channel.listener_port},
          {"ts", now.wall},
          {"username", session.username.empty() ? std::string("undefined") : session.username.str()}};
}

}  // namespace

void Presence::connected(const Channel& channel, Now now) {
  const Session& session = *channel.session;
  const std::string topic = topic_for(session, "connected");
  if (topic.empty()) return;
  auto fields = common(session, channel, now);
  fields.emplace_back("clean_start", session.clean_start);
  fields.emplace_back("connack", 0);
  fields.emplace_back("connected_at", session.connected_at);
  fields.emplace_back("expiry_interval", session.expiry_s);
  fields.emplace_back("keepalive", session.keepalive_s);
  say(topic, Json::object(fields), now);
}

void Presence::disconnected(const Session& session, const Channel& channel, Now now) {
  const std::string topic = topic_for(session, "disconnected");
  if (topic.empty()) return;
  auto fields = common(session, channel, now);
  fields.emplace_back("disconnected_at", session.disconnected_at);
  fields.emplace_back("reason", channel.end);
  say(topic, Json::object(fields), now);
}

std::string Presence::topic_for(const Session& session, std::string_view what) {
  const std::string& topic = scratch_.assign(prefix_).append(session.client_id).append("/").append(what);
  // This worker has a subscription before the route table does.
  bool subscribed = false;
  world_.subscriptions.match(topic, [&](const SubscriberList&) { subscribed = true; });
  const Events& events = world_.observation.events;
  if (events.wants(mqtt::EventKind::message_publish) && events.rules().matches(topic)) subscribed = true;
  if (world_.observation.taps.any()) subscribed = true;
  if (!subscribed && !world_.node.router.may_route(topic)) return {};
  return topic::is_valid_name(topic) ? topic : std::string();
}

void Presence::say(std::string_view topic, const Json& fields, Now now) {
  publishing_.publish_system(mqtt::Message::make({.topic = topic,
                                                  .payload = fields.text(),
                                                  .qos = world_.config.presence_qos,
                                                  .created_at = now.wall}),
                             now);
}

}  // namespace meshmq::broker
