#include "broker/transfer/backlog_transfer.hpp"

#include "broker/transfer/session_snapshot.hpp"

namespace meshmq::broker {

// ---------------------------------------------------------------- sender

namespace {

bool has_many_retained(const Session& session, PageSize size) {
  return session.retained_backlog && session.retained_backlog->size() >= size.messages;
}

/// Retained messages follow the queue, as they do in a snapshot, which carries the last of them.
void write_retained_page(Session& session, PageSize size, std::string& page) {
  ByteWriter w(page);
  for (std::size_t count = 0; !size.reached_by(count, page.size()); ++count) {
    const Outgoing* next = session.retained_backlog->next();
    if (next == nullptr) return;
    write_outgoing(w, *next);
    session.journal->stream->retained.push_back(session.retained_backlog->pop_front());
  }
}

}  // namespace

bool BacklogTransfer::is_long(const Session& session, std::size_t page_bytes) const {
  if (session.queue && session.queue->bytes() > page_bytes) return true;
  if (has_many_retained(session, world_.config.paging.bulk)) return true;
  return session.has_paged() &&
         world_.config.paging.bulk.reached_by(session.queue->paged_size(), session.queue->paged_bytes());
}

BacklogTransfer::Step BacklogTransfer::next_page(Session& session, std::string& page,
                                                 std::size_t page_bytes) {
  if (!session.journal || !session.journal->stream) return Step::cancelled;
  QueueStream& stream = *session.journal->stream;
  last_page_bytes_ = 0;
  const PageSize bulk = world_.config.paging.bulk;
  stream.page_size = {bulk.messages, std::min(bulk.bytes, page_bytes)};
  if (const auto messages = std::exchange(stream.page, std::nullopt); messages && !messages->empty()) {
    ByteWriter w(page);
    for (const Outgoing& outgoing : *messages) {
      write_outgoing(w, outgoing);
      last_page_bytes_ += MessageQueue::bytes_of(*outgoing.message);
    }
    return Step::page;
  }
  if (stream.at_end && !stream.requested) {
    if (has_many_retained(session, bulk)) write_retained_page(session, stream.page_size, page);
    return page.empty() ? Step::complete : Step::page;
  }
  world_.journal.read_stream(session);
  return Step::reading;
}

std::optional<std::vector<Outgoing>> read_backlog_page(std::string_view page, WallMillis clock_ahead) {
  std::vector<Outgoing> messages;
  for (ByteReader r(page); !r.at_end();) {
    if (!messages.emplace_back(read_outgoing(r, clock_ahead)).message) return std::nullopt;
  }
  return messages;
}

// ---------------------------------------------------------------- receiver

void BacklogTransfer::stage(BacklogId id, std::string_view client_id, Outgoing outgoing) {
  const auto [it, is_new] = staged_.try_emplace({id, std::string(client_id)});
  Session& staged = it->second;
  if (is_new) {
    staged.client_id = client_id;
    staged.queue = std::make_unique<MessageQueue>();
    if (world_.journal.begun()) world_.journal.open_staged(staged);
  }
  world_.journal.enqueue(staged, std::move(outgoing), QueuePriorities::lowest);
}

Session* BacklogTransfer::find(BacklogId id, std::string_view client_id) {
  if (staged_.empty()) return nullptr;
  const auto it = staged_.find({id, std::string(client_id)});
  return it == staged_.end() ? nullptr : &it->second;
}

void BacklogTransfer::adopt(BacklogId id, Session& session) {
  Session* staged = find(id, session.client_id);
  if (staged == nullptr) return;
  if (!staged->journal) {
    unstage(id, session);
    return session.queue->arrange(session.zone->queue_priorities);
  }
  world_.journal.adopt_staged(*staged, session);
  staged_.erase({id, session.client_id.str()});
}

void BacklogTransfer::unstage(BacklogId id, Session& session) {
  Session* staged = find(id, session.client_id);
  if (staged == nullptr) return;
  MESHMQ_ASSERT(!staged->has_paged(), "a staged queue is loaded before a merge");
  world_.journal.close(*staged);
  staged->queue->assign_rows([](const Outgoing&) { return RowNumber{0}; });
  while (session.has_waiting()) staged->queue->push(session.queue->pop());
  session.queue = std::move(staged->queue);
  staged_.erase({id, session.client_id.str()});
}

void BacklogTransfer::discard(BacklogId id, std::string_view client_id) {
  if (auto staged = staged_.extract({id, std::string(client_id)})) world_.journal.close(staged.mapped());
}

void BacklogTransfer::discard(BacklogId id) {
  for (auto it = staged_.lower_bound({id, {}}); it != staged_.end() && it->first.first == id;) {
    world_.journal.close(it->second);
    it = staged_.erase(it);
  }
}

}  // namespace meshmq::broker
