// CONNECT and CONNACK.

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "base/assert.hpp"
#include "broker/channel/connect/connecting.hpp"
#include "broker/channel/connect/dead_letter_guard.hpp"
#include "broker/channel/refusal_reasons.hpp"
#include "broker/channel/subscribe/session_acl.hpp"
#include "broker/channel/subscribe/session_checks.hpp"
#include "broker/contract/ports/home_worker.hpp"
#include "mqtt/encoder.hpp"
#include "mqtt/payload_format.hpp"
#include "mqtt/property_text.hpp"
#include "topic/delayed_topic.hpp"
#include "topic/filter.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;
using mqtt::Version;

namespace {

std::uint32_t packet_limit(const mqtt::Connect& packet) {
  const auto largest = static_cast<std::uint32_t>(mqtt::packet_bytes_max);
  return packet.packet_bytes_max == 0 ? largest : std::min(packet.packet_bytes_max, largest);
}

std::uint32_t session_expiry(const Config& config, const mqtt::Connect& packet) {
  if (packet.version == Version::v5) return std::min(packet.session_expiry_s, config.session_expiry_max_s);
  if (packet.clean_start) return 0;
  const auto seconds =
      std::chrono::duration_cast<std::chrono::seconds>(config.session_expiry_interval).count();
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(seconds, 1, expiry_never));
}

std::uint16_t keep_alive(const Config& config, const mqtt::Connect& packet) {
  // [MQTT-3.1.2-21]
  const bool server_says = packet.version == Version::v5 && config.server_keepalive_s != 0;
  return server_says ? config.server_keepalive_s : packet.keep_alive_s;
}

/// With `%u/`, the user "a/b" would live inside the namespace of the user "a".
bool has_own_mountpoint(const Config& config, const topic::ClientNames& names) {
  return expand_mountpoint(config.mountpoint, names.client_id, names.username) &&
         (config.mountpoint_allow_slash || !topic::names_add_levels(config.mountpoint, names));
}

/// A will keeps its `$delayed/<when>/` until it is published, so the mountpoint goes after that.
std::optional<ShortView> mounted_will(const Config& config, std::string_view mountpoint,
                                      std::string_view name, Now now, std::string& storage) {
  const auto delayed = config.delayed ? topic::parse_delayed(name, now.wall) : std::nullopt;
  if (!delayed) return mounted(mountpoint, name, storage);
  const std::string delay(name.substr(0, name.size() - delayed->topic.size()));
  return mounted(delay + std::string(mountpoint), delayed->topic, storage);
}

bool will_topic_fits(const Config& config, const Channel& channel, std::string_view name,
                     const topic::ClientNames& names, Now now) {
  const std::string mountpoint = mountpoint_of(channel, names.client_id, names.username);
  if (mountpoint.empty()) return true;
  std::string rewritten;
  std::string storage;
  name = topic::rewritten(config.rewrite_publish, name, names, rewritten);
  return mounted_will(config, mountpoint, name, now, storage).has_value();
}

constexpr Fatal no_room{ReasonCode::packet_too_large, "its Maximum Packet Size is too small for CONNACK",
                        CloseReason::limit};

}  // namespace

constexpr Connecting::Refusal Connecting::node_paused{
    ReasonCode::server_unavailable, to_string(PublishRefusal::paused), CloseReason::evacuated};
constexpr Connecting::Refusal Connecting::turned_away{ReasonCode::use_another_server,
                                                      "this node is being evacuated", CloseReason::evacuated};
constexpr Connecting::Refusal Connecting::no_memory{
    ReasonCode::server_busy, "memory limit reached (node.memory_mark): no new sessions", CloseReason::limit};

void Connecting::handle(Channel& channel, const mqtt::Connect& packet, std::string_view bytes, Now now) {
  connect(channel, packet, bytes, now);
  handled_ = nullptr;
  if (channel.state == ChannelState::connected) timekeeping_.watch(channel, now);
}

