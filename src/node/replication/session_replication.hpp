#pragma once
// Replication and failover of durable sessions. Why: ADR 17.

#include <map>
#include <optional>
#include <string>

#include "node/contract/silence_judge.hpp"
#include "node/forwarding/recovery_reports.hpp"
#include "node/replication/failover_policy.hpp"
#include "node/replication/held_back_replicas.hpp"
#include "node/replication/partial_partitions.hpp"
#include "node/replication/promotion.hpp"
#include "node/replication/replica_comparisons.hpp"
#include "node/replication/replica_doubt.hpp"
#include "node/replication/replica_reports.hpp"
#include "node/replication/replica_search.hpp"
#include "node/replication/replica_store.hpp"
#include "node/replication/replica_verification.hpp"
#include "node/replication/replication_streams.hpp"

namespace meshmq::node {

/// Decisions are level-triggered: each is derived anew from the reports. A starting node first asks whether
/// its sessions have failed over, and discards them if so. Thread rule: one owner.
class SessionReplication final : public ControlPart {
 public:
  /// A replica may be missing this long without an alarm.
  static constexpr Duration alarm_wait = std::chrono::seconds(2);

  SessionReplication(const ReplicationContext& context, std::uint64_t incarnation, Sessions& sessions,
                     FlushBarriers& flush_barriers, RecoveryReports& recovery, const SilenceJudge& silence,
                     Alarms& alarms);

  /// Called after a failover with the sessions that may move on to other nodes.
  std::function<void(const std::vector<std::string>& client_ids, Now)> on_movable;
  /// See StoppedMembers.
  std::function<std::uint64_t(const std::string& node)> supplied_incarnation;

  // --- start and shutdown
  static bool owns(std::string_view key);
  [[nodiscard]] bool load(std::string_view key, std::string_view value);
  void loaded(bool damaged, Now now);
  /// Starts the time-out for the peers' reports.
  void restored(Now now) {
    asking_since_ = now.mono;
    search_.begin_restart_wait(now);
  }
  /// The node knows which sessions are its own.
  bool ready() const { return stage_ == Stage::off || stage_ == Stage::serving; }
  /// The sessions from the disk may be failing over. Their routes must stay even if they expire here.
  bool keeps_routes() const { return stage_ == Stage::asking && !has_served_; }
  /// Shutdown: nothing is promoted any more. True while primaries are still moving their replicas away.
  bool wind_up();
  /// A shutdown has disconnected all clients.
  void clients_are_gone();
  /// The replicas lack those disconnections, so a shutdown would have to begin a new term.
  bool awaits_disconnections() const { return awaits_disconnections_; }
  /// No replica is known to have sessions of this node that the node itself lacks.
  bool is_undisputed() const;
  /// Before this node leaves the cluster; to be polled. True while it holds a replica of a failed node.
  bool promote_held_replicas();
  /// The node has lost the majority, and must ask again whether its sessions have failed over.
  void pause();
  /// That node is absent, and may have durable sessions that have not failed over.
  bool is_missing(const std::string& node) const;

