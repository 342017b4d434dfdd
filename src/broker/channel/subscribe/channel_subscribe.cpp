// SUBSCRIBE and UNSUBSCRIBE from clients.

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "broker/channel/refusal_reasons.hpp"
#include "broker/channel/subscribe/large_packet.hpp"
#include "broker/channel/subscribe/revoking.hpp"
#include "broker/channel/subscribe/session_acl.hpp"
#include "broker/channel/subscribe/subscribing.hpp"
#include "broker/delivery/delivery.hpp"
#include "broker/delivery/fresh_values.hpp"
#include "broker/delivery/subscription_table.hpp"
#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

/// How one subscription receives stored messages. It does not refer to the session, so it may be kept.
class RetainedForm {
 public:
  RetainedForm(const Delivery& delivery, const Session& session, SubscriptionOptions options,
               std::uint64_t since)
      : subscription_id_(options.subscription_id), since_(since) {
    if (options.no_local) ignored_publisher_ = session.client_id.str();
    for (std::size_t qos = 0; qos < qos_.size(); ++qos)
      qos_[qos] = delivery.qos_for(session, static_cast<mqtt::QoS>(qos), options.qos());
  }

  std::optional<Outgoing> operator()(const FreshValues& fresh, const mqtt::MessagePtr& stored) const {
    const FreshValues::Value* newer = fresh.newer_than(*stored);
    if (newer != nullptr && (newer->number > since_ || newer->message->payload().empty()))
      return std::nullopt;
    const mqtt::MessagePtr& message = newer == nullptr ? stored : newer->message;
    if (!ignored_publisher_.empty() && message->publisher() == ignored_publisher_) return std::nullopt;
    // [MQTT-3.3.1-8]
    return Outgoing{message, SubscriptionIds(subscription_id_),
                    qos_[static_cast<std::size_t>(message->qos())], true};
  }

 private:
  std::uint32_t subscription_id_;
  std::uint64_t since_;
  std::string ignored_publisher_;
  std::array<mqtt::QoS, 3> qos_{};  ///< by the message's QoS
};

using mqtt::ReasonCode;

namespace {

/// [MQTT-3.1.2-24] Checked before anything is changed, since the client could not be told the result.
constexpr Fatal too_large_to_answer{ReasonCode::packet_too_large,
                                    "the response exceeds the client's Maximum Packet Size",
                                    CloseReason::limit};

// [MQTT-4.7.1-1], [MQTT-4.7.1-2], [MQTT-4.7.3-1], [MQTT-4.8.2-1], [MQTT-4.8.2-2]
constexpr Fatal ill_formed_filter{ReasonCode::topic_filter_invalid, "invalid topic filter"};

bool is_well_formed(std::string_view filter) {
  return topic::is_shared(filter) ? topic::parse_shared(filter).has_value() : topic::is_valid_filter(filter);
}

ReasonCode granted(const Session& session, const mqtt::Subscription& wanted) {
  return static_cast<ReasonCode>(mqtt::min_qos(wanted.qos, session.zone->qos_max));
}

/// The stored group of the session's `$queue/NAME[/FILTER]`, even if that queue was deleted; otherwise empty.
std::string joined_consumer_group(const Session& session, const topic::SharedFilter& wanted) {
  if (wanted.group != "$queue") return {};
  const std::size_t slash = wanted.filter.find('/');
  const std::string filter = std::string(session.mountpoint()).append(wanted.filter.substr(slash + 1));
  const auto is_meant = [&](std::string_view group) {
    if (slash == 0 || queue_name_in(group) != wanted.filter.substr(0, slash)) return false;
    return slash == std::string_view::npos || topic::parse_shared(group)->filter == filter;
  };
  for (const SharedRef& ref : session.shared ? std::span(*session.shared) : std::span<SharedRef>()) {
    if (is_meant(ref.group->name->text())) return std::string(ref.group->name->text());
  }
  if (session.suspension() == nullptr) return {};
  for (const auto& [group, options] : session.suspension()->filters) {
    if (topic::is_shared(group) && is_meant(group)) return group;
  }
  return {};
}

void raise_subscription(Events& events, mqtt::EventKind kind, const Session& session,
                        const mqtt::Subscription& wanted, std::string_view properties = {}) {
  if (!events.wants(kind)) return;
  events.raise(session, {.kind = kind,
                         .topic = wanted.filter,
                         .qos = wanted.qos,
                         .no_local = wanted.no_local,
                         .retain_as_published = wanted.retain_as_published,
                         .retain_handling = static_cast<std::uint8_t>(wanted.retain_handling),
                         .properties = properties});
}

/// `properties`: of the SUBSCRIBE, if there was one.
void raise_subscribed(Events& events, const Session& session, mqtt::Subscription wanted, ReasonCode code,
                      std::string_view properties = {}) {
  raise_subscription(events, mqtt::EventKind::client_subscribe, session, wanted, properties);
  if (!is_error(code) || code == ReasonCode::not_authorized)
    events.authorized(session, "subscribe", wanted.filter, !is_error(code));
  if (is_error(code)) return;
  wanted.qos = static_cast<mqtt::QoS>(code);
  raise_subscription(events, mqtt::EventKind::session_subscribed, session, wanted, properties);
}

void raise_packet(Events& events, const Session& session, const mqtt::Subscribe& packet) {
  if (!events.wants(mqtt::EventKind::subscribe_packet)) return;
  events.raise(session, {.kind = mqtt::EventKind::subscribe_packet,
                         .properties = packet.user_properties.encoded(),
                         .subscriptions = packet.subscriptions});
}

void raise_packet(Events& events, const Session& session, const mqtt::Unsubscribe& packet) {
  if (!events.wants(mqtt::EventKind::unsubscribe_packet)) return;
  std::vector<mqtt::Subscription> all;
  for (const std::string_view filter : packet.filters) all.push_back({filter});
  events.raise(session, {.kind = mqtt::EventKind::unsubscribe_packet,
                         .properties = packet.user_properties.encoded(),
                         .subscriptions = all});
}

}  // namespace

