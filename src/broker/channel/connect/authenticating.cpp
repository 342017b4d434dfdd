#include "broker/channel/connect/authenticating.hpp"

#include <memory>
#include <utility>

#include "base/bytes.hpp"
#include "topic/delayed_topic.hpp"
#include "topic/placeholders.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;

namespace {

const Admission anonymous{.anonymous = true};
const Admission unknown_peer{.reason = ReasonCode::not_authorized,
                             .why = "unknown user, and allow_anonymous is false"};
const Admission unknown_username{.reason = ReasonCode::not_authorized,
                                 .why = "unknown user, and strict_anonymous is on"};
const Admission no_cert_username{.reason = ReasonCode::not_authorized,
                                 .why = "no username from a certificate, and require_cert_auth is on"};

/// The result when there are no users and no backends.
const Admission& admission_of_unknown(const Config& zone, std::string_view username) {
  if (!zone.allow_anonymous) return unknown_peer;
  return zone.refuses_unknown_usernames() && !username.empty() ? unknown_username : anonymous;
}

/// A connection has only one exchange at a time.
AdmissionToken token_of(const Channel& channel) {
  return AdmissionToken(Token{channel.generation} << 32 | channel.conn.value);
}

std::string text(const std::optional<std::string_view>& value) {
  return std::string(value.value_or(std::string_view()));
}

/// A backend failure refuses the client, so that its session stays unchanged.
void add_verdicts(Admission& admission, Admission answer) {
  if (!answer.rights) {
    admission = std::move(answer);
    return;
  }
  auto rights = std::make_shared<Rights>(*admission.rights);
  rights->topics.insert(rights->topics.end(), answer.rights->topics.begin(), answer.rights->topics.end());
  admission.rights = std::move(rights);
}

bool contains_publish(std::string_view packets) {
  for (ByteReader r(packets); r.ok() && !r.at_end(); (void)r.bytes(r.varint())) {
    if (static_cast<mqtt::PacketType>(r.u8() >> 4) == mqtt::PacketType::publish) return true;
  }
  return false;
}

}  // namespace

const Admission* Authenticating::admission(Channel& channel, const mqtt::Connect& packet,
                                           std::string_view client_id, std::string_view bytes) {
  if (channel.auth && channel.auth->admission) {
    if (channel.auth->admission->rights) complete_authorization(channel, packet, client_id);
    return channel.auth->admission.get();
  }
  // In a cluster, CONNECT is handled a second time once the session has been claimed.
  if (!channel.claimed) ++world_.metrics.client_authenticate;
  if (channel.zone->require_cert_auth && channel.peer->username.empty()) {
    count(no_cert_username);
    return &no_cert_username;
  }
  if (!packet.authentication_method && !world_.access.asks()) {
    const Admission& admission = admission_of_unknown(*channel.zone, packet.username.value_or(""));
    if (!channel.claimed) count(admission);
    return &admission;
  }
  channel.auth = std::make_unique<Authentication>();
  if (packet.client_id.empty()) channel.auth->assigned_id = client_id;
  AdmissionRequest request = request_of(channel, packet, client_id);
  if (packet.authentication_method) {
    channel.auth->method = request.method;
    channel.auth->connect = bytes;
    channel.version = packet.version;
    channel.state = ChannelState::authenticating;
  } else {
    channel.state = ChannelState::waiting;
  }
  ask(channel, std::move(request));
  world_.sender.pause(channel, PauseReason::connect);
  if (!packet.authentication_method) world_.output.read_ahead(channel.conn);
  return nullptr;
}

void Authenticating::input_ended(ConnId conn, std::string_view unread) {
  const Channel* channel = world_.channels.find(conn);
  if (channel == nullptr || !channel->auth || channel->auth->exchange.value == 0) return;
  // A device may send CONNECT and PUBLISH, and close without waiting for CONNACK.
  if (!contains_publish(unread)) world_.node.admissions.abandon(channel->auth->exchange);
}

