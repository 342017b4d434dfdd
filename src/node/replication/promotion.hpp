#pragma once
// A copy becomes sessions of this node.

#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "node/contract/peer_gate.hpp"
#include "node/replication/replica_reports.hpp"
#include "node/replication/replica_store.hpp"

namespace meshmq::node {

/// One copy wakes at a time. It is erased when this node's own journal and copies have all of it. Thread
/// rule: one owner.
///
///     read a slice -> workers keep it -> ... -> all nodes have the routes -> their late messages have come
///       -> the home's unrouted messages are routed -> workers keep that -> woken
class Promotion {
 public:
  /// A copy with more is read several times, for a part of its sessions each.
  static constexpr std::size_t slice_bytes_max = 256 * 1024 * 1024;
  /// Sessions of one turn. Workers, the disk and the keeper have one portion while the next is handed over.
  static constexpr std::size_t portion_sessions = 500;
  static constexpr Duration hints_wait = std::chrono::seconds(1);

  Promotion(ReplicationContext& context, ReplicaStore& held, ReplicaReports& reports, SessionMoves& moves,
            FlushBarriers& flush_barriers)
      : context_(context),
        held_(held),
        replica_reports_(reports),
        moves_(moves),
        flush_barriers_(flush_barriers),
        routes_(context.cluster) {}

  /// Called with the ids of messages that are about to be routed a second time.
  std::function<void(const replica_wire::Duplicates&, Now)> on_duplicates;

  bool busy() const { return stage_ != Stage::idle; }
  /// Another turn is to follow at once.
  bool has_work() const { return !unoffered_.empty(); }
  /// `owns_wills`: no running node holds the wills of the primary's clients.
  void begin(ReplicaId id, bool owns_wills);
  void advance(Now now);
  std::uint64_t sessions_woken() const { return sessions_promoted_; }

 private:
  enum class Stage : std::uint8_t { idle, waiting, handing, routes, late };

  StoredReplica& replica() { return held_.all().at(id_); }
  void begin_slice();
  void read(StoreQuery query);
  void take_page(const StorePage& page, Now now);
  void end_slice(Now now);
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
  FlushBarriers& flush_barriers_;
  PeerGate<ReplicaId> routes_;
  Stage stage_ = Stage::idle;
  ReplicaId id_ = 0;
  std::vector<broker::ReplicaSlice> slices_;  ///< the last one is being read
  std::uint64_t slices_begun_ = 0;  ///< a page that was read ahead for an earlier one does not count
  std::unique_ptr<broker::JournalReplay> replay_;
  std::deque<std::shared_ptr<broker::ReplayedSession>> unoffered_;
  std::vector<std::shared_ptr<broker::ReplayedSession>> sessions_;  ///< not yet taken by SessionMoves
  std::vector<broker::InboundQos2Record> qos2_records_;
  bool readable_ = true;
  bool owns_wills_ = false;
  std::uint64_t flush_barrier_ = 0;
  TimePoint hints_until_{};
  std::uint64_t promoted_before_ = 0;
  std::uint64_t sessions_promoted_ = 0;
};

}  // namespace meshmq::node
