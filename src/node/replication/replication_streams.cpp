#include "node/replication/replication_streams.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "node/replication/page_reuse.hpp"

namespace meshmq::node {

namespace {

constexpr std::size_t tail_bytes_max = 32 * 1024 * 1024;

std::string position_key() {
  return row_key(broker::RowKind::position, 0);
}

bool is_replicated(const StoreChange& change) {
  return change.area == StoreArea::journal &&
         static_cast<broker::RowKind>(change.key.front()) < broker::RowKind::position;
}

}  // namespace

// ---------------------------------------------------------------- terms

bool ReplicationStreams::load(ByteReader& r) {
  start_ = replica_wire::read_position(r);
  owner_ = r.bytes16();
  return r.ok();
}

void ReplicationStreams::begin(Now now) {
  MESHMQ_ASSERT(!begun(), "a journal is continued after a start or a pause");
  if (next_.term == 0) next_ = start_;
  // A directory that was cloned for another node must not share its original's promotion status.
  if (std::exchange(owner_, context_.config.name) != context_.config.name) next_.log = context_.random.next();
  begin_term(now);
  first_term_change_ = term_change_;
}

void ReplicationStreams::pause() {
  if (gate_.is_open()) confirmed_ = written_;
  if (confirmed_.term != 0) start_ = confirmed_;
  streams_.clear();
  // What is written during the pause is in no batch, so no replica can catch up.
  suspended_.clear();
  first_term_change_ = 0;
  settled_ = holds_commits_ = false;
}

/// A new term would leave the majority without a current replica if this end of a broken link pauses.
bool ReplicationStreams::must_keep_term() const {
  const cluster::Quorum& quorum = context_.cluster.quorum();
  const auto gets_next_term = [&](const auto& item) {
    return item.second.stage == Stage::complete && item.second.unanswered.empty() &&
           quorum.has_answered(item.first, gate_.round());
  };
  const auto may_prevail = [&](const std::string& node) {
    return quorum.is_behind_broken_link(node, gate_.round());
  };
  return std::ranges::none_of(streams_, gets_next_term) && std::ranges::any_of(released_, may_prevail);
}

void ReplicationStreams::confirm_term(Now now) {
  const bool keeps_term = gate_.may_begin() && must_keep_term();
  if (gate_.may_begin() && !keeps_term) begin_term(now);
  gate_.advance(written_.term == next_.term && !context_.changed);
  if (gate_.is_open()) confirmed_ = written_;
  const bool holds = keeps_term || (holds_commits_ && !gate_.is_open());
  if (std::exchange(holds_commits_, holds) != holds) context_.changed = true;
}

void ReplicationStreams::begin_term(Now now) {
  gate_.begin();
  released_.clear();
  next_.term = std::max(next_.term + 1, context_.cluster.row_stamp(now).time);
  // writing() fills in the value.
  term_change_ = context_.journal.writer().write(StoreArea::journal, position_key(), {});
  context_.changed = true;
}

// ---------------------------------------------------------------- replica nodes

void ReplicationStreams::choose(std::vector<std::string> candidates, Now now) {
  if (!begun()) return;
  slow_.rank(candidates);
  const Config& config = context_.config;
  const std::size_t wanted = std::max(config.session_copies, config.session_copies_min);
  candidates.resize(std::min(candidates.size(), wanted));
  const bool lacks_replicas = replica_nodes().size() < wanted;
  bool all_complete = true;
  for (const std::string& node : candidates) {
    if (!streams_.contains(node)) begin_stream(node, lacks_replicas, now);
    all_complete = all_complete && streams_[node].stage == Stage::complete;
  }
  for (auto it = streams_.begin(); it != streams_.end();) {
    const auto& [node, stream] = *it++;
    const bool chosen = std::find(candidates.begin(), candidates.end(), node) != candidates.end();
    if (!chosen && (all_complete || stream.stage == Stage::syncing)) release(node, now);
  }
}

void ReplicationStreams::begin_stream(const std::string& node, bool in_sync, Now now) {
  Stream& stream =
      streams_[node] = {.replica = context_.random.next(), .began = now.mono, .in_sync = in_sync};
  stream.link = std::make_unique<ReplicaLink>(context_, node);
  context_.changed = true;
  const auto earlier = suspended_.extract(node);
  if (!earlier || !context_.cluster.has_feature(node, cluster::wire::feature_resume))
    return read_page(node, stream);
  // The numbers continue, so that no late answer is taken for a new one.
  stream.replica = earlier.mapped().replica;
  stream.last_number = earlier.mapped().last_number + 1;
  stream.behind.emplace();
  stream.unanswered.push_back({stream.last_number, 0, now.mono});
  context_.send(node, replica_wire::Resume{stream.replica, stream.last_number});
}

void ReplicationStreams::suspend(const std::string& node, Now now) {
  const auto it = streams_.find(node);
  if (it != streams_.end() && (it->second.stage != Stage::syncing || it->second.behind))
    suspended_[node] = {it->second.replica, it->second.last_number, written_, now.mono};
  release(node, now);
}

bool ReplicationStreams::expects_resume() const {
  return std::ranges::any_of(suspended_, [this](const auto& item) {
    return slow_.is_silent(item.first) &&
           context_.cluster.has_feature(item.first, cluster::wire::feature_resume);
  });
}

void ReplicationStreams::release(const std::string& node, Now now) {
  const auto stream = streams_.extract(node);
  if (!stream) return;
  context_.send(node, replica_wire::Released{stream.mapped().replica});
  if (stream.mapped().stage == Stage::complete) released_.insert(node);
  // Nothing is committed any more, so the replica stays complete. After a new term, a restart would have to
  // merge every session with its promoted duplicate.
  if (may_close_ && context_.cluster.is_shutting_down()) {
    closed_ = true;
  } else if (!gate_.propose()) {
    begin_term(now);
  }
}

void ReplicationStreams::peer_down(const std::string& node, Now now) {
  if (slow_.forget(node)) context_.changed = true;
  suspend(node, now);
}

bool ReplicationStreams::is_worth_waiting_for(const std::string& node, const Stream& stream, Now now) const {
  const Duration waited = now.mono - stream.unanswered.front().at;
  // A large batch on a slow link makes progress. Publishers must not wait for it until they are refused.
  const bool progresses = now.mono < stream.link->confirmed_at() + replica_timeout;
  if (progresses && (stream.stage != Stage::complete || waited < 2 * replica_timeout)) return true;
  // A new replica of a large journal takes longer than a busy node's pause, and makes further nodes busy.
  constexpr std::size_t sessions_per_millisecond = 10;
  const Duration initial_sync(context_.journal.size() / sessions_per_millisecond);
  return waited < std::min(replica_timeout + initial_sync, busy_replica_timeout) &&
         context_.ports.workers_respond(node);
}

void ReplicationStreams::advance(Now now) {
  if (begun()) confirm_term(now);
  lag_ = Duration(0);
  for (auto it = streams_.begin(); it != streams_.end();) {
    auto& [node, stream] = *it++;
    stream.link->flush(now);
    if (stream.stage == Stage::syncing && stream.began + snapshot_wait <= now.mono) stream.in_sync = false;
    if (stream.behind && stream.unanswered.empty()) catch_up(node, stream, now);
    if (stream.unanswered.empty()) continue;
    const Duration waited = now.mono - stream.unanswered.front().at;
    lag_ = std::max(lag_, waited);
    if (waited < replica_timeout || is_worth_waiting_for(node, stream, now)) continue;
    context_.log.warning("Replica node {} is not responding; choosing another replica node", node);
    slow_.timed_out(node, now);
    suspend(node, now);
  }
  trim_tail(now);
  if (slow_.expire(now)) context_.changed = true;
  if (!settled_ && begun() && !context_.changed && first_term_change_ <= committed())
    settled_ = context_.changed = true;
}

std::vector<std::string> ReplicationStreams::replica_nodes() const {
  std::vector<std::string> nodes;
  for (const auto& [node, stream] : streams_) {
    if (stream.stage == Stage::complete) nodes.push_back(node);
  }
  return nodes;
}

std::vector<std::string> ReplicationStreams::chosen() const {
  std::vector<std::string> nodes;
  nodes.reserve(streams_.size());
  for (const auto& [node, stream] : streams_) nodes.push_back(node);
  return nodes;
}

void ReplicationStreams::list_tasks(std::vector<RecoveryTask>& tasks) const {
  for (const auto& [node, stream] : streams_) {
    if (stream.stage == Stage::complete) continue;
    const std::uint64_t total = stream.behind ? 0 : context_.journal.message_bytes();
    tasks.push_back({RecoveryTask::Kind::replicating, node, total - std::min(total, stream.synced_bytes), 0,
                     stream.synced_bytes});
  }
}

ReplicaId ReplicationStreams::complete_replica(const std::string& node) const {
  const auto it = streams_.find(node);
  return it != streams_.end() && it->second.stage == Stage::complete ? it->second.replica : 0;
}

// ---------------------------------------------------------------- catching up

void ReplicationStreams::handle(const std::string& node, const replica_wire::Position& f, Now now) {
  if (slow_.responded(node)) context_.changed = true;
  const auto it = streams_.find(node);
  if (it == streams_.end()) return;
  Stream& stream = it->second;
  if (!stream.behind || stream.replica != f.replica || stream.last_number != f.number) return;
  stream.unanswered.clear();
  stream.behind = f.position;
  catch_up(node, stream, now);
}

void ReplicationStreams::catch_up(const std::string& node, Stream& stream, Now now) {
  const auto span = tail_.after(*stream.behind, context_.config.broker.paging.bulk.bytes / 2);
  if (!span) {
    context_.log.info("The replica on {} cannot catch up; building a new one", node);
    context_.send(node, replica_wire::Released{stream.replica});
    return begin_stream(node, stream.in_sync, now);
  }
  stream.behind = span->end;
  if (span->end == written_) {
    context_.log.info("The replica on {} has caught up", node);
    stream.behind.reset();
    stream.stage = Stage::sent;
    stream.in_sync = true;
  }
  send(stream, span->rows, now);
}

void ReplicationStreams::trim_tail(Now now) {
  const bool awaited = !suspended_.empty() || std::ranges::any_of(streams_, [](const auto& item) {
    return item.second.behind.has_value();
  });
  // Otherwise it covers what a replica node loses in a crash, and the time until that is noticed.
  awaited ? tail_.trim(tail_bytes_max, TimePoint::min())
          : tail_.trim(tail_bytes_max / 4, now.mono - 2 * busy_replica_timeout);
  const auto is_hopeless = [&](const auto& item) {
    return item.second.since + resume_wait <= now.mono || !tail_.continues(item.second.position);
  };
  if (std::erase_if(suspended_, is_hopeless) != 0) context_.changed = true;
}

// ---------------------------------------------------------------- rows

std::string ReplicationStreams::end_of_replicated() {
  return position_key();
}

void ReplicationStreams::read_page(const std::string& node, const Stream& stream) {
  const auto has_come = [this, node, replica = stream.replica](const StorePage& page, Now now) {
    const auto it = streams_.find(node);
    if (it != streams_.end() && it->second.replica == replica) send_page(node, it->second, page, now);
  };
  // The replica node stores a page in one step, and a megabyte may hold 40,000 subscriptions.
  constexpr std::size_t page_rows = 5000;
  context_.journal.reads().read({.from = stream.next_key, .to = end_of_replicated(), .rows_max = page_rows},
                                has_come);
}

/// The first page creates the replica and the last one completes it, so these are always sent.
bool ReplicationStreams::offer_page(const std::string& node, Stream& stream, const StorePage& page) {
  if (std::exchange(stream.page_differs, false) || !stream.offers_pages || stream.next_key.empty() ||
      !page.more || !context_.cluster.has_feature(node, cluster::wire::feature_resume))
    return false;
  stream.offered_until = page.next_key();
  stream.link->send_behind_rows(replica_wire::PageOffer{stream.replica, stream.next_key, stream.offered_until,
                                                        page.rows.size(), PageReuse::checksum(page.rows)});
  return true;
}

void ReplicationStreams::handle(const std::string& node, const replica_wire::PageReused& f) {
  const auto it = streams_.find(node);
  if (it == streams_.end() || it->second.replica != f.replica || it->second.offered_until.empty()) return;
  Stream& stream = it->second;
  stream.page_differs = f.outcome != replica_wire::PageReused::Outcome::copied;
  stream.offers_pages = f.outcome != replica_wire::PageReused::Outcome::no_replica;
  if (!stream.page_differs) {
    stream.next_key = stream.offered_until;
    ++stream.reused_pages;
  }
  stream.offered_until.clear();
  read_page(node, stream);
}

void ReplicationStreams::send_page(const std::string& node, Stream& stream, const StorePage& page, Now now) {
  // A page that differs from its offer is read twice.
  if (!stream.page_differs) {
    for (const StoreChange& row : page.rows) stream.synced_bytes += row.value ? row.value->size() : 0;
  }
  if (offer_page(node, stream, page)) return;
  if (!page.more && stream.reused_pages != 0)
    context_.log.info("The new replica on {} has reused {} pages of its predecessor", node,
                      stream.reused_pages);
  std::string rows;
  for (const StoreChange& row : page.rows) replica_wire::write_row(rows, row);
  if (page.more) {
    stream.next_key = page.next_key();
  } else {
    stream.stage = Stage::sent;
    stream.in_sync = true;
  }
  send(stream, rows, now);
  stream.page_number = stream.last_number;
}

void ReplicationStreams::send(Stream& stream, std::string_view rows, Now now) {
  // A replica has no position until this process has written one to disk.
  const bool complete = stream.stage != Stage::syncing && written_.term != 0;
  stream.link->send_rows(
      {stream.replica, ++stream.last_number, complete, stream.behind.value_or(written_), rows}, now);
  stream.unanswered.push_back(
      {stream.last_number, complete ? context_.journal.writer().durable() : 0, now.mono});
}

void ReplicationStreams::handle(const std::string& node, const replica_wire::Replicated& f, Now now) {
  if (slow_.responded(node)) context_.changed = true;
  const auto it = streams_.find(node);
  if (it == streams_.end() || it->second.replica != f.replica) return;
  Stream& stream = it->second;
  stream.link->confirm(f.number, now);
  for (; !stream.unanswered.empty() && stream.unanswered.front().number <= f.number;
       stream.unanswered.pop_front()) {
    MESHMQ_ASSERT(stream.unanswered.front().change >= stream.replicated, "batches are confirmed in order");
    stream.replicated = stream.unanswered.front().change;
    MESHMQ_ASSERT(stream.replicated <= context_.journal.writer().durable(),
                  "a replica is never ahead of its primary's disk");
    if (stream.stage == Stage::syncing && stream.unanswered.front().number == stream.page_number)
      read_page(node, stream);
  }
  if (stream.replicated != 0 && std::exchange(stream.stage, Stage::complete) != Stage::complete)
    context_.changed = true;
}

void ReplicationStreams::writing(StoreBatch& batch) {
  if (!begun() || (next_ == written_ && std::none_of(batch.begin(), batch.end(), is_replicated))) return;
  ++next_.batch;
  writing_ = next_;
  rows_.reset();
  if (!streams_.empty() || !suspended_.empty()) rows_.emplace();
  for (const StoreChange& change : batch) {
    if (rows_ && is_replicated(change)) replica_wire::write_row(*rows_, change);
  }
  StoreChange position{StoreArea::journal, position_key(), broker::new_row_value()};
  ByteWriter w(*position.value);
  replica_wire::write_position(w, writing_);
  w.bytes16(context_.config.name);
  std::erase_if(batch, [&](const StoreChange& change) { return change.key == position.key; });
  batch.push_back(std::move(position));
}

void ReplicationStreams::written(Now now) {
  if (written_ == writing_) return;
  MESHMQ_ASSERT(written_.term == 0 || writing_.includes(written_), "a journal's position only advances");
  if (written_.term != writing_.term) context_.changed = true;
  written_ = writing_;
  std::optional<std::string> rows = std::exchange(rows_, std::nullopt);
  for (auto& [node, stream] : streams_) {
    if (!stream.behind) send(stream, rows ? std::string_view(*rows) : std::string_view(), now);
  }
  rows ? tail_.append(written_, std::move(*rows), now.mono) : tail_.reset(written_);
}

std::uint64_t ReplicationStreams::committed() const {
  std::uint64_t committed = context_.journal.writer().durable();
  if (closed_ || !context_.cluster.quorum().active() || (begun() && !gate_.is_open())) return 0;
  if (!begun()) return committed;
  if (committed < term_change_) return 0;
  std::size_t complete = 0;
  for (const auto& [node, stream] : streams_) {
    complete += stream.stage == Stage::complete ? 1 : 0;
    if (stream.in_sync && (stream.stage != Stage::complete || !stream.unanswered.empty()))
      committed = std::min(committed, stream.replicated);
  }
  return complete < context_.config.session_copies_min ? 0 : committed;
}

std::string_view ReplicationStreams::check() const {
  if (!begun())
    return streams_.empty() ? "" : "a journal is replicated while its sessions may have failed over";
  if (!released_.empty() && committed() != 0) return "a term goes on without one of its replicas";
  if (confirmed_.term != written_.term && gate_.is_open() && context_.cluster.quorum().enabled())
    return "a term is open that no majority knows";
  for (const auto& [node, stream] : streams_) {
    if (stream.replicated > context_.journal.writer().durable())
      return "a replica is ahead of its primary's disk";
    if (stream.stage == Stage::complete && !stream.unanswered.empty() &&
        stream.unanswered.front().change <= committed() &&
        stream.unanswered.front().change != stream.replicated)
      return "a batch is committed that a complete replica lacks";
  }
  return {};
}

}  // namespace meshmq::node
