#include "broker/channel/subscribe/session_acl.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/channel/refusal_reasons.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

/// Uses the client's current rules, and the last ones while it is offline.
class AclDeliveryFilter final : public DeliveryFilter {
 public:
  AclDeliveryFilter(World& world, Channel& channel) : world_(world), acl_(world.access.read_acl(channel)) {}

  bool allows(const Session& session, std::string_view topic) override {
    if (session.online) acl_ = world_.access.read_acl(*world_.channels.find(session.conn));
    return acl_ && (acl_->may_subscribe(topic) || is_granted_automatically(world_.config, session, topic));
  }

 private:
  World& world_;
  ClientAclPtr acl_;
};

/// Checks AclAction::receive for each delivery, in addition to the check of SUBSCRIBE.
class ReceiveFilter final : public DeliveryFilter {
 public:
  ReceiveFilter(World& world, Channel& channel, std::unique_ptr<DeliveryFilter> next)
      : world_(world), acl_(world.access.read_acl(channel)), next_(std::move(next)) {}

  bool allows(const Session& session, std::string_view topic) override {
    if (next_ && !next_->allows(session, topic)) return false;
    if (session.online) acl_ = world_.access.read_acl(*world_.channels.find(session.conn));
    return acl_ && (acl_->may_receive(topic) || is_granted_automatically(world_.config, session, topic));
  }
  bool applies_acl() const override { return false; }

 private:
  World& world_;
  ClientAclPtr acl_;
  std::unique_ptr<DeliveryFilter> next_;
};

bool needs_receive_filter(const Channel& channel) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  return cached_auth != nullptr && channel.zone->enable_acl &&
         std::ranges::any_of(cached_auth->rights.layers, has_receive_rules, &AclLayer::rules);
}

/// Its entry may have been deleted, together with the rules that filtered its deliveries.
bool is_left_to_local_rules_by_dynsec(const Channel& channel) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth == nullptr || needs_receive_filter(channel)) return false;
  bool found = false;
  for (const AclLayer& layer : cached_auth->rights.layers) {
    if (layer.kind != AclLayer::Kind::fetched && layer.kind != AclLayer::Kind::asked) continue;
    found = layer.origin && layer.origin->backend == dynsec_member;
    if (!found) return false;
  }
  return found;
}

bool needs_delivery_filter(const Channel& channel) {
  return channel.zone->acl_filter_delivery && channel.zone->enable_acl && !asks_per_topic(channel) &&
         !needs_receive_filter(channel);
}

bool has_assigned_mountpoint(const Channel& channel) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  return cached_auth != nullptr && cached_auth->rights.mountpoint.has_value();
}

std::string_view without_group(std::string_view filter) {
  const auto shared = topic::parse_shared(filter);
  return shared ? shared->filter : filter;
}

/// As they are stored: mounted, shared ones with their group.
/// Each is valid until its subscription ends.
std::vector<std::pair<std::string_view, mqtt::QoS>> stored_filters(const Session& session) {
  std::vector<std::pair<std::string_view, mqtt::QoS>> filters;
  filters.reserve(session.subscription_count());
  for (const SubscriptionRef& ref : session.subscriptions)
    filters.emplace_back(SubscriptionTable::filter_of(*ref.list), (*ref.list)[ref.index].options.qos());
  if (!session.shared) return filters;
  for (const SharedRef& ref : *session.shared)
    filters.emplace_back(ref.group->name->text(), ref.group->members[ref.index].options.qos());
  return filters;
}

bool all_below(const Session& session, std::string_view mountpoint) {
  if (mountpoint.empty()) return true;
  return std::ranges::all_of(stored_filters(session), [&](const auto& stored) {
    return is_below_mountpoint(stored.first, mountpoint);
  });
}

bool inflight_below(Session& session, std::string_view mountpoint) {
  return std::ranges::all_of(session.inflight.in_order(), [&](const InflightEntry* entry) {
    return !entry->outgoing.message || entry->outgoing.message->topic().starts_with(mountpoint);
  });
}

