#pragma once
// Moves offline sessions and the lanes of sinks to nodes that have fewer.

#include <boost/unordered/unordered_flat_set.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/ports.hpp"
#include "node/sessions/departure/session_offers.hpp"
#include "node/sessions/moves/session_moves.hpp"

namespace meshmq::node {

/// Sessions by node.
using SessionCounts = std::map<std::string, std::size_t>;

/// How many of its `own` sessions a node gives to each of the `others`. It divides its excess in proportion
/// to their deficits, so that several nodes can give at once. `tolerance`: in percent of the mean.
SessionCounts shares_of_excess(std::size_t own, const SessionCounts& others, std::size_t tolerance);

/// Each session is offered once, as in a handover, and stays if it is declined or its client has returned.
/// Short queues go first. Thread rule: one owner.
class SessionSpread {
 public:
  /// After a failover, the clients that reconnect go first.
  static constexpr Duration failover_wait = std::chrono::seconds(2);
  /// A longer queue is moved only by `cluster rebalance`.
  static constexpr std::size_t failover_queue_bytes = 16 * 1024;

  SessionSpread(const Config& config, ControlPorts& ports, const cluster::Cluster& cluster,
                SessionMoves& moves)
      : config_(config), ports_(ports), cluster_(cluster), moves_(moves) {}

  /// Divides these promoted sessions among the running nodes.
  void after_failover(const std::vector<std::string>& client_ids, Now now);
  /// Lists the sessions for a rebalancing.
  void begin_count();
  /// The offline sessions of that list, once it is complete.
  std::optional<std::size_t> count() const { return count_; }
  /// Only the first call after count() has a value takes effect.
  void rebalance(const SessionCounts& others);
  /// Makes no further offers.
  void cancel();
  bool busy() const { return offers_.busy(); }
  std::size_t moved() const { return offers_.moved(); }

  void handle(MovableSessions& m);
  /// `rebalancing`: a spread after a failover must wait.
  void tick(bool rebalancing, Now now);

 private:
  struct Candidate {
    std::string client_id;
    std::size_t bytes = 0;
    RowStamp stamp;  ///< changes when the client connects
  };

  void list();
  void plan_after_failover();
  void plan(const SessionCounts& others, std::size_t tolerance);
  void plan_lanes(const SessionCounts& others);

  const Config& config_;
  ControlPorts& ports_;
  const cluster::Cluster& cluster_;
  SessionMoves& moves_;
  boost::unordered_flat_set<ClientKey> promoted_;
  TimePoint promoted_at_{};
  bool for_failover_ = false;
  std::uint64_t round_ = 0;
  std::size_t unanswered_ = 0;  ///< workers
  std::optional<std::size_t> count_;
  std::vector<Candidate> clients_;
  std::vector<Candidate> lanes_;
  SessionOffers offers_{config_, cluster_, moves_};
};

}  // namespace meshmq::node
