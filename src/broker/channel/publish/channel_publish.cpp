// PUBLISH and PUBREL from clients.

#include <algorithm>
#include <memory>

#include "base/hash.hpp"
#include "broker/channel/publish/command_rights.hpp"
#include "broker/channel/publish/hooking.hpp"
#include "broker/channel/publish/publishing.hpp"
#include "broker/channel/refusal_reasons.hpp"
#include "broker/contract/messages/publisher_attributes.hpp"
#include "mqtt/payload_format.hpp"
#include "mqtt/property_text.hpp"

namespace meshmq::broker {

using mqtt::PacketType;
using mqtt::QoS;
using mqtt::ReasonCode;

namespace {

PacketType ack_type(QoS qos) {
  return qos == QoS::at_least_once ? PacketType::puback : PacketType::pubrec;
}

/// Records a QoS 1 message. The first one is not occasional, because a device may be waiting to go back to
/// sleep. A pause that wraps the clock around only forgoes one delay.
bool note_occasional(Channel& channel, Duration silence, TimePoint now) {
  const auto ms = static_cast<std::uint16_t>(now.time_since_epoch().count());
  const std::uint16_t last = std::exchange(channel.published_ms, ms);
  return Duration(static_cast<std::uint16_t>(ms - last)) >= silence && last != 0 && silence != Duration(0);
}

/// Excludes the topic: a retransmission may spell it out where the original used an alias.
std::uint32_t fingerprint_of(const mqtt::Publish& packet) {
  return static_cast<std::uint32_t>(hash_bytes(packet.payload)) | 1U;
}

/// A session that was unreachable may hold an id that its client has since released elsewhere, and may not
/// know that it was unreachable. DUP alone decides only if it does know, because some clients retransmit
/// without it.
bool is_other_message(const Session& session, const mqtt::Publish& packet) {
  const std::uint32_t known = session.awaiting_rel.fingerprint(packet.packet_id);
  if (known == 0) return false;
  const Arrival* arrival = session.arrival.get();
  const bool had_duplicate = arrival != nullptr && (arrival->former_owners.is_promoted() ||
                                                    arrival->received.has_merged_subscriptions());
  return known != fingerprint_of(packet) || (!packet.dup && had_duplicate);
}

}  // namespace

Verdict Publishing::handle(Channel& channel, const mqtt::Publish& packet, Now now) {
  count_received(*channel.session, packet.qos);
  std::string_view topic = packet.topic;
  if (packet.topic_alias != 0) {
    if (Verdict fatal = resolve_alias(channel, packet, topic)) return fatal;
  }
  Session& session = *channel.session;
  const bool acknowledged = packet.qos != QoS::at_most_once;
  if (acknowledged) {
    if (packet.qos == QoS::exactly_once && answer_known(channel, packet)) return std::nullopt;
    if (Verdict fatal = check_quota(channel)) return fatal;
  }
  if (channel.zone->check_property_text && !mqtt::has_printable_text(packet.properties))
    return Fatal{ReasonCode::malformed_packet,
                 "unprintable character in a property (mqtt.check_property_text)"};
  if (channel.zone->check_payload_format && !mqtt::keeps_payload_format(packet.properties, packet.payload)) {
    if (!acknowledged)
      return Fatal{ReasonCode::payload_format_invalid, "payload is declared as UTF-8 but is not"};
    log_refusal(channel, topic, "payload is declared as UTF-8 but is not (mqtt.check_payload_format)");
    refuse(channel, packet, ReasonCode::payload_format_invalid);
    return std::nullopt;
  }
  const PublishTarget target =
      checks_.locate({*channel.zone, {session.client_id, session.username}, &channel},
                     {topic, packet.qos, packet.retain}, now);
  if (is_error(target.refusal)) return refuse(channel, packet, topic, target, now.mono);
  if (hooking_ != nullptr && hooking_->holds(channel, packet, target, now)) [[unlikely]]
    return std::nullopt;
  return accept(channel, packet, target, nullptr, now);
}

/// Inlined, so that `hooked` costs nothing where it is null.
[[gnu::always_inline]] inline Verdict Publishing::accept(Channel& channel, const mqtt::Publish& packet,
                                                         const PublishTarget& target, const Hooked* hooked,
                                                         Now now) {
  Session& session = *channel.session;
  const std::string_view payload = hooked != nullptr ? hooked->message.payload() : packet.payload;
  const QoS qos = hooked != nullptr ? hooked->message.qos() : packet.qos;
  const bool acknowledged = packet.qos != QoS::at_most_once;
  const bool awaited = acknowledged && qos != QoS::at_most_once;
  if (awaited && may_refuse()) [[unlikely]] {
    const PublishRefusal why = storage_refusal(target,
                                               {.payload = payload,
                                                .properties = packet.properties,
                                                .publisher = session.client_id,
                                                .qos = qos,
                                                .retain = packet.retain,
                                                .created_at = now.wall},
                                               &session);
    if (why != PublishRefusal::none) return refuse_for_store(channel, packet, why);
  }
  const bool qos2_record = packet.qos == QoS::exactly_once && awaited && session.journal;
  if (packet.qos == QoS::exactly_once)
    session.awaiting_rel.insert(packet.packet_id, now.mono, qos2_record ? fingerprint_of(packet) : 0);
  const bool keeps_id = hooked != nullptr && hooked->kept.id != 0 && !qos2_record;
  const std::uint64_t id = keeps_id      ? hooked->kept.id
                           : qos2_record ? world_.next_qos2_record_id()
                                         : world_.next_message_id();
  const bool occasional =
      packet.qos == QoS::at_least_once && note_occasional(channel, world_.config.occasional_after, now.mono);
  const mqtt::MessagePtr message =
      mqtt::Message::make({.topic = target.topic,
                           .payload = payload,
                           .properties = packet.properties,
                           .publisher = session.client_id,
                           .qos = qos,
                           .retain = packet.retain,
                           .expiry_s = packet.expiry_s,
                           .created_at = now.wall,
                           .id = id,
                           .sequenced = keeps_id ? hooked->kept.sequenced : !qos2_record,
                           .occasional = occasional});
  const PublishToken token = awaited ? tokens_.next() : PublishToken();
  if (world_.observation.watching()) note_received(session, *message, packet);
  if (world_.allowance.published_bytes != SIZE_MAX) [[unlikely]]
    pacing_.count(channel, message->footprint(), now);
  if (qos2_record) {
    begin_inbound_qos2(channel, packet.packet_id, {0, message, target.due});
    return std::nullopt;
  }
  const RouteResult result = enter(message, target.due, token, {&session}, now);
  pause_if_congested(channel, result);
  if (acknowledged) {
    // [MQTT5 3.4.2.1]
    const auto reason = result.matched ? ReasonCode::success : ReasonCode::no_matching_subscribers;
    acknowledge(channel, {packet.packet_id, ack_type(packet.qos), reason, result.settled});
  }
  return std::nullopt;
}

Verdict Publishing::accept_hooked(Channel& channel, const mqtt::Publish& packet, const PublishTarget& target,
                                  const Hooked& hooked, Now now) {
  return accept(channel, packet, target, &hooked, now);
}

Verdict Publishing::reject_hooked(Channel& channel, const mqtt::Publish& packet, bool failed, Now now) {
  if (!failed) log_refusal(channel, packet.topic, explanation(Discard::hook));
  if (packet.qos == QoS::at_most_once) {
    if (failed) log_refusal(channel, packet.topic, to_string(PublishRefusal::hook_failed));
    if (failed) refuse(channel, packet, ReasonCode::quota_exceeded);
    return std::nullopt;
  }
  if (failed) return refuse_for_store(channel, packet, PublishRefusal::hook_failed);
  if (packet.qos == QoS::exactly_once)
    channel.session->awaiting_rel.insert(packet.packet_id, now.mono, fingerprint_of(packet));
  acknowledge(channel, {packet.packet_id, ack_type(packet.qos), ReasonCode::no_matching_subscribers, true});
  return std::nullopt;
}

void Publishing::accept_orphan(const mqtt::Message& message, const PublishTarget& target, Now now) {
  mqtt::MessageParts parts = message.parts();
  parts.topic = target.topic;
  parts.id = world_.next_message_id();
  parts.sequenced = true;
  (void)enter(mqtt::Message::make(parts), target.due, {}, {}, now);
}

Verdict Publishing::handle_over_quota(Channel& channel, const mqtt::Publish& packet, PublishRefusal why) {
  ++channel.session->traffic.packets_received;
  count_received(*channel.session, packet.qos);
  if (std::string_view topic = packet.topic; packet.topic_alias != 0) {
    if (Verdict fatal = resolve_alias(channel, packet, topic)) return fatal;
  }
  if (packet.qos == QoS::exactly_once && answer_known(channel, packet)) return std::nullopt;
  const PublishToken token = tokens_.next();
  acknowledge(channel, {packet.packet_id, ack_type(packet.qos), ReasonCode::quota_exceeded, false});
  (void)refused(token, why);
  return std::nullopt;
}

void Publishing::pause_if_congested(Channel& channel, const RouteResult& result) {
  if (!result.congested || (channel.paused & static_cast<std::uint16_t>(PauseReason::route)) != 0) return;
  world_.sender.pause(channel, PauseReason::route);
  paused_[result.bottleneck].push_back({channel.conn, channel.generation});
}

RouteResult Publishing::delay(const mqtt::MessagePtr& message, WallMillis due, PublishToken token,
                              const Entry& entry) {
  ++world_.metrics.messages_delayed;
  world_.node.retained.delay(with_publisher_attributes(message, entry.client(*message).attributes), due,
                             token, entry.admitted);
  return {.matched = true, .settled = token == PublishToken()};
}

void Publishing::handle_pubrel(Channel& channel, const mqtt::Ack& packet) {
  const bool known = channel.session->awaiting_rel.erase(packet.packet_id);
  if (!known) ++world_.metrics.packets_pubrel_missed;
  // PUBCOMP frees the id: after a crash, a new message with that id must not be taken for a retransmission.
  if (known) world_.journal.change_window(*channel.session, Urgency::awaited);
  world_.sender.ack(channel, PacketType::pubcomp, packet.packet_id,
                    known ? ReasonCode::success : ReasonCode::packet_identifier_not_found);
}

RouteResult Publishing::publish(const mqtt::MessagePtr& message, PublishToken token, const Entry& entry,
                                Now now) {
  Metrics& metrics = world_.metrics;
  ++metrics.messages_publish;
  if (world_.observation.taps.any()) [[unlikely]]
    world_.observation.taps.add(message);
  bool stored = false;
  if (message->retain()) {
    // A message that is not routed cannot wait for the disk.
    const bool silent = message->payload().empty() && world_.config.stop_publish_clear;
    stored = world_.node.retained.retain(message, silent ? PublishToken() : token);
    if (silent) return {.matched = true};
    if (!message->payload().empty()) ++metrics.messages_retained;
  }
  RouteResult result = distribute(message, token, stored, now);
  if (world_.observation.events.wants(mqtt::EventKind::message_publish) && !entry.seen_by_rules) [[unlikely]]
    apply_rules(*message, entry, token, result, now);
  if (!result.matched) {
    count_discard(metrics, Discard::no_subscribers);
    if (world_.observation.watching()) note_dropped(*message, entry);
  }
  return result;
}

void Publishing::note_received(const Session& session, const mqtt::Message& message,
                               const mqtt::Publish& packet) {
  Observation& observation = world_.observation;
  observation.events.authorized(session, "publish", message.topic(), true);
  observation.topics.in(message.topic(), message.qos());
  observation.tracing.write(LogLevel::debug, about(session, message.topic()),
                            "PUBLISH received: qos={}, retain={}, dup={}, packet_id={}, {} bytes",
                            static_cast<int>(packet.qos), packet.retain, packet.dup, packet.packet_id,
                            packet.payload.size());
}

void Publishing::note_dropped(const mqtt::Message& message, const Entry& entry) {
  world_.observation.events.raise({.kind = mqtt::EventKind::message_dropped,
                                   .client = entry.client(message),
                                   .message = &message,
                                   .qos = message.qos(),
                                   .reason = "no_subscribers"});
  world_.observation.topics.dropped(message.topic());
  world_.observation.tracing.write(LogLevel::info, {message.publisher(), {}, message.topic()},
                                   "PUBLISH dropped: no subscribers");
}

void Publishing::publish_system(const mqtt::MessagePtr& message, Now now) {
  const mqtt::MessagePtr numbered = message->with_id(world_.next_message_id());
  world_.observation.taps.add(numbered);
  RouteResult result = distribute(numbered, {}, false, now);
  if (world_.observation.events.wants(mqtt::EventKind::message_publish))
    apply_rules(*numbered, {}, {}, result, now);
}

RouteResult Publishing::distribute(const mqtt::MessagePtr& message, PublishToken token, bool stored,
                                   Now now) {
  RouteResult result = world_.node.router.route(message, token, stored);
  if (CopyTally& copies = world_.dispatcher.tally(); copies.on) copies.add(*message, result.nodes_and_groups);
  // A client that publishes right after SUBSCRIBE, without waiting for SUBACK, receives its own message: the
  // worker has the subscription before the route table does. Retained messages follow SUBACK.
  const bool early = !result.local && world_.subscribes_pending > 0 && !message->retain();
  if (result.local || early) {
    const bool taken = world_.dispatcher.deliver(message, now) > 0;
    result.matched = result.matched || taken;
  }
  if (!result.groups.empty()) world_.shared.deliver(message, result.groups, now);
  if (token != PublishToken() && world_.node.router.awaits_journal(token)) result.settled = false;
  return result;
}

Publishing::Owed Publishing::take(PublishToken token) {
  const auto target = tokens_.take(token);
  if (!target) return {};
  Channel* channel = world_.channels.find(target->conn, target->generation);
  if (!unsettled_.empty()) end_inbound_qos2(token, channel == nullptr ? nullptr : channel->session);
  if (channel == nullptr || channel->state != ChannelState::connected) return {};
  return {channel, channel->acks.settle(target->number)};
}

void Publishing::settled(PublishToken token) {
  if (const Owed owed = take(token); owed.channel != nullptr) return flush(*owed.channel);
  complete(token, PublishRefusal::none);
}

Channel* Publishing::refused(PublishToken token, PublishRefusal why) {
  const auto [channel, ack] = take(token);
  complete(token, why);
  if (channel == nullptr || ack == nullptr) return nullptr;
  log_refusal(*channel, {}, to_string(why));
  // MQTT 3 cannot report this. Subscribers have the message, and the write is retried until there is space.
  if (why == PublishRefusal::disk && channel->version != mqtt::Version::v5) {
    flush(*channel);
    return nullptr;
  }
  ++world_.metrics.packets_publish_error;
  ++world_.metrics.packets_publish_dropped;
  if (why == PublishRefusal::memory) ++world_.metrics.memory_refused;
  if (why == PublishRefusal::session_store) ++world_.metrics.session_store_refused;
  ack->reason = ReasonCode::quota_exceeded;
  ack->refusal = why;
  // [MQTT5 4.13.2] A refusal ends the exchange.
  if (ack->type == PacketType::pubrec) {
    channel->session->awaiting_rel.erase(ack->packet_id);
    world_.journal.change_window(*channel->session, Urgency::urgent);
  }
  if (channel->version != mqtt::Version::v5) return channel;
  flush(*channel);
  return nullptr;
}

void Publishing::overdue(PublishToken token, PublishRefusal why) {
  const AckTokens::Target* target = tokens_.find(token);
  if (target == nullptr) return;
  const Channel* channel = world_.channels.find(target->conn, target->generation);
  const auto submitted = submitted_.find(token);
  const bool can_hear = submitted != submitted_.end() ? has_caller(submitted->second.origin)
                                                      : channel != nullptr && channel->session != nullptr &&
                                                            channel->version == mqtt::Version::v5;
  // An inbound QoS 2 record that has been routed cannot be refused: a client that misses the refusal would
  // cause it to be routed again.
  if (!can_hear || unsettled_.contains(token)) return tokens_.set_aside(token);
  (void)refused(token, why);
}

void Publishing::resume_publishers(std::uint32_t bottleneck) {
  for (const PausedPublisher& paused : std::exchange(paused_[bottleneck], {})) {
    Channel* channel = world_.channels.find(paused.conn, paused.generation);
    if (channel != nullptr) world_.sender.resume(*channel, PauseReason::route);
  }
}

std::uint16_t Publishing::receive_maximum(const Config& config) {
  constexpr std::size_t all_ids = 65535;
  const std::size_t limit = config.awaiting_rel_max;
  return static_cast<std::uint16_t>(limit == 0 ? all_ids : std::min(limit, all_ids));
}

Verdict Publishing::resolve_alias(Channel& channel, const mqtt::Publish& packet, std::string_view& topic) {
  // [MQTT-3.3.2-9]
  if (packet.topic_alias > channel.zone->topic_alias_max) {
    return Fatal{ReasonCode::topic_alias_invalid, "topic alias above mqtt.max_topic_alias"};
  }
  if (!channel.aliases) channel.aliases = std::make_unique<TopicAliases>();
  if (!topic.empty()) {
    if (channel.aliases->set(packet.topic_alias, topic, channel.zone->packet_bytes_max)) return std::nullopt;
    return Fatal{ReasonCode::quota_exceeded, "the topics of its aliases exceed mqtt.max_packet_size in total",
                 CloseReason::limit};
  }
  topic = channel.aliases->find(packet.topic_alias);
  if (topic.empty()) return Fatal{ReasonCode::protocol_error, "unknown topic alias"};
  return std::nullopt;
}

Verdict Publishing::check_quota(const Channel& channel) {
  // An MQTT 3 client is not told a Receive Maximum; its packet ids bound it. Unacknowledged QoS 1 messages
  // are not a violation: the client is paused instead, see acknowledge().
  const bool exceeded = channel.version == mqtt::Version::v5 &&
                        channel.session->awaiting_rel.size() >= receive_maximum(*channel.zone);
  if (!exceeded) return std::nullopt;
  return Fatal{ReasonCode::receive_maximum_exceeded,
               "more than zone.*.max_awaiting_rel messages are awaiting PUBREL", CloseReason::limit};
}

bool Publishing::answer_known(Channel& channel, const mqtt::Publish& packet) {
  if (!channel.session->awaiting_rel.contains(packet.packet_id)) return false;
  // [MQTT-4.3.3-2] A retransmission is acknowledged like the original. Without DUP it is a different message
  // with an id that is still in use, which only MQTT 5 can report.
  const bool misused = channel.version == mqtt::Version::v5 && !packet.dup;
  if ((!misused || channel.session->arrival) && is_other_message(*channel.session, packet))
    return !channel.session->awaiting_rel.erase(packet.packet_id);
  if (misused) {
    ++world_.metrics.packets_publish_error;
    ++world_.metrics.packets_publish_inuse;
  }
  acknowledge(channel, {packet.packet_id, PacketType::pubrec,
                        misused ? ReasonCode::packet_identifier_in_use : ReasonCode::success, true});
  return true;
}

Verdict Publishing::refuse(Channel& channel, const mqtt::Publish& packet, std::string_view topic,
                           const PublishTarget& target, TimePoint now) {
  if (target.fatal != nullptr) return *target.fatal;
  if (target.refusal == reserved_topic) return take_commands(channel, packet, topic, now);
  if (target.refusal == ReasonCode::not_authorized) {
    log_acl_denial(world_, channel, AclAction::publish, target.topic, {packet.qos, packet.retain});
    return forbid(channel, packet, topic);
  }
  log_refusal(channel, topic, to_string(PublishRefusal::invalid_delay));
  refuse(channel, packet, target.refusal);
  return std::nullopt;
}

/// Commands contain passwords, so they never become messages.
Verdict Publishing::take_commands(Channel& channel, const mqtt::Publish& packet, std::string_view topic,
                                  TimePoint now) {
  if (const std::string_view objection = objection_to_commands(channel, topic); !objection.empty()) {
    log_refusal(channel, topic, objection);
    return forbid(channel, packet, topic);
  }
  if (!world_.access.may_publish(channel, topic, {packet.qos, packet.retain})) {
    log_acl_denial(world_, channel, AclAction::publish, topic, {packet.qos, packet.retain});
    return forbid(channel, packet, topic);
  }
  Session& session = *channel.session;
  PublishToken token;
  if (packet.qos != QoS::at_most_once) {
    if (packet.qos == QoS::exactly_once) session.awaiting_rel.insert(packet.packet_id, now, 0);
    token = tokens_.next();
    acknowledge(channel, {packet.packet_id, ack_type(packet.qos), ReasonCode::success, false});
    tokens_.set_aside(token);
  }
  world_.node.admissions.run_commands(token, {session.client_id.str(), session.username.str(),
                                              session.peername.str(), std::string(packet.payload)});
  return std::nullopt;
}

Verdict Publishing::forbid(Channel& channel, const mqtt::Publish& packet, std::string_view topic) {
  ++world_.metrics.packets_publish_auth_error;
  const Session& session = *channel.session;
  world_.observation.events.authorized(session, "publish", topic, false);
  if (!channel.zone->acl_deny_disconnect) {
    refuse(channel, packet, ReasonCode::not_authorized);
    return std::nullopt;
  }
  ++world_.metrics.packets_publish_error;
  ++world_.metrics.packets_publish_dropped;
  return Fatal{ReasonCode::not_authorized, "publish denied by the ACL (acl_deny_action = disconnect)",
               CloseReason::not_authorized};
}

void Publishing::refuse(Channel& channel, const mqtt::Publish& packet, ReasonCode reason) {
  world_.observation.tracing.write(LogLevel::info, about(*channel.session, packet.topic),
                                   "PUBLISH refused: {}", mqtt::to_string(reason));
  ++world_.metrics.packets_publish_error;
  ++world_.metrics.packets_publish_dropped;
  if (packet.qos == QoS::at_most_once) return;
  acknowledge(channel, {packet.packet_id, ack_type(packet.qos), reason, true});
}

void Publishing::log_refusal(const Channel& channel, std::string_view topic, std::string_view reason) {
  world_.observation.refusals.add(refusal_of(RefusalKind::publish, *channel.session, topic), reason);
}

void Publishing::acknowledge(Channel& channel, PendingAck ack) {
  if (ack.settled && channel.acks.empty()) {
    world_.sender.ack(channel, ack.type, ack.packet_id, ack.reason);
    return;
  }
  const std::uint32_t number = channel.acks.push(ack);
  if (!ack.settled) tokens_.add({channel.conn, channel.generation, number});
  if (channel.acks.size() >= receive_maximum(*channel.zone)) world_.sender.pause(channel, PauseReason::acks);
}

void Publishing::flush(Channel& channel) {
  while (const auto ack = channel.acks.pop_settled()) {
    world_.sender.ack(channel, ack->type, ack->packet_id, ack->reason, to_string(ack->refusal));
  }
  resume_reading(channel);
}

void Publishing::resume_reading(Channel& channel) {
  if (channel.acks.size() < receive_maximum(*channel.zone)) world_.sender.resume(channel, PauseReason::acks);
}

void Publishing::count_received(Session& session, QoS qos) {
  ++session.traffic.publishes_received;
  Metrics& metrics = world_.metrics;
  ++metrics.packets_publish_received;
  ++metrics.messages_received;
  if (qos == QoS::at_most_once) ++metrics.messages_qos0_received;
  if (qos == QoS::at_least_once) ++metrics.messages_qos1_received;
  if (qos == QoS::exactly_once) ++metrics.messages_qos2_received;
}

}  // namespace meshmq::broker
