#pragma once
// Connects one worker's queues and consumers to the control thread and to other workers.

#include <functional>
#include <set>
#include <vector>

#include "broker/queues/lease_signals.hpp"
#include "cluster/routing/routes.hpp"
#include "node/contract/worker_context.hpp"
#include "node/queues/messages.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class WorkerQueues final : private broker::LeasePort {
 public:
  /// Sends a control message to another worker or node, without acknowledgement.
  using Tell = std::function<void(Slot, const Envelope&)>;

  WorkerQueues(const WorkerContext& worker, const cluster::RouteReader& routes, Tell tell)
      : worker_(worker), routes_(routes), tell_(std::move(tell)) {}

  void handle(const ToWorkerQueues& m, Now now);
  void handle(const PeerDown& m, Now) { node_down(m.slot); }
  void handle(const PeerGone& m, Now) { node_down(m.slot); }
  /// A message with `lease_topic`, for any worker of this node.
  void receive(const Envelope& envelope, Now now);
  void tick(Now now);
  std::optional<broker::WorkerAddress> locate(std::string_view lane, std::uint32_t attempt) override;

  /// Removes the groups whose members get the message from a queue.
  void skip_consumers(cluster::RouteMatch& match) {
    if (catalog_) [[unlikely]]
      match.erase_groups_if([this](std::string_view group) { return is_fed_by_queue(group); });
  }

 private:
  struct RouteWait {
    OperationId operation;
    std::string queue;
    TimePoint deadline;
  };

  void send(const broker::LeaseBatch& batch, Now now) override;

  void apply(const QueuesChanged& m, Now now);
  void apply(const OpenQueueLane& m, Now now);
  void apply(const DiscardQueueLane& m, Now now);
  void apply(const AskBacklog& m, Now now);
  void answer(OperationId operation, broker::BacklogReply reply);
  void answer_route_waits(Now now);
  void report_stalled_member();
  void list_lanes();
  void report(QueueReport what);
  void node_down(Slot slot);
  bool is_fed_by_queue(std::string_view group);

  const WorkerContext worker_;
  const cluster::RouteReader& routes_;
  const Tell tell_;
  broker::QueueCatalogPtr catalog_;
  std::set<std::string> routed_;  ///< lanes that have had a route
  std::vector<RouteWait> route_waits_;
  std::string stalled_;        ///< as last reported
  cluster::RouteMatch match_;  ///< scratch
};

}  // namespace meshmq::node