void Connecting::connect(Channel& channel, mqtt::Connect packet, std::string_view bytes, Now now) {
  channel.packet_bytes_max = packet_limit(packet);
  channel.problem_information = packet.version == Version::v5 && packet.request_problem_information;
  const bool nameless = packet.client_id.empty();
  identify(channel, packet);
  handled_ = &packet;
  handled_id_ = packet.client_id;
  const Refusal refusal = check(*channel.zone, packet);
  if (refusal.reason != ReasonCode::success) return refuse(channel, refusal, packet.version, now);
  if (world_.paused) return refuse(channel, node_paused, packet.version, now);
  if (world_.turns_away) return refuse(channel, turned_away, packet.version, now);
  if (!packet.client_id.empty() && home_of(packet.client_id) != world_.self) {
    channel.state = ChannelState::moved;
    world_.timers.disarm(channel.conn);
    world_.output.move(channel.conn, home_of(packet.client_id));
    return;
  }
  std::string assigned = channel.auth ? channel.auth->assigned_id : std::string();
  if (packet.client_id.empty() && assigned.empty()) assigned = assign_client_id();
  const std::string_view client_id = packet.client_id.empty() ? std::string_view(assigned) : packet.client_id;
  const mqtt::Connack connack =
      make_connack(*channel.zone, packet, nameless ? client_id : std::string_view());
  if (!PacketSender::fits(channel, connack, packet.version)) return closing_.fail(channel, no_room, now);
  if (!admit(channel, packet, client_id, bytes, now)) return;
  if (!world_.allowance.new_sessions && world_.sessions.find(client_id) == nullptr) {
    ++world_.metrics.memory_refused;
    return refuse(channel, no_memory, packet.version, now);
  }
  if (const Session* bound = bound_session(client_id, now);
      bound != nullptr && bound->username.view() != packet.username.value_or(""))
    channel.claim_failure = ClaimFailure::other_user;
  if (channel.claim_failure != ClaimFailure::none)
    return refuse(channel, refusal_for(channel.claim_failure), packet.version, now);
  if (!channel.claimed && !packet.client_id.empty() && !claim(channel, packet, now)) return;
  if (awaits_staging(channel, client_id) || awaits_session_acl(channel, packet, client_id)) return;
  enter(channel, packet, client_id, connack, now);
}

bool Connecting::awaits_session_acl(Channel& channel, const mqtt::Connect& packet,
                                    std::string_view client_id) {
  if (packet.clean_start || !asks_per_topic(channel) || channel.auth->asked_about_session) return false;
  const std::string_view username = packet.username.value_or("");
  const Resumption resumption = resumption_of(world_, channel, client_id, username);
  if (resumption != Resumption::other_user && resumption != Resumption::other_zone) return false;
  const std::string mountpoint = mountpoint_of(channel, client_id, username);
  std::vector<TopicUse> filters = acl_filters_of(*world_.sessions.find(client_id), mountpoint);
  if (filters.empty()) return false;
  // The backend may be slow: the session is claimed again after its response.
  if (channel.claim.value != 0) world_.node.sessions.unclaim(std::exchange(channel.claim, {}));
  channel.claimed = false;
  authenticating_.ask_about_session(channel, packet, client_id, mountpoint, std::move(filters));
  return true;
}

