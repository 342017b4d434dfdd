#include "broker/journal/session_journal.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "broker/journal/journal_replay.hpp"
#include "broker/session/session_attributes.hpp"

namespace meshmq::broker {

namespace {

/// This many acknowledged messages start a batch, because a crash would redeliver them.
constexpr std::size_t released_max = 16;

/// Messages finish nearly in order, so the row is close to the front.
std::optional<MessageRow> remove_open(Ring<MessageRow>& open, RowNumber row) {
  std::size_t at = 0;
  while (at < open.size() && open[at].row < row) ++at;
  if (at == open.size() || open[at].row != row) return std::nullopt;
  const MessageRow found = open[at];
  for (; at > 0; --at) open[at] = open[at - 1];
  open.pop_front();
  return found;
}

constexpr Duration forgetting_interval = std::chrono::seconds(5);

}  // namespace

void SessionJournal::begin(RowNumber first, std::uint16_t step) {
  next_row_ = first_unbatched_ = first;
  step_ = step;
  next_.number = 1;
}

// ---------------------------------------------------------------- sessions

Session* SessionJournal::find(RowNumber number) const {
  return sessions_.find(number);
}

void SessionJournal::open(Session& session, RowNumber number) {
  auto state = std::make_unique<JournalState>();
  state->number = state->last_row = number;
  reopen(session, std::move(state));
  add_inflight(session);
  if (!session.queue) return;
  session.queue->assign_rows([&](Outgoing& outgoing) {
    outgoing.message = shared_.intern(outgoing.message);
    return add(session, outgoing, Placement::resident);
  });
  if (!session.online) page_out(session);
}

void SessionJournal::add_inflight(Session& session) {
  change_head(session);
  for (InflightEntry* entry : session.inflight.in_order()) {
    if (!entry->outgoing.message) continue;
    entry->outgoing.message = shared_.intern(entry->outgoing.message);
    queue(session, entry->outgoing);
  }
  if (!session.inflight.empty() || session.awaiting_rel.size() != 0) change_window(session, Urgency::urgent);
}

void SessionJournal::reopen(Session& session, std::unique_ptr<JournalState> state,
                            const std::vector<DedupId>& dedup_ids) {
  for (const DedupId id : dedup_ids) remember(*state, id);
  sessions_[state->number] = &session;
  session.journal = std::move(state);
  inherit(session);
}

void SessionJournal::close(Session& session) {
  if (!session.journal) return;
  abandon_paged(session, UINT64_MAX);
  const std::unique_ptr<JournalState> state = std::move(session.journal);
  joinable_ = 0;
  urgent_ = true;
  state->open.for_each([this](MessageRow message) { release(message, false); });
  if (state->dedup_window) remembered_ -= state->dedup_window->size();
  erase(RowKind::head, state->number);
  erase(RowKind::window, state->number);
  sessions_.erase(state->number);
  awaiting_memory_.erase(state->number);
}

void SessionJournal::list(JournalState& state, Urgency urgency) {
  if (urgency == Urgency::lazy) {
    if (!std::exchange(state.listed_lazy, true)) lazy_sessions_.push_back(state.number);
    return;
  }
  urgent_ = true;
  if (!std::exchange(state.listed_urgent, true)) urgent_sessions_.push_back(state.number);
  if (urgency == Urgency::awaited && std::exchange(state.awaited, next_.number) == 0)
    deferring_.push_back(state.number);
}

void SessionJournal::change_head(Session& session) {
  if (!session.journal) return;
  session.journal->head_changed = true;
  list(*session.journal, Urgency::urgent);
}

void SessionJournal::change_window(Session& session, Urgency urgency) {
  if (!session.journal) return;
  if (urgency == Urgency::lazy) hurry_windows();
  list_window(*session.journal, urgency);
}

void SessionJournal::list_window(JournalState& state, Urgency urgency) {
  if (state.staged) return;
  state.window_changed = true;
  list(state, urgency);
}

void SessionJournal::write_subscription(RowNumber session, std::string_view filter, std::uint32_t options) {
  std::string value = new_row_value();
  ByteWriter(value).u32(options);
  next_.rows.push_back({row_key(RowKind::subscription, session, filter), std::move(value)});
  urgent_ = true;
}

void SessionJournal::erase_subscription(RowNumber session, std::string_view filter) {
  next_.rows.push_back({row_key(RowKind::subscription, session, filter)});
  urgent_ = true;
}

void SessionJournal::subscribe(Session& session, std::string_view filter, std::uint32_t options) {
  if (!session.journal) return;
  write_subscription(session.journal->number, filter, options);
  list(*session.journal, session.online ? Urgency::awaited : Urgency::urgent);
}

void SessionJournal::date_subscription(Session& session, std::string_view filter, Watermarks& watermarks) {
  if (!session.journal || !session.arrival) return;
  session.arrival->new_subscriptions.add(filter, watermarks.cut());
  change_head(session);
}

void SessionJournal::unsubscribe(Session& session, std::string_view filter) {
  // A newer filter that overlaps this one continues it without a gap.
  if (session.arrival && !std::exchange(session.arrival->new_subscriptions, {}).empty()) change_head(session);
  if (!session.journal) return;
  erase_subscription(session.journal->number, filter);
  list(*session.journal, session.online ? Urgency::awaited : Urgency::urgent);
}

RowNumber SessionJournal::write(RowKind kind, std::string value) {
  const RowNumber row = next_row();
  next_.rows.push_back({row_key(kind, row), std::move(value)});
  urgent_ = true;
  return row;
}

void SessionJournal::rewrite(RowKind kind, RowNumber row, std::string value) {
  next_.rows.push_back({row_key(kind, row), std::move(value)});
  urgent_ = true;
}

// ---------------------------------------------------------------- messages

RowNumber SessionJournal::add_receiver(JournalState& state, const Outgoing& outgoing, Placement placement) {
  // A second copy for the same session needs a row of its own.
  const bool joins = joinable_ > state.last_row &&
                     unwritten_.back().message.get() == outgoing.message.get() &&
                     !is_row_full(unwritten_.back().receivers, *outgoing.message);
  if (!joins) {
    unwritten_.push_back({next_row(), next_.number, outgoing.message});
  } else if (only_reader_ != nullptr && !only_reader_->open.empty()) {
    MessageRow& newest = only_reader_->open[only_reader_->open.size() - 1];
    newest.exclusive = newest.exclusive && newest.row != joinable_;
  }
  only_reader_ = joins ? nullptr : &state;
  Unwritten& stored = unwritten_.back();
  joinable_ = state.last_row = stored.row;
  write_receiver(stored.receivers, state.number, outgoing, placement == Placement::provisional);
  ++stored.readers;
  if (placement != Placement::paged)
    state.open.push_back({stored.row, static_cast<std::uint32_t>(outgoing.message->footprint()), !joins});
  return stored.row;
}

RowNumber SessionJournal::add_arriving(Session& session, const Outgoing& outgoing, Placement placement) {
  constexpr std::size_t joinable_pages_max = 8;
  JournalState& state = *session.journal;
  const mqtt::Message& message = *outgoing.message;
  // See mark_finished().
  const bool passes_backlog = placement == Placement::resident && session.has_paged() &&
                              session.queue->size() >= config_.paging.bulk.messages;
  if (session.online || placement == Placement::provisional || passes_backlog || outgoing.group ||
      message.id() == 0)
    return add_receiver(state, outgoing, placement);
  // A queue is replayed in the order of its rows, which may precede the session's own number.
  JoinableRows::Row* row = arrived_.find(message, state.last_row == state.number ? 0 : state.last_row);
  if (row == nullptr) {
    // A session that follows starts at the front of its queue, and could not join the rest of a long one.
    const std::size_t queued = state.staged ? session.queue->bytes() : 0;
    if (std::max(arrived_.bytes(), queued) >= joinable_pages_max * config_.paging.bulk.bytes)
      return add_receiver(state, outgoing, placement);
    row = &arrived_.open(next_row(), outgoing.message);
  }
  arrived_.join(*row, state.number, outgoing, now_.mono);
  if (placement != Placement::paged)
    state.open.push_back({row->number, static_cast<std::uint32_t>(message.footprint())});
  urgent_ = true;
  // A publisher waits for the next batch, even if an earlier one has the row.
  if (outgoing.qos != mqtt::QoS::at_most_once) wait_for_original_commit();
  return state.last_row = row->number;
}

void SessionJournal::schedule_message(const Session& session, const Outgoing& outgoing, RowNumber row,
                                      bool urgent) {
  owe(row);
  if (!urgent && session.journal->prompt && session.online) {
    unhurried_ = row;
  } else if (!urgent && outgoing.message->occasional() && session.moving != Moving::arriving) {
    deferrable_ = true;
  } else {
    urgent_ = true;
  }
}

RowNumber SessionJournal::add(Session& session, const Outgoing& outgoing, Placement placement) {
  JournalState& state = *session.journal;
  const bool provisional = placement == Placement::provisional;
  // A provisional row is finished out of order, which only an unshared one may be: see mark_finished().
  const bool unshared =
      provisional && session.has_paged() && session.queue->size() >= config_.paging.bulk.messages;
  if (unshared) joinable_ = 0;
  const bool arriving = session.moving == Moving::arriving || state.staged;
  const RowNumber row =
      arriving ? add_arriving(session, outgoing, placement) : add_receiver(state, outgoing, placement);
  if (unshared) joinable_ = 0;
  urgent_ = urgent_ || state.staged;
  if (outgoing.qos == mqtt::QoS::at_most_once) return row;
  const bool once = outgoing.qos == mqtt::QoS::exactly_once;
  schedule_message(session, outgoing, row, once || provisional);
  // Hints are replayed to a session that moves while a member is down, or soon after.
  const bool troubled = now_.mono + dedup_retention / 2 < forgets_at_;
  const bool may_come_again =
      once || troubled || state.staged ||
      (session.moving != Moving::none && session.arrival && !session.arrival->former_owners.empty());
  if (may_come_again && !outgoing.group && !provisional && outgoing.message->id() != 0)
    remember_accepted(state, outgoing);
  return row;
}

void SessionJournal::note_sent(Session& session, InflightEntry& entry) {
  if (entry.outgoing.row == 0) queue(session, entry.outgoing);
  // Replay drops a provisional row with a known id unless the window has it, which at QoS 1 is written later.
  if (entry.outgoing.row <= session.journal->provisional_max && entry.outgoing.qos == mqtt::QoS::exactly_once)
    write_dedup_id(*session.journal, entry.outgoing.message->id());
  // [MQTT-4.3.3-2] The client detects a duplicate by its packet id, which must survive a crash.
  if (entry.outgoing.qos == mqtt::QoS::exactly_once) return change_window(session, Urgency::awaited);
  list_window(*session.journal, Urgency::lazy);
  if (entry.outgoing.row < first_unbatched_ || ++unrecorded_ids_ >= JournalReplay::skipped_ids / 2)
    hurry_windows();
}

void SessionJournal::finish(Session& session, RowNumber row, bool acknowledged) {
  JournalState& state = *session.journal;
  list_window(state, Urgency::lazy);
  if (row < first_unbatched_) hurry_windows();
  const std::optional<MessageRow> message = remove_open(state.open, row);
  if (!message) return;
  mark_finished(session, row, message->exclusive && row != joinable_);
  release(*message, acknowledged);
}

void SessionJournal::discard(Session& session, const Removed& removed, bool expendable) {
  if (!session.journal) return;
  const RowNumber row = removed.entry.row;
  const auto message =
      removed.message ? remove_open(session.journal->open, row) : MessageRow::of(removed.entry);
  MESHMQ_ASSERT(message, "a resident message of a durable session has an open row");
  change_window(session, Urgency::lazy);
  mark_finished(session, row, expendable || (message->exclusive && row != joinable_));
  release(*message, false);
}

void SessionJournal::park(Session& session, const Outgoing& outgoing) {
  joinable_ = 0;
  (void)remove_open(session.journal->open, outgoing.row);
  session.queue->push_parked(QueueEntry::of(outgoing));
  change_window(session, Urgency::lazy);
}

void SessionJournal::withhold(Session& session, Outgoing outgoing) {
  Suspension& suspension = *session.suspension();
  if (!session.journal || session.journal->pinned) return suspension.resident.push_back(std::move(outgoing));
  joinable_ = 0;
  (void)remove_open(session.journal->open, outgoing.row);
  suspension.paged.insert(entry_of(session, outgoing));
}

bool SessionJournal::unpark(Session& session, const StoredMessage& stored) {
  if (!session.queue->take_paged(stored.outgoing.row)) return false;
  joinable_ = 0;
  Ring<MessageRow>& open = session.journal->open;
  open.push_front(MessageRow::of(stored.outgoing, stored.exclusive));
  for (std::size_t at = 1; at < open.size() && open[at].row < open[at - 1].row; ++at)
    std::swap(open[at], open[at - 1]);
  return true;
}

/// The window row lists every unfinished message below JournalState::finished_max, so that mark must not jump
/// over a long backlog. It need not for a row that is erased anyway, or that may come back.
void SessionJournal::mark_finished(Session& session, RowNumber row, bool may_skip) {
  const Suspension* suspension = session.suspension();
  bool passes_backlog =
      suspension != nullptr && may_skip && suspension->paged.size() >= config_.paging.bulk.messages;
  // Behind this many parked messages, a shared row may be delivered again after a restart.
  constexpr std::size_t listed_parked_max = 65'536;
  if (session.has_paged() && (may_skip || session.queue->parked_size() > listed_parked_max)) {
    session.queue->for_each_index([&](const PagedIndex& index, std::size_t) {
      passes_backlog =
          passes_backlog || (index.size() >= config_.paging.bulk.messages && index.first_row() < row);
    });
  }
  if (passes_backlog && !may_skip && row > session.journal->finished_max) ++dedup_overflow_;
  if (!passes_backlog) session.journal->finished_max = std::max(session.journal->finished_max, row);
}

SessionJournal::Unwritten* SessionJournal::find_unwritten(RowNumber row) {
  const auto it = std::partition_point(unwritten_.begin(), unwritten_.end(),
                                       [&](const Unwritten& stored) { return stored.row < row; });
  return it == unwritten_.end() || it->row != row ? nullptr : &*it;
}

void SessionJournal::release(MessageRow message, bool acknowledged) {
  Unwritten* stored = find_unwritten(message.row);
  if (stored == nullptr || stored->batch != next_.number) next_.released.push_back(message);
  if (acknowledged && next_.released.size() >= released_max) urgent_ = true;
  if (stored == nullptr) return arrived_.empty() ? void() : arrived_.release(message.row);
  MESHMQ_ASSERT(stored->readers != 0, "a row is released once for each reader");
  // The session may accept the message again in this iteration, under another row number.
  if (!acknowledged && stored->waiter) {
    urgent_ = true;
    wait(std::exchange(stored->waiter, nullptr));
  }
  MESHMQ_ASSERT(stored->readers != 0, "a row has as many readers as open references");
  if (--stored->readers != 0) return;
  stored->message = {};
  if (acknowledged && stored->batch == next_.number) ++next_.spared;
  if (stored->waiter) due_.push_back(std::exchange(stored->waiter, nullptr));
}

// ---------------------------------------------------------------- waiting

void SessionJournal::wait(Waiter waiter) {
  const bool has_deferred = std::max(written_, last_urgent_) + 1 < next_.number;
  urgent_ = urgent_ || unhurried_ != 0 || deferrable_ || has_deferred;
  if (!urgent_ && written_ + 1 >= next_.number) return due_.push_back(std::move(waiter));
  waiters_.emplace_back(urgent_ ? next_.number : next_.number - 1, std::move(waiter));
}

void SessionJournal::wait_for_message(Waiter waiter) {
  const auto can_notify = [](const Unwritten* stored) {
    return stored != nullptr && stored->readers != 0 && !stored->waiter;
  };
  if (owed_rows_.size() > 1) {
    const auto all = std::make_shared<std::pair<std::size_t, Waiter>>(owed_rows_.size(), std::move(waiter));
    waiter = [all](Now now) {
      if (--all->first == 0) all->second(now);
    };
  }
  if (owed_rows_.empty()) return wait(std::move(waiter));
  for (const RowNumber row : owed_rows_) {
    if (Unwritten* stored = find_unwritten(row); can_notify(stored)) {
      stored->waiter = waiter;
    } else {
      wait(waiter);
    }
  }
}

void SessionJournal::defer(Session& session, const FramePtr& frame, mqtt::PacketId packet_id) {
  JournalState& state = *session.journal;
  state.deferred.push_back({state.awaited, frame, packet_id});
  state.deferred_bytes += frame->size();
}

void SessionJournal::for_each_deferring(const std::function<void(Session&)>& visit) {
  for (const RowNumber number : std::exchange(deferring_, {})) {
    Session* session = find(number);
    if (session == nullptr) continue;
    if (session->journal->awaited <= written_) {
      session->journal->awaited = 0;
    } else {
      deferring_.push_back(number);
    }
    visit(*session);
  }
}

void SessionJournal::run_waiters(Now now) {
  for (const Waiter& waiter : std::exchange(due_, {})) waiter(now);
}

// ---------------------------------------------------------------- the disk

bool SessionJournal::readers_are_late() {
  joinable_ = 0;
  while (!unwritten_.empty() && unwritten_.front().readers == 0) unwritten_.pop_front();
  if (unwritten_.empty() || unwritten_.front().row > unhurried_) {
    unhurried_ = 0;
    unhurried_since_.clear();
    return false;
  }
  auto& since = unhurried_since_;
  if (since.empty() || since.back().second != now_.mono) since.emplace_back(0, now_.mono);
  since.back().first = unhurried_;
  while (since.front().first < unwritten_.front().row) since.pop_front();
  return now_.mono - since.front().second >= reader_wait;
}

void SessionJournal::write_sessions() {
  for (const RowNumber number : std::exchange(urgent_sessions_, {})) {
    Session* session = find(number);
    if (session == nullptr) continue;
    JournalState& state = *session->journal;
    state.listed_urgent = false;
    if (std::exchange(state.head_changed, false))
      next_.heads.push_back(
          {number, session->client_id.str(), head_value(*session), encode_attributes(*session)});
    if (std::exchange(state.window_changed, false))
      next_.rows.push_back({row_key(RowKind::window, number), window_value(*session)});
    if (state.open.empty()) state.open.reset();
  }
}

void SessionJournal::write_messages() {
  joinable_ = 0;
  for (const Unwritten& stored : unwritten_) {
    if (stored.batch != next_.number || stored.readers == 0) continue;
    next_.rows.push_back(
        {row_key(RowKind::message, stored.row), message_value(stored.receivers, *stored.message)});
    next_.message_bytes += stored.message->footprint();
    if (stored.readers > 1) next_.readers.emplace_back(stored.row, stored.readers);
  }
  arrived_.write(next_);
  if (next_.message_bytes != 0 && !lazy_sessions_.empty()) hurry_windows();
  if (!next_dedup_ids_.empty())
    next_.dedup_row = write(RowKind::dedup, new_row_value() + std::exchange(next_dedup_ids_, {}));
}

JournalBatch SessionJournal::take_batch(Now now) {
  write_sessions();
  write_messages();
  next_.deferrable = !urgent_ && unhurried_ == 0 && next_.number - written_ <= deferred_batches_max;
  if (!next_.deferrable) last_urgent_ = next_.number;
  urgent_ = deferrable_ = false;
  first_unbatched_ = next_row_;
  unhurried_ = 0;
  unhurried_since_.clear();
  if (written_ + 1 == next_.number) under_way_since_ = now.mono;
  JournalBatch batch = std::exchange(next_, {});
  batch.sessions = sessions_.size();
  next_.number = batch.number + 1;
  return batch;
}

JournalBatch SessionJournal::take_last_batch(Now now) {
  for (GivenBack& message : given_back_) message.arrived = now.mono;
  hurry_windows();
  urgent_ = true;
  tick(now);
  return take_batch(now);
}

void SessionJournal::confirm(BatchNumber batch) {
  MESHMQ_ASSERT(batch == written_ + 1 && batch < next_.number, "batches are confirmed once each, in order");
  written_ = batch;
  stuck_ = false;
  under_way_since_ = now_.mono;
  for (; !unwritten_.empty() && unwritten_.front().batch <= batch; unwritten_.pop_front()) {
    if (unwritten_.front().waiter) due_.push_back(std::move(unwritten_.front().waiter));
  }
  for (; !waiters_.empty() && waiters_.front().first <= batch; waiters_.pop_front()) {
    due_.push_back(std::move(waiters_.front().second));
  }
  release_abandoned();
}

void SessionJournal::tick(Now now) {
  now_ = now;
  expire_dedup_ids(now);
  arrived_.expire(written_, now.mono);
  shared_.tick(now.mono);
  requests_.tick(now.mono);
  owed_rows_.clear();
  // On whole seconds, so that all workers share the fsync.
  if (std::chrono::floor<std::chrono::seconds>(now.mono) > ticked_at_) hurry_windows();
  // A pause of the process does not count against the disk.
  if (now.mono - std::exchange(ticked_at_, now.mono) > disk_timeout / 2) under_way_since_ = now.mono;
  if (held_until_ == UINT64_MAX) under_way_since_ = now.mono;
  if (held_until_ == next_.number && written_ + 1 == next_.number) held_until_ = 0;
  stuck_ = written_ + 1 < next_.number && now.mono - under_way_since_ >= disk_timeout;
  for (; !given_back_.empty() && given_back_.front().arrived <= now.mono; given_back_.pop_front()) {
    if (Session* session = find(given_back_.front().session))
      finish(*session, given_back_.front().row, false);
  }
  // Memory stays bounded by the queues even while the disk accepts no writes.
  joinable_ = 0;
  std::erase_if(unwritten_, [](const Unwritten& stored) { return stored.readers == 0; });
  flush_lazy_changes();
}

void SessionJournal::flush_lazy_changes() {
  const bool messages = !unwritten_.empty() && unwritten_.back().batch == next_.number;
  if (!messages) unhurried_ = 0;
  deferrable_ = deferrable_ || messages || !next_.rows.empty() || !next_.released.empty();
  if (!std::exchange(windows_due_, false) && !deferrable_) return;
  unrecorded_ids_ = 0;
  for (const RowNumber number : std::exchange(lazy_sessions_, {})) {
    Session* session = find(number);
    if (session == nullptr) continue;
    JournalState& state = *session->journal;
    state.listed_lazy = false;
    if (!state.window_changed || std::exchange(state.listed_urgent, true)) continue;
    urgent_sessions_.push_back(number);
    deferrable_ = true;
  }
}

// ---------------------------------------------------------------- deduplication
// Deduplication: the ids of the messages that durable sessions have accepted recently.

bool SessionJournal::is_repetition(const Session& session, const Outgoing& outgoing) {
  const DedupWindow* window = session.journal ? session.journal->dedup_window.get() : nullptr;
  if (window == nullptr || outgoing.group || !contains_message(*window, outgoing)) return false;
  wait_for_original_commit();
  return true;
}

bool SessionJournal::remember(JournalState& state, DedupId entry) {
  if (!state.dedup_window) {
    state.dedup_window = std::make_unique<DedupWindow>();
    remembering_.push_back(state.number);
  }
  if (!state.dedup_window->insert(entry)) return false;
  // A session below its share keeps its ids, however many the busy ones have used.
  const std::size_t share = std::max<std::size_t>(config_.dedup.worker_ids / remembering_.size(), 1);
  if (state.dedup_window->size() >
      (remembered_ < config_.dedup.worker_ids ? config_.dedup.session_ids : share)) {
    state.dedup_window->forget_oldest();
    ++dedup_overflow_;
  } else {
    ++remembered_;
  }
  return true;
}

void SessionJournal::remember_accepted(JournalState& state, const Outgoing& outgoing) {
  const auto note = [&](std::uint64_t id) {
    // An earlier copy of the message may have had QoS 1, whose ids are not written.
    const bool is_new = remember(state, {id, now_.mono}) || legacy_ids_ || state.dedup_window->is_newest(id);
    if (is_new && outgoing.qos == mqtt::QoS::exactly_once) write_dedup_id(state, id);
  };
  note(outgoing.message->id());
  if (!legacy_ids_) return;
  for (const std::uint32_t id : outgoing.subscription_ids.values())
    note(legacy_copy_id(*outgoing.message, id));
}

void SessionJournal::write_dedup_id(const JournalState& state, std::uint64_t id) {
  ByteWriter w(next_dedup_ids_);
  w.varint(state.number);
  w.u64(id);
  ++next_.dedup_count;
  urgent_ = true;
}

void SessionJournal::inherit(Session& session) {
  if (!session.arrival) return;
  for (const DedupId entry : std::exchange(session.arrival->inherited, {})) {
    if (session.journal && remember(*session.journal, entry)) write_dedup_id(*session.journal, entry.id);
  }
}

bool SessionJournal::dedup_ids_expire() const {
  return all_members_run_ && forgets_at_ <= now_.mono + forgetting_interval;
}

void SessionJournal::expire_dedup_ids(Now now) {
  if (!all_members_run_ || stuck_) forgets_at_ = now.mono + dedup_retention;
  if (now.mono < forgets_at_) return;
  forgets_at_ = now.mono + forgetting_interval;
  std::erase_if(remembering_, [&](RowNumber number) {
    Session* session = find(number);
    if (session == nullptr) return true;
    std::unique_ptr<DedupWindow>& window = session->journal->dedup_window;
    for (; window->size() != 0 && window->oldest() < now.mono - dedup_retention; --remembered_)
      window->forget_oldest();
    if (window->size() == 0) window.reset();
    return !window;
  });
}

}  // namespace meshmq::broker