Verdict Subscribing::handle(Channel& channel, const mqtt::Subscribe& packet) {
  if (!PacketSender::fits_codes(channel, packet.subscriptions.size())) return too_large_to_answer;
  const bool is_large = takes_parts(packet);
  if (const Verdict fatal = is_large ? Verdict() : check_available(channel, packet)) return fatal;
  raise_packet(world_.observation.events, *channel.session, packet);
  if (is_large) return LargePacket::start(*this, channel, packet);
  if (const Verdict fatal = check_allowed(channel, packet)) return fatal;
  const SubscribeToken token = world_.next_subscribe_token();
  Pending pending{channel.conn, channel.generation, packet.packet_id, {}, {}};
  std::vector<SubscribeFilter> filters;
  filters.reserve(packet.subscriptions.size());
  pending.accepted.reserve(packet.subscriptions.size());
  subscribe_all(*channel.session, packet, token, pending, filters);
  acknowledge(channel, token, std::move(pending), std::move(filters));
  return std::nullopt;
}

Verdict Subscribing::check_allowed(Channel& channel, const mqtt::Subscribe& packet) {
  if (channel.zone->acl_deny_disconnect && any_forbidden(channel, packet)) {
    ++world_.metrics.packets_subscribe_error;
    ++world_.metrics.packets_subscribe_auth_error;
    return Fatal{ReasonCode::not_authorized, "subscription denied by the ACL (acl_deny_action = disconnect)",
                 CloseReason::not_authorized};
  }
  return std::nullopt;
}

void Subscribing::subscribe_all(Session& session, const mqtt::Subscribe& packet, SubscribeToken token,
                                Pending& pending, std::vector<SubscribeFilter>& filters) {
  pending.properties = packet.user_properties;
  for (const mqtt::Subscription& wanted : packet.subscriptions) {
    pending.codes.push_back(subscribe(session, wanted, packet.subscription_id, token, pending, filters));
    if (world_.observation.watching())
      raise_subscribed(world_.observation.events, session, wanted, pending.codes.back(),
                       packet.user_properties.encoded());
  }
  if (world_.observation.tracing.on())
    trace(session, packet, std::span(pending.codes).last(packet.subscriptions.size()));
}

void Subscribing::acknowledge(Channel& channel, SubscribeToken token, Pending pending,
                              std::vector<SubscribeFilter> filters) {
  count_refusals(pending.codes);
  // [MQTT-3.8.4-1] Nothing to wait for: every filter was refused.
  if (filters.empty() && pending.readers.empty())
    return world_.sender.suback(channel, *pending.packet_id, pending.codes, pending.text);
  ask_router(channel, token, std::move(pending), std::move(filters));
}