void Connecting::enter(Channel& channel, const mqtt::Connect& packet, std::string_view client_id,
                       mqtt::Connack connack, Now now) {
  ++world_.metrics.packets_connect_received;
  const std::size_t durable_before = world_.journal.size();
  const Resumption resumption = packet.clean_start
                                    ? Resumption::discard
                                    : resumption_of(world_, channel, client_id, packet.username.value_or(""));
  const auto [session, present] = find_session(client_id, resumption == Resumption::discard, now);
  const bool erases = world_.journal.size() < durable_before && !world_.journal.stuck();
  configure(session, channel, packet, now);
  if (channel.left_behind) remember_messages(session);
  life_.attach(session, channel, now);
  if (!present && session.journal)
    session.journal->created_after = world_.dispatcher.watermarks().checkpoint(now.mono);
  start_delivery_filter(world_, channel);
  guard_dead_letters(world_, channel);
  apply_receive_rules(world_, channel, now);
  if (present) world_.checks->resumed(session, resumption, now);
  if (channel.left_behind && session.journal && !present) session.inflight.diverge(world_.random.next());
  announce_session(channel, packet.clean_start, erases);
  world_.log.about(about(session), LogLevel::debug, "client '{}' ({}) connected, session {}",
                   session.client_id, session.peername, present ? "resumed" : "new");
  if (world_.observation.tracing.on()) trace_connected(session, packet, present);
  connack.session_present = present;
  // [MQTT5 4.12] The data with which the client authenticates the server.
  std::string proof;
  if (channel.auth && !channel.auth->method.empty()) {
    proof = std::move(channel.auth->admission->data);
    connack.authentication_method = packet.authentication_method;
    if (!proof.empty()) connack.authentication_data = proof;
  }
  Authenticating::admitted(channel);
  world_.sender.connack(channel, connack);
  if (world_.observation.watching()) raise_connected(channel, present);
  if (present) world_.delivery.resume(session, now);
  if (!world_.config.auto_subscriptions.empty()) subscribing_.subscribe_automatically(channel);
  if (world_.config.presence) presence_.connected(channel, now);
}

void Connecting::handle_again(Channel& channel, Now now) {
  channel.state = ChannelState::connecting;
  // Without an authentication method, CONNECT is still unread.
  if (channel.auth && !channel.auth->connect.empty()) {
    const std::string bytes = channel.auth->connect;
    const mqtt::DecodeOptions options{mqtt::Role::server, channel.version, channel.zone->packet_bytes_max,
                                      channel.zone->strict};
    mqtt::Decoder decoder;
    const mqtt::DecodeResult result = decoder.decode(bytes, options);
    MESHMQ_ASSERT(result.status == mqtt::DecodeStatus::packet, "it was decoded before");
    handle(channel, *std::get_if<mqtt::Connect>(&decoder.packet()), bytes, now);
    if (!is_open(channel.state)) return;
  }
  world_.sender.resume(channel, PauseReason::connect);
}

void Connecting::admission_done(AdmissionToken token, Admission admission, Now now) {
  Channel* channel = authenticating_.answered(token, std::move(admission), now);
  if (channel != nullptr) handle_again(*channel, now);
}

void Connecting::handle_broken(Channel& channel, const mqtt::DecodeResult& result, Now now) {
  const bool is_connect = result.type == mqtt::PacketType::connect;
  handled_id_ = {};
  // [MQTT-3.1.2-2] Before MQTT 5, the only possible response is "unsupported protocol version"
  // ([MQTT-4.8.0-1]).
  const bool answer = is_connect && (result.answer_version == Version::v5 ||
                                     result.reason == ReasonCode::unsupported_protocol_version);
  if (answer) {
    refuse(channel, {result.reason, result.text, CloseReason::protocol_error}, result.answer_version, now);
    return;
  }
  // [MQTT-3.1.0-1]
  closing_.fail(channel,
                is_connect ? Fatal{result.reason, result.text}
                           : Fatal{ReasonCode::protocol_error, "the first packet is not CONNECT"},
                now);
}

void Connecting::identify(const Channel& channel, mqtt::Connect& packet) {
  const Peer& peer = *channel.peer;
  if (!peer.username.empty()) packet.username = peer.username;
  if (!peer.clientid.empty()) {
    packet.client_id = peer.clientid;
  } else if (channel.zone->use_username_as_clientid && !packet.username.value_or("").empty()) {
    packet.client_id = *packet.username;
  }
  const bool proven = channel.auth && channel.auth->admission && !channel.auth->admission->username.empty();
  if (proven) packet.username = channel.auth->admission->username;
}

