#pragma once
// Hands this node's sessions to the others, for a shutdown or an evacuation.

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/sessions/departure/session_offers.hpp"
#include "node/sessions/moves/session_moves.hpp"

namespace meshmq::node {

/// Each session is offered to the members that keep running, twice to each, until one accepts. Thread rule:
/// one owner.
class SessionHandover {
 public:
  static constexpr Duration report_interval = std::chrono::seconds(5);
  static constexpr std::size_t tries_per_node = 2;
  /// For moves in progress when all other members are stopping.
  static constexpr Duration last_wait = std::chrono::seconds(1);

  SessionHandover(const Config& config, const cluster::Cluster& cluster, SessionMoves& moves, Logger log)
      : cluster_(cluster), moves_(moves), log_(log), offers_(config, cluster, moves) {}

  /// A session counts as promoted until its client connects.
  enum class Scope : std::uint8_t { all, lanes_and_promoted };
  /// These sessions go first. Their clients are about to reconnect, and one whose session has stayed behind
  /// causes a failover of all that remain.
  void prefer(const std::vector<std::string>& client_ids) {
    preferred_.insert(client_ids.begin(), client_ids.end());
  }
  /// For no longer than `wait`.
  void begin(Duration wait, Now now, Scope scope = Scope::all);
  /// For a node that keeps its disk; to be polled. Backlogs that cannot arrive in time stay here.
  void abandon_slow_copies(Now now);
  /// True: finished or timed out. The remaining sessions stay here.
  [[nodiscard]] bool advance(Now now);
  std::size_t moved() const { return offers_.moved(); }

 private:
  std::size_t refusals(const std::string& client_id) const;
  void list();
  void count_refusals(Now now);
  void report(Now now);

  const cluster::Cluster& cluster_;
  SessionMoves& moves_;
  Logger log_;
  SessionOffers offers_;
  CopyForecast forecast_;
  std::set<std::string> abandoned_;
  std::unordered_set<std::string> preferred_;
  std::map<std::string, std::size_t> refused_;  ///< offers that were not accepted, by client id
  Scope scope_ = Scope::all;
  bool deserted_ = false;
  TimePoint begun_{};
  TimePoint deadline_{};
  TimePoint next_report_{};
};

}  // namespace meshmq::node
