#pragma once
// Replicates the wills of this node's clients, and holds those of the other nodes.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/ports.hpp"
#include "node/contract/silence_judge.hpp"
#include "node/contract/submissions.hpp"
#include "node/sessions/moves/session_moves.hpp"
#include "node/wills/clearing_wills.hpp"
#include "node/wills/dead_wills.hpp"
#include "node/wills/held_wills.hpp"
#include "node/wills/presence.hpp"
#include "node/wills/reconnections.hpp"
#include "node/wills/will_rows.hpp"

namespace meshmq::node {

/// Connects WillRows and DeadWills to the node. Clients without a will cost nothing. Thread rule: one owner.
/// Limit: cluster.wills_bytes for this node's wills; further ones are not replicated.
class Wills final : public ControlPart, private DeadWillsPorts {
 public:
  /// The arguments must outlive it. Must be constructed before any peer is up.
  Wills(const Config& config, ControlPorts& ports, std::uint64_t incarnation, Submissions& submissions,
        const SilenceJudge& silence, cluster::Cluster& cluster, SessionMoves& moves, Logger log);

  PresencePort& presence() { return presence_; }

  /// A replicated will must not replace the retained message `previous`, which may be null: it presumes
  /// this process dead, or the client has published `previous` on a connection that is still open here.
  bool refutes(const mqtt::Message& will, const mqtt::Message* previous, RowStamp of_previous) const;
  /// A will has deleted a retained message here.
  void cleared(const mqtt::Message& will, RowStamp deletion);
  /// Another node has deleted this retained message.
  void deleted(const mqtt::MessagePtr& previous, RowStamp of_previous, RowStamp deletion);
  /// Called with a retained message that a refuted will has deleted.
  std::function<void(const mqtt::MessagePtr&)> on_wrongly_deleted;

  /// The node pauses: its workers drop their wills, and HeldWills takes over.
  void hold(Now now);
  /// The node stops, and only its sessions can keep the wills that it holds.
  void shut_down(Now now) {
    stopping_ = true;
    held_.return_to_sessions(SIZE_MAX, now);
  }
  /// After hold(), once the workers were told to take the wills from their sessions.
  void clients_are_paused(Now now) {
    if (stopping_) shut_down(now);
  }
  void handle(const WillLeft& m, Now now);
  void handle(const WillDropped& m, Now now);
  FrameOwner frames() const override { return FrameOwner::wills; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override;

 private:
  void hear(const std::string& node, const PeerCame& peer, Now now);
  void hear(const std::string& node, const PeerWent& peer, Now now);
  void hear(const std::string& node, const PeerForgotten&, Now now) { dead_.peer_gone(node, now); }
  void hear(const std::string& node, const PeerMissed& peer, Now) { dead_.link_down(node, peer.error); }
  void hear(const std::string&, const PeerMessage&, Now) {}

  // --- DeadWillsPorts
  bool running(const std::string& node) const override { return cluster_.running(node); }
  bool seen_by_others(const std::string& node) const override { return cluster_.seen_by_others(node); }
  bool in_sync_with(const std::string& node) const override {
    return cluster_.replicator().in_sync_with(node);
  }
  std::uint64_t position_in(const std::string& node, std::uint64_t incarnation) const override {
    const cluster::wire::OwnerState at = cluster_.replicator().position_of(node);
    return at.incarnation == incarnation ? at.seq : 0;
  }
  cluster::ClusterId cluster_id() const override { return cluster_.membership().id(); }
  ClientKey key_of(std::string_view client_id) const override;
  bool lives(std::string_view client_id) const override;
  void publish(const mqtt::MessagePtr& will) override;
  bool report_gone(const std::string& key, const std::string& value, const std::string& presumed_on) override;
  std::uint64_t committed() const override {
    return uncommitted_.empty() ? UINT64_MAX : *uncommitted_.begin();
  }
  void broadcast(const std::string& bytes) override;
  void send(const std::string& node, const std::string& bytes) override {
    (void)cluster_.send_message(node, bytes);
  }

  /// The row belongs to a session that was restored from a crashed node's disk and has had no client since.
  bool is_restored(ClientKey key, RowStamp row) const;
  bool is_connected_with_will(std::string_view client_id) const;
  void undo_if_refuted(const ClearingWills::Match& match) const;
  bool presumptions_are_true() const;
  void tell_running();
  void set_running(const std::string& node, bool runs);
  void publish_due(Now now);
  void give_back(const RestoreWill& will);
  void take_back(std::string_view frame);
  void hear_row(ClientKey key, std::string_view node, RowStamp row);
  /// The size of this client's row; 0: there is none.
  std::size_t bytes_of(const std::string& client_id) const;
  void write(const std::string& client_id, std::string value);

  const Config& config_;
  ControlPorts& ports_;
  const broker::RunningProcesses self_;
  broker::RunningProcesses running_ = self_;
  Submissions& submissions_;
  const SilenceJudge& silence_;
  cluster::Cluster& cluster_;
  SessionMoves& moves_;
  Logger log_;
  WillRows rows_;
  Presence presence_{config_, cluster_, rows_, log_};
  DeadWills dead_;
  Reconnections reconnections_;
  ClearingWills clearing_{config_.wills_bytes};
  HeldWills held_{submissions_, moves_, [this](const std::string& client_id) { write(client_id, {}); }};
  struct PeerLife {
    std::uint64_t incarnation = 0;
    RowStamp lost{};     ///< when it was last lost
    RowStamp crashed{};  ///< when its previous incarnation was lost
  };
  std::map<std::string, PeerLife, std::less<>> peers_;
  /// Restored sessions, with the time of their node's crash. After a handover they are still older than that.
  std::unordered_map<ClientKey, RowStamp> restored_;
  std::set<std::uint64_t> uncommitted_;  ///< wills of dead nodes, numbered as DeadWills::published() counts
  Now now_;
  std::size_t own_bytes_ = 0;
  bool stopping_ = false;
  bool full_ = false;  ///< the limit has been logged
};

}  // namespace meshmq::node
