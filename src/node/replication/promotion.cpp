#include "node/replication/promotion.hpp"

#include <algorithm>
#include <limits>

#include "base/assert.hpp"
#include "broker/contract/ports/home_worker.hpp"
#include "broker/contract/ports/running_processes.hpp"
#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

namespace {

/// Unrouted messages wait for all their receivers, and their publishers must not overtake them.
bool may_be_early(const broker::ReplayedSession& session) {
  return session.qos2_records.empty();
}

/// When the most recently connected eighth of the sessions begins. Connected clients have the latest time.
WallMillis recently_since(const std::vector<std::shared_ptr<broker::ReplayedSession>>& sessions) {
  std::vector<WallMillis> times;
  times.reserve(sessions.size());
  for (const auto& one : sessions) times.push_back(one->session->disconnected_at);
  const auto eighth = times.begin() + std::ssize(times) / 8;
  std::nth_element(times.begin(), eighth, times.end(), std::greater());
  return *eighth;
}

}  // namespace

Promotion::Promotion(ReplicationContext& context, ReplicaStore& held, ReplicaReports& reports,
                     SessionMoves& moves, FlushBarriers& flush_barriers)
    : context_(context),
      held_(held),
      replica_reports_(reports),
      moves_(moves),
      hints_(flush_barriers),
      routes_(context.cluster) {
  reader_.is_awaited = [this](std::string_view client_id) { return wanted_.contains(client_id); };
  reader_.on_heads_read = [this] { answer_wanted(); };
  reader_.on_read = [this](broker::Replayed replayed) { read_ = std::move(replayed); };
  reader_.on_damage = express_.reader.on_damage = [this](Now) { damaged_ = true; };
  express_.reader.is_awaited = reader_.is_awaited;
  express_.reader.on_read = [this](broker::Replayed replayed) { take_express(std::move(replayed)); };
}

void Promotion::begin(ReplicaId id, WillHolder will_holder) {
  MESHMQ_ASSERT(!busy(), "one replica is promoted at a time");
  id_ = id;
  MESHMQ_ASSERT(replica().state == ReplicaInfo::State::detached && replica().is_usable(),
                "only a complete, readable replica that gets no more rows is promoted");
  will_holder_ = will_holder;
  replica().state = ReplicaInfo::State::promoting;
  context_.changed = true;
  promoted_before_ = sessions_promoted_;
  stage_ = Stage::reading;
  // An older node replays its hints only at the end, after newer messages have reached an early wave.
  const cluster::Cluster& cluster = context_.cluster;
  in_waves_ = std::ranges::all_of(cluster.membership().others(), [&](const std::string& node) {
    return !cluster.running(node) || cluster.has_feature(node, cluster::wire::feature_resume);
  });
  awaited_go_first_ = recent_go_next_ = in_waves_;
  reader_.begin(id_, cluster.clocks().ahead_of(replica().primary), in_waves_);
}

RecoveryTask Promotion::task() const {
  std::size_t left = pending_ ? pending_->size() : reader_.heads();
  if (stage_ == Stage::handing && is_last_wave()) left = unoffered_.size() + sessions_.size();
  return {RecoveryTask::Kind::promoting, held_.all().at(id_).primary, 0, left, reader_.bytes_read()};
}

void Promotion::abandon(Now now) {
  context_.log.critical("The replica of {} is damaged and cannot be promoted", replica().primary);
  Budget unlimited(SIZE_MAX);
  moves_.end_promotion(unlimited, now);
  replica().state = ReplicaInfo::State::detached;
  replica().damaged = true;
  context_.changed = true;
  reset();
}

void Promotion::reset() {
  reader_.discard_backlog();
  reader_.cancel();
  read_.reset();
  express_.reader.cancel();
  express_.pause = Duration(0);
  express_.not_before = {};
  express_.resumed.clear();
  express_.unfit.clear();
  express_.chosen.clear();
  damaged_ = hints_inherited_ = false;
  wanted_.clear();
  pending_.reset();
  offline_.clear();
  ready_.clear();
  stage_ = Stage::idle;
}

// ---------------------------------------------------------------- clients that wait