Connecting::Refusal Connecting::check(const Config& config, const mqtt::Connect& packet) {
  if (packet.client_id.size() > config.client_id_bytes_max) {
    return {ReasonCode::client_identifier_not_valid, "client id longer than mqtt.max_clientid_len",
            CloseReason::limit};
  }
  // [MQTT-3.1.3-8] of 3.1.1: a session without an id cannot be resumed. MQTT 3.1 always requires an id.
  const bool needs_id =
      packet.version == Version::v3_1 || (packet.version == Version::v3_1_1 && !packet.clean_start);
  if (packet.client_id.empty() && needs_id) {
    return {ReasonCode::client_identifier_not_valid, "client id is empty"};
  }
  const bool unproven = packet.authentication_method && !packet.username;
  if (!config.mountpoint.empty() && !unproven &&
      !has_own_mountpoint(config, {packet.client_id, packet.username.value_or("")})) {
    return {ReasonCode::client_identifier_not_valid,
            "client id or username is not valid in zone.*.mountpoint"};
  }
  return packet.will ? check_will(config, *packet.will) : Refusal{};
}

Connecting::Refusal Connecting::check_will(const Config& config, const mqtt::Will& will) {
  // [MQTT-3.2.2-12]
  if (will.qos > config.qos_max)
    return {ReasonCode::qos_not_supported, "will with QoS above mqtt.max_qos_allowed"};
  // [MQTT-3.2.2-13]
  if (will.retain && !config.retain_available) {
    return {ReasonCode::retain_not_supported, "retained will is disabled by mqtt.retain_available"};
  }
  if (topic::has_more_levels(will.topic, config.topic_levels_max)) {
    return {ReasonCode::topic_name_invalid, "will topic with more levels than mqtt.max_topic_levels",
            CloseReason::limit};
  }
  if (config.check_property_text && !mqtt::has_printable_text(will.properties))
    return {ReasonCode::malformed_packet,
            "unprintable character in a will property (mqtt.check_property_text)"};
  if (config.check_payload_format && !mqtt::keeps_payload_format(will.properties, will.payload)) {
    return {ReasonCode::payload_format_invalid, "will payload is declared as UTF-8 but is not"};
  }
  return {};
}

void Connecting::refuse(Channel& channel, const Refusal& refusal, Version version, Now now) {
  ++world_.metrics.packets_connect_received;
  world_.observation.tracing.write(LogLevel::info, {handled_id_, channel.peer->name, {}},
                                   "CONNECT refused: {} ({})", refusal.text, mqtt::to_string(refusal.reason));
  if (world_.observation.watching() && handled_ != nullptr) {
    const std::string_view reason = mqtt::to_string(refusal.reason);
    raise(mqtt::EventKind::client_connect, channel, {});
    if (refusal.close == CloseReason::not_authorized)
      raise(mqtt::EventKind::client_check_authn_complete, channel, reason);
    raise(mqtt::EventKind::client_connack, channel, reason);
  }
  // [MQTT-3.2.2-6] of 3.1.1
  const bool can_say = version == Version::v5 || mqtt::has_connack_return_code(refusal.reason);
  if (can_say) world_.sender.connack_refusal(channel, refusal.reason, version, refusal.text);
  if (!refusal.told) {
    const LogLevel level = refusal.close == CloseReason::evacuated ? LogLevel::info : LogLevel::warning;
    const std::string_view username = handled_ == nullptr ? "" : handled_->username.value_or("");
    world_.observation.refusals.add(
        {RefusalKind::connect, handled_id_, username, channel.peer->name, {}, 1, level},
        fmt::format("{} ({})", refusal.text, mqtt::to_string(refusal.reason)));
  }
  closing_.close(channel, refusal.close, refusal.reason, now, refusal.text);
}

