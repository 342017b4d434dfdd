// The far end of long queues: out of memory, and back when its turn comes.

#include "broker/journal/session_journal.hpp"

namespace meshmq::broker {

namespace {

constexpr std::size_t page_messages = 256;
constexpr std::size_t page_bytes = 1024 * 1024;

std::size_t page_depth(const Session& session) {
  return session.journal->pinned ? SIZE_MAX : page_messages;
}

}  // namespace

void SessionJournal::add_behind(Session& session, Outgoing& outgoing, std::size_t messages_ahead,
                                std::size_t bytes_ahead) {
  outgoing.row = add(session, outgoing, false);
  // A client that is there slows its publishers instead, unless it is still reading from the disk.
  const bool may_page = (!session.online || session.has_paged()) && !session.journal->pinned;
  if (may_page && is_worth_paging(outgoing, messages_ahead, bytes_ahead))
    page_out(outgoing, unwritten_.back().paged_out);
}

void SessionJournal::want_page(Session& session) {
  JournalState& state = *session.journal;
  if (std::exchange(state.reading, true)) return;
  QueuePage page{state.number, session.client_id.str()};
  std::size_t bytes = 0;
  const RowNumber next = session.queue->front().row;
  session.queue->edit_front(page_depth(session), [&](Outgoing& outgoing) {
    if (!outgoing.paged || (bytes >= page_bytes && !state.pinned && outgoing.row != next)) return;
    bytes += whole_footprint(outgoing);
    const Unwritten* unwritten = find_unwritten(outgoing.row);
    if (unwritten == nullptr) return page.rows.push_back(outgoing.row);
    outgoing.message = unwritten->message;
    outgoing.paged = false;
  });
  wanted_pages_.push_back(std::move(page));
}

Session* SessionJournal::page_in(const QueuePage& page) {
  Session* session = find(page.session);
  if (session == nullptr) return nullptr;
  session->journal->reading = false;
  if (!session->has_paged()) return session;
  std::unordered_map<RowNumber, mqtt::MessagePtr> read;
  for (std::size_t i = 0; i < page.rows.size(); ++i) read[page.rows[i]] = message_in(page.values[i]);
  const auto was_read = [&](const Outgoing& outgoing) {
    return outgoing.paged && read.contains(outgoing.row);
  };
  bool missing = false;
  session->queue->edit_front(page_depth(*session), [&](Outgoing& outgoing) {
    if (!was_read(outgoing)) return;
    outgoing.paged = !read[outgoing.row];
    missing = missing || outgoing.paged;
    if (!outgoing.paged) outgoing.message = read[outgoing.row];
  });
  if (!missing) return session;
  // A row that the disk has lost must not hold up those behind it.
  const auto is_lost = [&](const Outgoing& outgoing) { return was_read(outgoing) && !read[outgoing.row]; };
  for (const Outgoing& lost : session->queue->take_if(is_lost)) {
    drop(*session, lost);
    ++session->dropped_count;
  }
  return session;
}

}  // namespace meshmq::broker