void Subscribing::subscribe_automatically(Channel& channel) {
  Session& session = *channel.session;
  const SubscribeToken token = world_.next_subscribe_token();
  Pending pending{channel.conn, channel.generation, {}, {}, {}};
  std::vector<SubscribeFilter> filters;
  for (const AutoSubscription& wanted : world_.config.auto_subscriptions) {
    // MQTT 3 clients cannot request options other than QoS, and do not expect them.
    const bool is_v5 = session.version == mqtt::Version::v5;
    const auto filter = wanted.filter_for({session.client_id, session.username}, session.peername);
    if (filter) {
      mqtt::Subscription subscription{.filter = *filter, .qos = wanted.qos};
      if (is_v5) {
        subscription.no_local = wanted.no_local;
        subscription.retain_as_published = wanted.retain_as_published;
        subscription.retain_handling = wanted.retain_handling;
      }
      const ReasonCode code = subscribe(session, subscription, 0, token, pending, filters);
      raise_subscribed(world_.observation.events, session, subscription, code);
    } else {
      world_.observation.refusals.add(refusal_of(RefusalKind::subscribe, session, wanted.filter),
                                      "its names do not fit the placeholders of module.subscription");
    }
  }
  if (!filters.empty()) ask_router(channel, token, std::move(pending), std::move(filters));
}

void Subscribing::subscribe_for(Channel& channel, const mqtt::Subscription& wanted, Outcome outcome) {
  const SubscribeToken token = world_.next_subscribe_token();
  Pending pending{channel.conn, channel.generation, {}, {}, {}};
  std::vector<SubscribeFilter> filters;
  const ReasonCode code = subscribe(*channel.session, wanted, 0, token, pending, filters);
  raise_subscribed(world_.observation.events, *channel.session, wanted, code);
  if (pending.claims) {
    // The outcome is known only when the claim is settled.
    pending.outcome = std::move(outcome);
    pending.codes.push_back(code);
  } else {
    outcome(code);
  }
  if (!filters.empty()) ask_router(channel, token, std::move(pending), std::move(filters));
}

void Subscribing::ask_router(Channel& channel, SubscribeToken token, Pending pending,
                             std::vector<SubscribeFilter> filters) {
  if (pending.claims) {
    index_claims(pending, token);
    for (SubscribeFilter& filter : filters) filter.retained = false;  // in the second round
  }
  pending.groups = std::any_of(filters.begin(), filters.end(), [](const SubscribeFilter& wanted) {
    return topic::is_shared(wanted.filter) || topic::is_exclusive(wanted.filter);
  });
  pending.since = world_.dispatcher.fresh().last();
  pending_.emplace(token, std::move(pending));
  ++world_.subscribes_pending;
  world_.dispatcher.fresh().watch(true);
  if (++channel.pending_subscribes >= pending_subscribes_max)
    world_.sender.pause(channel, PauseReason::subscribes);
  world_.node.router.subscribe_for(connection_key(channel.conn, channel.generation), token,
                                   std::move(filters));
}

bool Subscribing::awaits_group(const Channel& channel) const {
  return channel.pending_subscribes > 0 &&
         std::any_of(pending_.begin(), pending_.end(), [&](const auto& item) {
           const Pending& pending = item.second;
           return pending.groups && pending.conn == channel.conn && pending.generation == channel.generation;
         });
}

std::optional<ShortView> Subscribing::real_filter(const Session& session, std::string_view filter) {
  filter = topic::rewritten(world_.config.rewrite_subscribe, filter, {session.client_id, session.username},
                            rewritten_);
  return mounted(session.mountpoint(), filter, mounted_);
}

std::string Subscribing::real_group(const Session& session, const topic::SharedFilter& shared) {
  const auto filter = real_filter(session, shared.filter);
  return filter ? topic::shared_name({shared.group, *filter}) : std::string();
}

bool Subscribing::any_forbidden(Channel& channel, const mqtt::Subscribe& packet) {
  return std::any_of(
      packet.subscriptions.begin(), packet.subscriptions.end(), [&](const mqtt::Subscription& wanted) {
        if (names_stream(*channel.session, wanted.filter)) return !authorize_stream(channel, wanted);
        const auto shared = topic::parse_shared(wanted.filter);
        if (!shared && filters_deliveries(*channel.session)) return false;
        const std::string_view filter =
            shared ? acl_filter_of(*shared, world_.queues.get(), channel.session->mountpoint())
                   : wanted.filter;
        return topic::is_valid_filter(filter) &&
               !authorize_subscription(world_, channel, filter, wanted.qos, shared ? wanted.filter : "");
      });
}

