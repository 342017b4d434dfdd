// Sessions at the end of a node and at its next beginning.

#include <algorithm>
#include <chrono>
#include <utility>

#include "broker/journal/journal_replay.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker {

std::vector<SessionSnapshot> SessionTransfer::snapshot_for_shutdown(std::size_t count, Now now) {
  if (!to_snapshot_) {
    to_snapshot_.emplace();
    for (const Session* session : world_.sessions.sorted()) {
      if (session->expiry_s != 0) to_snapshot_->push_back(session->client_id.str());
    }
    std::reverse(to_snapshot_->begin(), to_snapshot_->end());
  }
  std::vector<SessionSnapshot> result;
  while (!to_snapshot_->empty() && result.size() < count) {
    const std::string client_id = std::move(to_snapshot_->back());
    to_snapshot_->pop_back();
    arrival_over(client_id, now);  // who relayed is out of reach
    Session& session = *world_.sessions.find(client_id);
    if (session.journal) {
      complete_journal(session);
    } else {
      result.push_back({client_id, offline_snapshot(session, nullptr, now)});
    }
  }
  return result;
}

/// Counters and unsent retained messages are written at a clean stop only.
void SessionTransfer::complete_journal(Session& session) {
  if (session.enqueued_count != 0 || session.dropped_count != 0) world_.journal.change_head(session);
  while (session.retained_backlog && session.retained_backlog->next() != nullptr) {
    Outgoing outgoing = session.retained_backlog->pop_front();
    world_.journal.queue(session, outgoing);
  }
}

Result<void> SessionTransfer::restore(std::string_view snapshot, Duration grace, Now now) {
  auto restored = std::make_unique<Session>();
  restored->client_id = snapshot_client_id(snapshot);
  if (restored->client_id.empty()) return fail(Errc::malformed, "session snapshot without a client id");
  if (world_.sessions.find(restored->client_id) != nullptr)
    return fail(Errc::already_exists, "the session already exists");
  const auto subscriptions = restore_session(snapshot, *restored, now);
  if (!subscriptions) return tl::unexpected<Error>(subscriptions.error());
  subscribe_all(wake(std::move(restored), grace, now), *subscriptions);
  return {};
}

std::vector<SavedSubscription> SessionTransfer::subscriptions_of(ReplayedSession& replayed) {
  std::vector<SavedSubscription> subscriptions;
  for (auto& [filter, options] : replayed.subscriptions)
    subscriptions.push_back({std::move(filter), SubscriptionOptions::unpacked(options)});
  return subscriptions;
}

void SessionTransfer::restore(std::span<ReplayedSession> sessions, Duration grace, Now now) {
  const SubscribeToken token = world_.next_subscribe_token();
  std::vector<SubscribeFilter> filters;
  for (ReplayedSession& replayed : sessions) {
    Session& session = wake(std::move(replayed.session), grace, now);
    add_subscriptions(session, subscriptions_of(replayed), token, filters);
    for (const SubscriptionRef& ref : session.subscriptions) ref.list->route_known(token);
    session.zone = &world_.zones.zone(replayed.state->zone);
    if (grace > Duration(0)) session.inflight.diverge(world_.random.next());
    world_.journal.reopen(session, std::move(replayed.state), replayed.taken);
    if (replayed.head_changed) world_.journal.change_head(session);
  }
  if (!filters.empty()) world_.node.router.subscribe(token, std::move(filters));
}

void SessionTransfer::begin_journal(RowNumber first) {
  world_.journal.begin(first, world_.config.worker_count);
  for (const Session* session : world_.sessions.sorted())
    life_.update_journal(*world_.sessions.find(session->client_id));
}

Session& SessionTransfer::wake(std::unique_ptr<Session> restored, Duration grace, Now now) {
  const std::string client_id = restored->client_id.str();
  Session& session = install(client_id, std::move(restored), now);
  // Nobody relays. What other nodes have kept for this one meanwhile is for it, but for what it had already.
  session.arrived_at = 0;
  session.moving = Moving::settled;
  session.arrival->buffering = false;
  session.arrival->relaying = false;
  linger(session, now);
  const auto age = std::chrono::ceil<std::chrono::seconds>(now.mono + grace - session.detached_at).count();
  const auto not_before = static_cast<std::uint32_t>(std::min<std::int64_t>(age, expiry_never - 1));
  if (grace > Duration(0)) session.expiry_s = std::max(session.expiry_s, not_before);
  if (grace > Duration(0) && session.will)
    session.will->delay_s = std::max(session.will->delay_s, not_before);
  life_.leave_will(session);
  world_.sessions.schedule(session);
  return session;
}

}  // namespace meshmq::broker
