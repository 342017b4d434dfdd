#include "node/sessions/store/journal_store.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/coverage_marks.hpp"
#include "broker/contract/ports/home_worker.hpp"
#include "node/contract/absent_nodes.hpp"

namespace meshmq::node {

using broker::RowKind;

ClientRow client_row_of(const broker::ReplayedSession& replayed) {
  ByteReader r(replayed.stamp);
  return {{r.u64(), r.u64()}, r.u64()};
}

JournalStore::JournalStore(const Config& config, ControlPorts& ports, const cluster::Cluster& cluster,
                           Sessions& sessions, Alarms& alarms, Logger log)
    : config_(config),
      ports_(ports),
      cluster_(cluster),
      sessions_(sessions),
      writer_(*this, log),
      disk_(writer_, alarms, "session_store_full"),
      reads_(ports, alarms, log),
      sizes_(config.workers) {}

std::size_t JournalStore::size() const {
  return std::accumulate(sizes_.begin(), sizes_.end(), std::size_t{0});
}

std::uint64_t JournalStore::repeated_bytes() const {
  // Garbage from before the start is not part of message_bytes_.
  return std::min<std::uint64_t>(repeated_.bytes(), message_bytes_);
}

// ---------------------------------------------------------------- start and shutdown

bool JournalStore::load(std::string_view key, std::string_view value) {
  const bool read = replay_->load(key, value);
  readable_ = readable_ && read;
  if (read) repeated_.add(key, value);
  return read;
}

bool JournalStore::supersedes(std::string_view client_id, RowStamp snapshot) {
  const broker::ReplayedSession* own = replay_->find(client_id);
  if (own != nullptr && snapshot <= client_row_of(*own).stamp) return true;
  replay_->discard(client_id);
  return false;
}

/// Any of its rows may be missing, so it is treated like a session promoted from a replica.
void JournalStore::distrust(broker::ReplayedSession& replayed) const {
  broker::Arrival& arrival = *replayed.session->arrival;
  arrival.former_owners.promote_from(config_.name);
  arrival.received.ids().clear();
  replayed.dedup_ids.clear();
  replayed.attributes.offered = {};
  replayed.attributes.packet_ids_uncertain = true;
  replayed.head_changed = true;
  remember_waiting(*replayed.session);
}

std::size_t JournalStore::loaded(bool damaged, Duration grace, Now now) {
  if (ports_.journal_disk() == nullptr) return 0;
  broker::Replayed replayed = std::exchange(replay_, nullptr)->finish(now);
  open_workers(replayed);
  if (!cluster_.membership().alone()) {
    for (broker::ReplayedSession& session : replayed.sessions) {
      if (damaged) distrust(session);
      if (!replayed.stopped && session.session->will)
        session.session->will->owner = broker::WillOwner::undecided;
    }
  }
  restore(std::move(replayed.sessions), grace);
  enable_worker_acks(size() + sessions_.shutdown_snapshots().size() != 0);
  // Apparent orphans may belong to a row that a later version can read.
  if (!readable_) replayed.garbage.clear();
  for (const std::string& key : replayed.garbage) writer_.erase(StoreArea::journal, key);
  if (readable_) garbage_ = std::move(replayed.garbage_messages);
  erase_garbage();
  if (replayed.stopped) erase(RowKind::stopped, 0);
  for (const auto& [row, ids] : replayed.dedup_rows) remember_dedup_ids(row, ids, now);
  readers_ = std::move(replayed.readers);
  message_bytes_ = replayed.message_bytes;
  qos2_records_ = std::move(replayed.qos2_records);
  return size();
}

/// A row's number, modulo the workers, is the worker that wrote it: what is sent again takes the same link.
void JournalStore::open_workers(broker::Replayed& replayed) {
  const std::uint16_t workers = config_.workers;
  const broker::RowNumber first = (replayed.row_max / workers + 1) * workers;
  const bool restoring = !replayed.sessions.empty() || sessions_.shutdown_snapshots().size() != 0;
  for (std::uint16_t i = 0; i < workers; ++i) {
    JournalOpened opened{first + i, restoring};
    const auto is_own = [&](const broker::JournalHint& envelope) { return envelope.row % workers == i; };
    std::ranges::copy_if(replayed.handoff, std::back_inserter(opened.handoff), is_own);
    std::ranges::copy_if(replayed.late, std::back_inserter(opened.late), is_own);
    ports_.to_worker(WorkerIndex(i), std::move(opened));
  }
}

/// Sessions go in batches, so that the workers start while the rest are being registered.
void JournalStore::restore(std::vector<broker::ReplayedSession> sessions, Duration grace) {
  constexpr std::size_t portion_sessions = 256;
  using Portion = std::vector<broker::ReplayedSession>;
  std::vector<Portion> portions(config_.workers);
  const auto send = [&](std::uint16_t worker) {
    sizes_[worker] += portions[worker].size();
    auto portion = std::make_shared<Portion>(std::exchange(portions[worker], {}));
    ports_.to_worker(WorkerIndex(worker), SessionsReplayed{std::move(portion), grace});
  };
  for (broker::ReplayedSession& replayed : sessions) {
    const std::string client_id = replayed.session->client_id.str();
    sessions_.moves().restore(client_id, client_row_of(replayed));
    const std::uint16_t home = broker::home_worker(client_id, config_.workers).value;
    portions[home].push_back(std::move(replayed));
    if (portions[home].size() == portion_sessions) send(home);
  }
  for (std::uint16_t worker = 0; worker < config_.workers; ++worker) {
    if (!portions[worker].empty()) send(worker);
  }
}

void JournalStore::routes_restored() {
  if (ports_.journal_disk() != nullptr) tell_workers(ports_, config_.workers, RoutesRestored{});
}

void JournalStore::resume_qos2_records() {
  for (const broker::InboundQos2Record& qos2_record : std::exchange(qos2_records_, {})) {
    ports_.to_worker(broker::home_worker(qos2_record.message->publisher(), config_.workers),
                     ResumeInboundQos2{qos2_record});
  }
}

void JournalStore::discard_restored() {
  for (const broker::InboundQos2Record& qos2_record : std::exchange(qos2_records_, {}))
    erase(RowKind::qos2_record, qos2_record.row);
  tell_workers(ports_, config_.workers, DiscardRestored{});
}

void JournalStore::note_stop() {
  if (size() != 0) writer_.write(StoreArea::journal, row_key(RowKind::stopped, 0), broker::new_row_value());
}

// ---------------------------------------------------------------- changes

void JournalStore::erase(RowKind kind, broker::RowNumber row) {
  const std::string key = row_key(kind, row);
  repeated_.remove(key);
  writer_.erase(StoreArea::journal, key);
}

/// One portion at a time: an interrupted move or deletion can leave millions.
void JournalStore::erase_garbage() {
  while (!garbage_.empty() && writer_.waiting() < config_.broker.paging.bulk.messages)
    erase(RowKind::message, garbage_.take_first().row);
}

void JournalStore::write_head(broker::JournalBatch::Head& head) {
  const ClientRow row = sessions_.moves().row_of(head.client_id);
  ByteWriter w(head.value);
  w.u64(row.stamp.time);
  w.u64(row.stamp.writer);
  w.u64(row.void_before);
  w.bytes(head.attributes);
  writer_.write(StoreArea::journal, row_key(RowKind::head, head.session), std::move(head.value));
}

/// `after`: the writer's last change before this batch.
void JournalStore::schedule(const broker::JournalBatch& changes, std::uint64_t after, Now now) {
  // On a quiet node, no other message is likely to share the fsync.
  const bool alone = changes.message_bytes != 0 &&
                     std::exchange(last_message_at_, now.mono) + config_.occasional_after() <= now.mono;
  if (!changes.deferrable || alone || config_.store_commit_delay == Duration(0)) return writer_.hurry();
  // The clock is rounded down, so the delay counts from its next step.
  writer_.defer_after(after, now.mono + Duration(1) + config_.store_commit_delay);
}

void JournalStore::handle(JournalChanges& m, Now now) {
  broker::JournalBatch& changes = *m.batch;
  Batch batch{m.worker, changes.number, now.mono};
  const std::uint64_t before = writer_.last();
  for (broker::JournalBatch::Row& row : changes.rows) {
    row.value ? repeated_.add(row.key, *row.value) : repeated_.remove(row.key);
    row.value ? writer_.write(StoreArea::journal, row.key, std::move(*row.value))
              : writer_.erase(StoreArea::journal, row.key);
  }
  for (broker::JournalBatch::Head& head : changes.heads) {
    write_head(head);
    if (sessions_.shutdown_snapshots().has(head.client_id)) batch.saved.push_back(head.client_id);
  }
  for (const auto& [message, readers] : changes.readers) readers_.set(message, readers);
  for (const auto& [message, readers] : changes.joined) readers_.add(message, readers);
  message_bytes_ += changes.message_bytes;
  spared_ += changes.spared;
  delayed_reads_ += changes.delayed_reads;
  for (const broker::MessageRow message : changes.released) {
    if (!readers_.release(message.row)) continue;
    erase(RowKind::message, message.row);
    message_bytes_ -= message.bytes;
  }
  if (changes.dedup_row != 0) remember_dedup_ids(changes.dedup_row, changes.dedup_count, now);
  sizes_[m.worker.value] = changes.sessions;
  if (changes.sessions != 0) enable_worker_acks(true);
  schedule(changes, before, now);
  batch.change = writer_.last();
  batches_.push_back(std::move(batch));
}

void JournalStore::store(StoreBatch batch) {
  replication_->writing(batch);
  ports_.journal_disk()->store(std::move(batch));
}

void JournalStore::await_workers(std::function<void(Now)> passed) {
  barriers_[++last_barrier_] = {config_.workers, std::move(passed)};
  tell_workers(ports_, config_.workers, JournalBarrier{last_barrier_});
}

void JournalStore::handle(const JournalBarrier& m, Now now) {
  if (--barriers_.at(m.number).first == 0) barriers_.extract(m.number).mapped().second(now);
}

void JournalStore::handle(PageTurn& m, Now) {
  StoreQuery query;
  for (std::size_t i = 0; i < m.page->rows.size(); ++i) {
    if (m.page->values[i].empty()) query.keys.push_back(row_key(RowKind::message, m.page->rows[i]));
  }
  if (query.keys.empty()) return ports_.to_worker(m.worker, m);
  reads_.read(std::move(query), [this, turn = std::move(m)](StorePage& read, Now) {
    auto row = read.rows.begin();
    for (std::string& value : turn.page->values) {
      if (value.empty() && row != read.rows.end()) value = std::move((row++)->value).value_or("");
    }
    ports_.to_worker(turn.worker, turn);
  });
}

void JournalStore::handle(JournalStored& m, Now now) {
  if (const Result<void>& result = m.outcome.result; !result && result.error().code == Errc::malformed)
    reads_.report_damage(result.error(), now);
  disk_.stored(m.outcome, now);
  writer_.stored(std::move(m.outcome), now);
  if (!writer_.failing()) replication_->written(now);
}

bool JournalStore::answer_waiting(Now now) {
  writer_.end_of_turn(now);
  // A SUBACK waits for its batch; after it, no worker may acknowledge a message without the others.
  if (unaware_workers_ != 0) return false;
  for (; !batches_.empty() && batches_.front().change <= replication_->committed(); batches_.pop_front()) {
    const Batch& batch = batches_.front();
    commit_latency_.add_ms((now.mono - batch.since).count());
    for (const std::string& client_id : batch.saved) sessions_.shutdown_snapshots().changed(client_id);
    ports_.to_worker(batch.worker, JournalWritten{batch.number});
  }
  return false;
}

void JournalStore::enable_worker_acks(bool on) {
  if (std::exchange(worker_acks_, on) == on) return;
  if (on) unaware_workers_ += config_.workers;
  tell_workers(ports_, config_.workers, EnableWorkerAcks{on});
}

void JournalStore::remember_dedup_ids(broker::RowNumber row, std::size_t ids, Now now) {
  dedup_rows_.push_back({row, ids, now.mono});
  dedup_id_count_ += ids;
}

void JournalStore::tick(Now now) {
  disk_.tick(now);
  reads_.tick(now);
  erase_garbage();
  if (size() + sessions_.shutdown_snapshots().size() == 0) enable_worker_acks(false);
  if (hints_may_exist() || !qos2_records_.empty() || writer_.failing()) incomplete_at_ = now.mono;
  if (incomplete_at_ == now.mono && cluster_.everybody_runs() && absent_nodes_may_resend(cluster_))
    writer_.log().mark(marks::ids_kept_for_former_member);
  for (; !dedup_rows_.empty(); dedup_rows_.pop_front()) {
    const DedupRow& oldest = dedup_rows_.front();
    if (std::max(oldest.since, incomplete_at_) + broker::SessionJournal::dedup_retention > now.mono) {
      if (dedup_id_count_ <= config_.broker.dedup.stored_ids) return;
      dedup_overflow_ += oldest.ids;
    }
    erase(RowKind::dedup, oldest.row);
    dedup_id_count_ -= oldest.ids;
  }
}

}  // namespace meshmq::node
