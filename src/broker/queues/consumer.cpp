#include "broker/queues/consumer.hpp"

#include <algorithm>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

namespace {

/// Leases that find no room behind the client's other traffic return to the queue after this.
constexpr Duration unsent_lease_wait = std::chrono::seconds(5);

}  // namespace

// ---------------------------------------------------------------- the client

void QueueConsumer::subscribe(const DeclaredQueue& queue, SubscriptionOptions options, std::size_t credit,
                              Now now) {
  options_ = options;
  ack_timeout_ = queue.ack_timeout;
  if (std::exchange(credit_, credit) != credit) id_ == 0 ? attach(now) : send_credit(now);
}

void QueueConsumer::unsubscribe(Now now) {
  if (std::exchange(credit_, 0) == 0 || id_ == 0) return;
  if (sent_.empty()) return detach();
  send_credit(now);
  pump(now);
}

void QueueConsumer::close(LeaseOutcome outcome) {
  detach(sent_.size() == 1 || outcome == LeaseOutcome::interrupted ? outcome : LeaseOutcome::lost);
  for (const Sent& one : std::exchange(sent_, {}))
    session_.inflight.remove(*session_.inflight.find(one.packet_id));
}

bool QueueConsumer::acknowledge(const mqtt::Ack& packet, Now now) {
  const auto it = std::ranges::find(sent_, packet.packet_id, &Sent::packet_id);
  if (it == sent_.end()) return false;
  LeaseOutcome outcome = LeaseOutcome::acknowledged;
  if (mqtt::is_error(packet.reason))
    outcome = queue_name_in(group_).empty() ? LeaseOutcome::discarded : LeaseOutcome::rejected;
  if (it->consumer == id_) send(LeaseSignal::Kind::settle, it->number, outcome);
  sent_.erase(it);
  ack_timer_.observe(sent_.empty() ? std::nullopt : std::optional(sent_.front().packet_id), now.mono);
  if (credit_ == 0 && sent_.empty()) detach();
  return true;
}

void QueueConsumer::pump(Now now) {
  Delivery& delivery = context_.world.delivery;
  for (; !unsent_.empty() && (credit_ == 0 || delivery.can_lease(session_, qos())); unsent_.pop_front()) {
    const LeaseSignal& lease = unsent_.front();
    unsent_since_ = now.mono;
    if (credit_ == 0) {
      send(LeaseSignal::Kind::settle, lease.number, LeaseOutcome::unsent);
      continue;
    }
    const bool retain = options_.retain_as_published && lease.message->retain();
    const std::optional<mqtt::PacketId> packet_id = delivery.send_leased(
        session_, {lease.message, SubscriptionIds(options_.subscription_id), qos(), retain}, now);
    if (packet_id.value_or(0) == 0) {
      send(LeaseSignal::Kind::settle, lease.number,
           packet_id ? LeaseOutcome::acknowledged : LeaseOutcome::undeliverable);
      continue;
    }
    if (sent_.empty()) ack_timer_.observe(packet_id, now.mono);
    sent_.push_back({*packet_id, id_, lease.number});
  }
}

bool QueueConsumer::has_timed_out(Now now) const {
  return ack_timer_.has_reached(ack_timeout_, now.mono);
}

// ---------------------------------------------------------------- the queue

void QueueConsumer::attach(Now now) {
  World& world = context_.world;
  if (credit_ == 0 || !world.delivery.can_lease(session_, qos())) return;
  const std::optional<WorkerAddress> owner = context_.port == nullptr
                                                 ? WorkerAddress{0, world.self.value}
                                                 : context_.port->locate(lane_, attempts_++);
  if (!owner) return;
  owner_ = *owner;
  id_ = world.next_message_id();
  context_.attached[id_] = this;
  signals_sent_ = signals_received_ = 0;
  heard_at_ = now.mono;
  send_credit(now);
}

void QueueConsumer::detach(LeaseOutcome outcome) {
  if (id_ == 0) return;
  for (const Sent& one : sent_) {
    if (one.consumer == id_) send(LeaseSignal::Kind::settle, one.number, outcome);
  }
  send(LeaseSignal::Kind::detach);
  context_.attached.erase(std::exchange(id_, 0));
  unsent_.clear();
}

void QueueConsumer::send_credit(Now now) {
  heartbeat_at_ = now.mono + lease_heartbeat;
  send(LeaseSignal::Kind::attach, credit_);
}

void QueueConsumer::send(LeaseSignal::Kind kind, std::uint64_t number, LeaseOutcome outcome) {
  context_.outbox.add(owner_, lane_, {kind, id_, signals_sent_++, number, outcome});
}

void QueueConsumer::handle(LeaseSignal signal, Now now) {
  if (signal.kind == LeaseSignal::Kind::reset || signal.sequence != signals_received_++) return detach();
  heard_at_ = now.mono;
  if (signal.kind != LeaseSignal::Kind::lease) return;
  if (unsent_.empty()) unsent_since_ = now.mono;
  unsent_.push_back(std::move(signal));
  pump(now);
}

void QueueConsumer::node_down(std::uint16_t node) {
  if (owner_.node == node) detach();
}

void QueueConsumer::tick(bool client_holds_messages, Now now) {
  if (id_ == 0) return attach(now);
  const bool is_blocked =
      has_unsent() && !client_holds_messages && unsent_since_ + unsent_lease_wait <= now.mono;
  if (is_blocked || heard_at_ + lease_silence_max <= now.mono) return detach();
  if (heartbeat_at_ <= now.mono) send_credit(now);
}

}  // namespace meshmq::broker