AdmissionRequest Authenticating::request_of(const Channel& channel, const mqtt::Connect& packet,
                                            std::string_view client_id) const {
  const std::string_view username = packet.username.value_or("");
  AdmissionRequest request{
      .client_id = std::string(client_id),
      .username = std::string(username),
      .peername = channel.peer->name,
      .zone = channel.peer->zone,
      .method = text(packet.authentication_method),
      .data = text(packet.authentication_data),
      .port = channel.listener_port,
      .cn = channel.peer->cn,
      .dn = channel.peer->dn,
      .certificate = channel.peer->certificate,
      .mountpoint = expand_mountpoint(channel.zone->mountpoint, client_id, username).value_or(""),
      .user_properties = std::string(packet.user_properties.encoded())};
  if (packet.password) request.password = std::string(*packet.password);
  if (packet.will)
    request.topics.push_back(
        {.topic = will_topic(*packet.will), .qos = packet.will->qos, .retain = packet.will->retain});
  for (const AutoSubscription& wanted : world_.config.auto_subscriptions) {
    const auto filter = wanted.filter_for({client_id, username}, channel.peer->name);
    if (!filter) continue;
    const auto shared = topic::parse_shared(*filter);
    request.topics.push_back(
        {.subscribe = true, .topic = shared ? std::string(shared->filter) : *filter, .qos = wanted.qos});
  }
  return request;
}

void Authenticating::ask_about_session(Channel& channel, const mqtt::Connect& packet,
                                       std::string_view client_id, std::string_view mountpoint,
                                       std::vector<TopicUse> filters) {
  AdmissionRequest request = request_of(channel, packet, client_id);
  request.purpose = AdmissionPurpose::topics;
  request.method.clear();
  request.mountpoint = mountpoint;
  request.topics = std::move(filters);
  request.attributes = authorization_of(channel)->rights.attributes;
  channel.auth->asked_about_session = true;
  channel.state = ChannelState::waiting;
  ask(channel, std::move(request));
  world_.sender.pause(channel, PauseReason::connect);
}

std::string Authenticating::will_topic(const mqtt::Will& will) const {
  return std::string(world_.config.delayed ? topic::final_topic(will.topic) : will.topic);
}

void Authenticating::complete_authorization(Channel& channel, const mqtt::Connect& packet,
                                            std::string_view client_id) const {
  CachedAuthorization& cached_auth = *channel.auth->cached_auth;
  cached_auth.zone = channel.peer->zone;
  if (packet.password && cached_auth.rights.reviewable) cached_auth.password = std::string(*packet.password);
  if (packet.will) {
    cached_auth.will_topic = will_topic(*packet.will);
    cached_auth.will_flags = {packet.will->qos, packet.will->retain};
  }
  cached_auth.rights.topics = std::vector<JudgedTopic>();
  world_.access.learn(cached_auth, AclIdentity(channel, client_id, packet.username.value_or("")).client(),
                      channel.auth->admission->rights->topics);
}

void Authenticating::admitted(Channel& channel) {
  if (!channel.auth) return;
  channel.auth->username = std::move(channel.auth->admission->username);
  channel.auth->admission.reset();
  channel.auth->connect = std::string();
  if (channel.auth->method.empty() && !channel.auth->cached_auth) channel.auth = nullptr;
}

void Authenticating::ask(Channel& channel, AdmissionRequest request) {
  channel.auth->exchange = token_of(channel);
  world_.node.admissions.ask(channel.auth->exchange, std::move(request));
}

Verdict Authenticating::handle(Channel& channel, const mqtt::Auth& packet) {
  ++world_.metrics.packets_auth_received;
  // [MQTT-4.12.0-6]
  if (!channel.auth || channel.auth->method.empty())
    return Fatal{ReasonCode::protocol_error, "AUTH without an authentication method in CONNECT"};
  if (channel.session == nullptr) ++channel.auth->traffic.packets_received;
  // [MQTT-4.12.0-5]
  if (packet.authentication_method.value_or("") != channel.auth->method)
    return Fatal{ReasonCode::protocol_error, "AUTH with a different authentication method than CONNECT"};
  if (packet.reason == ReasonCode::reauthenticate) return begin_again(channel, packet);
  if (packet.reason == ReasonCode::continue_authentication) return go_on(channel, packet);
  return Fatal{ReasonCode::protocol_error, "AUTH with a reason code that only servers send"};
}