void Subscribing::count_refusals(const std::vector<ReasonCode>& codes) {
  const auto refused =
      std::find_if(codes.begin(), codes.end(), [](ReasonCode code) { return is_error(code); });
  if (refused == codes.end()) return;
  ++world_.metrics.packets_subscribe_error;
  if (std::find(codes.begin(), codes.end(), ReasonCode::not_authorized) != codes.end())
    ++world_.metrics.packets_subscribe_auth_error;
}

void Subscribing::trace(const Session& session, const mqtt::Subscribe& packet,
                        std::span<const ReasonCode> codes) const {
  for (std::size_t i = 0; i < codes.size(); ++i) {
    const mqtt::Subscription& wanted = packet.subscriptions[i];
    world_.observation.tracing.write(LogLevel::info, about(session, wanted.filter),
                                     "SUBSCRIBE: filter='{}', qos={}, no_local={}: {}", wanted.filter,
                                     static_cast<int>(wanted.qos), wanted.no_local, to_string(codes[i]));
  }
}

Verdict Subscribing::check_available(const Channel& channel, const mqtt::Subscribe& packet) {
  const Config& config = *channel.zone;
  if (packet.subscription_id != 0 && !config.subscription_identifier) {
    return Fatal{ReasonCode::subscription_identifiers_not_supported,
                 "subscription identifiers are disabled by mqtt.subscription_identifier"};
  }
  for (const mqtt::Subscription& wanted : packet.subscriptions) {
    if (config.strict && !is_well_formed(wanted.filter)) return ill_formed_filter;
    const bool shared = topic::is_shared(wanted.filter);
    const auto parts = topic::parse_shared(wanted.filter);
    const bool exclusive = parts && parts->group == topic::exclusive_group;
    // [MQTT-3.8.3-4]
    if (wanted.no_local && shared && !exclusive) {
      return Fatal{ReasonCode::protocol_error, "No Local with a shared subscription"};
    }
    if (channel.version != mqtt::Version::v5) continue;
    if (shared && !exclusive && !config.shared_subscription) {
      return Fatal{ReasonCode::shared_subscriptions_not_supported,
                   "shared subscriptions are disabled by mqtt.shared_subscription"};
    }
    if (!config.wildcard_subscription && topic::has_wildcard(wanted.filter)) {
      return Fatal{ReasonCode::wildcard_subscriptions_not_supported,
                   "wildcards are disabled by mqtt.wildcard_subscription"};
    }
  }
  return std::nullopt;
}

ReasonCode Subscribing::check(const Session& session, std::string_view filter, mqtt::QoS qos,
                              std::string_view group, Pending& pending) {
  const Config& config = *session.zone;
  if (!topic::is_valid_filter(filter)) return ReasonCode::topic_filter_invalid;
  if (topic::has_more_levels(filter, config.topic_levels_max)) {
    pending.text = "filter with more levels than mqtt.max_topic_levels";
    return ReasonCode::topic_filter_invalid;
  }
  // [MQTT-3.8.3-2] of 3.1.1
  if (!config.wildcard_subscription && topic::has_wildcard(filter)) {
    return ReasonCode::wildcard_subscriptions_not_supported;
  }
  // A group's message goes to one member only, so filtering it there would take it from the others.
  if (group.empty() && filters_deliveries(session)) return ReasonCode::success;
  if (!is_granted_automatically(world_.config, session, filter) &&
      !authorize_subscription(world_, *world_.channels.find(session.conn), filter, qos, group)) {
    return ReasonCode::not_authorized;
  }
  return ReasonCode::success;
}

ReasonCode Subscribing::subscribe(Session& session, const mqtt::Subscription& wanted,
                                  std::uint32_t subscription_id, SubscribeToken token, Pending& pending,
                                  std::vector<SubscribeFilter>& filters) {
  const std::string_view earlier_text = std::exchange(pending.text, {});
  if (world_.streams && pending.packet_id) world_.stream_readers->note_request(session, wanted.filter);
  const ReasonCode code =
      names_stream(session, wanted.filter) ? read_stream(session, wanted, subscription_id, pending)
      : topic::is_shared(wanted.filter)    ? join(session, wanted, subscription_id, pending, filters)
                                           : add(session, wanted, subscription_id, token, pending, filters);
  if (is_error(code) && code != ReasonCode::not_authorized) {
    world_.observation.refusals.add(refusal_of(RefusalKind::subscribe, session, wanted.filter),
                                    pending.text.empty() ? subscription_failure(code) : pending.text);
  }
  if (pending.text.empty()) pending.text = earlier_text;
  return code;
}

