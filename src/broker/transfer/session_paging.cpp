// What moves need of queues that are partly on disk.

#include "broker/channel/subscribe/revoking.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker {

std::size_t SessionTransfer::move_bytes(std::string_view client_id) {
  constexpr std::size_t row_bytes = 32;
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || session->expiry_s == 0) return 0;
  std::size_t bytes =
      session->subscription_count() * row_bytes + (session->queue ? session->queue->bytes() : 0);
  if (session->retained_backlog) bytes += session->retained_backlog->size() * row_bytes;
  if (session->journal && session->journal->dedup_window)
    bytes += session->journal->dedup_window->size() * sizeof(DedupId);
  for (const InflightEntry* entry : session->inflight.in_order()) {
    if (entry->outgoing.message) bytes += MessageQueue::bytes_of(*entry->outgoing.message);
  }
  return bytes;
}

bool SessionTransfer::load_queue(std::string_view client_id) {
  Session* session = world_.sessions.find(client_id);
  return session == nullptr || world_.journal.load_all(*session);
}

bool SessionTransfer::load_for_merge(std::string_view client_id, BacklogId backlog, bool newer) {
  const Session* local = world_.sessions.find(client_id);
  if (local == nullptr) return true;
  // A stream recognizes its own records without loading them.
  if (is_stream_lane(client_id) && local->journal) return true;
  Session* staged = backlogs_.find(backlog, client_id);
  const bool staged_is_ready = staged == nullptr || merger_.merges_in_pages(*local, backlog, newer) ||
                               world_.journal.load_all(*staged);
  return load_queue(client_id) && staged_is_ready;
}

bool SessionTransfer::begin_stream(std::string_view client_id, Departure departure, Now now,
                                   std::size_t page_bytes) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || !session->journal || session->expiry_s == 0) return false;
  if (session->journal->stream) return true;
  if (!backlogs_.is_long(*session, page_bytes)) return false;
  if (session->online) {
    closing_.close(*world_.channels.find(session->conn), CloseReason::taken_over,
                   mqtt::ReasonCode::session_taken_over, now);
  }
  // [MQTT-3.1.3-9] The client is back before the delay was over.
  if (departure == Departure::to_client) life_.drop_will(*session);
  world_.journal.begin_stream(*session);
  return true;
}

BacklogTransfer::Step SessionTransfer::next_page(std::string_view client_id, std::string& page,
                                                 std::size_t page_bytes) {
  Session* session = world_.sessions.find(client_id);
  return session == nullptr ? BacklogTransfer::Step::complete
                            : backlogs_.next_page(*session, page, page_bytes);
}

void SessionTransfer::cancel_stream(std::string_view client_id) {
  Session* session = world_.sessions.find(client_id);
  if (session != nullptr && session->journal && session->journal->stream) world_.journal.unpin(*session);
}

void SessionTransfer::page_in(const QueuePage& page, Now now) {
  const SessionJournal::PageResult result = world_.journal.page_in(page, now);
  count_discard(world_.metrics, Discard::unreadable, result.lost);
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
