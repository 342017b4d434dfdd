#include "broker/channel/subscribe/revoking.hpp"

#include <algorithm>
#include <utility>

#include "broker/channel/subscribe/judge.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

using IsDenied = std::function<bool(const Outgoing&)>;

bool withholds(const Session& session, Now now) {
  return session.suspension() != nullptr && session.suspension()->withholds_at(now.wall);
}

IsDenied denied_messages(Judge& judge, const Session& session, Now now) {
  return [&judge, &session, now](const Outgoing& outgoing) {
    // The ACL allows a message before its subscription resumes, but it must not overtake the withheld ones.
    if (withholds(session, now) && judge.is_suspended(outgoing)) return true;
    const std::string_view topic = outgoing.message->topic();
    if (session.suspension() != nullptr && session.extras->view.filters_out(session, topic)) {
      session.suspension()->filtered_topics.emplace(topic);
      return true;
    }
    const Judgment judgment = judge.message(outgoing);
    return session.suspension() == nullptr ? !permits(judgment) : judgment != Judgment::allowed;
  };
}

/// Drops a denied message. One for a shared subscription goes to another member of the group instead.
void revoke_message(World& world, Session& session, const Outgoing& outgoing, Now now) {
  if (!outgoing.group || outgoing.qos == mqtt::QoS::at_most_once)
    return world.delivery.drop_unauthorized(session, outgoing);
  world.journal.give_back(session, outgoing, now);
  world.node.router.redispatch(outgoing.message, outgoing.group->text());
}

/// The messages of a shared subscription are withheld too, because all members of its group may be suspended.
/// offer_to_groups() lets another member take them.
bool is_withheld(const Session& session, const Outgoing& denied, Now now) {
  return withholds(session, now) && (!denied.group || session.is_suspended(denied.group->text()));
}

void withhold_or_revoke(World& world, Session& session, const Outgoing& outgoing, Now now) {
  is_withheld(session, outgoing, now) ? world.journal.withhold(session, outgoing)
                                      : revoke_message(world, session, outgoing, now);
}

void offer_to_groups(World& world, const Session& session) {
  if (session.suspension() == nullptr || (!session.has_waiting() && session.inflight.empty())) return;
  for (const auto& [filter, options] : session.suspension()->filters) {
    if (topic::is_shared(filter)) world.shared.stranded().watch_suspended(filter, session);
  }
}

/// Checks the messages that an earlier connection has not acknowledged.
void authorize_inflight(World& world, Session& session, const IsDenied& denied, Now now) {
  for (InflightEntry* entry : session.inflight.in_order()) {
    if (!entry->awaits_resend || !entry->outgoing.message) continue;
    const bool is_filtered =
        session.extras && session.extras->view.filters_out(session, entry->outgoing.message->topic());
    if (!denied(entry->outgoing) && !is_filtered) continue;
    if (entry->state == InflightState::awaiting_pubrec) {
      // The message was sent while it was allowed. Under a new packet id, it could arrive twice.
      if (session.suspension() != nullptr && !session.access.has_lost_subscription()) continue;
      // [MQTT-4.8.2-5] A QoS 2 message that was sent goes to no other member.
      world.delivery.drop_unauthorized(session, entry->outgoing);
    } else if (is_withheld(session, entry->outgoing, now)) {
      session.suspension()->sent.push_back({entry->packet_id, entry->outgoing});
    } else {
      revoke_message(world, session, entry->outgoing, now);
    }
    session.inflight.remove(*entry);
  }
  // Written together with a new user name, or a crash would bring the messages back under that name.
  world.journal.change_window(session, Urgency::urgent);
}

void authorize_retained(Session& session, const IsDenied& denied) {
  const auto backlog = std::move(session.retained_backlog);
  while (backlog && backlog->next() != nullptr) {
    Outgoing outgoing = backlog->pop_front();
    if (denied(outgoing)) continue;
    if (!session.retained_backlog) session.retained_backlog = std::make_unique<RetainedBacklog>();
    session.retained_backlog->push_back(std::move(outgoing));
  }
}

