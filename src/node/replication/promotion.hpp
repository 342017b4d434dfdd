#pragma once
// Failover: turns a replica into live sessions of this node.

#include <boost/unordered/unordered_flat_set.hpp>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "node/contract/peer_gate.hpp"
#include "node/replication/promotion_rules.hpp"
#include "node/replication/replica_reader.hpp"
#include "node/replication/replica_reports.hpp"
#include "node/replication/replica_store.hpp"

namespace meshmq::node {

/// One replica is promoted at a time. It is erased when this node's own journal and replicas have all of it.
/// Sessions start in waves: in a large replica those that clients wait for and the recently connected
/// ones, then those with short queues, then the rest. While it is being read, a second reader fetches the
/// sessions that clients ask for, which start in *express* waves. Thread rule: one owner.
///
///     each wave:  the workers commit the sessions -> all nodes have the routes -> their hints have arrived
///     at the end: the primary's unrouted messages are routed -> committed -> promoted
class Promotion {
 public:
  /// Slices that the workers have not committed yet. Other clients' answers queue behind them.
  static constexpr std::size_t uncommitted_slices_max = 4;

  Promotion(ReplicationContext& context, ReplicaStore& held, ReplicaReports& reports, SessionMoves& moves,
            FlushBarriers& flush_barriers);

  /// Called with the ids of messages that are about to be routed a second time.
  std::function<void(const replica_wire::Duplicates&, Now)> on_duplicates;
  /// Called at the end with the sessions whose clients were offline, and the lanes.
  std::function<void(const std::string& primary, std::vector<std::string> client_ids, Now)> on_promoted;
  /// Answers want().
  std::function<void(const std::string& node, const replica_wire::SessionAbsent&)> on_absent;

  bool busy() const { return stage_ != Stage::idle; }
  /// The event loop must not sleep.
  bool has_work() const;
  void begin(ReplicaId id, WillHolder will_holder);
  void advance(Now now);
  void handle(const BacklogStaged& m) {
    reader_.handle(m);
    express_.reader.handle(m);
  }
  /// A client of that node waits. The sessions of the last wave need no answer: the replica ends with it.
  void want(const std::string& node, const std::string& client_id);
  std::uint64_t promoted_sessions() const { return sessions_promoted_; }
  /// Only while busy().
  RecoveryTask task() const;

 private:
  enum class Stage : std::uint8_t { idle, reading, sorting, waiting, handing, routes, late, resuming };
  struct Express {
    ReplicaReader reader;
    bool in_wave = false;
    /// Every wave replays all hints, so they become rarer.
    Duration pause{0};
    TimePoint not_before{};
    std::unordered_set<std::string> resumed{};
    std::unordered_set<std::string> unfit{};  ///< they must wait for a later wave
    std::set<std::string, std::less<>> chosen{};
  };

  StoredReplica& replica() { return held_.all().at(id_); }
  void begin_sorting();
  /// Moves a slice of `read_` to `ready_`.
  void sort_sessions();
  /// Counts a slice until the workers have committed it.
  void await_slice();
  void resume_sessions(Now now);
  std::shared_ptr<broker::ReplayedSession> prepare(broker::ReplayedSession promoted);
  void assign_will(broker::PendingWill& will, bool was_connected);
  void advance_reading(Now now);
  void begin_express();
  void take_express(broker::Replayed replayed);
  void offer_wave();
  void wave_has_resumed(Now now);
  void begin_wave();
  void read_rest();
  void end_wave();
  bool is_last_wave() const { return !express_.in_wave && ready_.empty() && !has_deferred_; }
  bool lacks(const std::string& client_id) const;
  void answer_wanted();
  void inherit_hints(broker::Replayed& replayed);
  void hand_over(Now now);
  void announce_routes(Now now);
  void route_qos2_records();
  void finish(Now now);
  void abandon(Now now);
  void reset();

  ReplicationContext& context_;
  ReplicaStore& held_;
  ReplicaReports& replica_reports_;
  SessionMoves& moves_;
  FlushWait hints_;
  PeerGate<ReplicaId> routes_;
  Stage stage_ = Stage::idle;
  ReplicaId id_ = 0;
  ReplicaReader reader_{context_};
  std::optional<broker::Replayed> read_;  ///< its result, until an express wave has ended
  std::size_t sorted_ = 0;                ///< of its sessions
  std::size_t uncommitted_slices_ = 0;
  bool damaged_ = false;
  Express express_{ReplicaReader(context_)};
  bool in_waves_ = false;
  bool hints_inherited_ = false;
  std::map<std::string, std::set<std::string>, std::less<>> wanted_;  ///< client ids, and the nodes that wait
  /// After the first pass: the client ids whose wave has not ended.
  std::optional<boost::unordered_flat_set<std::string>> pending_;
  std::vector<std::shared_ptr<broker::ReplayedSession>> ready_;  ///< read, and in no wave yet
  std::vector<std::string> offline_;                             ///< for on_promoted
  bool has_deferred_ = false;
  bool awaited_go_first_ = false;
  bool recent_go_next_ = false;
  std::vector<std::string> wave_;  ///< client ids
  std::deque<std::shared_ptr<broker::ReplayedSession>> unoffered_;
  std::vector<std::shared_ptr<broker::ReplayedSession>> sessions_;  ///< not yet taken by SessionMoves
  std::vector<broker::InboundQos2Record> qos2_records_;
  WillHolder will_holder_ = WillHolder::peers;
  std::uint64_t promoted_before_ = 0;
  std::uint64_t sessions_promoted_ = 0;
};

}  // namespace meshmq::node
