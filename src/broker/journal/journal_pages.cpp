// Paging: the tails of long queues leave memory, and are read back when they are needed.

#include <algorithm>

#include "broker/contract/queues/lane_name.hpp"
#include "broker/journal/session_journal.hpp"
#include "broker/session/parked_keys.hpp"

namespace meshmq::broker {

namespace {

void end_queue_stream(Session& session) {
  const std::unique_ptr<QueueStream> stream = std::move(session.journal->stream);
  if (stream && !stream->retained.empty()) session.retained_backlog->put_back(std::move(stream->retained));
}

/// The consumer of a lane reads all the time, so what it is about to take stays in memory.
PageSize front_of(const Session& session, const Paging& paging) {
  if (!is_lane(session.client_id)) return paging.front;
  // A stream has no consumer.
  return is_stream_lane(session.client_id) ? PageSize{} : paging.bulk;
}

/// For a page that was requested before memory became short. The client asks for the rest later.
void shorten(QueuePage& page, const Session* session, std::size_t bytes) {
  if (page.purpose != PagePurpose::deliver || session == nullptr || !session->online ||
      session->journal->pinned)
    return;
  if (page.bytes > bytes) page.rows.resize(1 + page.rows.size() * bytes / page.bytes);
}

/// Restores the order of JournalState::open after rows were appended at `from`.
void sort_open(Ring<MessageRow>& open, std::size_t from) {
  bool sorted = true;
  for (std::size_t i = std::max<std::size_t>(from, 1); i < open.size() && sorted; ++i)
    sorted = open[i - 1].row < open[i].row;
  if (sorted) return;
  std::vector<MessageRow> all;
  while (!open.empty()) all.push_back(open.pop_front());
  std::ranges::sort(all, {}, &MessageRow::row);
  for (const MessageRow message : all) open.push_back(message);
}

std::optional<QueueEntry> take_from_index(Session& session, RowNumber row) {
  const auto queued = session.queue ? session.queue->take_paged(row) : std::nullopt;
  return queued || session.suspension() == nullptr ? queued : session.suspension()->paged.take(row);
}

/// A packet id that is in use again is replaced, which QoS 1 allows. False: no id is free.
bool return_to_window(Inflight& window, const Suspension::Sent& sent, TimePoint now) {
  if (window.size() == UINT16_MAX) return false;
  mqtt::PacketId id = sent.packet_id;
  while (id == 0 || !window.restore(id, InflightState::awaiting_puback, sent.outgoing, now)) ++id;
  return true;
}

}  // namespace

/// Collects rows until the page is full.
struct SessionJournal::PageBuilder {
  PageSize limit;
  std::vector<RowNumber> rows{};
  std::size_t bytes = 0;