ReasonCode Subscribing::add(Session& session, const mqtt::Subscription& wanted, std::uint32_t subscription_id,
                            SubscribeToken token, Pending& pending, std::vector<SubscribeFilter>& filters) {
  const ReasonCode refusal = check(session, wanted.filter, wanted.qos, /*group=*/{}, pending);
  if (refusal != ReasonCode::success) return refusal;
  const auto real = real_filter(session, wanted.filter);
  if (!real) return ReasonCode::topic_filter_invalid;
  const ShortView filter = *real;
  if (at_limit(session, filter) && !world_.subscriptions.contains(session, filter))
    return refuse_more(session, pending);

  const SubscriptionOptions chosen = options(session, wanted, subscription_id);
  if (session.journal) store_if_changed(session, filter, options_of(session, std::string(filter)), chosen);
  const auto [list, is_new, add_route] = world_.subscriptions.subscribe(session, filter, chosen, token);
  if (is_new) {
    if (session.extras) end_suspension(session, filter);
    session.subscribed_at = world_.dispatcher.recent().end();
    world_.journal.date_subscription(session, filter, world_.dispatcher.watermarks());
  }
  // [MQTT-3.3.1-9], [MQTT-3.3.1-10], [MQTT-3.3.1-11]
  const bool retained = wanted.retain_handling == mqtt::RetainHandling::send ||
                        (wanted.retain_handling == mqtt::RetainHandling::send_if_new && is_new);
  pending.accepted.push_back({std::string(filter), retained, pending.codes.size()});
  filters.push_back({std::string(filter), add_route, retained});
  return granted(session, wanted);
}

ReasonCode Subscribing::join(Session& session, const mqtt::Subscription& wanted,
                             std::uint32_t subscription_id, Pending& pending,
                             std::vector<SubscribeFilter>& filters) {
  // [MQTT-4.8.2-1], [MQTT-4.8.2-2]
  const auto shared = topic::parse_shared(wanted.filter);
  const bool exclusive = shared && shared->group == topic::exclusive_group;
  if (!exclusive && !session.zone->shared_subscription) return ReasonCode::shared_subscriptions_not_supported;
  if (!shared) return ReasonCode::topic_filter_invalid;
  if (exclusive && !session.zone->exclusive_subscription) {
    pending.text = "exclusive subscriptions are disabled by mqtt.exclusive_subscription";
    return ReasonCode::topic_filter_invalid;
  }
  const QueueCatalog* queues = world_.queues.get();
  const ReasonCode refusal = check(session, acl_filter_of(*shared, queues, session.mountpoint()), wanted.qos,
                                   wanted.filter, pending);
  if (refusal != ReasonCode::success) return refusal;
  const DeclaredQueue* queue = queues == nullptr ? nullptr : queues->named_by(*shared, session.mountpoint());
  std::string name = queue != nullptr ? consumer_group(*queue) : real_group(session, *shared);
  // A mountpoint without a final `/` makes a leading wildcard invalid.
  if (!ShortView::of(name) || !topic::parse_shared(name)) return ReasonCode::topic_filter_invalid;
  if (at_limit(session, name) && !world_.groups.contains(session, name)) return refuse_more(session, pending);
  if (exclusive) {
    return join_exclusively(session, std::move(name), wanted, subscription_id, pending, filters);
  }
  const SubscriptionOptions chosen = options(session, wanted, subscription_id);
  store_if_changed(session, name, world_.groups.options_of(session, name), chosen);
  const auto [group, is_new] = world_.groups.join(session, name, chosen);
  if (is_new) world_.node.router.share(name, group.weight());
  end_suspension(session, name);
  // [MQTT5 4.8.2] Retained messages are not sent. SUBACK waits for the cluster like any other.
  pending.accepted.push_back({name, false, pending.codes.size()});
  const bool consumes = queues != nullptr && queues->of_group(name) != nullptr;
  filters.push_back({std::move(name), false, false});
  return consumes ? std::min(granted(session, wanted), static_cast<ReasonCode>(mqtt::QoS::at_least_once))
                  : granted(session, wanted);
}