  void handle(const PromotionWanted& m, Now now);
  FrameOwner frames() const override { return FrameOwner::replicas; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override;
  void write_rows(Now now) override;
  void handle(const BacklogStaged& m, Now) { promotion_.handle(m); }
  bool answer_waiting(Now) override { return promotion_.has_work(); }

  /// Continues `cluster verify` after the tables. Ends in ControlPorts::verified().
  void verify(OperationId operation, const cluster::VerifyReport& tables, Now now);

  /// Asks for this node's own replica to be promoted as soon as its links have closed.
  void request_own_failover() { context_.broadcast(replica_wire::Promote{context_.config.name}); }
  /// All nodes have restarted, and this member has not done so yet.
  bool may_start_later(const std::string& node) {
    return stage_ != Stage::off && !replica_reports_.has_survivor() &&
           failover_.is_expected_back(node, now_) && context_.config.dead_node_wills != Duration(0);
  }
  bool any_durable() const { return replica_reports_.any_durable(); }
  bool knows_routes(Slot slot) const { return told_ && told_->known_routes.contains(slot); }
  /// Whether that node has reported a working disk.
  bool has_room(const std::string& node) const { return replica_reports_.has_room(node); }
  void list_tasks(std::vector<RecoveryTask>& tasks) const;
  /// As the workers know it; nothing on a node without a journal.
  const std::optional<SessionPlacement>& last_placement() const { return told_; }
  const ReplicationStreams& streams() const { return streams_; }
  std::uint64_t promoted_sessions() const { return promotion_.promoted_sessions(); }
  /// The first invariant that is violated, as a literal; empty: none.
  std::string_view check() const;

 private:
  enum class Stage : std::uint8_t { off, asking, giving_up, serving };

  void receive(const std::string& node, replica_wire::Report& f, Now now);
  void receive(const std::string& node, const replica_wire::Rows& f, Now now);
  void receive(const std::string& node, const replica_wire::Replicated& f, Now now) {
    streams_.handle(node, f, now);
  }
  void receive(const std::string& node, const replica_wire::Released& f, Now) {
    held_.detach(node, f.replica);
  }
  void receive(const std::string& node, const replica_wire::Resume& f, Now) {
    held_.handle(node, failover_.incarnation_of(node), f);
  }
  void receive(const std::string& node, const replica_wire::Position& f, Now now) {
    streams_.handle(node, f, now);
  }
  void receive(const std::string& node, const replica_wire::Promote& f, Now now);
  void receive(const std::string& node, const replica_wire::SessionWanted& f, Now) {
    search_.want(node, f.client_id);
  }
  void receive(const std::string& node, const replica_wire::HeldBack& f, Now);
  void receive(const std::string& node, const replica_wire::PageOffer& f, Now) { held_.handle(node, f); }
  void receive(const std::string& node, const replica_wire::PageReused& f, Now) { streams_.handle(node, f); }
  void receive(const std::string&, const replica_wire::SessionAbsent& f, Now) {
    search_.lookups().handle(f);
    review_due_ = true;
  }
  void receive(const std::string& node, const replica_wire::Duplicates& f, Now now);
  void receive(const std::string& node, const replica_wire::Verify& f, Now now);
  void receive(const std::string& node, const replica_wire::Verified& f, Now now) {
    verification_.handle(node, f, now);
  }
  void receive(const std::string& node, replica_wire::Sums& f, Now now) {
    held_.handle(node, std::move(f), now);
  }
  void receive(const std::string& node, const replica_wire::Unequal& f, Now now) {
    comparisons_.handle(node, f, now);
  }

  void review(Now now);
  void settle(Now now);
  void serve(Now now);
  void hold_for_restored(bool on);
  void assign_wills();
  bool is_building_replica(const std::string& primary) const;
  void end_holding_back(Now now);
  void judge(ReplicaId id, StoredReplica& replica, Now now);
  void give_up_lanes();
  void report();
  bool promote_replica(const std::string& primary, const std::string& client_id = {});
  bool rows_are_missing();
  void erase_replicas_of(const std::string& primary);
  std::vector<std::uint64_t> duplicate_ids() const;
  void watch_replicas(Now now);

  // --- where durable sessions are
  SessionPlacement placement(Now now);
  bool has_returned_intact(const std::string& node, const LogPosition& start) const;
  void locate_running(const std::string& node, SessionPlacement& found, Now now);
  void locate_absent(const std::string& node, SessionPlacement& found) const;

  ReplicationContext context_;
  const std::uint64_t incarnation_;
  SessionMoves& moves_;
  RecoveryReports& recovery_;
  const SilenceJudge& silence_;
  Alarms& alarms_;
  ReplicationStreams streams_{context_};
  ReplicaStore held_{context_};
  HeldBackReplicas held_back_{context_, held_};
  ReplicaReports replica_reports_{context_};
  FailoverPolicy failover_{context_};
  ReplicaDoubt doubt_{context_, failover_};
  PartialPartitions partitions_{context_, replica_reports_, failover_};
  Promotion promotion_;
  ReplicaSearch search_{context_, replica_reports_, promotion_, held_back_};
  FlushWait peers_buffers_;
  ReplicaVerification verification_{context_, replica_reports_};
  ReplicaComparisons comparisons_{context_, streams_};
  Stage stage_ = Stage::off;
  std::optional<TimePoint> asking_since_;
  TimePoint promoter_healthy_at_{};  ///< when a node with room was last promoting this node's replica
  bool awaits_promotion_ = false;    ///< beyond cluster.start_wait
  bool holding_ = false;             ///< restored sessions wait for the messages that peers have buffered
  bool damaged_ = false;
  bool has_served_ = false;
  bool interrupted_ = false;  ///< a pause has interrupted a promotion, whose sessions no replica may have
  bool wills_assigned_ = false;
  bool ending_ = false;
  bool awaits_disconnections_ = false;
  bool has_room_ = true;
  bool review_due_ = true;
  TimePoint reviewed_at_{};
  TimePoint handover_ends_{};
  Now now_;  ///< of the last iteration
  std::optional<SessionPlacement> told_;
  TimePoint replicated_at_{};                      ///< the last time that no replica was missing
  std::map<std::uint64_t, TimePoint> duplicates_;  ///< message ids, until when
};

}  // namespace meshmq::node