void Connecting::raise(mqtt::EventKind kind, const Channel& channel, std::string_view reason,
                       bool superuser) {
  const mqtt::Connect& packet = *handled_;
  mqtt::EventClient client{.client_id = packet.client_id,
                           .username = packet.username.value_or(""),
                           .version = packet.version,
                           .keepalive_s = packet.keep_alive_s,
                           .expiry_s = packet.session_expiry_s,
                           .clean_start = packet.clean_start,
                           .bridge = packet.bridge};
  if (channel.session != nullptr) client = event_client(*channel.session);
  if (channel.session == nullptr) client.peername = channel.peer->name;
  client.listener_port = channel.listener_port;
  client.attributes = attributes_of(channel);
  world_.observation.events.raise({.kind = kind,
                                   .client = client,
                                   .reason = reason,
                                   .superuser = superuser,
                                   .properties = packet.user_properties.encoded()});
}

/// A CONNECT is handled again after each wait, so all its events are raised with the outcome.
void Connecting::raise_connected(const Channel& channel, bool resumed) {
  const CachedAuthorization* authorization = authorization_of(channel);
  raise(mqtt::EventKind::client_connect, channel, {});
  raise(mqtt::EventKind::client_check_authn_complete, channel, "success",
        authorization != nullptr && authorization->rights.superuser);
  raise(resumed ? mqtt::EventKind::session_resumed : mqtt::EventKind::session_created, channel, {});
  raise(mqtt::EventKind::client_connack, channel, "success");
  raise(mqtt::EventKind::client_connected, channel, {});
}

void Connecting::trace_connected(const Session& session, const mqtt::Connect& packet, bool present) const {
  world_.observation.tracing.write(
      LogLevel::info, about(session),
      "CONNECT: version={}, username='{}', clean_start={}, keepalive={}, session_expiry={}, will='{}'; "
      "session {}",
      static_cast<int>(session.version), session.username, session.clean_start, session.keepalive_s,
      session.expiry_s, packet.will ? packet.will->topic : std::string_view(), present ? "resumed" : "new");
}

bool Connecting::admit(Channel& channel, const mqtt::Connect& packet, std::string_view client_id,
                       std::string_view bytes, Now now) {
  const Admission* admission = authenticating_.admission(channel, packet, client_id, bytes);
  if (admission == nullptr) return false;
  const std::string_view username = packet.username.value_or("");
  if (admission->reason != ReasonCode::success) {
    authenticating_.refused(channel, client_id, username, *admission);
    const Refusal refusal{admission->reason, mqtt::to_string(admission->reason), CloseReason::not_authorized,
                          true};
    refuse(channel, refusal, packet.version, now);
    return false;
  }
  if (!packet.will) return true;
  // Not earlier, because a backend may assign the mountpoint.
  if (!will_topic_fits(world_.config, channel, packet.will->topic, {client_id, username}, now)) {
    refuse(channel,
           {ReasonCode::topic_name_invalid, "will topic is longer than 65535 bytes with zone.*.mountpoint",
            CloseReason::limit},
           packet.version, now);
    return false;
  }
  const std::string_view topic = end_of(packet.will->topic);
  // keep_will() omits it: mosquitto's bridges could not connect otherwise.
  if (topic::is_system(topic) || !channel.zone->acl_deny_will_disconnect) return true;
  const AclFlags flags{packet.will->qos, packet.will->retain};
  if (world_.access.may_leave_will(channel, client_id, username, topic, flags)) return true;
  log_denied_will(world_, channel, {RefusalKind::publish, client_id, username, channel.peer->name, topic},
                  flags);
  refuse(channel,
         {ReasonCode::not_authorized, "not authorized to publish to the will topic",
          CloseReason::not_authorized},
         packet.version, now);
  return false;
}

std::string_view Connecting::end_of(std::string_view topic) const {
  return world_.config.delayed ? topic::final_topic(topic) : topic;
}

