#include "broker/channel/subscribe/session_acl.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/channel/refusal_reasons.hpp"
#include "broker/channel/subscribe/revoking.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

/// Uses the client's current rules. While it is offline, a backend's rules stay as they were.
class AclDeliveryFilter final : public DeliveryFilter {
 public:
  AclDeliveryFilter(World& world, Session& session) : world_(world), session_(session) { follow_rules(); }

  bool allows(const Session& session, std::string_view topic) override {
    follow_rules();
    // Without enforcement, a denial decides only when the client is back.
    if (acl_ && (session.online || !offline_acl_ || !world_.config.enforces_revocation) &&
        acl_->may_subscribe(topic))
      return true;
    if (offline_acl_ && offline_acl_->may_subscribe(topic)) return true;
    return (acl_ || offline_acl_) && is_granted_automatically(world_.config, session, topic);
  }

 private:
  void follow_rules() {
    if (session_.online) {
      acl_ = world_.access.read_acl(*world_.channels.find(session_.conn));
    } else if (generation_ != world_.access.generation() && session_.access.has_local_rights() &&
               world_.local_rules_suffice) {
      generation_ = world_.access.generation();
      Channel stand_in;
      stand_in.zone = session_.zone;
      stand_in.session = &session_;
      offline_acl_ = world_.access.read_acl(stand_in);
    }
  }

  World& world_;
  Session& session_;
  ClientAclPtr acl_;  ///< of the connection
  ClientAclPtr offline_acl_;
  std::optional<std::uint32_t> generation_;  ///< of `offline_acl_`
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
  bool is_reversible() const override { return !next_ || next_->is_reversible(); }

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

void leave_unreadable_groups(World& world, Channel& channel, Now now) {
  Session& session = *channel.session;
  if (!session.shared) return;
  std::vector<std::pair<std::string, SubscriptionOptions>> names;
  for (const SharedRef& ref : *session.shared) {
    std::string_view filter = without_group(ref.group->name->text());
    filter.remove_prefix(session.extras->view.hidden(filter));
    if (world.access.may_receive(channel, filter) || is_granted_automatically(world.config, session, filter))
      continue;
    log_acl_denial(world, channel, AclAction::receive, filter, {});
    names.emplace_back(ref.group->name->text(), ref.group->members[ref.index].options);
  }
  for (const auto& [name, options] : names) suspend_subscription(world, session, name, options, now);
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

void apply_receive_rules(World& world, Channel& channel, Now now) {
  if (!needs_receive_filter(channel)) return;
  TopicView& view = channel.session->ensure_extras().view;
  if (!std::exchange(authorization_of(channel)->has_receive_filter, true))
    view.filter = std::make_unique<ReceiveFilter>(world, channel, std::move(view.filter));
  leave_unreadable_groups(world, channel, now);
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
  if (session->username.view() != username) return Resumption::other_user;
  if (session->zone->zone_name != channel.zone->zone_name ||
      (filters_deliveries(*session) && !needs_delivery_filter(channel)))
    return Resumption::other_zone;
  if (!world.config.rewrite_subscribe && is_left_to_local_rules_by_dynsec(channel))
    return Resumption::other_place;
  // Rules may name addresses. The same user must not lose subscriptions because a backend is failing, or
  // because a filter was rewritten after it had been authorized.
  if (authorization_of(channel) != nullptr || world.config.rewrite_subscribe) return Resumption::keep;
  // The rules of another node or process may differ.
  if (!session->attached_here) return Resumption::other_place;
  return address_of(session->peername) == address_of(channel.peer->name) ? Resumption::keep
                                                                         : Resumption::other_place;
}

std::vector<TopicUse> acl_filters_of(const Session& session, std::string_view mountpoint) {
  auto all = stored_filters(session);
  if (const Suspension* suspension = session.suspension()) {
    for (const auto& [filter, options] : suspension->filters)
      all.emplace_back(filter, SubscriptionOptions::unpacked(options).qos());
  }
  std::vector<TopicUse> filters;
  for (const auto& [filter, qos] : all) {
    if (is_below_mountpoint(filter, mountpoint))
      filters.push_back({true, std::string(without_group(filter).substr(mountpoint.size())), qos});
  }
  return filters;
}

void start_delivery_filter(World& world, Channel& channel) {
  if (!needs_delivery_filter(channel)) return;
  Session& session = *channel.session;
  session.ensure_extras().view.filter = std::make_unique<AclDeliveryFilter>(world, session);
}

void restore_delivery_filter(World& world, Session& session) {
  if (session.online || !session.zone->acl_filter_delivery || !session.zone->enable_acl) return;
  if (!world.config.enforces_revocation || !session.access.has_local_rights() || !world.local_rules_suffice)
    return;
  TopicView& view = session.ensure_extras().view;
  if (!view.filter) view.filter = std::make_unique<AclDeliveryFilter>(world, session);
}

}  // namespace meshmq::broker