SubscriptionOptions Subscribing::options(const Session& session, const mqtt::Subscription& wanted,
                                         std::uint32_t subscription_id) {
  const bool is_v3 = session.version != mqtt::Version::v5;
  // A bridge's own messages would loop back to it. In a shared group they cannot be withheld, or the other
  // members would not receive them.
  const bool ignores_own = is_v3 && (session.bridge || session.zone->ignore_loop_deliver);
  const auto shared = topic::parse_shared(wanted.filter);
  const bool in_group = shared && shared->group != topic::exclusive_group;
  const bool no_local = (wanted.no_local || ignores_own) && !in_group;
  const bool as_published = wanted.retain_as_published || (is_v3 && session.bridge);
  const mqtt::QoS qos = mqtt::min_qos(wanted.qos, session.zone->qos_max);
  return {subscription_id, static_cast<std::uint32_t>(qos), no_local ? 1U : 0U, as_published ? 1U : 0U};
}

bool Subscribing::end_suspension(Session& session, std::string_view filter) {
  if (!erase_suspended(world_, session, filter)) return false;
  // Its withheld messages come before new ones.
  world_.sessions.request_check(session);
  return true;
}

bool Subscribing::unsubscribe_suspended(Session& session, std::string_view filter) {
  if (!end_suspension(session, filter)) return false;
  session.access.apply(AccessEvent::subscription_lost);
  // UNSUBACK waits for the commit.
  world_.journal.unsubscribe(session, filter);
  return true;
}

bool Subscribing::at_limit(const Session& session, std::string_view filter) const {
  const std::size_t limit = session.zone->subscriptions_max;
  const std::size_t count = session.subscription_count() + session.suspended_count();
  if (session.journal && world_.journal.stuck()) return true;
  return ((limit != 0 && count >= limit) || count >= world_.allowance.subscriptions) &&
         !session.is_suspended(filter);
}

ReasonCode Subscribing::refuse_more(const Session& session, Pending& pending) {
  pending.text = "more subscriptions than zone.*.max_subscriptions";
  if (session.journal && world_.journal.stuck()) pending.text = to_string(PublishRefusal::session_store);
  if (session.subscription_count() < world_.allowance.subscriptions) return ReasonCode::quota_exceeded;
  pending.text = "memory limit reached (node.memory_mark): no more subscriptions";
  ++world_.metrics.memory_refused;
  return ReasonCode::quota_exceeded;
}

void Subscribing::done(SubscribeToken token, std::vector<std::vector<mqtt::MessagePtr>> retained,
                       std::span<const std::size_t> refused, Now now) {
  const auto it = pending_.find(token);
  if (it == pending_.end()) return;
  if (it->second.claims) {
    settle_claims(it->second, token, refused);
    // A second round: SUBACK waits for the routes of what was granted.
    if (!it->second.accepted.empty()) return;
  }
  if (!it->second.readers.empty() && awaits_streams(token, it->second, retained)) return;
  Pending pending = std::move(it->second);
  pending_.erase(it);
  --world_.subscribes_pending;
  forget_claims(pending, token);
  for (const Accepted& accepted : pending.accepted) {
    if (pending.routed) break;
    if (SubscriberList* list = world_.subscriptions.find(accepted.filter)) list->route_known(token);
  }
  finish(pending, retained, now);
  for (auto& unsent : retained) world_.jobs.release(std::move(unsent));
  if (pending.next_part) pending.next_part();
  if (world_.subscribes_pending == 0) world_.dispatcher.fresh().watch(false);
}

void Subscribing::finish(Pending& pending, std::vector<std::vector<mqtt::MessagePtr>>& retained, Now now) {
  Channel* channel = world_.channels.find(pending.conn, pending.generation);
  if (channel == nullptr || channel->state != ChannelState::connected) return answer_operator(pending);
  if (--channel->pending_subscribes < pending_subscribes_max) {
    world_.sender.resume(*channel, PauseReason::subscribes);
  }
  if (!awaits_group(*channel)) world_.sender.resume(*channel, PauseReason::group);
  if (world_.consumers != nullptr) {
    for (const Accepted& one : pending.accepted)
      world_.consumers->subscription_changed(*channel->session, one.filter);
  }
  check_memberships(pending, *channel->session);
  if (pending.unsubscribes) {
    world_.sender.unsuback(*channel, *pending.packet_id, pending.codes);
  } else if (pending.packet_id) {
    world_.sender.suback(*channel, *pending.packet_id, pending.codes, pending.text);
  }
  answer_operator(pending);
  for (std::size_t i = 0; i < pending.accepted.size() && i < retained.size(); ++i) {
    if (!pending.accepted[i].retained) continue;
    send_retained(*channel->session, pending.accepted[i].filter, retained[i], pending.since, now);
  }
}

