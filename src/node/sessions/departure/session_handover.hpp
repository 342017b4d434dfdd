#pragma once
// Hands this node's sessions to the others, for a shutdown or an evacuation.

#include <cstddef>
#include <map>
#include <string>
#include <unordered_set>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/sessions/moves/session_moves.hpp"

namespace meshmq::node {

/// Each session is offered to one running member, which claims it as if its client had connected there. After
/// a time-out it is offered to the next, twice to each; members that are stopping are skipped. At most
/// cluster.handover_rate per second. Thread rule: one owner.
class SessionHandover {
 public:
  static constexpr Duration offer_wait = std::chrono::seconds(5);
  static constexpr Duration report_interval = std::chrono::seconds(5);
  /// The limit of open offers.
  static constexpr std::size_t under_way_max = 1000;
  static constexpr std::size_t tries_per_node = 2;
  /// For moves in progress when all other members are stopping.
  static constexpr Duration last_wait = std::chrono::seconds(1);

  SessionHandover(const Config& config, const cluster::Cluster& cluster, SessionMoves& moves, Logger log)
      : config_(config), cluster_(cluster), moves_(moves), log_(log) {}

  /// A session counts as promoted until its client connects.
  enum class Scope : std::uint8_t { all, lanes_and_promoted };
  /// These sessions go first. Their clients are about to reconnect, and one whose session has stayed behind
  /// causes a failover of all that remain.
  void prefer(const std::vector<std::string>& client_ids) {
    preferred_.insert(client_ids.begin(), client_ids.end());
  }
  /// For no longer than `wait`.
  void begin(Duration wait, Now now, Scope scope = Scope::all);
  /// True: finished or timed out. The remaining sessions stay here.
  [[nodiscard]] bool advance(Now now);
  std::size_t moved() const { return moved_; }

 private:
  std::size_t refusals(const std::string& client_id) const;
  void list();
  void look_after_offers(Now now);
  void offer_more(Now now);
  void report(Now now);

  const Config& config_;
  const cluster::Cluster& cluster_;
  SessionMoves& moves_;
  Logger log_;
  std::vector<std::string> waiting_;  ///< client ids, the next one last
  std::unordered_set<std::string> preferred_;
  struct Offer {
    std::string node;
    TimePoint until{};  ///< the offer's time-out
  };
  std::map<std::string, Offer> offered_;        ///< by client id
  std::map<std::string, std::size_t> refused_;  ///< offers that were not accepted, by client id
  Scope scope_ = Scope::all;
  bool deserted_ = false;
  std::size_t moved_ = 0;
  std::size_t allowed_ = 0;  ///< offers, so far
  std::size_t made_ = 0;
  TimePoint begun_{};
  TimePoint deadline_{};
  TimePoint next_report_{};
};

}  // namespace meshmq::node