bool Promotion::lacks(const std::string& client_id) const {
  if (express_.resumed.contains(client_id)) return true;
  // An unreadable row may be that of the client's session.
  if (stage_ == Stage::sorting || !reader_.all_rows_were_readable()) return false;
  return pending_ ? !pending_->contains(client_id) : reader_.lacks(client_id);
}

void Promotion::want(const std::string& node, const std::string& client_id) {
  if (!busy()) return;
  if (lacks(client_id)) return on_absent(node, {client_id, replica().position});
  wanted_[client_id].insert(node);
}

void Promotion::answer_wanted() {
  for (const auto& [client_id, nodes] : std::exchange(wanted_, {})) {
    for (const std::string& node : nodes) want(node, client_id);
  }
}

void Promotion::begin_express() {
  express_.chosen.clear();
  for (const auto& [client_id, nodes] : wanted_) {
    if (!express_.unfit.contains(client_id)) express_.chosen.insert(client_id);
  }
  if (express_.chosen.empty()) return;
  express_.reader.begin_with(
      id_, context_.cluster.clocks().ahead_of(replica().primary),
      [this](std::string_view client_id) { return express_.chosen.contains(client_id); });
}

void Promotion::take_express(broker::Replayed replayed) {
  MESHMQ_ASSERT(stage_ == Stage::reading, "one wave starts at a time");
  for (broker::ReplayedSession& promoted : replayed.sessions) {
    if (!promoted.deferred && may_be_early(promoted)) unoffered_.push_back(prepare(std::move(promoted)));
  }
  if (unoffered_.empty()) {
    express_.unfit.insert(express_.chosen.begin(), express_.chosen.end());
    return express_.reader.discard_backlog();
  }
  inherit_hints(replayed);
  context_.log.mark(marks::express_wave);
  express_.in_wave = true;
  offer_wave();
}

// ---------------------------------------------------------------- from the disk to the workers

void Promotion::advance_reading(Now now) {
  if (damaged_) return abandon(now);
  if (read_) {
    express_.reader.cancel();
    return begin_sorting();
  }
  if (!in_waves_ || !reader_.takes_long() || express_.reader.busy() || now.mono < express_.not_before) return;
  begin_express();
}

std::shared_ptr<broker::ReplayedSession> Promotion::prepare(broker::ReplayedSession promoted) {
  if (promoted.session->will) assign_will(*promoted.session->will, promoted.head_changed);
  if (broker::is_lane(promoted.session->client_id)) context_.log.mark(marks::lane_promoted);
  promoted.session->arrival->former_owners.promote_from(replica().primary);
  return std::make_shared<broker::ReplayedSession>(std::move(promoted));
}

void Promotion::assign_will(broker::PendingWill& will, bool was_connected) {
  if (will_holder_ != WillHolder::peers && !was_connected) return;
  const auto silence = std::chrono::ceil<std::chrono::seconds>(context_.config.dead_node_wills).count();
  if (will_holder_ != WillHolder::nobody || silence == 0) {
    will.owner = broker::WillOwner::peers;
    return;
  }
  // The client may still be connected to a primary that is only unreachable, and that can refute this will.
  mqtt::MessageParts parts = will.message->parts();
  parts.will = mqtt::WillKind::presumed;
  parts.id = broker::process_tag(replica().primary, replica().included_by);
  will.message = mqtt::Message::make(parts);
  will.delay_s = std::max(will.delay_s, static_cast<std::uint32_t>(silence));
  context_.log.mark(marks::promoted_will_kept);
}

void Promotion::begin_sorting() {
  inherit_hints(*read_);
  pending_.emplace().reserve(read_->sessions.size());
  has_deferred_ = false;
  sorted_ = 0;
  stage_ = Stage::sorting;
}

void Promotion::sort_sessions() {
  for (Budget budget = context_.slice(); sorted_ < read_->sessions.size(); budget.spend(1)) {
    if (budget.exhausted()) return;
    broker::ReplayedSession& promoted = read_->sessions[sorted_++];
    std::string client_id = promoted.session->client_id.str();
    if (express_.resumed.contains(client_id)) continue;
    pending_->insert(std::move(client_id));
    has_deferred_ = has_deferred_ || promoted.deferred;
    if (!promoted.deferred) ready_.push_back(prepare(std::move(promoted)));
  }
  read_.reset();
  stage_ = Stage::waiting;
  answer_wanted();
  begin_wave();
}

