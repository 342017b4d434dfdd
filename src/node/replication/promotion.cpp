#include "node/replication/promotion.hpp"

#include "base/assert.hpp"
#include "broker/contract/home_worker.hpp"

namespace meshmq::node {

void Promotion::begin(ReplicaId id, bool owns_wills) {
  MESHMQ_ASSERT(!busy(), "one replica is promoted at a time");
  id_ = id;
  MESHMQ_ASSERT(replica().state == ReplicaInfo::State::detached && replica().is_usable(),
                "only a complete, readable replica that gets no more rows is promoted");
  owns_wills_ = owns_wills;
  replica().state = ReplicaInfo::State::promoting;
  context_.changed = true;
  readable_ = true;
  promoted_before_ = sessions_promoted_;
  stage_ = Stage::waiting;
  replay_ = std::make_unique<broker::JournalReplay>(
      broker::JournalReplay::of_replica(context_.cluster.clocks().ahead_of(replica().primary)));
  unread_ = ReplicaStore::rows_of(id_);
  read_on();
}

// ---------------------------------------------------------------- from the disk to the workers

/// Reading pauses while one page of messages is being committed and another is ready.
void Promotion::read_on() {
  if (context_.config.broker.paging.bulk.bytes <= replay_->backlog_bytes()) {
    if (staging_workers_ != 0) return;
    stage_backlog();
  }
  if (reading_ || !unread_) return;
  reading_ = true;
  context_.journal.reads().read(
      *std::exchange(unread_, std::nullopt), [this](const StorePage& page, Now now) { take_page(page, now); },
      [this](Now now) { abandon(now); });
}

void Promotion::stage_backlog() {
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

void Promotion::handle(const BacklogStaged& m) {
  if (m.backlog == backlog_ && --staging_workers_ == 0 && replay_) read_on();
}

void Promotion::discard_backlog() {
  if (backlog_ != 0) tell_workers(context_.ports, context_.config.workers, DiscardBacklog{backlog_});
  backlog_ = 0;
  staging_workers_ = 0;
}

void Promotion::abandon(Now now) {
  context_.log.critical("The replica of {} is damaged and cannot be promoted", replica().primary);
  reading_ = false;
  discard_backlog();
  replay_.reset();
  moves_.end_promotion(now);
  replica().state = ReplicaInfo::State::detached;
  replica().damaged = true;
  context_.changed = true;
  stage_ = Stage::idle;
}

void Promotion::take_page(const StorePage& page, Now now) {
  reading_ = false;
  if (page.more) unread_ = {StoreArea::replicas, page.next_key(), ReplicaStore::rows_of(id_).to};
  // The disk reads the next page meanwhile.
  read_on();
  for (const StoreChange& row : page.rows) {
    if (!replay_->load(std::string_view(row.key).substr(sizeof(ReplicaId)), *row.value)) readable_ = false;
  }
  read_on();
  if (!page.more) end_reading(now);
}

void Promotion::end_reading(Now now) {
  broker::Replayed replayed = std::exchange(replay_, nullptr)->finish(now);
  for (broker::ReplayedSession& promoted : replayed.sessions) {
    // A client that was connected may still be, to a primary that is only unreachable.
    if (promoted.session->will && (!owns_wills_ || promoted.head_changed))
      promoted.session->will->owner = broker::WillOwner::peers;
    promoted.session->arrival->former_owners.promote_from(replica().primary);
    unoffered_.push_back(std::make_shared<broker::ReplayedSession>(std::move(promoted)));
  }
  sessions_promoted_ += unoffered_.size();
  inherit_hints(replayed);
  stage_ = Stage::handing;
}

void Promotion::inherit_hints(broker::Replayed& replayed) {
  qos2_records_ = std::move(replayed.qos2_records);
  HintsInherited inherited{std::move(replayed.late)};
  for (broker::JournalHint& envelope : replayed.handoff) {
    envelope.for_residents = true;
    if (!replica_reports_.is_promoted(envelope.node)) inherited.envelopes.push_back(std::move(envelope));
  }
  for (broker::JournalHint& envelope : inherited.envelopes) envelope.row = 0;
  context_.ports.to_worker(WorkerIndex(0), std::move(inherited));
}

void Promotion::hand_over(Now now) {
  for (std::size_t i = 0; i < portion_sessions && !unoffered_.empty(); ++i, unoffered_.pop_front())
    sessions_.push_back(std::move(unoffered_.front()));
  std::erase_if(sessions_, [&](const std::shared_ptr<broker::ReplayedSession>& promoted) {
    ClientRow row = client_row_of(*promoted);
    row.stamp = promoted_stamp(row.stamp, context_.random.next());
    return moves_.promote(replica().primary, row,
                          {promoted->session->client_id.str(), promoted, false, backlog_}, now);
  });
  if (!sessions_.empty() || !unoffered_.empty()) return;
  stage_ = Stage::waiting;
  context_.journal.await_workers([this](Now committed_at) {
    discard_backlog();
    routes_.wait(id_, context_.config.suback_wait, committed_at);
    stage_ = Stage::routes;
  });
}

// ---------------------------------------------------------------- messages in transit

void Promotion::advance(Now now) {
  if (stage_ == Stage::handing) hand_over(now);
  if (stage_ == Stage::routes) routes_.open(now, [&](ReplicaId) { announce_routes(now); });
  if (stage_ == Stage::late && hints_.is_over(now)) route_qos2_records(now);
}

/// The report precedes the flush barrier, so each node's hints arrive before its answer.
void Promotion::announce_routes(Now now) {
  replica().state = ReplicaInfo::State::routes_published;
  context_.changed = true;
  replica_wire::Duplicates duplicates;
  for (const broker::InboundQos2Record& qos2_record : qos2_records_)
    duplicates.ids.push_back(qos2_record.message->id());
  if (!duplicates.ids.empty()) on_duplicates(duplicates, now);
  stage_ = Stage::late;
}

void Promotion::route_qos2_records(Now now) {
  for (broker::InboundQos2Record& qos2_record : std::exchange(qos2_records_, {})) {
    qos2_record.row = 0;
    context_.ports.to_worker(broker::home_worker(qos2_record.message->publisher(), context_.config.workers),
                             ResumeInboundQos2{qos2_record});
  }
  moves_.end_promotion(now);
  stage_ = Stage::waiting;
  context_.journal.await_workers([this](Now) { finish(); });
}

void Promotion::finish() {
  const StoredReplica& promoted = replica();
  if (sessions_promoted_ != promoted_before_)
    context_.log.warning("Failover: promoted {} sessions of {} from their replica",
                         sessions_promoted_ - promoted_before_, promoted.primary);
  if (readable_) {
    replica_reports_.note(
        {{promoted.position.log, {promoted.primary, promoted.position.term, promoted.reach()}}}, false);
  } else {
    context_.log.critical("The replica of {} has unreadable rows; they remain only on that node's disk",
                          promoted.primary);
  }
  held_.erase(id_);
  stage_ = Stage::idle;
}

}  // namespace meshmq::node