/// Older versions store no mountpoint. It then follows from the zone and the user name, and the subscriptions
/// and unacknowledged messages confirm it.
bool has_other_mountpoint(Session& session, const Channel& channel, std::string_view mountpoint) {
  if (session.knows_mountpoint()) return session.mountpoint() != mountpoint;
  if (!all_below(session, mountpoint) || !inflight_below(session, mountpoint)) return true;
  if (has_assigned_mountpoint(channel)) return false;
  const std::string former =
      expand_mountpoint(session.zone->mountpoint, session.client_id, session.username).value_or("");
  return !former.empty() && former != mountpoint && all_below(session, former);
}

/// `topic` is a mounted topic or filter.
bool acl_allows_reading(World& world, const Session& session, std::string_view topic, mqtt::QoS qos) {
  const std::string_view mountpoint = session.mountpoint();
  if (!session.online || !topic.starts_with(mountpoint)) return false;
  topic.remove_prefix(mountpoint.size());
  return is_granted_automatically(world.config, session, topic) ||
         world.access.may_inherit(*world.channels.find(session.conn), topic, qos);
}

/// A group's message goes to another member.
void revoke_message(World& world, Session& session, const Outgoing& outgoing, Now now) {
  if (!outgoing.group || outgoing.qos == mqtt::QoS::at_most_once)
    return world.delivery.drop_unauthorized(session, outgoing);
  world.journal.give_back(session, outgoing, now);
  world.node.router.redispatch(outgoing.message, outgoing.group->text());
}

/// All messages except those in the queue.
void revoke_messages(World& world, Session& session, Now now) {
  const auto denied = [&](const Outgoing& outgoing) {
    return !may_inherit_message(world, session, outgoing);
  };
  for (InflightEntry* entry : session.inflight.in_order()) {
    if (!entry->outgoing.message || !denied(entry->outgoing)) continue;
    // [MQTT-4.8.2-5] A QoS 2 message that was sent goes to no other member.
    if (entry->state == InflightState::awaiting_pubrec) entry->outgoing.group = {};
    revoke_message(world, session, entry->outgoing, now);
    session.inflight.remove(*entry);
  }
  if (const auto backlog = std::move(session.retained_backlog)) {
    while (backlog->next() != nullptr) {
      Outgoing outgoing = backlog->pop_front();
      if (denied(outgoing)) continue;
      if (!session.retained_backlog) session.retained_backlog = std::make_unique<RetainedBacklog>();
      session.retained_backlog->push_back(std::move(outgoing));
    }
  }
  if (session.arrival) {
    Arrival& arrival = *session.arrival;
    if (arrival.held) {
      for (const Outgoing& outgoing : arrival.held->take_if(denied))
        revoke_message(world, session, outgoing, now);
    }
    arrival.buffered_own -=
        std::count_if(arrival.buffered.begin(), arrival.buffered.begin() + arrival.buffered_own, denied);
    for (Outgoing& outgoing : std::exchange(arrival.buffered, {})) {
      denied(outgoing) ? revoke_message(world, session, outgoing, now)
                       : arrival.buffered.push_back(std::move(outgoing));
    }
  }
  // Written together with the new user name, or a crash would bring the messages back under that name.
  if (session.journal) world.journal.change_window(session, Urgency::urgent);
}

void leave_unreadable_groups(World& world, Channel& channel) {
  Session& session = *channel.session;
  if (!session.shared) return;
  std::vector<std::string> names;
  for (const SharedRef& ref : *session.shared) {
    std::string_view filter = without_group(ref.group->name->text());
    filter.remove_prefix(session.view->hidden(filter));
    if (world.access.may_receive(channel, filter) || is_granted_automatically(world.config, session, filter))
      continue;
    log_acl_denial(world, channel, AclAction::receive, filter, {});
    names.emplace_back(ref.group->name->text());
  }
  for (const std::string& name : names) revoke_subscription(world, session, name);
  if (!names.empty() && world.consumers != nullptr) world.consumers->groups_changed(session);
}

