#pragma once
// The control thread's side of SUBSCRIBE: adds the routes, waits for every peer, and answers.

#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include "base/histogram.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "cluster/routing/routes.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/peer_gate.hpp"
#include "node/contract/ports.hpp"
#include "node/exclusive/exclusive_claims.hpp"
#include "node/memory_guard.hpp"
#include "node/own_routes.hpp"
#include "node/retained/retained_lookups.hpp"
#include "node/sessions/moves/session_moves.hpp"

namespace meshmq::node {

/// [cluster.suback_wait] SUBACK waits until every live peer has the routes: what is published anywhere after
/// it reaches the subscriber. Pure. Thread rule: one owner (the control thread).
class SubscribeControl final : public ControlPart, private ExclusiveClaimsPorts {
 public:
  /// The arguments must outlive it. Must be constructed before any peer is up.
  SubscribeControl(const Config& config, ControlPorts& ports, cluster::RouteWriter& routes,
                   cluster::Cluster& cluster, const SessionMoves& moves, RetainedStore& retained, Jobs& jobs,
                   const MemoryGuard& memory, Logger log);

  void handle(SubscribeRequest& m, Now now);
  void handle(SubscriberGone& m, Now now) { lookups_.abandon(m, now); }
  void handle(UnrouteRequest& m, Now) { routes_.remove(m); }
  void handle(GroupRequest& m, Now) { routes_.set_group(m); }
  void handle(ExclusiveArrived& m, Now now) { exclusive_.arrived(m, now); }
  void handle(ExclusiveReleased& m, Now) { exclusive_.released(m); }
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override { exclusive_.tick(now); }
  void write_rows(Now) override {
    exclusive_.before_end_of_turn();
    routes_.end_of_turn();
  }
  bool answer_waiting(Now now) override;
  /// The time from a request until all peers have its routes.
  const Histogram& lag() const { return lag_; }
  OwnRoutes& own_routes() { return routes_; }

 private:
  // --- ExclusiveClaimsPorts
  cluster::RowStamp next_stamp(Now now) override { return cluster_.row_stamp(now); }
  void observe(cluster::RowStamp stamp) override { cluster_.observe(stamp); }
  void write_row(std::string_view name, std::string value) override;
  void lose(WorkerIndex worker, ExclusiveLost lost) override { ports_.to_worker(worker, std::move(lost)); }
  bool is_here(const std::string& client_id) const override { return moves_.has_session(client_id); }
  bool is_leaving(const std::string& client_id) const override { return moves_.is_leaving(client_id); }

  void reply(SubscribeRequest& request, RetainedLookups::Found found);

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  const SessionMoves& moves_;
  RetainedLookups lookups_;
  OwnRoutes routes_;
  ExclusiveRows exclusive_rows_;
  ExclusiveClaims exclusive_;
  PeerGate<SubscribeRequest> waiting_;
  /// Requests that passed the gate in an earlier iteration. Every retained message that was published before
  /// their routes were committed has arrived by now, so a lookup finds it.
  std::deque<SubscribeRequest> ready_;
  Histogram lag_;
};

}  // namespace meshmq::node
