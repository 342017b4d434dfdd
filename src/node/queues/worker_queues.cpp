#include "node/queues/worker_queues.hpp"

#include <fmt/format.h>

#include "broker/delivery/shared_dispatch.hpp"
#include "broker/lanes.hpp"
#include "broker/queues/queues.hpp"
#include "node/queues/lease_wire.hpp"

namespace meshmq::node {

// ---------------------------------------------------------------- the control thread

void WorkerQueues::handle(const ToWorkerQueues& m, Now now) {
  std::visit([&](const auto& command) { apply(command, now); }, m.command->what);
}

void WorkerQueues::apply(const QueuesChanged& m, Now) {
  for (const std::string& lane : m.catalog->changes_since(catalog_ ? *catalog_ : broker::QueueCatalog())) {
    if (m.catalog->of_lane(lane) == nullptr) routed_.erase(lane);
  }
  catalog_ = m.catalog;
  worker_.broker.queues().set_port(*this);
  worker_.broker.queues().set_catalog(catalog_, m.serving);
}

void WorkerQueues::apply(const OpenQueueLane& m, Now now) {
  worker_.broker.lanes().open(m.lane, now);
}

void WorkerQueues::apply(const DiscardQueueLane& m, Now now) {
  worker_.broker.lanes().discard(m.lane, now);
}

void WorkerQueues::apply(const AskBacklog& m, Now now) {
  if (const auto* routes = std::get_if<AwaitRoutes>(&m.request)) {
    // Within PeerCalls::answer_wait.
    route_waits_.push_back({m.operation, routes->queue, now.mono + std::chrono::seconds(4)});
    return answer_route_waits(now);
  }
  const broker::BacklogRequest& request = *std::get_if<broker::BacklogRequest>(&m.request);
  const auto done = [this, operation = m.operation, request](broker::BacklogReply reply) {
    if (request.action == broker::BacklogAction::purge && reply.count != 0)
      worker_.log.warning("{}: an operator has dropped {} messages", request.label, reply.count);
    answer(operation, std::move(reply));
  };
  worker_.broker.queues().backlogs().ask(request, done, now);
}

void WorkerQueues::answer(OperationId operation, broker::BacklogReply reply) {
  list_lanes();
  report({BacklogAnswered{operation, std::move(reply)}});
}

void WorkerQueues::answer_route_waits(Now now) {
  std::erase_if(route_waits_, [&](const RouteWait& wait) {
    const bool is_routed = worker_.broker.queues().is_routed(wait.queue);
    if (!is_routed && now.mono < wait.deadline) return false;
    answer(wait.operation, {is_routed});
    return true;
  });
}

void WorkerQueues::tick(Now now) {
  answer_route_waits(now);
  list_lanes();
  report_stalled_member();
}

void WorkerQueues::report_stalled_member() {
  const auto& all = worker_.broker.shared().stranded().stalled();
  const std::string first =
      all.empty() ? "" : fmt::format("'{:.200}' of {:.200}", all.begin()->second, all.begin()->first);
  if (std::exchange(stalled_, first) != first) report({MemberStalled{worker_.self, first}});
}

void WorkerQueues::list_lanes() {
  auto lanes = worker_.broker.queues().take_changed_stats();
  if (!lanes.empty()) report({QueueLanesListed{std::move(lanes)}});
}

void WorkerQueues::report(QueueReport what) {
  worker_.ports.to_control(ToControlQueues{std::make_shared<QueueReport>(std::move(what))});
}

// ---------------------------------------------------------------- routes

/// A group that was running before its queue is served directly until the lane has a route, so that there is
/// no gap.
bool WorkerQueues::is_fed_by_queue(std::string_view group) {
  const broker::DeclaredQueue* queue = catalog_->of_group(group);
  if (queue == nullptr) return false;
  if (queue->holds_dead_letters || routed_.contains(queue->lane)) return true;
  if (!locate(queue->lane, 0) && match_.away.empty()) return false;
  routed_.insert(queue->lane);
  return true;
}

std::optional<broker::WorkerAddress> WorkerQueues::locate(std::string_view lane, std::uint32_t attempt) {
  match_.clear();
  routes_.peek(lane, match_);
  std::vector<std::uint16_t> slots;
  match_.slots.for_each([&](Slot slot) { slots.push_back(static_cast<std::uint16_t>(slot.value)); });
  if (slots.empty()) return std::nullopt;
  const std::uint16_t slot = slots[attempt % slots.size()];
  if (slot < worker_.config.workers) return broker::WorkerAddress{0, slot};
  return broker::WorkerAddress{slot, broker::WorkerAddress::lane_home};
}

// ---------------------------------------------------------------- other workers

void WorkerQueues::send(const broker::LeaseBatch& batch, Now now) {
  const Slot slot(batch.peer.node != 0 ? batch.peer.node : batch.peer.worker);
  for (mqtt::MessagePtr& message : encode_lease_batch(batch, worker_.self.value, now))
    tell_(slot, {std::move(message)});
}

void WorkerQueues::receive(const Envelope& envelope, Now now) {
  const std::uint16_t receiver = lease_receiver(*envelope.message, worker_.config.workers);
  if (receiver != worker_.self.value) return tell_(Slot(receiver), envelope);
  if (!catalog_) return;
  if (auto batch = decode_lease_batch(*envelope.message, now))
    worker_.broker.queues().receive(*std::move(batch));
}

void WorkerQueues::node_down(Slot slot) {
  worker_.broker.queues().node_down(static_cast<std::uint16_t>(slot.value));
}

}  // namespace meshmq::node