void Promotion::begin_wave() {
  const auto take_if = [this](const auto& chosen) {
    for (auto& session : std::exchange(ready_, {}))
      chosen(*session) ? unoffered_.push_back(std::move(session)) : ready_.push_back(std::move(session));
  };
  const auto take_awaited_or_seen_since = [&](WallMillis since) {
    take_if([&](const broker::ReplayedSession& one) {
      return may_be_early(one) &&
             (one.session->disconnected_at >= since || wanted_.contains(one.session->client_id.view()));
    });
  };
  const bool is_large = ready_.size() >= context_.config.broker.paging.bulk.messages;
  if (std::exchange(awaited_go_first_, false) && is_large)
    take_awaited_or_seen_since(std::numeric_limits<WallMillis>::max());
  // Clients reconnect gradually, and those that ask during the last wave wait for all of it.
  if (unoffered_.empty() && std::exchange(recent_go_next_, false) && is_large)
    take_awaited_or_seen_since(recently_since(ready_));
  if (unoffered_.empty())
    take_if([&](const broker::ReplayedSession& one) { return !has_deferred_ || may_be_early(one); });
  if (unoffered_.empty() && has_deferred_) return read_rest();
  offer_wave();
}

void Promotion::offer_wave() {
  for (const auto& promoted : unoffered_) {
    if (!promoted->head_changed) offline_.push_back(promoted->session->client_id.str());
    if (!is_last_wave()) wave_.push_back(promoted->session->client_id.str());
  }
  sessions_promoted_ += unoffered_.size();
  stage_ = Stage::handing;
}

/// The sessions that were held back are read again, together with the deferred ones.
void Promotion::read_rest() {
  stage_ = Stage::reading;
  ready_.clear();
  reader_.discard_backlog();
  reader_.read_deferred(
      [this](std::string_view client_id) { return pending_->contains(std::string(client_id)); });
}

void Promotion::end_wave() {
  if (is_last_wave()) route_qos2_records();
  stage_ = Stage::resuming;
}

void Promotion::resume_sessions(Now now) {
  if (uncommitted_slices_ >= uncommitted_slices_max) return;
  if (Budget budget = context_.slice(); !moves_.end_promotion(budget, now)) return await_slice();
  stage_ = Stage::waiting;
  if (is_last_wave()) return context_.journal.await_workers([this](Now at) { finish(at); });
  replica().state = ReplicaInfo::State::promoting;
  context_.changed = true;
  context_.journal.await_workers([this](Now at) { wave_has_resumed(at); });
}

void Promotion::wave_has_resumed(Now now) {
  for (std::string& client_id : std::exchange(wave_, {})) {
    if (pending_) pending_->erase(client_id);
    if (express_.in_wave) express_.resumed.insert(std::move(client_id));
  }
  context_.log.info("Failover: {} sessions of {} have resumed{}", sessions_promoted_ - promoted_before_,
                    replica().primary, express_.in_wave ? ", the last ones at their clients' request" : "");
  answer_wanted();
  if (!std::exchange(express_.in_wave, false)) return begin_wave();
  express_.reader.discard_backlog();
  express_.not_before = now.mono + express_.pause;
  express_.pause = std::clamp(2 * express_.pause, Duration(100), Duration(4000));
  stage_ = Stage::reading;
}

void Promotion::inherit_hints(broker::Replayed& replayed) {
  if (std::exchange(hints_inherited_, true)) return;
  qos2_records_ = std::move(replayed.qos2_records);
  HintsInherited inherited;
  for (auto* hints : {&replayed.late, &replayed.handoff}) {
    for (broker::JournalHint& hint : *hints) {
      hint.row = 0;
      const bool has_residents = !replica_reports_.is_promoted(hint.node);
      if (auto kept = broker::inherit(std::move(hint), has_residents))
        inherited.envelopes.push_back(*std::move(kept));
    }
  }
  context_.ports.to_worker(WorkerIndex(0), std::move(inherited));
}