WorkerIndex Connecting::home_of(std::string_view client_id) const {
  return home_worker(client_id, world_.config.worker_count);
}

std::string Connecting::assign_client_id() {
  std::string id;
  do {
    const std::uint64_t high = world_.node.entropy.next();
    id = fmt::format("meshmq-{:016x}{:016x}", high, world_.node.entropy.next());
  } while (home_of(id) != world_.self || world_.sessions.find(id) != nullptr);
  return id;
}

void Connecting::wait_for(Channel& channel, SessionToken token) {
  waiting_[token] = {channel.conn, channel.generation};
  channel.state = ChannelState::waiting;
  world_.sender.pause(channel, PauseReason::connect);
}

bool Connecting::awaits_staging(Channel& channel, std::string_view client_id) {
  const auto it = world_.staging.find(client_id);
  if (it == world_.staging.end()) return false;
  const SessionToken token(++last_token_.value);
  wait_for(channel, token);
  it->second.emplace_back(std::bind_front(&Connecting::claim_done, this, token, false, channel.left_behind));
  return true;
}

Channel* Connecting::take_waiting(SessionToken token) {
  const auto it = waiting_.find(token);
  if (it == waiting_.end()) return nullptr;
  Channel* channel = world_.channels.find(it->second.conn, it->second.generation);
  waiting_.erase(it);
  return channel;
}

/// `erases`: an older session is being erased from the disk, and must not reappear after a crash.
void Connecting::announce_session(Channel& channel, bool clean_start, bool erases) {
  SessionToken token = std::exchange(channel.claim, {});
  if (token.value == 0) token = SessionToken(++last_token_.value);
  const bool known = world_.node.sessions.add(token, channel.session->client_id, clean_start);
  if (known && !erases) return;
  if (erases) world_.journal.wait([this, token](Now) { session_known(token); });
  // CONNACK guarantees that the client finds its session from any node.
  waiting_[token] = {channel.conn, channel.generation, !known && erases ? 2 : 1};
  world_.output.pause_writing(channel.conn);
  // This includes a DISCONNECT that has already arrived: the connection must not end before CONNACK.
  world_.sender.pause(channel, PauseReason::known);
}

void Connecting::session_known(SessionToken token) {
  if (const auto it = waiting_.find(token); it != waiting_.end() && --it->second.answers > 0) return;
  Channel* channel = take_waiting(token);
  if (channel == nullptr || !is_open(channel->state)) return;
  // The session may have received a newer stamp in the meantime.
  if (channel->session != nullptr) world_.journal.change_head(*channel->session);
  world_.output.resume_writing(channel->conn);
  world_.sender.resume(*channel, PauseReason::known);
}

Connecting::Found Connecting::find_session(std::string_view client_id, bool clean_start, Now now) {
  Metrics& metrics = world_.metrics;
  Session* session = world_.sessions.find(client_id);
  const bool was_online = session != nullptr && session->online;
  if (was_online) {
    // [MQTT-3.1.4-3] This also ends a session that expires with its connection.
    closing_.close(*world_.channels.find(session->conn),
                   clean_start ? CloseReason::discarded : CloseReason::taken_over,
                   ReasonCode::session_taken_over, now);
    session = world_.sessions.find(client_id);
  }
  const bool expired =
      session != nullptr && session->expiry_s != expiry_never && session->expires_at() <= now.mono;
  if (session != nullptr && (clean_start || expired)) {
    // [MQTT-3.1.2-4]
    life_.end(*session, expired ? SessionEnd::terminated : SessionEnd::discarded, now);
    session = nullptr;
  }
  if (session != nullptr) {
    ++metrics.session_resumed;
    if (was_online) ++metrics.session_takeovered;
    // [MQTT-3.1.3-9] The client has reconnected within the will delay.
    life_.drop_will(*session);
    return {*session, true};
  }
  ++metrics.session_created;
  return {life_.create(client_id, SessionKind::client, now), false};
}

