#include "broker/channel/connect/session_life.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "broker/channel/passes.hpp"
#include "broker/contract/messages/publisher_attributes.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

bool is_shared(const Outgoing& outgoing) {
  return outgoing.group && outgoing.qos != mqtt::QoS::at_most_once;
}

/// [MQTT-4.8.2-5] Excludes QoS 2 messages that were sent, since they may have arrived. [MQTT-4.8.2-6]
std::vector<Outgoing> take_unacknowledged(Session& session) {
  std::vector<Outgoing> left;
  if (!session.inflight.empty()) {
    for (InflightEntry* entry : session.inflight.in_order()) {
      const bool may_go_on = entry->state == InflightState::awaiting_puback && is_shared(entry->outgoing);
      if (may_go_on) left.push_back(std::move(entry->outgoing));
    }
  }
  if (session.queue) {
    for (Outgoing& outgoing : session.queue->take_if(is_shared)) left.push_back(std::move(outgoing));
  }
  return left;
}

/// What take_unacknowledged() has left.
std::size_t count_undelivered(Session& session) {
  std::size_t count = session.queue ? session.queue->size() : 0;
  for (const InflightEntry* entry : session.inflight.in_order())
    count += entry->state != InflightState::awaiting_pubcomp && entry->outgoing.message ? 1 : 0;
  return count;
}

void report_undelivered(World& world, const Session& session, std::size_t count, Now now) {
  if (session.kind != SessionKind::client || !session.has_expired(now.mono))
    return world.observation.dropped(session, {}, Discard::session_ended, count);
  world.observation.expired.add(session, session.zone == nullptr ? 0 : world.zones.index_of(*session.zone),
                                now.mono);
  world.observation.refusals.add(
      refusal_of(RefusalKind::delivery, session, {}, count),
      fmt::format("{}: it expired after {} s offline ({})", explanation(Discard::session_ended),
                  session.expiry_s,
                  session.version == mqtt::Version::v5 ? "the client's Session Expiry Interval"
                                                       : "zone.*.session_expiry_interval"));
}

/// Calls visit(filter, options), also for shared subscriptions.
template <class Visit>
void for_each_subscription(const Session& session, Visit&& visit) {
  for (const SubscriptionRef& ref : session.subscriptions)
    visit(SubscriptionTable::filter_of(*ref.list), (*ref.list)[ref.index].options);
  if (!session.shared) return;
  for (const SharedRef& ref : *session.shared)
    visit(ref.group->name->text(), ref.group->members[ref.index].options);
}

}  // namespace

Session& SessionLife::create(std::string_view client_id, SessionKind kind, Now now) {
  Session& session = world_.sessions.create(client_id, now.wall, kind);
  session.id = world_.next_message_id();
  session.installed_at = session.subscribed_at = world_.dispatcher.recent().end();
  return session;
}

void SessionLife::attach(Session& session, Channel& channel, Now now) {
  world_.sessions.unschedule(session);
  if (session.id == 0) session.id = world_.next_message_id();
  ++session.connections;
  session.online = session.attached_here = true;
  session.interrupted = false;
  session.congested = false;
  session.conn = channel.conn;
  session.zone = channel.zone;
  session.version = channel.version;
  if (session.journal && session.journal->stream) world_.journal.unpin(session);
  if (session.has_waiting()) {
    session.queue->arrange(session.zone->queue_priorities);
    session.queue->begins_anew();
  }
  session.peername = std::exchange(channel.peer->name, std::string());
  if (!channel.peer->identified()) channel.peer = nullptr;
  session.connected_at = now.wall;
  session.end_dormancy(world_.config.node_name);
  session.disconnected_at = 0;
  session.traffic = channel.auth ? channel.auth->traffic : Traffic{};
  ++session.traffic.packets_received;  // CONNECT
  channel.session = &session;
  channel.state = ChannelState::connected;
  ++world_.connected_count;
  ++world_.metrics.client_connected;
  leave_will(session);
  update_groups(session);
  update_journal(session);
}