void Promotion::await_slice() {
  ++uncommitted_slices_;
  context_.journal.await_workers([this](Now) { --uncommitted_slices_; });
}

bool Promotion::has_work() const {
  if (reader_.has_work() || express_.reader.has_work() || stage_ == Stage::sorting) return true;
  return (!unoffered_.empty() || stage_ == Stage::resuming) && uncommitted_slices_ < uncommitted_slices_max;
}

void Promotion::hand_over(Now now) {
  if (uncommitted_slices_ >= uncommitted_slices_max) return;
  for (Budget budget = context_.slice(); !budget.exhausted() && !unoffered_.empty(); unoffered_.pop_front()) {
    budget.spend(Budget::heavy_row + 2 * unoffered_.front()->subscriptions.size());
    sessions_.push_back(std::move(unoffered_.front()));
  }
  const broker::BacklogId backlog = (express_.in_wave ? express_.reader : reader_).backlog();
  std::erase_if(sessions_, [&](const std::shared_ptr<broker::ReplayedSession>& promoted) {
    ClientRow row = client_row_of(*promoted);
    row.stamp = promoted_stamp(row.stamp, context_.random.next());
    return moves_.promote(replica().primary, row,
                          {promoted->session->client_id.str(), promoted, false, backlog}, now);
  });
  if (!unoffered_.empty()) return await_slice();
  if (!sessions_.empty()) return;
  stage_ = Stage::waiting;
  context_.journal.await_workers([this](Now committed_at) {
    if (is_last_wave()) reader_.discard_backlog();
    routes_.wait(id_, context_.config.suback_wait, committed_at);
    stage_ = Stage::routes;
  });
}

// ---------------------------------------------------------------- messages in transit

void Promotion::advance(Now now) {
  reader_.advance(now);
  express_.reader.advance(now);
  if (stage_ == Stage::reading) advance_reading(now);
  if (stage_ == Stage::sorting) sort_sessions();
  if (stage_ == Stage::handing) hand_over(now);
  if (stage_ == Stage::routes) routes_.open(now, [&](ReplicaId) { announce_routes(now); });
  if (stage_ == Stage::late && hints_.is_over(now)) end_wave();
  if (stage_ == Stage::resuming) resume_sessions(now);
}

/// The report precedes the flush barrier, so each node's hints arrive before its answer.
void Promotion::announce_routes(Now now) {
  replica().state =
      is_last_wave() ? ReplicaInfo::State::routes_published : ReplicaInfo::State::some_published;
  context_.changed = true;
  stage_ = Stage::late;
  if (!is_last_wave()) return;
  replica_wire::Duplicates duplicates;
  for (const broker::InboundQos2Record& qos2_record : qos2_records_)
    duplicates.ids.push_back(qos2_record.message->id());
  if (!duplicates.ids.empty()) on_duplicates(duplicates, now);
}

void Promotion::route_qos2_records() {
  for (broker::InboundQos2Record& qos2_record : std::exchange(qos2_records_, {})) {
    qos2_record.row = 0;
    context_.ports.to_worker(broker::home_worker(qos2_record.message->publisher(), context_.config.workers),
                             ResumeInboundQos2{qos2_record});
  }
}

void Promotion::finish(Now now) {
  const StoredReplica& promoted = replica();
  if (sessions_promoted_ != promoted_before_)
    context_.log.warning("Failover: promoted {} sessions of {} from their replica",
                         sessions_promoted_ - promoted_before_, promoted.primary);
  if (reader_.all_rows_were_readable()) {
    replica_reports_.note(
        {{promoted.position.log, {promoted.primary, promoted.position.term, promoted.reach()}}}, false);
  } else {
    context_.log.critical("The replica of {} has unreadable rows; they remain only on that node's disk",
                          promoted.primary);
  }
  on_promoted(promoted.primary, std::exchange(offline_, {}), now);
  held_.erase(id_);
  reset();
}

}  // namespace meshmq::node