/// One name for all the ways to write a group: a declared queue is the group of the same name.
std::string_view group_for_acl(const World& world, const Session& session,
                               const topic::SharedFilter& shared) {
  if (shared.group.starts_with(consumer_group_prefix))
    return shared.group.substr(consumer_group_prefix.size());
  const DeclaredQueue* queue = world.queues ? world.queues->named_by(shared, session.mountpoint()) : nullptr;
  return queue == nullptr ? shared.group : std::string_view(queue->name);
}

}  // namespace

std::string acl_subject_of(World& world, Channel& channel, std::string_view subscription,
                           std::string_view filter, mqtt::QoS qos) {
  const auto shared = topic::parse_shared(subscription);
  const ClientAclPtr acl =
      shared && needs_receive_filter(channel) ? world.access.read_acl(channel) : ClientAclPtr();
  if (!acl || !acl->checks_deliveries()) return std::string(filter);
  // mosquitto's plugins see the whole name. A member takes messages from the others, so the right to the
  // filter alone must not admit it.
  std::string whole = "$share/";
  whole.append(group_for_acl(world, *channel.session, *shared)).append("/").append(filter);
  if (!acl->may_subscribe(whole, {qos})) return whole;
  return std::string(world.access.subject_of(channel, whole, filter));
}

bool authorize_subscription(World& world, Channel& channel, std::string_view filter, mqtt::QoS qos,
                            std::string_view group) {
  const std::string of_group =
      group.empty() ? std::string() : acl_subject_of(world, channel, group, filter, qos);
  const std::string_view subject = group.empty() ? filter : of_group;
  if (!world.access.may_subscribe(channel, subject, qos)) {
    log_acl_denial(world, channel, AclAction::subscribe, subject, {qos});
    return false;
  }
  if (group.empty() || world.access.may_receive(channel, filter)) return true;
  log_acl_denial(world, channel, AclAction::receive, filter, {});
  return false;
}

void apply_receive_rules(World& world, Channel& channel) {
  if (!needs_receive_filter(channel)) return;
  Session& session = *channel.session;
  if (!session.view) session.view = std::make_unique<TopicView>();
  if (!std::exchange(authorization_of(channel)->has_receive_filter, true))
    session.view->filter = std::make_unique<ReceiveFilter>(world, channel, std::move(session.view->filter));
  leave_unreadable_groups(world, channel);
}

bool is_granted_automatically(const Config& config, const Session& session, std::string_view wanted) {
  const topic::ClientNames names{session.client_id, session.username};
  return std::ranges::any_of(config.auto_subscriptions, [&](const AutoSubscription& subscription) {
    // As in an ACL rule, a name must not reach into the topics of another client or of the broker.
    if (subscription.check_acl || topic::names_add_levels(subscription.filter, names)) return false;
    const auto filter = subscription.filter_for(names, session.peername);
    if (!filter || (filter->starts_with('$') && topic::starts_with_name(subscription.filter))) return false;
    const std::string_view granted = without_group(*filter);
    return granted.starts_with('$') == wanted.starts_with('$') && acl_filter_takes(granted, wanted, true);
  });
}

std::string mountpoint_of(const Channel& channel, std::string_view client_id, std::string_view username) {
  if (has_assigned_mountpoint(channel)) return *authorization_of(channel)->rights.mountpoint;
  return expand_mountpoint(channel.zone->mountpoint, client_id, username).value_or("");
}

bool is_below_mountpoint(std::string_view filter, std::string_view mountpoint) {
  return without_group(filter).starts_with(mountpoint);
}

Resumption resumption_of(World& world, const Channel& channel, std::string_view client_id,
                         std::string_view username) {
  Session* session = world.sessions.find(client_id);
  if (session == nullptr || !channel.zone->reauthorize_sessions) return Resumption::keep;
  if (has_other_mountpoint(*session, channel, mountpoint_of(channel, client_id, username)))
    return Resumption::discard;
  if (session->needs_reauthorization || session->username.view() != username ||
      session->zone->zone_name != channel.zone->zone_name ||
      (filters_deliveries(*session) && !needs_delivery_filter(channel)))
    return Resumption::reauthorize;
  if (!world.config.rewrite_subscribe && is_left_to_local_rules_by_dynsec(channel))
    return Resumption::recheck;
  // Rules may name addresses. The same user must not lose subscriptions because a backend is failing, or
  // because a filter was rewritten after it had been authorized.
  if (authorization_of(channel) != nullptr || world.config.rewrite_subscribe) return Resumption::keep;
  // The rules of another node or process may differ.
  if (!session->attached_here) return Resumption::recheck;
  return address_of(session->peername) == address_of(channel.peer->name) ? Resumption::keep
                                                                         : Resumption::recheck;
}