Verdict Authenticating::begin_again(Channel& channel, const mqtt::Auth& packet) {
  if (channel.state != ChannelState::connected || channel.auth->exchange.value != 0)
    return Fatal{ReasonCode::protocol_error, "re-authentication requested during an authentication"};
  ask(channel, {.client_id = channel.session->client_id.str(),
                .username = channel.auth->username,
                .peername = channel.session->peername.str(),
                .method = channel.auth->method,
                .data = text(packet.authentication_data),
                .again = true});
  return std::nullopt;
}

Verdict Authenticating::go_on(Channel& channel, const mqtt::Auth& packet) {
  if (!std::exchange(channel.auth->clients_turn, false))
    return Fatal{ReasonCode::protocol_error, "unexpected AUTH"};
  world_.node.admissions.ask_more(channel.auth->exchange, text(packet.authentication_data));
  if (channel.state != ChannelState::connected) world_.sender.pause(channel, PauseReason::connect);
  return std::nullopt;
}

Channel* Authenticating::answered(AdmissionToken token, Admission admission, Now now) {
  const ConnId conn(static_cast<std::uint32_t>(token.value));
  Channel* channel = world_.channels.find(conn, static_cast<std::uint32_t>(token.value >> 32));
  if (channel == nullptr || !channel->auth || channel->auth->exchange != token) return nullptr;
  if (channel->auth->asked_about_session && channel->auth->admission) {
    channel->auth->exchange = {};
    add_verdicts(*channel->auth->admission, std::move(admission));
    return channel;
  }
  const bool over = admission.reason != ReasonCode::continue_authentication;
  if (over) {
    channel->auth->exchange = {};
    channel->auth->clients_turn = false;
    count(admission);
  }
  if (admission.reason == ReasonCode::success) world_.channels.set_proof(channel->conn, admission.proof);
  if (channel->state == ChannelState::connected) {
    answer_connected(*channel, admission, now);
    return nullptr;
  }
  if (over) {
    if (admission.rights)
      channel->auth->cached_auth =
          std::make_unique<CachedAuthorization>(CachedAuthorization{*admission.rights});
    channel->auth->admission = std::make_unique<Admission>(std::move(admission));
    return channel;
  }
  channel->auth->clients_turn = true;
  world_.sender.resume(*channel, PauseReason::connect);
  send(*channel, ReasonCode::continue_authentication, admission.data, now);
  return nullptr;
}

void Authenticating::answer_connected(Channel& channel, const Admission& admission, Now now) {
  if (mqtt::is_error(admission.reason)) {
    // [MQTT-4.12.1-2]
    return closing_.close(channel, CloseReason::not_authorized, admission.reason, now, {},
                          "authentication failed: " + admission.why);
  }
  channel.auth->clients_turn = admission.reason == ReasonCode::continue_authentication;
  send(channel, admission.reason, admission.data, now);
}

void Authenticating::send(Channel& channel, ReasonCode reason, std::string_view data, Now now) {
  const mqtt::Auth packet{
      .reason = reason, .authentication_method = channel.auth->method, .authentication_data = data};
  if (world_.sender.auth(channel, packet)) return;
  closing_.fail(
      channel,
      {ReasonCode::packet_too_large, "its Maximum Packet Size is too small for AUTH", CloseReason::limit},
      now);
}

void Authenticating::count(const Admission& admission) {
  Metrics& metrics = world_.metrics;
  if (admission.reason == ReasonCode::banned) {
    ++metrics.client_auth_banned;
  } else if (mqtt::is_error(admission.reason)) {
    ++metrics.client_auth_failure;
  } else {
    ++(admission.anonymous ? metrics.client_auth_anonymous : metrics.client_auth_success);
  }
}

void Authenticating::refused(const Channel& channel, std::string_view client_id, std::string_view username,
                             const Admission& admission) {
  world_.observation.refusals.add(
      {RefusalKind::connect, client_id, username, channel.peer->name},
      fmt::format("authentication failed: {} ({})", admission.why, mqtt::to_string(admission.reason)));
}

}  // namespace meshmq::broker
