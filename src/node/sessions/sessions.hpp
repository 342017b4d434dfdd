#pragma once
// The sessions of this node's clients, among those of all other nodes.

#include <cstdint>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/peer_gate.hpp"
#include "node/contract/ports.hpp"
#include "node/sessions/departure/shutdown_snapshots.hpp"
#include "node/sessions/moves/binding_checks.hpp"
#include "node/sessions/moves/dedup_links.hpp"
#include "node/sessions/moves/flush_barriers.hpp"
#include "node/sessions/moves/move_gate.hpp"
#include "node/sessions/moves/move_preparation.hpp"
#include "node/sessions/moves/session_moves.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {

/// Joins SessionMoves to the node. [cluster.connack_wait] CONNACK waits until every live peer knows the
/// session's row: a client that leaves after CONNACK finds its session at every node. Thread rule: one owner.
class Sessions final : public ControlPart, private SessionMovesPorts {
 public:
  /// The arguments must outlive it. `cluster` needs moves(), and is constructed later.
  Sessions(const Config& config, ControlPorts& ports, cluster::Cluster& cluster,
           FlushBarriers& flush_barriers, StoreWriter& store, Logger log);

  /// See SessionMovesPorts::promote_replica().
  std::function<bool(const std::string& node, const std::string& client_id)> on_replica_wanted;
  /// See SessionMovesPorts::is_in_promotion().
  std::function<bool(const std::string& client_id)> is_being_promoted;
  /// See SessionMovesPorts::awaits_own_failover().
  std::function<bool(const std::string& node)> is_waiting;
  /// See SessionMovesPorts::fails_over_completely().
  std::function<bool(const std::string& node)> promotes_current;
  /// See SessionMovesPorts::rows_are_missing().
  std::function<bool()> lacks_rows;
  /// See SessionReplication::is_missing().
  std::function<bool(const std::string&)> is_missing;
  /// See StoreLimit::admits_page().
  std::function<bool(std::size_t bytes)> has_room_for;

  SessionMoves& moves() { return moves_; }
  const SessionMoves& moves() const { return moves_; }
  ShutdownSnapshots& shutdown_snapshots() { return shutdown_snapshots_; }
  /// Kicks a client on another node. False: no other node has it.
  bool kick_elsewhere(const std::string& client_id);

  template <class Moving>
  requires requires(SessionMoves& moves, Moving& m, Now now) { moves.handle(m, now); }
  void handle(Moving& m, Now now) { moves_.handle(m, now); }
  void handle(SessionClaim& m, Now now);
  void handle(SessionRegistered& m, Now now);
  void handle(SessionUnclaimed& m, Now now) {
    bindings_.cancel(m);
    moves_.handle(m, now);
  }
  void handle(BoundClaim& m, Now now) { bindings_.handle(m, now); }
  void handle(const BindingChecked& m, Now now) { bindings_.handle(m, now); }
  void handle(const SessionDescribed& m, Now) { preparation_.handle(m); }
  void handle(const SessionExpected& m, Now) { preparation_.handle(m); }

  FrameOwner frames() const override { return FrameOwner::sessions; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override {
    follow_join(now);
    bindings_.tick(now);
    moves_.tick(now);
    links_.tick(now);
  }
  void write_rows(Now now) override {
    follow_join(now);
    moves_.end_of_turn();
  }
  bool answer_waiting(Now now) override;

 private:
  void follow_join(Now now);
  bool is_gated(std::string_view frame) const;

  // --- SessionMovesPorts
  void to_home(std::string_view client_id, ToWorker message) override;
  bool send_to_peer(const std::string& node, std::string bytes) override;
  std::string_view node_of(Slot slot) const override { return cluster_.node_of(slot); }
  bool running(const std::string& node) const override { return cluster_.running(node); }
  WallMillis clock_ahead_of(const std::string& node) const override {
    return cluster_.clocks().ahead_of(node);
  }
  bool confirms_commits(const std::string& node) const override {
    return cluster_.has_feature(node, cluster::wire::feature_kept);
  }
  bool supports_former_owners(const std::string& node) const override {
    return cluster_.has_feature(node, cluster::wire::feature_copies);
  }
  bool supports_attributes(const std::string& node) const override {
    return cluster_.has_feature(node, cluster::wire::feature_attributes);
  }
  bool supports_backlogs(const std::string& node) const override {
    return cluster_.has_feature(node, cluster::wire::feature_backlog);
  }
  bool has_byte_budget(const std::string& node) const override {
    return cluster_.has_feature(node, cluster::wire::feature_byte_budget);
  }
  bool supports_binding(const std::string& node) const override {
    return cluster_.has_feature(node, cluster::wire::feature_binding);
  }
  bool seen_by_all(const std::string& node) const override { return cluster_.seen_by_all(node); }
  bool promote_replica(const std::string& node, const std::string& client_id) override {
    return on_replica_wanted && on_replica_wanted(node, client_id);
  }
  bool is_in_promotion(const std::string& client_id) override {
    return is_being_promoted && is_being_promoted(client_id);
  }
  bool awaits_own_failover(const std::string& node) const override { return is_waiting && is_waiting(node); }
  bool fails_over_completely(const std::string& node) const override {
    return promotes_current && promotes_current(node);
  }
  bool clients_await_replay() const override { return config_.clients_await_replay(); }
  bool responds(const std::string& node) const override { return ports_.workers_respond(node); }
  bool rows_are_missing() override { return lacks_rows && lacks_rows(); }
  void expect_stragglers(std::uint64_t round) override {
    tell_workers(ports_, config_.workers, ExpectStragglers{round});
  }
  void barrier_is_overdue() override { flush_barriers_.announce_overdue(); }
  bool refuses_second_session() const override { return config_.pauses_minority(); }
  bool sessions_are_missing(const std::string& node) const override { return is_missing && is_missing(node); }
  bool admits_page(std::size_t bytes) override { return !has_room_for || has_room_for(bytes); }
  bool everybody_runs() const override { return cluster_.everybody_runs(); }
  cluster::RowStamp next_stamp(Now now) override { return cluster_.row_stamp(now); }
  void observe(cluster::RowStamp stamp) override { cluster_.observe(stamp); }
  void publish_row(cluster::ClientKey key, const cluster::ClientRow& row) override {
    cluster_.replicator().set_client(key, row);
  }
  void withdraw_row(cluster::ClientKey key) override { cluster_.replicator().erase_client(key); }
  bool connack_waits(cluster::ClientKey key) const override;
  void wait_anew(cluster::ClientKey key, Now now) override;
  std::uint64_t request_flush_barrier() override { return flush_barriers_.ask(); }

  /// A client whose CONNACK is held.
  struct Client {
    WorkerIndex worker;
    Token token = 0;
    cluster::ClientKey key = 0;
  };

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  FlushBarriers& flush_barriers_;
  SessionMoves moves_;
  ShutdownSnapshots shutdown_snapshots_;
  PeerGate<Client> connacks_;
  BindingChecks bindings_;
  std::optional<cluster::ClusterId>
      cluster_id_;  ///< not set at first, because the cluster is constructed later
  MovePreparation preparation_{*this};
  DedupLinks links_{config_, cluster_};
  MoveGate gate_{cluster_, flush_barriers_};
};

}  // namespace meshmq::node
