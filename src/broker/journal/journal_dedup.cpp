// Deduplication: the ids of the messages that durable sessions have accepted recently.

#include "broker/journal/session_journal.hpp"

namespace meshmq::broker {

namespace {

constexpr Duration forgetting_interval = std::chrono::seconds(5);

}  // namespace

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