void Subscribing::store_if_changed(Session& session, std::string_view filter,
                                   const SubscriptionOptions* known, SubscriptionOptions chosen) {
  if (known == nullptr || known->packed() != chosen.packed())
    world_.journal.subscribe(session, filter, chosen.packed());
}

const SubscriptionOptions* Subscribing::options_of(Session& session, const std::string& filter) {
  if (topic::is_exclusive(filter)) {
    const SharedGroup* group = world_.groups.find(filter);
    const bool has = group != nullptr && !group->members.empty() && group->members[0].session == &session;
    return has ? &group->members[0].options : nullptr;
  }
  SubscriberList* list = world_.subscriptions.find(filter);
  const Subscriber* subscriber = list == nullptr ? nullptr : SubscriptionTable::find(session, *list);
  return subscriber == nullptr ? nullptr : &subscriber->options;
}

void Subscribing::send_retained(Session& session, const std::string& filter,
                                std::vector<mqtt::MessagePtr>& messages, std::uint64_t since, Now now) {
  if (messages.empty()) return;
  const SubscriptionOptions* found = options_of(session, filter);
  // Unsubscribed in the meantime.
  if (found == nullptr) return;
  if (!world_.delivery.takes_retained(session, messages.size())) return;
  const RetainedForm form(world_.delivery, session, *found, since);
  const FreshValues& fresh = world_.dispatcher.fresh();
  // A batch copies the fresh values, which must cost less than it saves.
  constexpr std::size_t batch_min = 64;
  if (messages.size() < batch_min + fresh.size()) {
    for (const mqtt::MessagePtr& stored : messages) {
      if (auto outgoing = form(fresh, stored))
        world_.delivery.deliver_retained(session, *std::move(outgoing), now);
    }
    return;
  }
  if (!session.retained_backlog) session.retained_backlog = std::make_unique<RetainedBacklog>();
  session.retained_backlog->push_batch(std::move(messages), std::bind_front(form, fresh), &world_.jobs);
  world_.delivery.pump(session, now);
}

Verdict Subscribing::handle(Channel& channel, const mqtt::Unsubscribe& packet) {
  if (!PacketSender::fits_codes(channel, packet.filters.size())) return too_large_to_answer;
  const bool is_large = LargePacket::is_large(packet);
  if (const Verdict fatal = is_large ? Verdict() : check_available(channel, packet)) return fatal;
  raise_packet(world_.observation.events, *channel.session, packet);
  if (is_large) return LargePacket::start(*this, channel, packet);
  std::vector<ReasonCode> codes;
  routes_changed_ = false;
  unsubscribe_all(channel, packet, codes);
  if (!routes_changed_) {
    world_.sender.unsuback(channel, packet.packet_id, codes);
    return std::nullopt;
  }
  // As with SUBACK: a message published anywhere afterwards finds no subscriber here.
  Pending pending{channel.conn, channel.generation, packet.packet_id, std::move(codes), {}};
  pending.unsubscribes = true;
  ask_router(channel, world_.next_subscribe_token(), std::move(pending), {});
  return std::nullopt;
}

Verdict Subscribing::check_available(const Channel& channel, const mqtt::Unsubscribe& packet) {
  if (channel.zone->strict && !std::ranges::all_of(packet.filters, is_well_formed)) return ill_formed_filter;
  return std::nullopt;
}

void Subscribing::unsubscribe_all(Channel& channel, const mqtt::Unsubscribe& packet,
                                  std::vector<ReasonCode>& codes) {
  for (const std::string_view filter : packet.filters) {
    Events& events = world_.observation.events;
    const std::string_view properties = packet.user_properties.encoded();
    raise_subscription(events, mqtt::EventKind::client_unsubscribe, *channel.session, {filter}, properties);
    codes.push_back(unsubscribe_for(channel, filter));
    if (codes.back() == ReasonCode::success)
      raise_subscription(events, mqtt::EventKind::session_unsubscribed, *channel.session, {filter},
                         properties);
    world_.observation.tracing.write(LogLevel::info, about(*channel.session, filter),
                                     "UNSUBSCRIBE: filter='{}': {}", filter, to_string(codes.back()));
  }
}