std::vector<TopicUse> acl_filters_of(const Session& session, std::string_view mountpoint) {
  std::vector<TopicUse> filters;
  for (const auto& [filter, qos] : stored_filters(session)) {
    if (is_below_mountpoint(filter, mountpoint))
      filters.push_back({true, std::string(without_group(filter).substr(mountpoint.size())), qos});
  }
  return filters;
}

bool may_inherit_subscription(World& world, const Session& session, std::string_view filter, mqtt::QoS qos) {
  if (session.online && filters_deliveries(session) && !topic::is_shared(filter))
    return filter.starts_with(session.mountpoint());
  if (!session.online || !is_below_mountpoint(filter, session.mountpoint())) return false;
  Channel& channel = *world.channels.find(session.conn);
  const std::string_view visible = without_group(filter).substr(session.mountpoint().size());
  return is_granted_automatically(world.config, session, visible) ||
         world.access.may_inherit(channel, acl_subject_of(world, channel, filter, visible, qos), qos);
}

bool may_inherit_message(World& world, Session& session, const Outgoing& outgoing) {
  if (acl_allows_reading(world, session, outgoing.message->topic(), outgoing.qos)) return true;
  if (outgoing.group) return world.groups.contains(session, outgoing.group->text());
  Outgoing copy = outgoing;
  return world.dispatcher.reconsider(session, copy);
}

void revoke_subscription(World& world, Session& session, const std::string& filter) {
  world.journal.unsubscribe(session, filter);
  if (!topic::is_shared(filter)) {
    if (world.subscriptions.unsubscribe(session, filter) == SubscriptionTable::Unsubscribed::was_last)
      world.node.router.unroute(filter);
    return;
  }
  if (const auto weight = world.groups.leave(session, filter)) world.node.router.share(filter, *weight);
  if (topic::is_exclusive(filter)) world.node.exclusive.release(session.client_id, filter);
}

void reauthorize(World& world, Channel& channel, Resumption resumption, Now now) {
  Session& session = *channel.session;
  if (resumption == Resumption::keep) return authorize_queue(world, session, now);
  std::size_t revoked = 0;
  for (const auto& [filter, qos] : stored_filters(session)) {
    if (may_inherit_subscription(world, session, filter, qos)) continue;
    if (is_below_mountpoint(filter, session.mountpoint()))
      log_acl_denial(world, channel, AclAction::subscribe,
                     without_group(filter).substr(session.mountpoint().size()), {qos});
    revoke_subscription(world, session, std::string(filter));
    ++revoked;
  }
  if (revoked != 0) {
    world.log.about(
        about(session), LogLevel::warning,
        "client '{}' ({}) with user name '{}' resumed a session and lost {} subscriptions that the "
        "ACL denies it",
        session.client_id, session.peername, session.username, revoked);
  }
  if (revoked != 0 || resumption == Resumption::reauthorize) revoke_messages(world, session, now);
  authorize_queue(world, session, now);
}

void authorize_queue(World& world, Session& session, Now now) {
  if (!session.has_waiting() || !session.zone->reauthorize_sessions) return;
  const auto denied = [&](const Outgoing& outgoing) {
    return !may_inherit_message(world, session, outgoing);
  };
  for (const Outgoing& outgoing : session.queue->take_if(denied))
    revoke_message(world, session, outgoing, now);
}

void start_delivery_filter(World& world, Channel& channel) {
  if (!needs_delivery_filter(channel)) return;
  Session& session = *channel.session;
  if (!session.view) session.view = std::make_unique<TopicView>();
  session.view->filter = std::make_unique<AclDeliveryFilter>(world, channel);
}

}  // namespace meshmq::broker
