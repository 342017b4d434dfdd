#include "broker/channel/publish/hooking.hpp"

#include <algorithm>
#include <utility>

#include "broker/contract/messages/publisher_attributes.hpp"
#include "broker/contract/messages/topic_check.hpp"
#include "topic/delayed_topic.hpp"

namespace meshmq::broker {

namespace {

/// From so many held messages of rules on, the clients that cause more are paused.
constexpr std::size_t hooked_outputs_max = 256;
/// Not the number of any route's bottleneck.
constexpr std::uint32_t hook_bottleneck = UINT32_MAX;
constexpr std::size_t hooked_bytes_max = 64 << 20;

/// The original, its copy for the hook, the request, and the bookkeeping of the call.
std::size_t hooked_bytes(const mqtt::Message& message) {
  return 3 * message.footprint() + 512;
}

void drop_unless(bool valid, HookAnswer& answer, std::string_view why) {
  if (valid || answer.action != HookAnswer::Action::publish) return;
  answer.action = HookAnswer::Action::drop;
  answer.why = why;
}

void check_new_topic(const Config& config, std::string_view before, std::string_view after,
                     HookAnswer& answer) {
  const std::string_view fault = before == after ? "" : topic_fault(config, after);
  drop_unless(fault.empty(), answer, fault);
}

}  // namespace

void Hooking::set(HookPort& port, mqtt::EventMask wanted, bool outputs) {
  constexpr mqtt::EventMask publish = mqtt::mask_of(mqtt::EventKind::message_publish);
  world_.hooks = &port;
  intercepts_outputs_ = outputs;
  world_.observation.set_listener(this, wanted & ~publish);
  publishing_.set_hooking((wanted & publish) != 0 ? this : nullptr);
}

void Hooking::notify(const mqtt::Event& event) {
  using mqtt::EventKind;
  // A refused CONNECT may have the client ID of another connection.
  const bool of_connect = event.kind == EventKind::client_connect || event.kind == EventKind::client_connack;
  const Session* session = of_connect ? nullptr : world_.sessions.find(event.client.client_id);
  const bool has_channel =
      session != nullptr && (session->online || event.kind == EventKind::client_disconnected);
  const Channel* channel = has_channel ? world_.channels.find(session->conn) : nullptr;
  if (channel == nullptr) return world_.hooks->notify(event);
  mqtt::Event full = event;
  full.client.listener_port = channel->listener_port;
  if (channel->peer) {
    full.client.cn = channel->peer->cn;
    full.client.dn = channel->peer->dn;
  }
  const CachedAuthorization* authorization = authorization_of(*channel);
  full.superuser = authorization != nullptr && authorization->rights.superuser;
  world_.hooks->notify(full);
}

// ---------------------------------------------------------------- holding

bool Hooking::holds(Channel& channel, const mqtt::Publish& packet, const PublishTarget& target, Now now) {
  if (!world_.hooks->intercepts(target.topic)) return false;
  const mqtt::MessagePtr message = mqtt::Message::make({.topic = target.topic,
                                                        .payload = packet.payload,
                                                        .properties = packet.properties,
                                                        .publisher = channel.session->client_id,
                                                        .qos = packet.qos,
                                                        .retain = packet.retain,
                                                        .expiry_s = packet.expiry_s,
                                                        .created_at = now.wall,
                                                        .id = ++last_id_});
  packets_[last_id_] = {channel.conn, channel.generation, packet.packet_id, packet.dup, message, target.due};
  world_.sender.pause(channel, PauseReason::hook);
  world_.hooks->ask(last_id_, event_client(*channel.session), message, false);
  return true;
}

bool Hooking::holds(const mqtt::MessageParts& parts, Origin origin, const Publishing::Completion& done,
                    Now now) {
  PublishTarget target{parts.topic};
  // A delayed message was intercepted when it was published.
  if (origin == Origin::delayed || !PublishChecks(world_).take_delay(target, now) ||
      !world_.hooks->intercepts(target.topic))
    return false;
  if (origin != Origin::will && parts.qos == mqtt::QoS::at_most_once && !has_room(now)) {
    done(PublishRefusal::hook_failed);
    return true;
  }
  mqtt::MessageParts shown = parts;
  if (origin == Origin::will) (void)take_publisher_attributes(shown);
  shown.topic = target.topic;
  shown.id = ++last_id_;
  const mqtt::MessagePtr message = mqtt::Message::make(shown);
  HeldSubmission& held = submitted_[last_id_];
  held = {origin, done, mqtt::Message::make(parts),
          std::string(parts.topic.substr(0, parts.topic.size() - target.topic.size()))};
  held_bytes_ += hooked_bytes(*held.original);
  // API messages have no order, because a handler may call the API and wait for it.
  mqtt::EventClient publisher;
  if (origin == Origin::will) {
    const Session* session = world_.sessions.find(shown.publisher);
    publisher = session != nullptr ? event_client(*session) : mqtt::EventClient{.client_id = shown.publisher};
    held.client = {std::string(publisher.username), std::string(publisher.peername)};
  }
  // The will has left its session's row, so after a crash it is published from this one. A presumed will
  // stays with the other nodes until it is committed.
  if (origin == Origin::will && parts.will != mqtt::WillKind::presumed &&
      parts.qos != mqtt::QoS::at_most_once && world_.journal.begun() &&
      world_.config.in_any_zone([](const Config& zone) { return zone.durable_sessions; }))
    held.row = world_.journal.write(RowKind::qos2_record, qos2_record_value({0, message, target.due}));
  world_.hooks->ask(last_id_, publisher, message, origin == Origin::will);
  return true;
}

std::optional<RouteResult> Hooking::hold_output(const mqtt::MessagePtr& message, PublishToken token,
                                                bool of_will, Now now) {
  const std::string_view topic = message->topic();
  PublishTarget target{topic};
  if (!intercepts_outputs_ || !PublishChecks(world_).take_delay(target, now) ||
      !world_.hooks->intercepts(target.topic))
    return std::nullopt;
  const bool awaited = token != PublishToken();
  if (awaited) world_.node.router.hold(token);
  if (awaited || has_room(now))
    ask_about({token, message, std::string(topic.substr(0, topic.size() - target.topic.size())), of_will});
  const bool congested =
      outputs_.size() >= hooked_outputs_max || (!outputs_.empty() && held_bytes_ >= hooked_bytes_max / 2);
  return RouteResult{
      .settled = !awaited, .congested = congested, .bottleneck = congested ? hook_bottleneck : 0};
}

void Hooking::ask_about(HeldOutput held) {
  held_bytes_ += hooked_bytes(*held.original);
  const HeldOutput& output = outputs_[++last_id_] = std::move(held);
  mqtt::MessageParts shown = output.original->parts();
  shown.topic.remove_prefix(output.delay_prefix.size());
  // One rule or bridge carries the messages of many devices, so only each topic keeps its order.
  const std::string sequence = std::string(shown.publisher).append(1, '\0').append(shown.topic);
  world_.hooks->ask(last_id_, {.client_id = sequence}, mqtt::Message::make(shown), output.of_will);
}

void Hooking::tick(Now now) {
  if (retries_.empty() || now.mono < next_retry_) return;
  next_retry_ = now.mono + std::chrono::seconds(1);
  for (HeldOutput& held : std::exchange(retries_, {})) ask_about(std::move(held));
}

bool Hooking::has_room(Now now) {
  if (held_bytes_ < hooked_bytes_max) return true;
  count_discard(world_.metrics, Discard::hook);
  if (now.mono < next_warning_) return false;
  next_warning_ = now.mono + std::chrono::minutes(1);
  world_.log.warning(
      "unacknowledged messages of the API, rules and bridges are dropped: {} MB already wait for hook "
      "servers",
      hooked_bytes_max >> 20);
  return false;
}

// ---------------------------------------------------------------- answers

void Hooking::answered(std::uint64_t token, HookAnswer answer, Now now) {
  if (const auto packet = packets_.extract(token)) return resume(packet.mapped(), std::move(answer), now);
  if (const auto output = outputs_.extract(token))
    return resume(std::move(output.mapped()), std::move(answer), now);
  if (const auto one = submitted_.extract(token)) resume(std::move(one.mapped()), std::move(answer), now);
}

void Hooking::resume(const HeldPacket& held, HookAnswer answer, Now now) {
  const mqtt::Message& original = *held.original;
  const mqtt::Message& changed = *answer.message;
  PublishTarget target{changed.topic(), held.due};
  check_new_topic(world_.config, original.topic(), changed.topic(), answer);
  drop_unless(changed.topic() == original.topic() || PublishChecks(world_).take_delay(target, now), answer,
              to_string(PublishRefusal::invalid_delay));
  const bool publishes = answer.action == HookAnswer::Action::publish;
  if (!publishes) note_stopped(answer);
  Channel* channel = world_.channels.find(held.conn, held.generation);
  if (channel == nullptr || channel->state != ChannelState::connected) {
    // At QoS 1 and 2 the client sends it again.
    if (publishes && original.qos() == mqtt::QoS::at_most_once)
      publishing_.accept_orphan(changed, target, now);
    return;
  }
  const mqtt::Publish packet{.topic = original.topic(),
                             .payload = original.payload(),
                             .properties = original.properties(),
                             .expiry_s = original.expiry_s(),
                             .packet_id = held.packet_id,
                             .qos = original.qos(),
                             .dup = held.dup,
                             .retain = original.retain()};
  const Verdict fatal =
      publishes
          ? publishing_.accept_hooked(*channel, packet, target, {changed, kept_id(changed)}, now)
          : publishing_.reject_hooked(*channel, packet, answer.action == HookAnswer::Action::refuse, now);
  if (fatal) closing_.fail(*channel, *fatal, now);
  world_.sender.resume(*channel, PauseReason::hook);
}

void Hooking::resume(HeldSubmission held, HookAnswer answer, Now now) {
  held_bytes_ -= hooked_bytes(*held.original);
  if (held.row != 0) world_.journal.erase(RowKind::qos2_record, held.row);
  const bool is_will = held.origin == Origin::will;
  // Nobody could send a will again.
  if (is_will && answer.action == HookAnswer::Action::refuse) answer.action = HookAnswer::Action::publish;
  const std::string topic = held.delay_prefix.append(answer.message->topic());
  check_new_topic(world_.config, held.original->topic(), topic, answer);
  if (answer.action != HookAnswer::Action::publish) {
    note_stopped(answer);
    return held.done(answer.action == HookAnswer::Action::refuse ? PublishRefusal::hook_failed
                                                                 : PublishRefusal::none);
  }
  mqtt::MessageParts parts = held.original->parts();
  parts.topic = topic;
  parts.payload = answer.message->payload();
  parts.qos = answer.message->qos();
  parts.created_at = now.wall;
  publishing_.submit_now(parts, held.origin, std::move(held.done),
                         is_will ? Publishing::KeptId() : kept_id(*answer.message), &held.client, now);
}

void Hooking::resume(HeldOutput held, HookAnswer answer, Now now) {
  held_bytes_ -= hooked_bytes(*held.original);
  // A copy of a will is treated like the will itself.
  if (held.of_will && answer.action == HookAnswer::Action::refuse)
    answer.action = HookAnswer::Action::publish;
  if (answer.action == HookAnswer::Action::refuse && publishing_.is_beyond_refusal(held.token)) {
    retries_.push_back(std::move(held));
  } else {
    settle(std::move(held), std::move(answer), now);
  }
  if (outputs_.empty() || (outputs_.size() <= hooked_outputs_max / 2 && held_bytes_ < hooked_bytes_max / 4))
    publishing_.resume_publishers(hook_bottleneck);
}

void Hooking::settle(HeldOutput held, HookAnswer answer, Now now) {
  const bool awaited = held.token != PublishToken();
  const std::string topic = held.delay_prefix.append(answer.message->topic());
  check_new_topic(world_.config, held.original->topic(), topic, answer);
  if (!awaited && answer.action == HookAnswer::Action::refuse) answer.action = HookAnswer::Action::drop;
  answer.action == HookAnswer::Action::publish ? publish_output(held, topic, *answer.message, now)
                                               : note_stopped(answer);
  if (answer.action == HookAnswer::Action::refuse) {
    if (Channel* channel = publishing_.refused(held.token, PublishRefusal::hook_failed))
      closing_.fail(
          *channel,
          {mqtt::ReasonCode::quota_exceeded, to_string(PublishRefusal::hook_failed), CloseReason::limit},
          now);
  }
  if (awaited) world_.node.router.release(held.token);
}

void Hooking::publish_output(const HeldOutput& held, std::string_view topic, const mqtt::Message& changed,
                             Now now) {
  mqtt::MessageParts parts = held.original->parts();
  parts.topic = topic;
  parts.payload = changed.payload();
  parts.qos = changed.qos();
  parts.created_at = now.wall;
  // It has lost its place in its sequence, but keeps its ID: after a crash, the rule makes the same one.
  parts.sequenced = parts.qos == mqtt::QoS::at_most_once;
  if (parts.sequenced) parts.id = world_.next_message_id();
  // A delay that the hook has added was unknown when the original was accepted.
  const bool admitted = !held.of_will && topic::is_delayed(held.original->topic());
  (void)publishing_.republish(mqtt::Message::make(parts),
                              parts.qos == mqtt::QoS::at_most_once ? PublishToken() : held.token, admitted,
                              now);
}

/// Servers correlate hooks by message ID. But an overtaken message has no place in its sequence, so a moving
/// session may get it twice, which only QoS 1 allows.
Publishing::KeptId Hooking::kept_id(const mqtt::Message& message) {
  last_routed_id_ = std::max(last_routed_id_, message.id());
  const bool in_order = last_routed_id_ == message.id();
  if (!in_order && message.qos() != mqtt::QoS::at_least_once) return {};
  return {message.id(), in_order};
}

void Hooking::note_stopped(const HookAnswer& answer) {
  const mqtt::Message& message = *answer.message;
  const bool dropped = answer.action == HookAnswer::Action::drop;
  if (dropped) count_discard(world_.metrics, Discard::hook);
  world_.observation.tracing.write(LogLevel::info, {message.publisher(), {}, message.topic()},
                                   "PUBLISH {} by ExHook: {}", dropped ? "dropped" : "refused", answer.why);
}

}  // namespace meshmq::broker