  bool full() const { return limit.reached_by(rows.size(), bytes); }
  /// Returns whether there is room for more.
  bool add(const QueueEntry& entry) {
    rows.push_back(entry.row);
    bytes += entry.bytes;
    return !full();
  }
};

// ---------------------------------------------------------------- paging out

QueueEntry SessionJournal::entry_of(const Session& session, const Outgoing& outgoing) const {
  const auto names_topic = [&](const Config& zone) {
    return zone.queue_priorities.names(outgoing.message->topic());
  };
  return QueueEntry::of(outgoing,
                        (session.zone && names_topic(*session.zone)) || config_.in_any_zone(names_topic));
}

bool SessionJournal::pages_out(const Session& session, std::uint16_t priority) const {
  const JournalState& state = *session.journal;
  const MessageQueue& queue = *session.queue;
  if (state.staged || state.stream || (queue.has_paged() && queue.has_paged(priority))) return true;
  if (state.pinned) return false;
  // A connected client slows its publishers instead, unless it is still reading a backlog.
  if (session.online && !queue.has_paged()) return queue.resident_bytes() >= config_.paging.online_bytes;
  return front_of(session, config_.paging).reached_by(queue.resident_size(), queue.resident_bytes());
}

void SessionJournal::enqueue_durable(Session& session, Outgoing&& outgoing, std::uint16_t priority) {
  JournalState& state = *session.journal;
  const bool paged = pages_out(session, priority);
  outgoing.row = add(session, outgoing, paged ? Placement::paged : Placement::resident);
  if (!paged) return session.queue->push(std::move(outgoing), priority);
  session.queue->push_paged(entry_of(session, outgoing), priority);
  if (state.pinned || (state.reading && state.recent.size() < config_.paging.read.messages))
    state.recent.push_back(std::move(outgoing));
}

void SessionJournal::page_out(Session& session) {
  if (!session.journal || !session.queue || session.journal->pinned || session.journal->staged) return;
  page_out_beyond(session, session.journal->stream ? PageSize{} : front_of(session, config_.paging));
}

void SessionJournal::unpark_all(Session& session) {
  if (!session.queue || session.queue->parked_size() == 0) return;
  page_out_beyond(session, {});
  session.queue->unpark_all();
  session.queue->parked_keys()->forget(ParkedKeys::Where::on_disk);
}

void SessionJournal::release_withheld(Session& session) {
  Suspension* suspension = session.suspension();
  if (suspension == nullptr) return;
  if (!session.queue) session.queue = std::make_unique<MessageQueue>();
  session.queue->put_back(std::exchange(suspension->resident, {}), session.zone->queue_priorities);
  std::vector<Outgoing> without_id;
  for (const Suspension::Sent& sent : std::exchange(suspension->sent, {})) {
    if (!return_to_window(session.inflight, sent, now_.mono)) without_id.push_back(sent.outgoing);
  }
  session.queue->put_back(std::move(without_id), session.zone->queue_priorities);
  requeue_withheld_rows(session);
}

void SessionJournal::requeue_withheld_rows(Session& session) {
  Suspension* suspension = session.suspension();
  if (suspension == nullptr || suspension->paged.empty()) return;
  if (!session.queue) session.queue = std::make_unique<MessageQueue>();
  page_out_beyond(session, {});
  std::exchange(suspension->paged, {}).scan(0, [&](const QueueEntry& entry) {
    session.queue->push_paged(entry, session.zone->queue_priorities.of(entry.topic));
    return true;
  });
}

void SessionJournal::page_out_beyond(Session& session, PageSize front) {
  JournalState& state = *session.journal;
  if (!front.reached_by(session.queue->resident_size(), session.queue->resident_bytes())) return;
  std::vector<RowNumber> rows;
  session.queue->page_out(front, [&](const Outgoing& outgoing) {
    rows.push_back(outgoing.row);
    return entry_of(session, outgoing);
  });
  std::ranges::sort(rows);
  joinable_ = 0;
  std::exchange(state.open, {}).for_each([&](MessageRow message) {
    if (!std::ranges::binary_search(rows, message.row)) state.open.push_back(message);
  });
}

// ---------------------------------------------------------------- requests

void SessionJournal::request(QueuePage page, PageBuilder rows) {
  constexpr std::size_t key_and_receivers_bytes = 256;
  page.bytes = rows.bytes + rows.rows.size() * key_and_receivers_bytes;
  page.rows = std::move(rows.rows);
  if (!requests_.add(std::move(page))) ++next_.delayed_reads;
}

void SessionJournal::request(Session& session, PagePurpose purpose, PageBuilder rows) {
  MESHMQ_ASSERT(!session.journal->reading, "a session reads one page at a time");
  session.journal->reading = true;
  request({session.journal->number, session.client_id.str(), purpose}, std::move(rows));
}

std::vector<QueuePage> SessionJournal::take_wanted_pages() {
  std::vector<QueuePage> pages;
  while (requests_.can_start()) {
    QueuePage& page = pages.emplace_back(requests_.start(now_.mono));
    if (low_memory_) shorten(page, find(page.session), config_.paging.low_memory_bytes);
    for (const RowNumber row : page.rows) {
      const Unwritten* stored = find_unwritten(row);
      page.values.push_back(stored != nullptr && stored->message
                                ? message_value(stored->receivers, *stored->message)
                                : arrived_.read(row));
    }
  }
  return pages;
}

/// Each acknowledgement asks again, so a client with messages in flight can wait.
bool SessionJournal::waits_for_memory(const Session& session) {
  if (!low_memory_ || !session.online || session.inflight.empty()) return false;
  const Ring<MessageRow>& open = session.journal->open;
  for (std::size_t i = 0, bytes = 0; i < open.size(); ++i) {
    bytes += open[i].bytes;
    if (bytes < config_.paging.low_memory_bytes) continue;
    if (awaiting_memory_.insert(session.journal->number).second) ++next_.delayed_reads;
    return true;
  }
  return false;
}

void SessionJournal::set_low_memory(bool low) {
  low_memory_ = low;
  if (low) return;
  for (const RowNumber number : std::exchange(awaiting_memory_, {})) {
    Session* session = find(number);
    if (session != nullptr && session->online && session->has_paged()) read_ahead(*session);
  }
}

void SessionJournal::read_ahead(Session& session) {
  if (session.journal->reading || waits_for_memory(session)) return;
  PageSize size = config_.paging.read;
  if (low_memory_ && session.online) size.bytes = std::min(size.bytes, config_.paging.low_memory_bytes);
  PageBuilder all{size};
  session.queue->for_each_index([&](const PagedIndex& index, std::size_t resident) {
    if (&index == session.queue->parked_index()) return;
    if (resident != 0 && size.reached_by(2 * resident, session.queue->resident_bytes())) return;
    all.limit = {all.rows.size() + size.messages, all.bytes + size.bytes};
    index.scan(0, [&](const QueueEntry& entry) { return all.add(entry); });
  });
  if (!all.rows.empty()) request(session, PagePurpose::deliver, std::move(all));
}

bool SessionJournal::load_all(Session& session) {
  if (!session.journal) return true;
  JournalState& state = *session.journal;
  state.pinned = true;
  end_queue_stream(session);
  unpark_all(session);
  requeue_withheld_rows(session);
  if (!session.has_paged()) return true;
  if (state.reading) return false;
  PageBuilder page{{SIZE_MAX, SIZE_MAX}};
  session.queue->for_each_index([&](const PagedIndex& index, std::size_t) {
    index.scan(0, [&](const QueueEntry& entry) { return page.add(entry); });
  });
  request(session, PagePurpose::deliver, std::move(page));
  return false;
}

void SessionJournal::unpin(Session& session) {
  if (!session.journal) return;
  session.journal->pinned = false;
  end_queue_stream(session);
  session.journal->recent = {};
  if (!session.online) page_out(session);
}

bool SessionJournal::read_for_group(Session& session, std::string_view group, PageSize size) {
  PageBuilder page{size};
  const auto collect = [&](const PagedIndex& index, std::size_t) {
    if (page.full()) return;
    index.scan_redispatchable(
        [&](const QueueEntry& entry) { return entry.group != group || page.add(entry); });
  };
  if (session.suspension() != nullptr) collect(session.suspension()->paged, 0);
  if (session.has_paged()) session.queue->for_each_index(collect);
  if (page.rows.empty()) return false;
  if (!session.journal->reading) request(session, PagePurpose::redispatch, std::move(page));
  return true;
}

void SessionJournal::read_rows(const Session& session, std::vector<RowNumber> rows, RowsRead done) {
  request({session.journal->number, {}, PagePurpose::inspect, {}, {}, ++last_ticket_}, {{}, std::move(rows)});
  inspections_[last_ticket_] = std::move(done);
}

// ---------------------------------------------------------------- streaming

void SessionJournal::begin_stream(Session& session) {
  unpin(session);
  if (!session.queue) session.queue = std::make_unique<MessageQueue>();
  session.journal->stream = std::make_unique<QueueStream>();
  page_out(session);
}

void SessionJournal::read_stream(Session& session) {
  JournalState& state = *session.journal;
  QueueStream& stream = *state.stream;
  if (state.reading) return;
  const PageSize growth = std::exchange(stream.growth, {});
  const PageSize size{stream.page_size.messages + growth.messages, stream.page_size.bytes + growth.bytes};
  std::vector<QueueEntry> entries;
  session.queue->for_each_index([&](const PagedIndex& index, std::size_t) {
    const std::size_t end = entries.size() + size.messages + 1;
    index.scan(stream.last_row, [&](const QueueEntry& entry) {
      entries.push_back(entry);
      return entries.size() < end;
    });
  });
  std::ranges::sort(entries, {}, &QueueEntry::row);
  PageBuilder page{size};
  for (std::size_t i = 0; i < entries.size() && !page.full(); ++i) page.add(entries[i]);
  // From the last page on, new messages are collected in JournalState::recent.
  stream.at_end = state.pinned = page.rows.size() == entries.size();
  state.recent.clear();
  stream.requested = true;
  if (!page.rows.empty()) stream.last_row = page.rows.back();
  request(session, PagePurpose::stream, std::move(page));
}

// ---------------------------------------------------------------- answers

std::vector<StoredMessage> SessionJournal::decode(const QueuePage& page) {
  std::vector<StoredMessage> messages;
  for (std::size_t i = 0; i < page.rows.size(); ++i) {
    auto& [outgoing, exclusive] =
        messages.emplace_back(stored_message(page.values[i], page.session, page.rows[i]));
    // A large message is worth the lookup even if only other rows can have it.
    if (page.purpose == PagePurpose::deliver && outgoing.message &&
        (!exclusive || SharedMessages::is_large(*outgoing.message)))
      outgoing.message = shared_.intern(std::move(outgoing.message));
  }
  return messages;
}

SessionJournal::PageResult SessionJournal::page_in(const QueuePage& page, Now now) {
  requests_.finish(page);
  std::vector<StoredMessage> messages = decode(page);
  if (page.purpose == PagePurpose::salvage) return {nullptr, finish_salvage(messages)};
  if (page.purpose == PagePurpose::inspect) {
    due_.emplace_back(
        std::bind_front(std::move(inspections_.extract(page.ticket).mapped()), std::move(messages)));
    return {};
  }
  Session* session = find(page.session);
  if (session == nullptr) return {};
  JournalState& state = *session->journal;
  state.reading = false;
  PageResult result{session};
  if (session->has_paged() || session->suspension() != nullptr) result.lost = drop_lost(*session, messages);
  std::erase_if(messages, [](const StoredMessage& stored) { return !stored.outgoing.message; });
  if (state.stream) {
    if (!std::exchange(state.stream->requested, false)) return result;
    std::vector<Outgoing>& read = state.stream->page.emplace();
    for (StoredMessage& stored : messages) read.push_back(std::move(stored.outgoing));
  } else if (page.purpose == PagePurpose::redispatch) {
    result.redispatch = take_for_group(*session, messages, now);
  } else {
    make_resident(*session, messages);
  }
  return result;
}

/// A row that the disk has lost must not block those behind it.
std::size_t SessionJournal::drop_lost(Session& session, const std::vector<StoredMessage>& messages) {
  std::size_t lost = 0;
  for (const StoredMessage& stored : messages) {
    if (stored.outgoing.message) continue;
    if (const auto entry = take_from_index(session, stored.outgoing.row)) {
      discard(session, {*entry}, false);
      ++lost;
    }
  }
  return lost;
}

void SessionJournal::make_resident(Session& session, std::vector<StoredMessage>& messages) {
  JournalState& state = *session.journal;
  for (Outgoing& outgoing : std::exchange(state.recent, {})) messages.push_back({std::move(outgoing), false});
  if (!session.has_paged()) return;
  joinable_ = 0;
  const std::size_t known = state.open.size();
  for (const auto& [outgoing, exclusive] : messages) {
    if (!session.queue->page_in(outgoing)) continue;
    state.open.push_back(MessageRow::of(outgoing, exclusive));
    if (!session.arrival || outgoing.qos != mqtt::QoS::exactly_once) continue;
    if (session.arrival->received.ids().size() < config_.dedup.arrival_ids) {
      remember_waiting(*session.arrival, outgoing);
    } else {
      ++dedup_overflow_;
    }
  }
  sort_open(state.open, known);
}

std::vector<Outgoing> SessionJournal::take_for_group(Session& session, std::vector<StoredMessage>& messages,
                                                     Now now) {
  JournalState& state = *session.journal;
  // The queue of a session that moves is, or will be, on another node too.
  const bool moves = state.pinned || session.moving == Moving::leaving || session.moving == Moving::arriving;
  if (moves || (!session.has_paged() && session.suspension() == nullptr)) return {};
  state.recent.clear();
  joinable_ = 0;
  const std::size_t known = state.open.size();
  std::vector<Outgoing> taken;
  for (auto& [outgoing, exclusive] : messages) {
    if (!take_from_index(session, outgoing.row)) continue;
    state.open.push_back(MessageRow::of(outgoing, exclusive));
    give_back(session, outgoing, now);
    taken.push_back(std::move(outgoing));
  }
  sort_open(state.open, known);
  return taken;
}

// ---------------------------------------------------------------- queues of sessions that have ended

void SessionJournal::abandon_paged(Session& session, RowNumber salvage_from) {
  if (!session.has_paged()) return;
  for (PagedIndex& index : session.queue->take_indexes())
    abandoned_.push_back({session.journal->number, salvage_from, std::move(index)});
  release_abandoned();
}

void SessionJournal::release_abandoned() {
  const auto has_room = [&] { return next_.released.size() < config_.paging.bulk.messages; };
  while (!abandoned_.empty() && salvaging_.empty() && has_room()) {
    Abandoned& first = abandoned_.front();
    PageBuilder page{config_.paging.read};
    while (!first.index.empty() && !page.full() && has_room()) {
      const QueueEntry entry = first.index.take_first();
      if (entry.is_redispatchable() && entry.row >= first.salvage_from) {
        page.add(entry);
        salvaging_.push_back(MessageRow::of(entry));
      } else {
        release(MessageRow::of(entry), false);
      }
    }
    if (!page.rows.empty()) request({first.session, {}, PagePurpose::salvage}, std::move(page));
    if (first.index.empty()) abandoned_.pop_front();
    urgent_ = true;
  }
}

std::vector<Outgoing> SessionJournal::finish_salvage(std::vector<StoredMessage>& messages) {
  for (const MessageRow message : std::exchange(salvaging_, {})) release(message, false);
  urgent_ = true;
  std::vector<Outgoing> salvaged;
  for (StoredMessage& stored : messages) {
    if (stored.outgoing.message) salvaged.push_back(std::move(stored.outgoing));
  }
  return salvaged;
}

// ---------------------------------------------------------------- queues that arrive

void SessionJournal::open_staged(Session& staged) {
  staged.journal = std::make_unique<JournalState>();
  staged.journal->number = staged.journal->last_row = next_row();
  staged.journal->staged = true;
  sessions_[staged.journal->number] = &staged;
}

void SessionJournal::adopt_staged(Session& staged, Session& session) {
  const std::unique_ptr<MessageQueue> newer = std::exchange(session.queue, std::move(staged.queue));
  session.journal = std::move(staged.journal);
  session.journal->staged = false;
  sessions_[session.journal->number] = &session;
  add_inflight(session);
  const QueuePriorities& priorities = session.zone->queue_priorities;
  session.queue->arrange(priorities);
  while (newer && !newer->empty()) {
    const std::uint16_t priority = priorities.of(newer->peek()->message->topic());
    enqueue(session, newer->pop(), priority);
  }
}

}  // namespace meshmq::broker
