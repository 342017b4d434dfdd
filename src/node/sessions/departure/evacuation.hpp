#pragma once
// Moves clients to other nodes: all of them (evacuation), or this node's excess (rebalancing).

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/evacuation_control.hpp"
#include "node/sessions/departure/client_shedding.hpp"
#include "node/sessions/departure/session_handover.hpp"
#include "node/sessions/departure/session_spread.hpp"
#include "node/sessions/moves/session_moves.hpp"

namespace meshmq::node {

/// Evacuation refuses new connections, disconnects clients at a rate, and then hands over the remaining
/// sessions as a clean stop does. It lasts until an operator ends it.
///
/// Rebalancing starts on one node, which tells all. Each reports its number of clients every second; one that
/// exceeds the mean by more than cluster.rebalance_tolerance percent disconnects the difference, and refuses
/// new clients meanwhile. No node disconnects more than its initial excess, so clients that return to the
/// same node cause no loop. Offline sessions are evened out likewise, by SessionSpread. It ends when no node
/// sheds any more, or nothing has changed for a while. Thread rule: one owner.
class Evacuation final : public ControlPart, public EvacuationControl {
 public:
  static constexpr Duration report_interval = std::chrono::seconds(1);
  /// The load must stay balanced this long.
  static constexpr Duration even_wait = std::chrono::seconds(3);
  static constexpr Duration give_up_wait = std::chrono::seconds(60);
  /// Older load reports are ignored.
  static constexpr Duration load_lifetime = std::chrono::seconds(5);

  Evacuation(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, SessionMoves& moves,
             Logger log);

  Result<void> evacuate(std::size_t rate, Now now) override;
  Result<void> rebalance(std::size_t rate, Now now) override;
  bool stop(Shedding what) override;
  EvacuationStatus status() const override;
  /// While rebalancing: this node has too many clients and takes no new ones.
  bool refuses_clients() const { return sheds_; }
  SessionSpread& spread() { return spread_; }

  void handle(const SentAway& m, Now) { shedding_.handle(m); }
  void handle(MovableSessions& m, Now) { spread_.handle(m); }
  FrameOwner frames() const override { return FrameOwner::loads; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void tick(Now now) override;

 private:
  struct Load {
    std::size_t connections = 0;
    bool evacuating = false;
    TimePoint said{};
    std::optional<bool> sheds{};           ///< version 0.1 does not say
    std::optional<std::size_t> offline{};  ///< sessions, when the rebalancing began
  };

  std::vector<std::string> running() const;
  Result<void> may_begin() const;
  void begin(Shedding what, std::size_t rate, Now now);
  void end();
  /// Rebalancing ends on all nodes together: none can go on without the loads of the others.
  void announce_end();
  void tick_evacuation(Now now);
  void tick_rebalancing(Now now);
  void rebalance_offline(Now now);
  void report_load(Now now);
  /// Nothing if a node has not reported yet.
  std::optional<double> mean_load(Now now) const;
  void broadcast(const std::string& bytes);

  const Config& config_;
  cluster::Cluster& cluster_;
  SessionMoves& moves_;
  Logger log_;
  ClientShedding shedding_;
  SessionSpread spread_;
  std::optional<SessionHandover> handover_;
  Shedding what_ = Shedding::none;
  bool done_ = false;
  WallMillis begun_at_ = 0;
  std::optional<std::size_t> at_start_;  ///< connections
  std::size_t moved_ = 0;
  // --- rebalancing
  std::map<std::string, Load> loads_;
  std::optional<std::size_t> budget_;  ///< clients that may be disconnected in all
  TimePoint next_report_{};
  bool sheds_ = false;
  TimePoint busy_{};     ///< some node was shedding clients
  TimePoint changed_{};  ///< a client was disconnected here
  std::size_t sent_before_ = 0;
};

}  // namespace meshmq::node