void SessionLife::update_journal(Session& session) {
  SessionJournal& journal = world_.journal;
  const bool durable = session.expiry_s != 0 && session.zone->durable_sessions && journal.begun();
  if (!durable && !session.has_paged()) return close_journal(session);
  const bool is_new = !session.journal;
  is_new ? journal.open(session) : journal.change_head(session);
  session.journal->zone = static_cast<std::uint16_t>(world_.zones.index_of(*session.zone));
  if (!is_new) return;
  for_each_subscription(session, [&](std::string_view filter, SubscriptionOptions options) {
    journal.subscribe(session, filter, options.packed());
  });
}

void SessionLife::close_journal(Session& session) {
  if (!session.journal) return;
  if (session.subscription_count() > world_.paced.slice_subscriptions()) {
    if (session.arrival) session.arrival->new_subscriptions = {};
    erase_subscription_rows(session, session.journal->number);
  } else {
    for_each_subscription(session, [&](std::string_view filter, SubscriptionOptions) {
      world_.journal.unsubscribe(session, filter);
    });
  }
  world_.journal.close(session);
}

/// The filters are copied, because the session may go on and change them.
void SessionLife::erase_subscription_rows(const Session& session, RowNumber number) {
  std::string copy;
  ByteWriter w(copy);
  for_each_subscription(session, [&](std::string_view filter, SubscriptionOptions) { w.bytes16(filter); });
  const auto filters = std::make_shared<const std::string>(std::move(copy));
  world_.paced.start("erasing subscriptions",
                     [this, number, filters, r = ByteReader(*filters)](Budget& budget, Now) mutable {
                       while (!r.at_end() && !budget.exhausted()) {
                         const std::string_view filter = r.bytes16();
                         world_.journal.erase_subscription(number, filter);
                         budget.spend(2, filter.size());
                       }
                       return r.at_end();
                     });
}

void SessionLife::journal_written(BatchNumber batch, Now now) {
  world_.journal.confirm(batch);
  world_.journal.for_each_deferring([&](Session& session) {
    if (!session.online) return;
    world_.delivery.send_deferred(session, now);
    publishing_.resume_reading(*world_.channels.find(session.conn));
  });
}

void SessionLife::detach(Channel& channel, WillAction disposition, SessionEnd if_over, Now now) {
  Session& session = *std::exchange(channel.session, nullptr);
  if (world_.consumers != nullptr)
    world_.consumers->disconnected(session, disposition == WillAction::discard ||
                                                channel.end == to_string(CloseReason::kicked) ||
                                                channel.end == to_string(CloseReason::not_authorized));
  session.online = false;
  session.congested = false;
  session.access.apply(AccessEvent::disconnected);
  world_.journal.release_withheld(session);
  session.disconnected_at = now.wall;
  session.detached_at = now.mono;
  --world_.connected_count;
  ++world_.metrics.client_disconnected;
  if (session.journal) {
    publishing_.cancel_inbound_qos2(session);
    session.journal->prompt = false;
    session.journal->deferred.reset();
    session.journal->deferred_bytes = 0;
    world_.journal.change_head(session);
  }
  if (disposition == WillAction::discard) drop_will(session);
  if (world_.observation.watching())
    world_.observation.events.raise(session, {.kind = mqtt::EventKind::client_disconnected,
                                              .client = {.listener_port = channel.listener_port},
                                              .reason = channel.end});
  if (world_.config.presence) presence_.disconnected(session, channel, now);
  if (session.expiry_s == 0) {
    end(session, if_over, now);
    return;
  }
  if (if_over == SessionEnd::discarded && session.interrupted)
    world_.observation.events.raise(session, {.kind = mqtt::EventKind::session_taken_over});
  update_groups(session);
  if (session.queue) leave_queue(session, now);
  if (session.will && session.will->delay_s == 0) publish_will(session, now);
  leave_will(session);
  world_.sessions.schedule(session);
}

/// Unsent messages of shared groups go to connected members; those that were sent wait for the client's
/// return.
void SessionLife::leave_queue(Session& session, Now now) {
  const std::vector<Outgoing> unsent = session.queue->take_if(is_shared);
  for (const Outgoing& outgoing : unsent) world_.journal.give_back(session, outgoing, now);
  give_back(unsent);
  world_.journal.page_out(session);
  session.queue->set_sweep_at(now.mono);
}

