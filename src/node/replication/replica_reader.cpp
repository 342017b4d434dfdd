#include "node/replication/replica_reader.hpp"

#include <bit>
#include <utility>
#include <vector>

#include "broker/contract/ports/home_worker.hpp"

namespace meshmq::node {

void ReplicaReader::begin(ReplicaId id, WallMillis clock_ahead, bool may_defer) {
  id_ = id;
  clock_ahead_ = clock_ahead;
  readable_ = true;
  bytes_read_ = 0;
  begin_pass(!may_defer);
}

void ReplicaReader::begin_with(ReplicaId id, WallMillis clock_ahead, ClientFilter chosen) {
  id_ = id;
  clock_ahead_ = clock_ahead;
  begin_pass(false, std::move(chosen));
}

void ReplicaReader::read_deferred(ClientFilter deferred) {
  begin_pass(true, std::move(deferred));
}

void ReplicaReader::cancel() {
  ++pass_;
  reading_ = heads_read_ = ending_ = false;
  pages_.clear();
  loaded_rows_ = 0;
  replay_.reset();
  receivers_.reset();
  unread_.reset();
}

void ReplicaReader::begin_pass(bool copying, ClientFilter only) {
  cancel();
  copying_ = copying;
  selective_ = static_cast<bool>(only);
  deferrals_ = heads_ = 0;
  replay_ = std::make_unique<broker::JournalReplay>(broker::JournalReplay::of_replica(clock_ahead_));
  replay_->read_only(std::move(only));
  unread_ = ReplicaStore::rows_of(id_);
  read_on();
}

/// Copying pauses while one page of messages is being committed and another is ready.
void ReplicaReader::read_on() {
  if (copying_ && context_.config.broker.paging.bulk.bytes <= replay_->backlog_bytes()) {
    if (staging_workers_ != 0) return;
    stage_backlog();
  }
  if (reading_ || !unread_) return;
  reading_ = true;
  // Every read may have to wait for a write, so there must be few of them.
  if (!copying_) unread_->bytes_max *= 4;
  unread_->for_copy = copying_;
  unread_->receivers = receivers_;
  const auto has_come = [this, pass = pass_](StorePage& page, Now) {
    if (pass == pass_) pages_.push_back(std::move(page));
  };
  const auto has_failed = [this, pass = pass_](Now now) {
    if (pass != pass_) return;
    cancel();
    on_damage(now);
  };
  context_.journal.reads().read(*std::exchange(unread_, std::nullopt), has_come, has_failed);
}

/// From now on the disk may skip the messages of all other sessions.
void ReplicaReader::narrow() {
  receivers_ = std::make_shared<const std::vector<std::uint64_t>>(replay_->receiving_sessions());
}

void ReplicaReader::advance(Now now) {
  if (!pages_.empty()) {
    const StorePage& page = pages_.front();
    if (loaded_rows_ == 0 && !begin_page(page)) return;
    for (Budget budget = context_.slice(); loaded_rows_ < page.rows.size(); budget.spend(1)) {
      if (budget.exhausted()) return;
      load(page.rows[loaded_rows_++]);
    }
    end_page();
  }
  if (ending_) end_pass(now);
}

bool ReplicaReader::begin_page(const StorePage& page) {
  reading_ = false;
  // No session would gain from the rest of this pass.
  if (!selective_ && replay_->all_are_deferred()) {
    begin_pass(true);
    return false;
  }
  if (page.more) unread_ = {StoreArea::replicas, page.next_key(), ReplicaStore::rows_of(id_).to};
  // The disk reads the next page meanwhile.
  read_on();
  return true;
}

void ReplicaReader::load(const StoreChange& row) {
  const std::string_view key = std::string_view(row.key).substr(sizeof(ReplicaId));
  if (!replay_->load(key, *row.value)) readable_ = false;
  const auto kind = static_cast<broker::RowKind>(ByteReader(key).u8());
  bytes_read_ += row.key.size() + row.value->size();
  if (kind == broker::RowKind::head) ++heads_;
  if (kind <= broker::RowKind::head || std::exchange(heads_read_, true)) return;
  if (selective_ && !copying_) narrow();
  if (on_heads_read) on_heads_read();
}

void ReplicaReader::end_page() {
  const bool more = pages_.front().more;
  pages_.pop_front();
  loaded_rows_ = 0;
  const std::size_t page_bytes = context_.config.broker.paging.bulk.bytes;
  if (!copying_ && replay_->backlog_bytes() > 4 * page_bytes) {
    replay_->defer_long_queues(2 * page_bytes, is_awaited);
    // Each time the disk reads the headers of all segments.
    if (std::has_single_bit(++deferrals_)) narrow();
  }
  if (more) return read_on();
  if (replay_->unshared_backlog_bytes() >= page_bytes) stage_backlog();
  heads_read_ = false;
  ending_ = true;
}

void ReplicaReader::end_pass(Now now) {
  if (Budget budget = context_.slice(); !replay_->complete_sessions(budget, now)) return;
  broker::Replayed replayed = replay_->finish(now);
  cancel();
  on_read(std::move(replayed));
}

void ReplicaReader::stage_backlog() {
  using Messages = std::vector<broker::BacklogMessage>;
  // The ids of moves lack the top bit.
  if (backlog_ == 0) backlog_ = context_.random.next() | std::uint64_t{1} << 63;
  std::vector<Messages> by_worker(context_.config.workers);
  for (broker::BacklogMessage& message : replay_->take_backlog()) {
    Messages& messages = by_worker[broker::home_worker(message.client_id, context_.config.workers).value];
    messages.push_back(std::move(message));
  }
  for (std::uint16_t i = 0; i < context_.config.workers; ++i) {
    if (by_worker[i].empty()) continue;
    ++staging_workers_;
    context_.ports.to_worker(WorkerIndex(i),
                             StageBacklog{backlog_, std::make_shared<Messages>(std::move(by_worker[i]))});
  }
}

void ReplicaReader::handle(const BacklogStaged& m) {
  if (m.backlog == backlog_ && --staging_workers_ == 0 && replay_) read_on();
}

void ReplicaReader::discard_backlog() {
  if (backlog_ != 0) tell_workers(context_.ports, context_.config.workers, DiscardBacklog{backlog_});
  backlog_ = 0;
  staging_workers_ = 0;
}

}  // namespace meshmq::node
