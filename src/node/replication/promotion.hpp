#pragma once
// Failover: turns a replica into live sessions of this node.

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "node/contract/peer_gate.hpp"
#include "node/replication/replica_reports.hpp"
#include "node/replication/replica_store.hpp"

namespace meshmq::node {

/// One replica is promoted at a time. It is erased when this node's own journal and replicas have all of it.
/// It is read once; queued messages beyond one page go to the workers ahead of their sessions, so that they
/// are never all in memory (see broker::BacklogTransfer). Thread rule: one owner.
///
///     read, staging the queues -> the workers commit the sessions -> all nodes have the routes
///       -> their hints have arrived -> the primary's unrouted messages are routed -> committed -> promoted
class Promotion {
 public:
  /// Sessions per iteration of the event loop. One batch is committed while the next is handed over.
  static constexpr std::size_t portion_sessions = 500;

  Promotion(ReplicationContext& context, ReplicaStore& held, ReplicaReports& reports, SessionMoves& moves,
            FlushBarriers& flush_barriers)
      : context_(context),
        held_(held),
        replica_reports_(reports),
        moves_(moves),
        hints_(flush_barriers),
        routes_(context.cluster) {}

  /// Called with the ids of messages that are about to be routed a second time.
  std::function<void(const replica_wire::Duplicates&, Now)> on_duplicates;

  bool busy() const { return stage_ != Stage::idle; }
  /// The event loop must not sleep.
  bool has_work() const { return !unoffered_.empty(); }
  /// `owns_wills`: no running node holds the wills of the primary's clients.
  void begin(ReplicaId id, bool owns_wills);
  void advance(Now now);
  void handle(const BacklogStaged& m);
  std::uint64_t promoted_sessions() const { return sessions_promoted_; }

 private:
  enum class Stage : std::uint8_t { idle, waiting, handing, routes, late };

  StoredReplica& replica() { return held_.all().at(id_); }
  void read_on();
  void stage_backlog();
  void discard_backlog();
  void take_page(const StorePage& page, Now now);
  void end_reading(Now now);
  void inherit_hints(broker::Replayed& replayed);
  void hand_over(Now now);
  void announce_routes(Now now);
  void route_qos2_records(Now now);
  void finish();
  void abandon(Now now);

  ReplicationContext& context_;
  ReplicaStore& held_;
  ReplicaReports& replica_reports_;
  SessionMoves& moves_;
  FlushWait hints_;
  PeerGate<ReplicaId> routes_;
  Stage stage_ = Stage::idle;
  ReplicaId id_ = 0;
  std::optional<StoreQuery> unread_;
  bool reading_ = false;
  broker::BacklogId backlog_ = 0;    ///< 0: nothing has been staged
  std::size_t staging_workers_ = 0;  ///< that have not committed their part yet
  std::unique_ptr<broker::JournalReplay> replay_;
  std::deque<std::shared_ptr<broker::ReplayedSession>> unoffered_;
  std::vector<std::shared_ptr<broker::ReplayedSession>> sessions_;  ///< not yet taken by SessionMoves
  std::vector<broker::InboundQos2Record> qos2_records_;
  bool readable_ = true;
  bool owns_wills_ = false;
  std::uint64_t promoted_before_ = 0;
  std::uint64_t sessions_promoted_ = 0;
};

}  // namespace meshmq::node
