// PUBLISH and PUBREL from clients.

#include <algorithm>
#include <memory>
#include <utility>

#include "base/hash.hpp"
#include "broker/channel/passes.hpp"
#include "broker/channel/publish/command_rights.hpp"
#include "broker/channel/publish/hooking.hpp"
#include "broker/channel/publish/publishing.hpp"
#include "broker/channel/refusal_reasons.hpp"
#include "broker/contract/messages/publisher_attributes.hpp"
#include "broker/contract/ports/running_processes.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "mqtt/payload_format.hpp"
#include "mqtt/property_text.hpp"
#include "topic/delayed_topic.hpp"
#include "topic/shared_filter.hpp"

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

/// Of the records that wait in memory for their lanes to exist.
constexpr std::size_t held_bytes_max = 32 * 1024 * 1024;

mqtt::Event publish_event(const mqtt::Message& message, const mqtt::EventClient& publisher) {
  return {.client = publisher, .message = &message, .qos = message.qos()};
}

void add_result(RouteResult& sum, const RouteResult& one) {
  sum.settled = sum.settled && one.settled;
  sum.congested = sum.congested || one.congested;
  if (sum.bottleneck == 0) sum.bottleneck = one.bottleneck;
}

/// A queue without limits never counts as behind, but a slow client can fill the disk with it.
bool has_stored_backlog(const Session& session) {
  constexpr std::size_t burst_bytes = 1024 * 1024;
  if (!session.journal || !session.has_waiting()) return false;
  // A stream is trimmed instead.
  if (is_stream_lane(session.client_id)) return false;
  return !session.online || session.queue->is_behind() || session.queue->bytes() > burst_bytes;
}

