#include "node/replication/session_replication.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/coverage_marks.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "node/replication/promotion_rules.hpp"
#include "node/replication/replica_candidates.hpp"

namespace meshmq::node {

namespace {

void note_promotion(const ReplicationContext& context, const std::string& node, SessionPlacement& found) {
  found.promoting = true;
  if (node == context.config.name) {
    found.promoting_here = true;
  } else if (const auto slot = context.cluster.slot_of(node)) {
    found.promoting_peers.push_back(*slot);
    found.known_routes.erase(*slot);
  }
}

}  // namespace

SessionReplication::SessionReplication(const ReplicationContext& context, std::uint64_t incarnation,
                                       Sessions& sessions, FlushBarriers& flush_barriers,
                                       RecoveryReports& recovery, const SilenceJudge& silence, Alarms& alarms)
    : context_(context),
      incarnation_(incarnation),
      moves_(sessions.moves()),
      recovery_(recovery),
      silence_(silence),
      alarms_(alarms),
      promotion_(context_, held_, replica_reports_, moves_, flush_barriers),
      peers_buffers_(flush_barriers) {
  context_.journal.set_replication(streams_);
  sessions.on_replica_wanted = [this](const std::string& primary, const std::string& client_id) {
    return promote_replica(primary, client_id);
  };
  sessions.is_being_promoted = [this](const std::string& client_id) {
    return search_.is_in_promotion(client_id, now_) || search_.awaits_primary(client_id, now_);
  };
  sessions.promotes_current = std::bind_front(&ReplicaSearch::promotes_current, &search_);
  sessions.is_waiting = [this](const std::string& node) {
    if (!replica_reports_.is_being_promoted(node) || !context_.cluster.running(node)) return false;
    const replica_wire::Report* report = replica_reports_.report_of(node);
    return report == nullptr || !report->settled;
  };
  promotion_.on_absent = [this](const std::string& node, const replica_wire::SessionAbsent& absent) {
    node == context_.config.name ? receive(node, absent, now_) : context_.send(node, absent);
  };
  held_back_.on_absent = promotion_.on_absent;
  sessions.lacks_rows = [this] { return rows_are_missing(); };
  promotion_.on_promoted = [this](const std::string& primary, std::vector<std::string> client_ids, Now now) {
    // A primary behind a partition still uses its lanes, and takes them back when it heals.
    if (!failover_.is_dead(primary))
      std::erase_if(client_ids, [](const std::string& id) { return broker::is_lane(id); });
    on_movable(client_ids, now);
  };
  // While a current replica is being promoted, promote_replica() tells for each client whether it must wait.
  sessions.is_missing = [this](const std::string& node) {
    return is_missing(node) && (!search_.promotes_current(node) || context_.cluster.seen_by_others(node));
  };
  promotion_.on_duplicates = [this](const replica_wire::Duplicates& duplicates, Now now) {
    context_.broadcast(duplicates);
    receive({}, duplicates, now);
  };
}

// ---------------------------------------------------------------- start and shutdown

bool SessionReplication::owns(std::string_view key) {
  const auto kind = static_cast<broker::RowKind>(ByteReader(key).u8());
  return kind >= broker::RowKind::position && kind <= broker::RowKind::replica;
}

bool SessionReplication::load(std::string_view key, std::string_view value) {
  ByteReader name(key);
  const auto kind = static_cast<broker::RowKind>(name.u8());
  ByteReader r(value);
  if (r.u8() != broker::journal_row_version) return false;
  if (kind == broker::RowKind::replica) return held_.load(name.u64(), r);
  return kind == broker::RowKind::position ? streams_.load(r) : replica_reports_.load(r);
}

void SessionReplication::loaded(bool damaged, Now now) {
  if (context_.ports.journal_disk() == nullptr) return;
  held_.loaded(damaged);
  if (damaged) streams_.distrust_disk();
  damaged_ = damaged;
  replicated_at_ = now.mono;
  stage_ = Stage::asking;
  moves_.suspend();
  context_.cluster.quorum().settled() && context_.cluster.contact().awaited(now).empty()
      ? serve(now)
      : hold_for_restored(context_.journal.size() != 0);
  report();
  review(now);
}

void SessionReplication::pause() {
  if (stage_ != Stage::serving) return;
  stage_ = Stage::asking;
  interrupted_ = promotion_.busy();
  damaged_ = awaits_promotion_ = false;
  streams_.pause();
  moves_.suspend();
  hold_for_restored(true);
  context_.changed = true;
}

bool SessionReplication::is_missing(const std::string& node) const {
  if (!replica_reports_.any_durable() || context_.cluster.running(node)) return false;
  SessionPlacement found;
  locate_absent(node, found);
  return !found.missing.empty();
}

void SessionReplication::settle(Now now) {
  if (!asking_since_) return;
  const cluster::Quorum& quorum = context_.cluster.quorum();
  if (!quorum.settled() || (quorum.enabled() && !context_.cluster.is_in_sync())) {
    asking_since_ = now.mono;
    return;
  }
  const Duration waited = now.mono - *asking_since_;
  const Duration timeout = context_.config.start_wait;
  const std::string promoter = replica_reports_.promoter_of(context_.config.name);
  // Time counts only while the promoting node has no room, so that its disk cannot block both copies.
  // A stopping node reports no room either, but it finishes or exits within cluster.handover_wait.
  const bool may_finish =
      !promoter.empty() &&
      (has_room(promoter) || std::ranges::count(context_.cluster.available_peers(), promoter) == 0);
  if (stage_ == Stage::asking && may_finish) promoter_healthy_at_ = now.mono;
  const TimePoint deadline =
      std::max(*asking_since_, promoter_healthy_at_) + timeout + context_.config.extra_replay_wait();
  if (stage_ == Stage::giving_up) {
    if (deadline + broker::SessionJournal::disk_timeout <= now.mono) serve(now);
    return;
  }
  const bool all_known = (quorum.enabled() || context_.cluster.contact().awaited(now).empty()) &&
                         replica_reports_.all_have_reported() &&
                         !replica_reports_.is_contested(context_.config.name);
  if (!all_known && waited < timeout) return;
  // Serving now would leave two of each session, to be merged one by one.
  if (!promoter.empty() && (may_finish || now.mono < deadline || quorum.enabled())) {
    if (waited >= timeout) context_.log.mark(marks::start_awaits_promotion);
    if (std::exchange(awaits_promotion_, true)) return;
    review_due_ = true;
    return context_.log.info("Waiting for the failover of this node's sessions to finish");
  }
  LogPosition start = streams_.start();
  // A damaged disk may still have what an inexact replica lacks.
  if (damaged_) start.batch = UINT64_MAX;
  if (interrupted_ || !replica_reports_.is_promoted(start)) {
    if (!holding_ || peers_buffers_.is_over(now)) serve(now);
    return;
  }
  // The new owner may have been alone: this disk is the only backup until it has a replica.
  const bool syncing =
      std::ranges::any_of(replica_reports_.reports(), [](const auto& item) { return item.second.syncing; });
  if (syncing && waited < ReplicationStreams::replica_timeout) return;
  context_.log.info("{} sessions on this disk have failed over to another node", context_.journal.size());
  context_.log.mark(marks::restored_sessions_discarded);
  stage_ = Stage::giving_up;
  context_.journal.discard_restored();
  context_.journal.await_workers([this](Now at) { serve(at); });
}

void SessionReplication::serve(Now now) {
  if (std::exchange(stage_, Stage::serving) == Stage::serving) return;
  streams_.begin(now);
  has_served_ = true;
  review_due_ = true;
  hold_for_restored(false);
  assign_wills();
  moves_.resume(now);
}

void SessionReplication::hold_for_restored(bool on) {
  if (std::exchange(holding_, on) != on)
    tell_workers(context_.ports, context_.config.workers, HoldForRestored{on});
}

void SessionReplication::assign_wills() {
  if (std::exchange(wills_assigned_, true) || context_.journal.size() == 0) return;
  tell_workers(context_.ports, context_.config.workers, AssignWills{replica_reports_.has_survivor()});
}

void SessionReplication::clients_are_gone() {
  handover_ends_ = now_.mono + context_.config.handover_wait;
  if (streams_.chosen().empty()) return;
  awaits_disconnections_ = true;
  context_.journal.await_workers([this](Now) {
    awaits_disconnections_ = false;
    streams_.allow_closing();
  });
}

bool SessionReplication::is_undisputed() const {
  // A member that is missing may have a replica from before this node lost its disk.
  return stage_ == Stage::serving && told_ && told_->complete && !promotion_.busy();
}

/// A client asks for the failover of its session, but nobody would for a lane that the handover has left.
/// The node has the unused part of cluster.handover_wait to return, which spares the copy of a failover.
void SessionReplication::give_up_lanes() {
  const Config& config = context_.config;
  if (config.handover_wait == Duration(0) || context_.cluster.available_peers().empty() ||
      !failover_.request(config.name, now_))
    return;
  if (std::ranges::any_of(moves_.client_ids(), [](const std::string& id) { return broker::is_lane(id); }))
    context_.broadcast(replica_wire::Promote{config.name, std::max(handover_ends_ - now_.mono, Duration(0))});
}

bool SessionReplication::wind_up() {
  ending_ = true;
  if (stage_ == Stage::serving) give_up_lanes();
  for (const auto& [id, replica] : held_.all()) {
    const bool outdated =
        context_.cluster.announced_shutdown(replica.primary) && replica_reports_.is_outdated(replica);
    if (outdated || context_.cluster.running(replica.primary)) held_.mark_left_behind(id);
  }
  const std::vector<std::string> available = context_.cluster.available_peers();
  return promotion_.busy() || std::ranges::any_of(held_.all(), [&](const auto& item) {
           return item.second.state == ReplicaInfo::State::streaming &&
                  std::ranges::count(available, item.second.primary) != 0 &&
                  (!item.second.exact || is_building_replica(item.second.primary));
         });
}

/// Or is about to, because a node that keeps running has room for one.
bool SessionReplication::is_building_replica(const std::string& primary) const {
  const replica_wire::Report* report = replica_reports_.report_of(primary);
  if (report == nullptr || report->syncing ||
      !context_.cluster.has_feature(primary, cluster::wire::feature_last_replica))
    return true;
  return std::ranges::any_of(context_.cluster.available_peers(),
                             [&](const std::string& node) { return node != primary && has_room(node); });
}

bool SessionReplication::promote_held_replicas() {
  const cluster::Cluster& cluster = context_.cluster;
  bool pending = promotion_.busy();
  for (const auto& [id, replica] : held_.all()) {
    const std::string& primary = replica.primary;
    if (cluster.running(primary) || cluster.seen_by_others(primary) || cluster.announced_shutdown(primary))
      continue;
    if (replica.is_usable() && promote_replica(primary)) pending = true;
  }
  return pending;
}

// ---------------------------------------------------------------- other nodes

void SessionReplication::frame(const std::string& node, std::string_view bytes, Now now) {
  if (stage_ == Stage::off) return;
  auto frame = replica_wire::decode(bytes);
  if (!frame) return context_.log.warning("From {}: {}", node, frame.error().message);
  std::visit([&](auto& f) { receive(node, f, now); }, *frame);
}

void SessionReplication::receive(const std::string& node, replica_wire::Report& f, Now now) {
  // Hints are replayed for each wave, so the workers must also see the state between two of them.
  const bool precedes_barrier = std::ranges::any_of(
      f.replicas, [](const ReplicaInfo& replica) { return replica.state >= ReplicaInfo::State::promoting; });
  replica_reports_.receive(node, std::move(f));
  held_.primary_reported(node);
  partitions_.heard_from(node);
  // At once: a restored session that ended before the decision would publish its will a second time.
  if (replica_reports_.has_survivor()) assign_wills();
  review_due_ = true;
  if (precedes_barrier) review(now);
}

void SessionReplication::receive(const std::string& node, const replica_wire::Rows& f, Now) {
  held_.handle(node, failover_.incarnation_of(node), f);
}

void SessionReplication::receive(const std::string&, const replica_wire::Promote& f, Now now) {
  f.delay == Duration(0) ? (void)failover_.request(f.primary, now) : failover_.defer(f.primary, f.delay, now);
  review_due_ = true;
}

void SessionReplication::receive(const std::string& node, const replica_wire::HeldBack& f, Now) {
  if (!held_back_.receive(node, f)) return;
  // A promotion of that replica must hear the questions again.
  search_.lookups().clear();
  review_due_ = true;
}

void SessionReplication::receive(const std::string&, const replica_wire::Duplicates& f, Now now) {
  for (const std::uint64_t id : f.ids) duplicates_.try_emplace(id, now.mono + context_.config.forward_keep);
  tell_workers(context_.ports, context_.config.workers, ExpectDuplicates{duplicate_ids()});
}

void SessionReplication::receive(const std::string& node, const replica_wire::Verify& f, Now now) {
  const auto answer = [this, node](const replica_wire::Verified& found, Now at) {
    node == context_.config.name ? receive(node, found, at) : context_.send(node, found);
  };
  comparisons_.begin(f, answer, now);
}

void SessionReplication::verify(OperationId operation, const cluster::VerifyReport& tables, Now now) {
  receive(context_.config.name, verification_.begin(operation, tables, now), now);
  verification_.advance(now);
}

std::vector<std::uint64_t> SessionReplication::duplicate_ids() const {
  std::vector<std::uint64_t> ids;
  ids.reserve(duplicates_.size());
  for (const auto& [id, until] : duplicates_) ids.push_back(id);
  return ids;
}

void SessionReplication::peer(const PeerEvent& event, Now now) {
  if (stage_ == Stage::off) return;
  failover_.peer(event, now);
  review_due_ = true;
  if (std::holds_alternative<PeerCame>(event.what)) {
    context_.changed = true;
    if (!duplicates_.empty()) context_.send(event.node, replica_wire::Duplicates{duplicate_ids()});
  }
  if (!std::holds_alternative<PeerWent>(event.what)) return;
  const replica_wire::Report* last = replica_reports_.report_of(event.node);
  if (std::get<PeerWent>(event.what).lost && last != nullptr &&
      std::ranges::count(last->replicas, context_.config.name, &ReplicaInfo::primary) != 0)
    doubt_.replica_node_lost(event.node, now);
  replica_reports_.peer_down(event.node);
  held_back_.receive(event.node, {});
  search_.lookups().clear();
  // The node with its replica may not have heard of its last term.
  if (context_.cluster.quorum().enabled()) context_.changed = true;
  streams_.peer_down(event.node, now);
  held_.detach(event.node);
  // A node that leaves takes its sessions along. One that was removed by another may be dead.
  const cluster::MemberRecords& records = context_.cluster.membership().records();
  const auto record = records.find(event.node);
  if (record != records.end() && (record->second.is_member() || record->second.stamp.writer != event.node))
    return;
  erase_replicas_of(event.node);
}

void SessionReplication::erase_replicas_of(const std::string& primary) {
  for (auto it = held_.all().begin(); it != held_.all().end();) {
    const auto& [id, replica] = *it++;
    if (replica.primary != primary || replica.state != ReplicaInfo::State::detached) continue;
    // A node that is down may have a replica of an earlier term, which it must not promote when it returns.
    if (const LogPosition& at = replica.position; at.term != 0)
      replica_reports_.note({{at.log, {primary, at.term, {at.log, at.term - 1, UINT64_MAX}}}}, false);
    context_.changed = true;
    held_.erase(id);
  }
}

void SessionReplication::handle(const PromotionWanted&, Now) {
  if (!told_) return;
  for (const std::string& node : told_->missing) {
    if (!context_.cluster.running(node)) promote_replica(node);
  }
}

bool SessionReplication::promote_replica(const std::string& primary, const std::string& client_id) {
  if (!replica_reports_.any_durable() || !told_ || (primary.empty() && told_->complete)) return false;
  const cluster::Cluster& cluster = context_.cluster;
  if (!client_id.empty()) search_.is_in_promotion(client_id, now_);
  const bool follows = replica_reports_.any_replica([&](const ReplicaInfo& replica) {
    if (search_.lookups().is_absent(client_id, replica)) return false;
    // The primary may have got sessions before this node started, or while it was paused.
    const bool rows_unknown = failover_.incarnation_of(replica.primary) == 0 ||
                              (cluster.quorum().pauses() != 0 && !replica_reports_.is_outdated(replica));
    const bool meant =
        primary.empty() ? rows_unknown && !cluster.running(replica.primary) : replica.primary == primary;
    // A primary that returned with less data has no directory rows for the missing sessions.
    if (!meant)
      return primary.empty() && (replica.state >= ReplicaInfo::State::promoting ||
                                 std::ranges::count(told_->stale_routes, replica.primary) != 0);
    if (primary.empty() && failover_.incarnation_of(replica.primary) != 0)
      context_.log.mark(marks::rows_missed_in_pause);
    const bool runs_elsewhere = !cluster.running(replica.primary) &&
                                cluster.seen_by_others(replica.primary) &&
                                failover_.age_of(replica.primary, now_) > SessionMoves::answer_wait;
    if (runs_elsewhere) return false;
    if (failover_.request(replica.primary, now_)) {
      context_.broadcast(replica_wire::Promote{replica.primary});
      review_due_ = true;
    }
    return true;
  });
  return follows || (primary.empty() && search_.awaits_primary(client_id, now_));
}

bool SessionReplication::rows_are_missing() {
  if (!replica_reports_.any_durable() || !told_ || (told_->complete && !review_due_)) return false;
  return replica_reports_.any_replica([&](const ReplicaInfo& replica) {
    const replica_wire::Report* primary = replica_reports_.report_of(replica.primary);
    const bool is_back = primary != nullptr ? replica.included_by != primary->incarnation
                                            : context_.supports_replicas(replica.primary);
    // A replica that cannot be promoted must not block all clients.
    return (is_back || !context_.cluster.membership().is_member(replica.primary)) &&
           failover_.age_of(replica.primary, now_) < SessionMoves::answer_wait;
  });
}

// ---------------------------------------------------------------- decisions

void SessionReplication::write_rows(Now now) {
  if (stage_ == Stage::off) return;
  now_ = now;
  if (context_.journal.size() != 0 && !replica_reports_.any_durable()) context_.changed = true;
  if (stage_ != Stage::serving) settle(now);
  streams_.advance(now);
  promotion_.advance(now);
  comparisons_.advance(now);
  verification_.advance(now);
  if (review_due_ || context_.changed || partitions_.needs_review()) review(now);
  held_.advance(now);
}

void SessionReplication::review(Now now) {
  review_due_ = false;
  reviewed_at_ = now.mono;
  std::vector<std::string> nodes = replica_candidates(context_, replica_reports_, streams_);
  std::stable_partition(nodes.begin(), nodes.end(), [this](const std::string& node) {
    return has_room(node) || streams_.complete_replica(node) == 0;
  });
  streams_.choose(std::move(nodes), now);
  partitions_.review(now);
  recovery_.set_broken_links(!partitions_.known().empty());
  // Peers can know of a failover long before this node reaches the busy node that performs it.
  const bool may_fail_over = holding_ && context_.config.session_copies != 0;
  recovery_.set_keeps_routes(keeps_routes() &&
                             (may_fail_over || replica_reports_.is_being_promoted(context_.config.name)));
  end_holding_back(now);
  if (context_.changed) report();
  for (auto it = held_.all().begin(); it != held_.all().end();) {
    auto& [id, replica] = *it++;
    if (replica.state == ReplicaInfo::State::detached) judge(id, replica, now);
  }
  if (context_.changed) report();
  if (SessionPlacement found = placement(now); found != told_) {
    // Workers must see the routes before they rely on them.
    const auto is_news = [&](Slot slot) {
      return found.known_routes.contains(slot) && !(told_ && told_->known_routes.contains(slot));
    };
    if (std::ranges::any_of(found.replay_targets, is_news)) context_.cluster.replicator().commit_routes();
    told_ = std::move(found);
    tell_workers(context_.ports, context_.config.workers,
                 PlacementChanged{std::make_shared<const SessionPlacement>(*told_)});
  }
  search_.review(*told_);
  moves_.replicas_changed(now);
}

void SessionReplication::end_holding_back(Now now) {
  for (auto& [id, replica] : held_.all()) {
    if (!replica.held_back || failover_.is_expected_back(replica.primary, now)) continue;
    replica.held_back = false;
    context_.changed = true;
  }
}

void SessionReplication::judge(ReplicaId id, StoredReplica& replica, Now now) {
  if (replica_reports_.is_promoted(replica.position) || replica.cluster != context_.cluster.membership().id())
    return held_.erase(id);
  const replica_wire::Report* primary = replica_reports_.primary_of(replica);
  if (primary != nullptr &&
      (replica.included_by == primary->incarnation || primary->start.includes(replica.position))) {
    if (replica.exact && replica.included_by != primary->incarnation && primary->start != replica.position)
      context_.log.mark(marks::replica_stays_exact);
    // It stays exact: the primary commits the batches that are missing here only in a new term.
    if (std::exchange(replica.included_by, primary->incarnation) != primary->incarnation)
      context_.changed = true;
    // A node that is about to stop keeps the last replica of a journal: see HeldBackReplicas.
    const bool departs = !moves_.accepts_offers() && !moves_.suspended();
    const bool is_last = departs && !replica_reports_.any_replica([&](const ReplicaInfo& other) {
      return other.primary == replica.primary && other.state == ReplicaInfo::State::streaming;
    });
    if (primary->settled && !primary->syncing && !replica.awaits_report && !is_last) held_.erase(id);
    return;
  }
  if (primary == nullptr && replica_reports_.is_outdated(replica) && failover_.is_fenced(replica.primary))
    return;
  // If the primary is running, its disk is behind the replica.
  const bool due = primary != nullptr ||
                   failover_.allows_promotion(replica.primary,
                                              replica.exact && !replica_reports_.is_outdated(replica), now);
  const bool able = stage_ == Stage::serving && !ending_ && (primary != nullptr || silence_.can_judge(now)) &&
                    !promotion_.busy() && replica.is_usable() && held_.is_on_disk(replica);
  if (!due || !able || !replica_reports_.all_have_reported() || !replica_reports_.is_best(replica)) return;
  if (!awaits_rival(replica, context_, held_back_))
    promotion_.begin(id, holder_of_wills(replica, context_.cluster, replica_reports_, failover_));
}

void SessionReplication::report() {
  context_.changed = false;
  const LogPosition& own = streams_.position();
  JournalStatuses own_status;
  if (own.term != 0) own_status[own.log] = {context_.config.name, own.term, {own.log}};
  replica_reports_.note(own_status, context_.journal.size() != 0);
  replica_wire::Report report{incarnation_,       streams_.start(), streams_.settled(),
                              streams_.syncing(), has_room_,        replica_reports_.any_durable()};
  report.syncing = report.syncing || streams_.expects_resume();
  // A damaged disk may lack rows of any term, so it supersedes no replica.
  if (damaged_) report.start.term = 0;
  for (const auto& [id, replica] : held_.all()) {
    if (replica.is_usable()) report.replicas.push_back(replica);
  }
  report.broken_links = partitions_.known();
  replica_reports_.receive(context_.config.name, report);
  report.statuses = replica_reports_.statuses();
  held_back_.announce();
  context_.broadcast(report);
  if (held_back_.withdraw()) search_.lookups().clear();
}

void SessionReplication::tick(Now now) {
  if (stage_ == Stage::off) return;
  if (!told_->complete || reviewed_at_ + std::chrono::seconds(1) <= now.mono) review_due_ = true;
  if (!partitions_.known().empty()) review_due_ = true;
  // A damaged store takes replicas only as long as its peers have no other choice.
  const bool avoided = context_.journal.reads().found_damage() &&
                       context_.cluster.available_peers().size() >
                           std::max(context_.config.session_copies, context_.config.session_copies_min);
  const bool room = !ending_ && !avoided && context_.journal.disk().complaint().empty();
  if (std::exchange(has_room_, room) != room) context_.changed = true;
  // An absent node sends the originals when it returns, however late.
  if (!duplicates_.empty() && recovery_.hints_may_exist()) {
    for (auto& [id, until] : duplicates_) until = now.mono + context_.config.forward_keep;
  }
  if (std::erase_if(duplicates_, [&](const auto& item) { return item.second <= now.mono; }) != 0)
    receive({}, replica_wire::Duplicates{}, now);
  doubt_.tick(streams_.replica_nodes(), streams_.lag(), now);
  watch_replicas(now);
  search_.lookups().tick(now);
}

void SessionReplication::watch_replicas(Now now) {
  const Config& config = context_.config;
  const cluster::Membership& membership = context_.cluster.membership();
  const std::size_t there = told_->replica_nodes.size();
  std::size_t wanted = std::max(config.session_copies, config.session_copies_min);
  if (there < wanted)
    wanted = std::clamp(membership.others().size() + membership.cleaned().size(), config.session_copies_min,
                        wanted);
  const bool fails_over = !ready() && replica_reports_.is_being_promoted(config.name);
  if (there >= wanted || context_.journal.size() == 0 || ending_ || fails_over) replicated_at_ = now.mono;
  std::string text;
  if (replicated_at_ + alarm_wait <= now.mono) {
    text = fmt::format("durable sessions have {} of {} replicas on other nodes (cluster.session_copies)",
                       there, wanted);
    if (there < config.session_copies_min)
      text += "; publishes to them are not acknowledged (cluster.session_copies_min)";
  }
  alarms_.set("session_copies_missing", text, now);
}

void SessionReplication::list_tasks(std::vector<RecoveryTask>& tasks) const {
  streams_.list_tasks(tasks);
  if (promotion_.busy()) tasks.push_back(promotion_.task());
  if (stage_ != Stage::asking) return;
  if (std::string promoter = replica_reports_.promoter_of(context_.config.name); !promoter.empty())
    tasks.push_back({RecoveryTask::Kind::waiting, std::move(promoter)});
}

std::string_view SessionReplication::check() const {
  const auto promoting = std::ranges::count_if(
      held_.all(), [](const auto& item) { return item.second.state >= ReplicaInfo::State::promoting; });
  if (promoting != (promotion_.busy() ? 1 : 0)) return "a replica's state disagrees with its promotion";
  if (!ready() && !moves_.suspended()) return "sessions can move while they may have failed over";
  return streams_.check();
}

// ---------------------------------------------------------------- where durable sessions are
// Where the cluster's durable sessions are, as the workers' HintReplay need to know it.

SessionPlacement SessionReplication::placement(Now now) {
  SessionPlacement found{.any_durable = replica_reports_.any_durable(),
                         .replica_nodes = streams_.replica_nodes()};
  found.stale_routes = found.partitioned = partitions_.partitioned();
  for (const auto& [node, record] : context_.cluster.membership().records())
    context_.cluster.running(node) ? locate_running(node, found, now) : locate_absent(node, found);
  const Config& config = context_.config;
  const Duration failover_time =
      std::chrono::seconds(1) + (config.pauses_minority() ? config.net_ticktime : Duration(0));
  for (const auto& [replica_node, report] : replica_reports_.reports()) {
    for (const ReplicaInfo& replica : report.replicas) {
      if (replica.state >= ReplicaInfo::State::promoting) note_promotion(context_, replica_node, found);
      if (replica.state == ReplicaInfo::State::routes_published) found.promoted.push_back(replica.primary);
      if (replica.state == ReplicaInfo::State::some_published)
        found.partly_promoted.push_back(replica.primary);
      // A node may be removed right after its crash, and its routes go before the workers are told.
      const bool is_lost =
          !context_.cluster.running(replica.primary) && !context_.cluster.announced_shutdown(replica.primary);
      if (is_lost && failover_.age_of(replica.primary, now) < failover_time)
        found.stale_routes.push_back(replica.primary);
    }
  }
  // A node that is listed twice would have its hints counted twice, and their replay repeated.
  std::ranges::sort(found.stale_routes);
  found.stale_routes.erase(std::unique(found.stale_routes.begin(), found.stale_routes.end()),
                           found.stale_routes.end());
  const auto has_stopped = [this](const std::string& node) {
    return !context_.cluster.running(node) && context_.cluster.announced_shutdown(node);
  };
  found.unambiguous =
      !found.promoting && found.partitioned.empty() && std::ranges::all_of(found.missing, has_stopped);
  found.restored_in_doubt = !ready();
  found.holds_commits = streams_.holds_commits();
  found.awaits_promotion = awaits_promotion_ && !ready();
  found.complete = !found.promoting && found.missing.empty() && found.partitioned.empty();
  if (found.missing.empty() && !found.partitioned.empty())
    context_.log.mark(marks::partition_known_from_peer);
  return found;
}

/// The routes of such a node cover all sessions in its replicas. A damaged disk reports no term.
bool SessionReplication::has_returned_intact(const std::string& node, const LogPosition& start) const {
  const auto may_have_more = [&](const ReplicaInfo& replica) {
    // A later term can have begun on an old disk.
    const bool has_diverged =
        replica.state >= ReplicaInfo::State::promoting && replica.position.term != start.term;
    return replica.primary == node && (has_diverged || !start.includes(replica.position));
  };
  return recovery_.keeps_routes(node) && context_.cluster.replicator().in_sync_with(node) &&
         !replica_reports_.any_replica(may_have_more);
}

void SessionReplication::locate_running(const std::string& node, SessionPlacement& found, Now now) {
  const bool is_self = node == context_.config.name;
  if (!is_self && !context_.supports_replicas(node)) return;
  if (!is_self) found.replay_targets.push_back(*context_.cluster.slot_of(node));
  const replica_wire::Report* report = replica_reports_.report_of(node);
  if (report != nullptr && report->settled && !replica_reports_.is_contested(node) &&
      (is_self || context_.cluster.replicator().in_sync_with(node))) {
    if (!is_self && std::ranges::count(found.partitioned, node) == 0)
      found.known_routes.insert(found.replay_targets.back());
    return;
  }
  found.missing.push_back(node);
  // Every message is stored as a hint for a node with stale routes, so that state must not last.
  const bool may_discard = report != nullptr && !report->settled && replica_reports_.is_being_promoted(node);
  if (may_discard && !is_self && has_returned_intact(node, report->start)) {
    context_.log.mark(marks::intact_routes_trusted);
    return found.provisional.push_back(*context_.cluster.slot_of(node));
  }
  if (may_discard || failover_.age_of(node, now) < 2 * context_.config.start_wait)
    found.stale_routes.push_back(node);
}

void SessionReplication::locate_absent(const std::string& node, SessionPlacement& found) const {
  if (context_.cluster.has_stopped_empty(node)) return found.promoted.push_back(node);
  const bool has_replica =
      replica_reports_.any_replica([&](const ReplicaInfo& replica) { return replica.primary == node; });
  const bool is_member = context_.cluster.membership().is_member(node);
  if (!has_replica && context_.cluster.membership().is_cleaned(node) && !replica_reports_.is_promoted(node))
    found.cleaned.push_back(node);
  if (!has_replica && !is_member) return;
  const bool promoted =
      !has_replica && replica_reports_.is_promoted(node) && !context_.cluster.seen_by_others(node);
  (promoted ? found.promoted : found.missing).push_back(node);
  if (promoted && replica_reports_.was_promoted_inexactly(node)) found.may_have_more.push_back(node);
  const std::uint64_t met = failover_.incarnation_of(node);
  const std::uint64_t last_known = met != 0 ? met : supplied_incarnation(node);
  // Routes end with a node's membership, and are incomplete if the node returned with less data.
  const bool had_less = replica_reports_.any_replica([&](const ReplicaInfo& replica) {
    return replica.primary == node && replica.included_by != last_known;
  });
  if (!is_member || had_less) found.stale_routes.push_back(node);
}

}  // namespace meshmq::node
