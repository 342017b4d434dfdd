#pragma once
// One worker of a node: a broker, routing to the other workers, and the forwarding links to other nodes.

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "broker/broker.hpp"
#include "cluster/routing/routes.hpp"
#include "exhook/job.hpp"
#include "node/contract/config.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

class WorkerHooks;

/// Pure. Thread rule: one owner. After each batch of events the owner calls end_of_turn(), which sends the
/// forwarding frames and acknowledgements of the whole batch together.
class Worker {
 public:
  /// `incarnation` must differ for every start of the node, and be the same for all its workers and its
  /// Control.
  Worker(const Config& config, WorkerIndex self, std::uint64_t incarnation,
         const cluster::RouteReader& routes, WorkerPorts& ports, broker::Output& output, Logger log,
         std::uint64_t seed);
  ~Worker();

  /// Call before the first event of every batch: what is routed in it is dated `now`.
  void begin_turn(Now now);

  /// Clients' events go straight to the broker.
  broker::Broker& broker();
  WorkerHooks& hooks();
  void hooks_replied(exhook::Reply reply, Now now);

  void handle(ToWorker message, Now now);
  /// Envelopes from other workers of this node.
  void deliver(std::span<const Envelope> envelopes, Now now);
  /// A mailbox that was congested has room.
  void uncongested(Now now);

  /// The link that dial(slot) asked for is open.
  void link_up(LinkId link, Slot slot, Now now);
  /// dial(slot) failed; the worker retries while the peer is up.
  void dial_failed(Slot slot, Now now);
  /// Another node's worker opened a link to this one. `origin` names that node, `origin_worker` its worker:
  /// all links of one (origin, origin_worker) must come to the same worker here.
  void link_accepted(LinkId link, const std::string& origin, std::uint16_t origin_worker, Now now);
  void link_frame(LinkId link, std::string_view frame, Now now);
  /// Queued bytes of the link fell below half of Config::link_bytes_max.
  void link_drained(LinkId link, Now now);
  void link_down(LinkId link, Now now);

  /// After the events of a batch, before end_of_turn(): see broker::Broker::work().
  void work(Now now);
  bool has_work() const;
  void end_of_turn(Now now);
  void tick(Now now);
  /// The first invariant that is violated, as a literal; empty: none.
  std::string_view check() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace meshmq::node