/// When the two sessions are merged, the older one may hold the same messages.
void Connecting::remember_messages(Session& session) {
  if (!session.arrival) {
    session.arrival = std::make_unique<Arrival>();
    session.arrival->buffering = false;
    session.arrival->relaying = false;
  }
  session.arrival->remember = true;
  remember_waiting(session);
  session.moving = Moving::arriving;
}

void Connecting::configure(Session& session, Channel& channel, const mqtt::Connect& packet, Now now) {
  const Config& config = *channel.zone;
  channel.version = packet.version;
  session.clean_start = packet.clean_start;
  session.bridge = packet.bridge;
  session.anonymous = !channel.auth || channel.auth->admission->anonymous;
  session.access.apply(rights_event(channel));
  session.access.apply(world_.config.enforces_revocation ? AccessEvent::enforcement_applied
                                                         : AccessEvent::enforcement_lifted);
  world_.sessions.set_username(session, packet.username.value_or(""));
  session.keepalive_s = keep_alive(config, packet);
  channel.keepalive_ms = std::uint32_t{session.keepalive_s} * 10 * config.keepalive_percent;
  channel.last_received = now.mono;
  session.expiry_s = session_expiry(config, packet);
  session.packet_bytes_max = channel.packet_bytes_max;
  session.inflight.set_window(
      std::min(packet.receive_maximum, std::max<std::uint16_t>(config.inflight_max, 1)));
  replace_view(session, channel, packet.topic_alias_max);
  session.set_client_attributes(attributes_of(channel));
  if (packet.will) keep_will(session, channel, *packet.will, now);
}

void Connecting::keep_will(Session& session, const Channel& channel, const mqtt::Will& will, Now now) {
  std::string rewritten;
  std::string storage;
  const std::string_view topic = topic::rewritten(world_.config.rewrite_publish, will.topic,
                                                  {session.client_id, session.username}, rewritten);
  const std::string_view end = end_of(topic);
  if (world_.access.is_reserved(end) || world_.access.is_reserved(end_of(will.topic))) {
    return world_.observation.refusals.add(
        {RefusalKind::publish, session.client_id, session.username, channel.peer->name, end},
        "its will is dropped: $CONTROL is reserved for dynamic security");
  }
  const std::string_view checked = topic::is_system(end) ? end : end_of(will.topic);
  if ((topic::is_system(checked) || !channel.zone->acl_deny_will_disconnect) &&
      !world_.access.may_leave_will(channel, session.client_id, session.username, checked,
                                    {will.qos, will.retain})) {
    const RefusalEvent event{RefusalKind::publish, session.client_id, session.username, channel.peer->name,
                             checked};
    return log_denied_will(world_, channel, event, {will.qos, will.retain});
  }
  const std::string_view mountpoint = session.mountpoint();
  const auto name = mounted_will(world_.config, mountpoint, topic, now, storage);
  if (!name) return;  // admit() refuses such a client
  auto message = mqtt::Message::make({.topic = *name,
                                      .payload = will.payload,
                                      .properties = will.properties,
                                      .publisher = session.client_id,
                                      .qos = will.qos,
                                      .retain = will.retain,
                                      .expiry_s = will.expiry_s,
                                      .created_at = now.wall});
  session.will = std::make_unique<PendingWill>(PendingWill{std::move(message), will.delay_s});
}

void Connecting::replace_view(Session& session, const Channel& channel, std::uint16_t topic_alias_max) {
  const Config& config = *channel.zone;
  std::string mountpoint = mountpoint_of(channel, session.client_id, session.username);
  // [MQTT-3.1.2-26], [MQTT-3.1.2-27]
  const std::uint16_t aliases = std::min(topic_alias_max, config.topic_alias_max_out);
  if (aliases == 0 && mountpoint.empty() && session.suspension() == nullptr) return session.extras.reset();
  TopicView& view = session.ensure_extras().view = TopicView();
  if (aliases != 0) view.aliases.emplace(aliases, world_.random.next());
  view.mountpoint = std::move(mountpoint);
}