void SessionLife::end(Session& session, SessionEnd how, Now now) {
  world_.node.sessions.remove(session.client_id);
  MESHMQ_ASSERT(!session.online, "a session in use does not end");
  if (how == SessionEnd::discarded)
    world_.observation.events.raise(session, {.kind = mqtt::EventKind::session_discarded});
  if (how == SessionEnd::terminated && world_.observation.watching())
    world_.observation.events.raise(session, {.kind = mqtt::EventKind::session_terminated,
                                              .reason = session.expiry_s == 0 ? "normal" : "expired"});
  // The paged-out messages of a group member may still go to other members.
  const std::size_t paged =
      session.queue && !session.shared ? session.queue->size() - session.queue->resident_size() : 0;
  world_.journal.abandon_paged(session, 0);
  close_journal(session);
  const bool done = unsubscribe_some(session);
  // From now on the session receives nothing, whatever subscriptions remain.
  if (!done) session.moving = Moving::ending;
  if (session.shared) world_.groups.invalidate();
  give_back(take_unacknowledged(session));
  const std::size_t undelivered = how == SessionEnd::failed_over ? 0 : paged + count_undelivered(session);
  count_discard(world_.metrics, Discard::session_ended, undelivered);
  if (undelivered != 0 && session.expiry_s != 0) report_undelivered(world_, session, undelivered, now);
  publish_will(session, now);
  if (done && !session.has_waiting() && !session.retained_backlog) {
    world_.sessions.destroy(session);
  } else {
    forget(world_.sessions.extract(session));
  }
  ++(how == SessionEnd::terminated ? world_.metrics.session_terminated : world_.metrics.session_discarded);
}

bool SessionLife::unsubscribe_some(Session& session) {
  std::string filter;
  for (std::size_t i = 0; i < slice && !session.subscriptions.empty(); ++i) {
    if (world_.subscriptions.unsubscribe_any(session, filter)) world_.node.router.unroute(filter);
  }
  const auto left = [&](std::string_view group, GroupWeight weight) {
    world_.node.router.share(group, weight);
    if (topic::is_exclusive(group)) on_exclusive_left(session.client_id, group);
  };
  world_.groups.leave_all(session, left, slice);
  return session.subscription_count() == 0;
}

bool SessionLife::take_apart(Session& session) {
  for (std::size_t i = 0; i < slice && session.has_waiting(); ++i) (void)session.queue->pop();
  if (session.retained_backlog && session.retained_backlog->release(slice)) session.retained_backlog.reset();
  return unsubscribe_some(session) && !session.has_waiting() && !session.retained_backlog;
}

void SessionLife::forget(std::unique_ptr<Session> session) {
  session->moving = Moving::ending;
  if (take_apart(*session)) return;
  if (ending_.empty())
    world_.paced.start("ending sessions", std::bind_front(&SessionLife::take_apart_ended, this));
  ending_.push_back(std::move(session));
}

bool SessionLife::take_apart_ended(Budget& budget, Now) {
  while (!ending_.empty() && !budget.exhausted()) {
    Session& session = *ending_.front();
    budget.spend(slice * (session.subscription_count() == 0 ? 1 : PacedJobs::subscription_units));
    if (take_apart(session)) ending_.pop_front();
  }
  return ending_.empty();
}

bool SessionLife::outlives_expiry(const Session& session, Now now) const {
  return keeps_expired_ && session.journal && !session.is_dormant() && session.has_expired(now.mono) &&
         now.mono < session.expires_at() + world_.config.message_lateness_max;
}

void SessionLife::tick(Now now) {
  if (world_.sessions.due(now.mono) != nullptr && !std::exchange(handling_due_, true))
    world_.jobs.run("session deadlines", std::bind_front(&SessionLife::handle_due, this), now);
}

bool SessionLife::handle_due(Budget& budget, Now now) {
  while (Session* session = world_.sessions.due(now.mono)) {
    if (budget.exhausted()) return false;
    budget.spend(Budget::heavy_row + session->subscription_count());
    if (outlives_expiry(*session, now)) {
      publish_will(*session, now);
      world_.sessions.schedule_at(*session, now.mono + std::chrono::seconds(2));
      continue;
    }
    if (session->has_expired(now.mono)) {
      end(*session, SessionEnd::terminated, now);
      continue;
    }
    if (session->will && session->will_due_at() <= now.mono) publish_will(*session, now);
    world_.delivery.sweep(*session, now);
    world_.sessions.schedule(*session);
  }
  handling_due_ = false;
  return true;
}

