#include "broker/queues/queues.hpp"

#include "broker/channel/world.hpp"
#include "broker/contract/lane_name.hpp"

namespace meshmq::broker {

template <class Visit>
void Queues::for_each_lane(Visit&& visit) {
  for (const std::string& lane : world_.sessions.lanes()) {
    if (is_queue_lane(lane)) visit(lane, served(lane));
  }
}

ServedQueue* Queues::served(const std::string& lane) {
  Session* session = world_.sessions.find(lane);
  const DeclaredQueue* queue = serving_ && session != nullptr ? world_.queues->of_lane(lane) : nullptr;
  if (const auto it = served_.find(lane); it != served_.end()) {
    if (queue != nullptr && it->second.serves(*session, *queue)) return &it->second;
    served_.erase(it);
  }
  if (queue == nullptr) return nullptr;
  return &served_.try_emplace(lane, world_, publishing_, outbox_, *session, *queue).first->second;
}

void Queues::set_catalog(QueueCatalogPtr catalog, bool serving) {
  world_.queues = std::move(catalog);
  world_.consumers = &consumers_;
  serving_ = serving;
  for_each_lane([&](const std::string& lane, ServedQueue* queue) {
    if (queue != nullptr) queue->update(*world_.queues->of_lane(lane));
  });
  world_.groups.for_each([&](const SharedGroup& group) {
    for (const GroupMember& member : group.members) consumers_.groups_changed(*member.session);
  });
}

void Queues::node_down(std::uint16_t node) {
  consumers_.node_down(node);
  for_each_lane([&](const std::string&, ServedQueue* queue) {
    if (queue != nullptr) queue->node_down(node);
  });
}

// ---------------------------------------------------------------- signals and time

void Queues::work(Now now) {
  consumers_.work(now);
  for (const std::string& lane : world_.sessions.take_fed_queues()) {
    if (ServedQueue* queue = served(lane)) queue->run(now);
  }
  // On one worker, an acknowledgement and the next lease then take a single iteration of the event loop.
  for (int hop = 0; hop < 2; ++hop) {
    flush(now);
    for (LeaseBatch& batch : std::exchange(inbox_, {})) handle(batch, now);
  }
  flush(now);
}

bool Queues::has_work() const {
  return !inbox_.empty() || !outbox_.empty() || consumers_.has_work() || world_.sessions.has_fed_queues();
}

void Queues::flush(Now now) {
  if (outbox_.empty()) return;
  for (LeaseBatch& batch : outbox_.take())
    batch.peer == WorkerAddress{0, world_.self.value} ? receive(std::move(batch))
                                                      : context_.port->send(batch, now);
}

void Queues::handle(LeaseBatch& batch, Now now) {
  ServedQueue* queue = served(batch.lane);
  for (LeaseSignal& signal : batch.signals) {
    if (!signal.is_for_queue()) {
      consumers_.handle(std::move(signal), now);
    } else if (queue != nullptr) {
      queue->handle(batch.peer, signal, now);
    } else {
      outbox_.add(batch.peer, batch.lane, {LeaseSignal::Kind::reset, signal.consumer});
    }
  }
  if (queue != nullptr) queue->run(now);
}

void Queues::tick(Now now) {
  consumers_.tick(now);
  std::erase_if(served_, [&](const auto& item) { return world_.sessions.find(item.first) == nullptr; });
  for_each_lane([&](const std::string&, ServedQueue* queue) {
    if (queue != nullptr) queue->tick(now);
  });
}

// ---------------------------------------------------------------- operators

std::map<std::string, QueueStats> Queues::stats() {
  std::map<std::string, QueueStats> all;
  for_each_lane([&](const std::string& lane, const ServedQueue* queue) {
    Session& session = *world_.sessions.find(lane);
    all[lane] = queue != nullptr ? queue->stats()
                                 : QueueStats{session.inflight.size() + QueueLane(world_, session).size()};
  });
  return all;
}

bool Queues::is_routed(std::string_view name) {
  const DeclaredQueue* queue = world_.queues ? world_.queues->find(name) : nullptr;
  Router& router = world_.node.router;
  return queue != nullptr && router.has_route(queue->lane) && router.has_route(queue->partner_lane);
}

}  // namespace meshmq::broker