mqtt::Connack Connecting::make_connack(const Config& config, const mqtt::Connect& packet,
                                       std::string_view assigned_client_id) {
  mqtt::Connack connack;
  if (session_expiry(config, packet) != packet.session_expiry_s)
    connack.session_expiry_s = session_expiry(config, packet);
  connack.receive_maximum = Publishing::receive_maximum(config);
  connack.qos_max = config.qos_max;
  connack.retain_available = config.retain_available;
  // Paho clients reject values above the maximum remaining length.
  connack.packet_bytes_max =
      std::min(config.packet_bytes_max, static_cast<std::uint32_t>(mqtt::remaining_length_max));
  connack.assigned_client_id = assigned_client_id;
  connack.topic_alias_max = config.topic_alias_max;
  connack.wildcard_subscription_available = config.wildcard_subscription;
  connack.subscription_identifiers_available = config.subscription_identifier;
  connack.shared_subscription_available = config.shared_subscription;
  if (keep_alive(config, packet) != packet.keep_alive_s)
    connack.server_keep_alive_s = keep_alive(config, packet);
  // [MQTT-3.1.2-28]
  if (packet.request_response_information) connack.response_information = config.response_information.str();
  return connack;
}

// ---------------------------------------------------------------- claiming the client ID

const Session* Connecting::bound_session(std::string_view client_id, Now now) const {
  const Session* session = world_.config.bind_sessions ? world_.sessions.find(client_id) : nullptr;
  return session == nullptr || session->has_expired(now.mono) ? nullptr : session;
}

bool Connecting::claim(Channel& channel, const mqtt::Connect& packet, Now now) {
  const SessionToken token(++last_token_.value);
  SessionPort& sessions = world_.node.sessions;
  // connect() has already compared the user of a session on this worker.
  channel.claimed =
      world_.config.bind_sessions && bound_session(packet.client_id, now) == nullptr
          ? sessions.claim_as(token, packet.client_id, packet.clean_start, packet.username.value_or(""))
          : sessions.claim(token, packet.client_id, packet.clean_start);
  if (channel.claimed) return true;
  channel.claim = token;
  wait_for(channel, token);
  return false;
}

void Connecting::claim_done(SessionToken token, bool superseded, bool left_behind, Now now) {
  Channel* channel = take_waiting(token);
  if (channel == nullptr || channel->state != ChannelState::waiting) return;
  if (superseded) {
    channel->claim = {};
    return closing_.close(*channel, CloseReason::taken_over, mqtt::ReasonCode::session_taken_over, now);
  }
  channel->claimed = true;
  channel->left_behind = left_behind;
  handle_again(*channel, now);
}

void Connecting::claim_failed(SessionToken token, Now now, ClaimFailure why) {
  Channel* channel = take_waiting(token);
  if (channel == nullptr || channel->state != ChannelState::waiting) return;
  channel->claim = {};
  channel->claim_failure = why;
  handle_again(*channel, now);
}

Connecting::Refusal Connecting::refusal_for(ClaimFailure failure) {
  if (failure == ClaimFailure::other_user) {
    return {mqtt::ReasonCode::not_authorized, "the session belongs to another user (auth.bind_sessions)",
            CloseReason::not_authorized};
  }
  if (failure == ClaimFailure::unknown_user) {
    return {mqtt::ReasonCode::server_unavailable,
            "the session's node is unavailable, so its user is unknown (auth.bind_sessions): try again",
            CloseReason::limit};
  }
  return {mqtt::ReasonCode::server_busy,
          "the session is being transferred or its node is unavailable: try again", CloseReason::limit};
}

}  // namespace meshmq::broker