ReasonCode Subscribing::unsubscribe(Session& session, std::string_view filter) {
  if (!topic::is_valid_filter(filter)) return ReasonCode::topic_filter_invalid;
  const auto real = real_filter(session, filter);
  if (!real) return ReasonCode::no_subscription_existed;
  filter = *real;
  if (unsubscribe_suspended(session, filter)) return ReasonCode::success;
  const auto result = world_.subscriptions.unsubscribe(session, filter);
  if (result == SubscriptionTable::Unsubscribed::was_last) {
    world_.node.router.unroute(filter);
    routes_changed_ = true;
  }
  // [MQTT-3.11.3-1]
  const bool existed = result != SubscriptionTable::Unsubscribed::not_found;
  if (existed) world_.journal.unsubscribe(session, filter);
  return existed ? ReasonCode::success : ReasonCode::no_subscription_existed;
}

ReasonCode Subscribing::leave(Session& session, std::string_view filter) {
  const auto shared = topic::parse_shared(filter);
  if (!shared) return ReasonCode::topic_filter_invalid;
  std::string name = joined_consumer_group(session, *shared);
  if (name.empty()) name = real_group(session, *shared);
  const bool exclusive = shared->group == topic::exclusive_group;
  const bool asked = exclusive && give_up_claims(session.client_id, name);
  const auto weight = world_.groups.leave(session, name);
  if (weight) {
    world_.journal.unsubscribe(session, name);
    world_.node.router.share(name, *weight);
    if (world_.consumers != nullptr) world_.consumers->subscription_changed(session, name);
    routes_changed_ = true;
  }
  const bool was_suspended = unsubscribe_suspended(session, name);
  if (!weight && !asked) return was_suspended ? ReasonCode::success : ReasonCode::no_subscription_existed;
  if (exclusive) world_.node.exclusive.release(session.client_id, name);
  return ReasonCode::success;
}

// ---------------------------------------------------------------- streams

bool Subscribing::names_stream(Session& session, std::string_view filter) const {
  return world_.streams && world_.stream_readers->acl_subjects(session, filter).has_value();
}

/// Neither acl_filter_delivery nor an automatic subscription replaces this check.
bool Subscribing::authorize_stream(Channel& channel, const mqtt::Subscription& wanted) {
  const auto subjects = world_.stream_readers->acl_subjects(*channel.session, wanted.filter);
  return std::ranges::all_of(*subjects, [&](const std::string& subject) {
    return authorize_subscription(world_, channel, subject, wanted.qos, {});
  });
}

mqtt::ReasonCode Subscribing::read_stream(Session& session, const mqtt::Subscription& wanted,
                                          std::uint32_t subscription_id, Pending& pending) {
  if (!pending.packet_id) {
    pending.text = "only a client's own SUBSCRIBE can read a stream";
    return mqtt::ReasonCode::implementation_specific_error;
  }
  if (!session.zone->wildcard_subscription && topic::has_wildcard(wanted.filter))
    return mqtt::ReasonCode::wildcard_subscriptions_not_supported;
  Channel& channel = *world_.channels.find(session.conn);
  if (!authorize_stream(channel, wanted)) return mqtt::ReasonCode::not_authorized;
  if (at_limit(session, wanted.filter)) return refuse_more(session, pending);
  const auto outcome = world_.stream_readers->subscribe(
      channel, wanted.filter, options(session, wanted, subscription_id), pending.properties);
  pending.text = outcome.text;
  if (!is_error(outcome.code)) pending.readers.emplace_back(pending.codes.size(), outcome.reader);
  return outcome.code;
}

bool Subscribing::awaits_streams(SubscribeToken token, Pending& pending,
                                 std::vector<std::vector<mqtt::MessagePtr>>& retained) {
  const auto retry = [this, token](Now now) { done(token, std::move(pending_.at(token).retained), {}, now); };
  for (const auto& [code, reader] : pending.readers) {
    if (!world_.stream_readers->awaits_stream(reader, retry)) continue;
    pending.retained = std::move(retained);
    return true;
  }
  for (const auto& [code, reader] : pending.readers) {
    const auto refusal = world_.stream_readers->confirm(reader);
    if (!refusal) continue;
    if (std::ranges::none_of(pending.codes, [](mqtt::ReasonCode one) { return is_error(one); }))
      ++world_.metrics.packets_subscribe_error;
    pending.codes[code] = refusal->code;
    pending.text = refusal->text;
  }
  return false;
}

}  // namespace meshmq::broker