void authorize_arrival(World& world, Session& session, const IsDenied& denied, Now now) {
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

/// The caller ensures that the Suspension withholds no message.
void end_unused_suspension(Session& session) {
  const Suspension* suspension = session.suspension();
  if (suspension != nullptr && suspension->filters.empty() && suspension->filtered_topics.empty())
    session.extras->suspension.reset();
}

void end_subscription(World& world, Session& session, const std::string& filter) {
  world.journal.unsubscribe(session, filter);
  world.journal.change_head(session);
  if (!topic::is_shared(filter)) {
    if (world.subscriptions.unsubscribe(session, filter) == SubscriptionTable::Unsubscribed::was_last)
      world.node.router.unroute(filter);
    return;
  }
  if (const auto weight = world.groups.leave(session, filter)) world.node.router.share(filter, *weight);
  if (topic::is_exclusive(filter)) world.node.exclusive.release(session.client_id, filter);
}

}  // namespace

void revoke_subscription(World& world, Session& session, const std::string& filter) {
  end_subscription(world, session, filter);
  session.access.apply(AccessEvent::subscription_lost);
}

void suspend_subscription(World& world, Session& session, const std::string& filter,
                          SubscriptionOptions options, Now now) {
  end_subscription(world, session, filter);
  world.sessions.add_suspended(session, filter, options.packed(), now.wall);
  ++world.metrics.subscriptions_suspended;
}

bool erase_suspended(World& world, Session& session, std::string_view filter) {
  if (!world.sessions.remove_suspended(session, filter)) return false;
  world.journal.change_head(session);
  return true;
}

void resume_subscription(World& world, Session& session, const std::string& filter,
                         SubscriptionOptions options) {
  erase_suspended(world, session, filter);
  ++world.metrics.subscriptions_resumed;
  world.journal.subscribe(session, filter, options.packed());
  if (topic::is_shared(filter)) {
    SharedGroup& group = world.groups.join(session, filter, options).group;
    world.node.router.share(filter, group.weight());
    return world.shared.stranded().watch(group, session);
  }
  const SubscribeToken token = world.next_subscribe_token();
  if (world.subscriptions.subscribe(session, filter, options, token).add_route)
    world.node.router.subscribe(token, {{filter, true, false}});
  world.subscriptions.find(filter)->route_known(token);
  // Like a new subscription, it gets no hints from before.
  session.subscribed_at = world.dispatcher.recent().end();
  world.journal.date_subscription(session, filter, world.dispatcher.watermarks());
}

void authorize_queue(World& world, Session& session, Now now) {
  if (!session.has_waiting() || session.access.is_unjudged()) return;
  if (!session.zone->reauthorize_sessions && !session.access.has_lost_subscription() &&
      session.suspension() == nullptr)
    return;
  Judge judge(world, session);
  for (const Outgoing& outgoing : session.queue->take_if(denied_messages(judge, session, now)))
    withhold_or_revoke(world, session, outgoing, now);
}

void authorize_messages(World& world, Session& session, Now now) {
  if (session.online) world.journal.release_withheld(session);
  end_unused_suspension(session);
  offer_to_groups(world, session);
  if (!session.online || session.access.is_unjudged()) return;
  if (session.suspension() != nullptr) session.suspension()->filtered_topics.clear();
  if (session.access.has_lost_subscription() || session.suspension() != nullptr) {
    Judge judge(world, session);
    const IsDenied denied = denied_messages(judge, session, now);
    authorize_inflight(world, session, denied, now);
    authorize_retained(session, denied);
    // With a Suspension, they are judged when they reach the queue: see Delivery::deliver_late().
    if (session.arrival && session.suspension() == nullptr) authorize_arrival(world, session, denied, now);
  }
  authorize_queue(world, session, now);
  if (session.suspension() == nullptr || session.suspension()->has_withheld()) return;
  // Messages that are still on disk need this Suspension. A new one would restart Suspension::withhold_max.
  if (session.has_paged()) return;
  session.suspension()->filtered_topics.clear();
  end_unused_suspension(session);
}

}  // namespace meshmq::broker