void add_long_queue(LongQueues& found, const Session& session, std::size_t bytes_min) {
  if (!has_stored_backlog(session)) return;
  found.longest_bytes = std::max(found.longest_bytes, session.queue->bytes());
  if (session.queue->bytes() < bytes_min) return;
  ++found.count;
  found.name(session.queue->bytes(), session.client_id.str());
  for (const SubscriptionRef& ref : session.subscriptions)
    found.filters.emplace_back(SubscriptionTable::filter_of(*ref.list));
  if (!session.shared) return;
  for (const SharedRef& ref : *session.shared) {
    if (const auto group = topic::parse_shared(ref.group->name->text()))
      found.filters.emplace_back(group->filter);
  }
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
    stored = world_.node.retained.retain(message, token);
    if (message->payload().empty() && world_.config.stop_publish_clear)
      return {.matched = true, .settled = !stored};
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

// ---------------------------------------------------------------- QoS 2 records
// QoS 2 PUBLISH from a durable session. The packet id and message are on disk before the message is routed.
// After a crash it is routed again with the same id, by which receivers detect the duplicate.

void Publishing::begin_inbound_qos2(Channel& channel, mqtt::PacketId packet_id,
                                    InboundQos2Record qos2_record) {
  const PublishToken token = tokens_.next();
  acknowledge(channel, {packet_id, mqtt::PacketType::pubrec, mqtt::ReasonCode::success, false});
  if (world_.journal.stuck() && channel.version == mqtt::Version::v5) return overdue(token);
  tokens_.set_aside(token);
  const RowNumber row = world_.journal.write(RowKind::qos2_record, qos2_record_value(qos2_record));
  qos2_record.row = row;
  world_.journal.change_window(*channel.session, Urgency::urgent);
  channel.session->journal->qos2_records.push_back(row);
  unrouted_[row] = {std::move(qos2_record), token, channel.conn, packet_id};
  world_.journal.wait([this, row](Now now) { qos2_record_written(row, now); });
}

void Publishing::cancel_inbound_qos2(Session& session) {
  for (const RowNumber row : std::exchange(session.journal->qos2_records, {})) {
    const auto cancelled = unrouted_.extract(row);
    session.awaiting_rel.erase(cancelled.mapped().packet_id);
    (void)tokens_.take(cancelled.mapped().token);
    world_.journal.cancel_qos2_record(session, row);
  }
}

void Publishing::qos2_record_written(RowNumber row, Now now) {
  const auto found = unrouted_.extract(row);
  if (!found) return;
  const UnroutedQos2& written = found.mapped();
  Channel& channel = *world_.channels.find(written.conn);
  std::erase(channel.session->journal->qos2_records, row);
  const RouteResult result = route_inbound_qos2(written.qos2_record, written.token, false, now);
  if (!result.matched)
    channel.acks.find(tokens_.find(written.token)->number)->reason =
        mqtt::ReasonCode::no_matching_subscribers;
  pause_if_congested(channel, result);
  if (result.settled) settled(written.token);
  resume_reading(channel);
}

void Publishing::inherit_inbound_qos2(const InboundQos2Record& qos2_record) {
  RowNumber& row = inherited_[qos2_record.message->id()];
  if (row == 0) row = world_.journal.write(RowKind::qos2_record, qos2_record_value(qos2_record));
}

void Publishing::resume_inbound_qos2(InboundQos2Record qos2_record, Now now) {
  if (qos2_record.row == 0) {
    inherit_inbound_qos2(qos2_record);
    qos2_record.row = inherited_.extract(qos2_record.message->id()).mapped();
  }
  const PublishToken token = tokens_.next();
  tokens_.add({});
  if (route_inbound_qos2(qos2_record, token, true, now).settled) settled(token);
}

RouteResult Publishing::route_inbound_qos2(const InboundQos2Record& qos2_record, PublishToken token,
                                           bool resumed, Now now) {
  unsettled_[token] = qos2_record;
  mqtt::MessageParts parts = older_nodes_.for_late_routing(*qos2_record.message, now);
  // It is stored now, after the retained messages that have overtaken it.
  if (parts.retain) parts.created_at = now.wall;
  parts.sequenced = !resumed;
  const mqtt::MessagePtr message = mqtt::Message::make(parts);
  return enter(message, qos2_record.due, token, {world_.sessions.find(message->publisher())}, now);
}

void Publishing::end_inbound_qos2(PublishToken token, Session* publisher) {
  const auto ended = unsettled_.extract(token);
  if (!ended) return;
  world_.journal.erase(RowKind::qos2_record, ended.mapped().row);
  // A retained message that has had its PUBREC must not be routed again and overwrite a newer one.
  if (publisher != nullptr && ended.mapped().message->retain())
    world_.journal.change_window(*publisher, Urgency::awaited);
}

// ---------------------------------------------------------------- messages without a connection
// Messages that do not arrive in a PUBLISH: from the API and Erlang calls, wills, and delayed messages.

/// In a cluster, a will's id names the process that had its connection: see RunningProcesses.
void Publishing::identify(mqtt::MessageParts& parts, Origin origin) {
  const std::uint64_t id = world_.next_message_id();
  if (parts.will == mqtt::WillKind::presumed && (origin == Origin::will || origin == Origin::delayed)) {
    parts.id = (parts.id & process_tag_mask) | (id & ~process_tag_mask);
    return;
  }
  const std::uint64_t process = world_.delivery.running().self;
  parts.will = origin == Origin::will ? mqtt::WillKind::observed : mqtt::WillKind::none;
  parts.sequenced = origin != Origin::will || process == 0;
  parts.id =
      parts.sequenced ? id : process | (++wills_published_ * world_.config.worker_count + world_.self.value);
}

void Publishing::submit(mqtt::MessageParts parts, Origin origin, Completion done, Now now) {
  if (hooking_ == nullptr || !hooking_->holds(parts, origin, done, now))
    submit_now(parts, origin, std::move(done), {}, nullptr, now);
}

void Publishing::submit_now(mqtt::MessageParts parts, Origin origin, Completion done, KeptId kept,
                            const FormerClient* former, Now now) {
  const bool deferred = origin == Origin::will || origin == Origin::delayed;
  const topic::Attributes attributes = deferred ? take_publisher_attributes(parts) : topic::Attributes();
  PublishTarget target{parts.topic};
  if (!checks_.take_delay(target, now)) {
    world_.log.info("message of client '{}' dropped: '{}' is not a valid delayed topic, or is reserved",
                    parts.publisher, parts.topic);
    if (!has_caller(origin)) discard(Discard::invalid_topic);
    return done(PublishRefusal::invalid_delay);
  }
  const bool acknowledged = parts.qos != mqtt::QoS::at_most_once;
  // A will cannot be sent again, and there is only one for each connection.
  if (acknowledged && origin != Origin::will) {
    const PublishRefusal why = storage_refusal(target, parts, nullptr, origin == Origin::delayed);
    if (why != PublishRefusal::none) {
      count_store_refusal(why);
      return done(why);
    }
  }
  parts.topic = target.topic;
  // Also a delayed message that a crash publishes again gets a new id. Under its old one a node would take it
  // for a duplicate, although a session that has moved there since may lack it.
  identify(parts, origin);
  if (kept.id != 0) {
    parts.id = kept.id;
    parts.sequenced = kept.sequenced;
  }
  const mqtt::MessagePtr message = mqtt::Message::make(parts);
  if (origin == Origin::delayed && world_.delivery.running().refute(*message)) {
    discard(Discard::refuted_will);
    return done(PublishRefusal::none);
  }
  const PublishToken token = acknowledged ? tokens_.next() : PublishToken();
  const Session* publisher = origin == Origin::will ? world_.sessions.find(parts.publisher) : nullptr;
  if (enter(message, target.due, token, {.publisher = publisher, .attributes = &attributes, .former = former},
            now)
          .settled)
    return done(PublishRefusal::none);
  if (origin == Origin::api) world_.log.mark(marks::api_awaits_commit);
  if (origin == Origin::delayed) world_.log.mark(marks::delayed_awaits_commit);
  tokens_.add({});
  submitted_.emplace(token, Submitted{origin, std::move(done)});
  if (origin == Origin::will) record_until_settled({0, message, target.due}, token);
}

/// The will leaves its session's row in the same batch, so after a crash it is routed again from this record.
void Publishing::record_until_settled(InboundQos2Record record, PublishToken token) {
  if (!world_.journal.begun() ||
      !world_.config.in_any_zone([](const Config& zone) { return zone.durable_sessions; }))
    return;
  record.row = world_.journal.write(RowKind::qos2_record, qos2_record_value(record));
  unsettled_[token] = std::move(record);
}

bool Publishing::is_beyond_refusal(PublishToken token) const {
  const auto found = submitted_.find(token);
  return unsettled_.contains(token) || (found != submitted_.end() && found->second.origin == Origin::delayed);
}

void Publishing::complete(PublishToken token, PublishRefusal why) {
  const auto found = submitted_.extract(token);
  if (!found) return;
  // These two mean that the message was routed but not retained. Sending it again would only duplicate it.
  const bool routed = why == PublishRefusal::disk || why == PublishRefusal::memory;
  found.mapped().done(routed && !has_caller(found.mapped().origin) ? PublishRefusal::none : why);
}

// ---------------------------------------------------------------- outputs of rules
// The outputs of rules. They share the token of the message that caused them, so its acknowledgement waits
// until they are committed too.

mqtt::EventClient Publishing::Entry::client(const mqtt::Message& message) const {
  mqtt::EventClient result = publisher != nullptr ? event_client(*publisher) : mqtt::EventClient();
  result.client_id = message.publisher();
  if (attributes != nullptr) result.attributes = *attributes;
  if (former != nullptr) {
    result.username = former->username;
    result.peername = former->peername;
  }
  return result;
}

void Publishing::apply_rules(const mqtt::Message& message, const Entry& entry, PublishToken token,
                             RouteResult& result, Now now) {
  Events& events = world_.observation.events;
  // The publisher's own earlier events come first in its lanes.
  if (events.has_outputs()) emit_events(now);
  RulePort& rules = events.rules();
  rules.inflated_bytes = 0;
  if (rules.evaluate(publish_event(message, entry.client(message)), outputs_)) result.matched = true;
  if (rules.inflated_bytes != 0 && entry.publisher != nullptr) [[unlikely]]
    pacing_.charge_inflated(*entry.publisher, message.payload().size(), rules.inflated_bytes, now);
  if (outputs_.empty()) return;
  add_result(result, emit(outputs_, token, now, message.will() != mqtt::WillKind::none));
  outputs_.clear();
}

void Publishing::emit_events(Now now) {
  (void)emit(world_.observation.events.take_outputs(), {}, now);
}

void Publishing::submit(const RuleOutputs& outputs, bool acknowledged, Completion done, Now now) {
  if (const PublishRefusal why = acknowledged ? storage_refusal(outputs) : PublishRefusal::none;
      why != PublishRefusal::none)
    return done(why);
  const PublishToken token = acknowledged ? tokens_.next() : PublishToken();
  if (emit(outputs, token, now).settled) return done(PublishRefusal::none);
  tokens_.add({});
  submitted_.emplace(token, Submitted{Origin::rule, std::move(done)});
}

RouteResult Publishing::emit(const RuleOutputs& outputs, PublishToken token, Now now, bool of_will) {
  RouteResult sum;
  for (const mqtt::MessagePtr& output : outputs) {
    const PublishToken own = output->qos() == mqtt::QoS::at_most_once ? PublishToken() : token;
    if (is_lane(output->topic())) {
      add_result(sum, enqueue_record(output, own, now));
    } else {
      const auto held = hooking_ != nullptr ? hooking_->hold_output(output, own, of_will, now) : std::nullopt;
      add_result(sum, held ? *held : republish(output, own, !of_will, now));
    }
  }
  return sum;
}

RouteResult Publishing::republish(const mqtt::MessagePtr& message, PublishToken token, bool admitted,
                                  Now now) {
  PublishTarget target{message->topic()};
  if (!checks_.take_delay(target, now)) {
    world_.log.warning("message of '{}' dropped: '{}' is not a valid delayed topic, or is reserved",
                       message->publisher(), message->topic());
    count_discard(world_.metrics, Discard::invalid_topic);
    return {};
  }
  if (!target.due) return enter(message, {}, token, {.seen_by_rules = true}, now);
  mqtt::MessageParts parts = message->parts();
  parts.topic = target.topic;
  return enter(mqtt::Message::make(parts), target.due, token,
               {.admitted = admitted && token != PublishToken()}, now);
}

// ---------------------------------------------------------------- records

RouteResult Publishing::enqueue_record(const mqtt::MessagePtr& record, PublishToken token, Now now) {
  const std::string_view lane = record->topic();
  if (token == PublishToken() && lane_refusal(lane) != PublishRefusal::none) {
    world_.observation.events.rules().dropped(*record);
    return {};
  }
  if (!held_.contains(lane) && world_.node.router.has_route(lane))
    return distribute(record, token, false, now);
  // The sink is new, or its lane is being created again.
  held_[std::string(lane)].push_back({record, token});
  held_bytes_ += record->footprint();
  if (token != PublishToken()) world_.node.router.hold(token);
  return {.settled = token == PublishToken()};
}

void Publishing::release_held(Now now) {
  for (auto it = held_.begin(); it != held_.end();) {
    if (!world_.node.router.has_route(it->first)) {
      ++it;
      continue;
    }
    const std::vector<HeldRecord> records = std::move(it->second);
    it = held_.erase(it);
    for (const auto& [record, token] : records) {
      held_bytes_ -= record->footprint();
      (void)distribute(mqtt::Message::make(older_nodes_.for_late_routing(*record, now)), token, false, now);
      if (token != PublishToken()) world_.node.router.release(token);
    }
  }
}

// ---------------------------------------------------------------- refusals

PublishRefusal Publishing::lane_refusal(std::string_view lane) const {
  const bool is_full = full_queues_ && full_queues_->find(lane) != nullptr;
  if (is_full || (held_bytes_ >= held_bytes_max && held_.contains(lane))) return PublishRefusal::sink_backlog;
  return storage_refusal(PublishTarget{lane});
}

PublishRefusal Publishing::storage_refusal(const RuleOutputs& outputs, bool was_delayed) const {
  bool has_place = was_delayed && delayed_refusal_ == PublishRefusal::delayed_full;
  for (const mqtt::MessagePtr& output : outputs) {
    if (output->qos() == mqtt::QoS::at_most_once) continue;
    const std::string_view topic = output->topic();
    if (delayed_refusal_ != PublishRefusal::none && world_.config.delayed && topic::is_delayed(topic) &&
        !std::exchange(has_place, false))
      return delayed_refusal_;
    const PublishRefusal why = is_lane(topic) ? lane_refusal(topic) : storage_refusal(PublishTarget{topic});
    if (why != PublishRefusal::none) return why;
  }
  return PublishRefusal::none;
}

/// The rules are evaluated in advance, so that only those publishers are refused who feed a full sink.
PublishRefusal Publishing::storage_refusal(const PublishTarget& target, mqtt::MessageParts parts,
                                           const Session* publisher, bool was_delayed) const {
  const PublishRefusal why = storage_refusal(target);
  const Events& events = world_.observation.events;
  if (why != PublishRefusal::none || target.due || !events.wants(mqtt::EventKind::message_publish))
    return why;
  if (!may_refuse() || !events.rules().matches(target.topic)) return why;
  parts.topic = target.topic;
  RuleOutputs outputs;
  const mqtt::MessagePtr message = mqtt::Message::make(parts);
  events.rules().predict(publish_event(*message, Entry{publisher}.client(*message)), outputs);
  return storage_refusal(outputs, was_delayed);
}

// ---------------------------------------------------------------- full queues
// Messages for which there is no more room on disk. They are refused on entry, because nothing that was
// acknowledged may be dropped.

void Publishing::long_queues(std::size_t bytes_min, Now now, std::function<void(LongQueues)> done) {
  const auto found = std::make_shared<LongQueues>();
  const auto add = [found, bytes_min](const Session& session) { add_long_queue(*found, session, bytes_min); };
  const auto finish = [found, done = std::move(done)](Now) { done(std::move(*found)); };
  world_.jobs.run("finding long queues", session_pass(world_.sessions, add, finish), now);
}

void Publishing::set_full_queues(const std::vector<std::string>& filters, bool here) {
  world_.delivery.set_store_full(here);
  full_queues_ =
      filters.empty() ? nullptr : std::make_unique<topic::TopicTable<PublishRefusal>>(world_.random.next());
  for (const std::string_view filter : filters) {
    const bool is_declared = filter.starts_with(full_queue_prefix);
    full_queues_->insert(filter.substr(is_declared ? full_queue_prefix.size() : 0)).first =
        is_declared ? PublishRefusal::queue_full : PublishRefusal::session_store_max;
  }
}

PublishRefusal Publishing::storage_refusal(const PublishTarget& target) const {
  PublishRefusal full = PublishRefusal::none;
  if (full_queues_) full_queues_->match(target.topic, [&](PublishRefusal why) { full = why; });
  if (full != PublishRefusal::none) return full;
  const bool hints_full =
      hints_near_limit_ && !target.due && world_.node.router.lacks_room_for_hints(target.topic);
  return hints_full ? PublishRefusal::hints_full : PublishRefusal::none;
}

void Publishing::count_store_refusal(PublishRefusal why) {
  if (why != PublishRefusal::hook_failed && why != delayed_refusal_) ++world_.metrics.session_store_refused;
}

Verdict Publishing::refuse_for_store(Channel& channel, const mqtt::Publish& packet, PublishRefusal why) {
  count_store_refusal(why);
  if (channel.version != mqtt::Version::v5)
    return Fatal{mqtt::ReasonCode::quota_exceeded, to_string(why), CloseReason::limit};
  const auto type =
      packet.qos == mqtt::QoS::at_least_once ? mqtt::PacketType::puback : mqtt::PacketType::pubrec;
  const PublishToken token = tokens_.next();
  acknowledge(channel, {packet.packet_id, type, mqtt::ReasonCode::success, false});
  (void)refused(token, why);
  return std::nullopt;
}

}  // namespace meshmq::broker