void SessionLife::update_groups(Session& session) {
  if (world_.consumers != nullptr) world_.consumers->groups_changed(session);
  if (!session.shared) return;
  if (session.shared->size() <= world_.paced.slice_subscriptions()) {
    return world_.groups.update_online(session, [&](std::string_view group, GroupWeight) {
      report_group(*world_.groups.find(group), session);
    });
  }
  // Until a group's turn, other workers choose by its old weight, and this one passes their messages on.
  world_.groups.update_later(session);
  if (!std::exchange(reporting_groups_, true))
    world_.paced.start("updating groups", std::bind_front(&SessionLife::report_groups, this));
}

void SessionLife::report_group(SharedGroup& group, const Session& member) {
  world_.shared.stranded().watch(group, member);
  world_.node.router.share(group.name->text(), group.weight());
}

bool SessionLife::report_groups(Budget& budget, Now) {
  const auto report = [this](SharedGroup& group, const Session& member) { report_group(group, member); };
  for (; reporting_groups_ && !budget.exhausted(); budget.spend(PacedJobs::subscription_units))
    reporting_groups_ = world_.groups.update_next(report);
  return !reporting_groups_;
}

void SessionLife::give_back(const std::vector<Outgoing>& left) {
  for (const Outgoing& outgoing : left)
    world_.node.router.redispatch(outgoing.message, outgoing.group->text());
}

bool SessionLife::assign_will(Session& session) const {
  if (!session.will || session.will->owner != WillOwner::undecided) return false;
  session.will->owner = assigned_owner_;
  return true;
}

void SessionLife::assign_wills(WillOwner owner, Now now) {
  assigned_owner_ = owner;
  const auto assign = [this](Session& session, Now) {
    if (!assign_will(session)) return;
    leave_will(session);
    world_.sessions.schedule(session);
  };
  world_.paced.run("assigning wills", changing_session_pass(world_.sessions, assign), now);
}

void SessionLife::leave_will(const Session& session) {
  if (!session.will || session.will->owner != WillOwner::session) return;
  // [MQTT5 3.1.3.2.2] The end of the session is the end of the delay.
  const std::uint32_t delay_s = std::min(session.will->delay_s, session.expiry_s);
  mqtt::MessageParts parts = session.will->message->parts();
  parts.id = session.connection_id();
  world_.node.wills.keep(session.client_id,
                         with_publisher_attributes(mqtt::Message::make(parts), session.client_attributes()),
                         delay_s, session.online ? 0 : session.disconnected_at);
}

void SessionLife::restore_will(std::string_view client_id, const mqtt::Message& will, std::uint32_t delay_s) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || session->online || session->connection_id() != will.id()) return;
  mqtt::MessageParts parts = will.parts();
  (void)take_publisher_attributes(parts);
  session->will = std::make_unique<PendingWill>(PendingWill{mqtt::Message::make(parts), delay_s});
  world_.journal.change_head(*session);
  leave_will(*session);
  world_.sessions.schedule(*session);
}

void SessionLife::drop_will(Session& session) {
  if (!session.will) return;
  session.will.reset();
  world_.journal.change_head(session);
  world_.node.wills.drop(session.client_id);
}

void SessionLife::drop_replaced_will(std::string_view client_id) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || !session->will) return;
  count_discard(world_.metrics, Discard::refuted_will);
  drop_will(*session);
}

void SessionLife::publish_will(Session& session, Now now) {
  drop_delegated_will(session);
  if (!session.will) return;
  const mqtt::MessagePtr made =
      with_publisher_attributes(std::exchange(session.will, nullptr)->message, session.client_attributes());
  // The will's lifetime begins when it is published ([MQTT5 3.1.3.2.4]), not at CONNECT.
  mqtt::MessageParts parts = made->parts();
  parts.created_at = now.wall;
  // The other nodes keep their replica of the will until it is committed, unless a new will has replaced it.
  const auto committed = [this, client_id = session.client_id.str()](PublishRefusal) {
    const Session* current = world_.sessions.find(client_id);
    if (current == nullptr || !current->will) world_.node.wills.drop(client_id);
  };
  publishing_.submit(parts, Origin::will, committed, now);
  world_.journal.change_head(session);
}

}  // namespace meshmq::broker
