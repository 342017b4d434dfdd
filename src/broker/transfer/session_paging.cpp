// What moves and merges need of queues that are partly on disk.

#include "broker/channel/session_acl.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker {

bool SessionTransfer::load_queue(std::string_view client_id) {
  Session* session = world_.sessions.find(client_id);
  return session == nullptr || world_.journal.load_all(*session);
}

// ---------------------------------------------------------------- merges

bool SessionTransfer::merges_in_pages(const Session& local, BacklogId backlog, bool newer) {
  const Session* staged = backlogs_.find(backlog, local.client_id);
  return !newer && local.journal && staged != nullptr && staged->journal && !staged->journal->pinned;
}

bool SessionTransfer::load_for_merge(std::string_view client_id, BacklogId backlog, bool newer) {
  const Session* local = world_.sessions.find(client_id);
  if (local == nullptr) return true;
  Session* staged = backlogs_.find(backlog, client_id);
  const bool staged_is_ready =
      staged == nullptr || merges_in_pages(*local, backlog, newer) || world_.journal.load_all(*staged);
  return load_queue(client_id) && staged_is_ready;
}

void SessionTransfer::begin_paged_merge(Session& session, Incoming& incoming, BacklogId backlog, Now now) {
  Session& other = *incoming.session;
  while (other.has_waiting()) backlogs_.stage(backlog, session.client_id, other.queue->pop());
  PagedMerge merging{backlog, session.serial, session.connected_at};
  if (session.arrival) merging.delivered_earlier = session.arrival->received.by_merged().ids;
  merging.needless = strip_if_same_session(session, other, incoming.subscriptions);
  merging.other_identity = strip_if_other_identity(session, incoming);
  merge(session, other, incoming.subscriptions, now, false);
  if (session.queue) {
    session.queue->for_each([&](const Outgoing& queued) {
      if (session.arrival->received.delivered_by_merged(queued)) merging.suspects.push_back(queued);
    });
  }
  merging_[session.client_id.str()] = std::move(merging);
}

bool SessionTransfer::continue_merge(std::string_view client_id, Now now) {
  const auto it = merging_.find(client_id);
  if (it == merging_.end()) return true;
  const PagedMerge& merging = it->second;
  Session* session = world_.sessions.find(client_id);
  Session* staged = backlogs_.find(merging.backlog, client_id);
  if (staged != nullptr && session != nullptr && session->serial == merging.serial && session->arrival) {
    while (staged->queue->peek() != nullptr) {
      Outgoing outgoing = staged->queue->pop();
      world_.journal.drop(*staged, outgoing);
      outgoing.row = 0;
      merge_paged_message(*session, merging, std::move(outgoing), now);
    }
    if (staged->has_paged()) {
      world_.journal.read_ahead(*staged);
      return false;
    }
    end_paged_merge(*session, merging);
  }
  backlogs_.discard(merging.backlog, client_id);
  merging_.erase(it);
  return true;
}

void SessionTransfer::merge_paged_message(Session& session, const PagedMerge& merging, Outgoing outgoing,
                                          Now now) {
  if (merging.needless && merging.needless(session, outgoing)) return;
  // Another user may have resumed the session since the merge began.
  const bool authorize = session.zone->reauthorize_sessions &&
                         (merging.other_identity || session.connected_at != merging.connected_at);
  if (authorize && !may_inherit_message(world_, session, outgoing)) return;
  Arrival& arrival = *session.arrival;
  for (const std::uint64_t id : {outgoing.message->id(), copy_id(outgoing)}) {
    if (!merging.delivered_earlier.contains(id)) arrival.received.by_merged().ids.erase(id);
  }
  if (arrival.received.delivered_before_merge(outgoing)) return;
  // Beyond this many ids, only the journal's deduplication window catches later copies.
  const bool is_new = arrival.received.ids().size() < buffered_max ? arrival.received.insert(outgoing)
                                                                   : !arrival.received.contains(outgoing);
  if (is_new) world_.delivery.deliver_late(session, std::move(outgoing), now);
}

void SessionTransfer::end_paged_merge(Session& session, const PagedMerge& merging) {
  world_.journal.inherit(session);
  if (session.online) return;
  drop_delivered_by_merged(session);
  for (const Outgoing& suspect : merging.suspects) {
    if (!session.has_paged() || !session.arrival->received.delivered_by_merged(suspect)) continue;
    if (const auto entry = session.queue->take_paged(suspect.row))
      world_.journal.discard(session, {*entry}, false);
  }
}

// ---------------------------------------------------------------- moves

bool SessionTransfer::begin_stream(std::string_view client_id, Departure departure, Now now) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || !session->journal || session->expiry_s == 0) return false;
  if (session->journal->stream) return true;
  if (!backlogs_.is_long(*session)) return false;
  if (session->online) {
    closing_.close(*world_.channels.find(session->conn), CloseReason::taken_over,
                   mqtt::ReasonCode::session_taken_over, now);
  }
  // [MQTT-3.1.3-9] The client is back before the delay was over.
  if (departure == Departure::to_client) life_.drop_will(*session);
  world_.journal.begin_stream(*session);
  return true;
}

BacklogTransfer::Step SessionTransfer::next_page(std::string_view client_id, std::string& page) {
  Session* session = world_.sessions.find(client_id);
  return session == nullptr ? BacklogTransfer::Step::complete : backlogs_.next_page(*session, page);
}

void SessionTransfer::cancel_stream(std::string_view client_id) {
  Session* session = world_.sessions.find(client_id);
  if (session != nullptr && session->journal && session->journal->stream) world_.journal.unpin(*session);
}

void SessionTransfer::page_in(const QueuePage& page, Now now) {
  const SessionJournal::PageResult result = world_.journal.page_in(page, now);
  world_.metrics.delivery_dropped += result.lost;
  if (Session* session = result.session) {
    session->dropped_count += result.lost;
    if (result.lost != 0)
      world_.log.error("{} queued messages of client '{}' are missing from the disk", result.lost,
                       page.client_id);
    world_.sessions.note_fed(*session);
    if (session->online) authorize_queue(world_, *session, now);
    session->online ? world_.delivery.pump(*session, now) : world_.journal.page_out(*session);
  }
  for (const Outgoing& outgoing : result.redispatch)
    world_.node.router.redispatch(outgoing.message, outgoing.group->text());
}

}  // namespace meshmq::broker
