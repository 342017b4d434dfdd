#include "broker/queues/consumer.hpp"

#include <algorithm>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

namespace {

/// Leases that find no room behind the client's other traffic return to the queue after this.
constexpr Duration unsent_lease_wait{500};

}  // namespace

// ---------------------------------------------------------------- the client

void QueueConsumer::subscribe(const DeclaredQueue& queue, SubscriptionOptions options, std::size_t credit,
                              Now now) {
  filter_ = queue.filter;
  options_ = options;
  ack_timeout_ = queue.ack_timeout;
  if (std::exchange(credit_, credit) != credit) id_ == 0 ? attach(now) : send_credit(now);
}

void QueueConsumer::unsubscribe(Now now) {
  if (std::exchange(credit_, 0) == 0 || id_ == 0) return;
  if (sent_.empty()) return detach();
  send_credit(now);
  return_unsent();
}

void QueueConsumer::close(LeaseOutcome outcome) {
  if (!knows_clean_ends_ && outcome >= LeaseOutcome::left_alone)
    outcome = outcome == LeaseOutcome::left ? LeaseOutcome::lost : LeaseOutcome::disconnected;
  detach(outcome);
  for (const Sent& one : std::exchange(sent_, {}))
    session_.inflight.remove(*session_.inflight.find(one.packet_id));
}

bool QueueConsumer::acknowledge(const mqtt::Ack& packet, Now now) {
  const auto it = std::ranges::find(sent_, packet.packet_id, &Sent::packet_id);
  if (it == sent_.end()) return false;
  LeaseOutcome outcome = LeaseOutcome::acknowledged;
  if (mqtt::is_error(packet.reason))
    outcome = queue_name_in(group_).empty() ? LeaseOutcome::discarded : LeaseOutcome::rejected;
  settle(*it, outcome);
  sent_.erase(it);
  --load_.held;
  if (std::exchange(holds_isolated_, false)) end_isolation();
  ack_timer_.observe(sent_.empty() ? std::nullopt : std::optional(sent_.front().packet_id), now.mono);
  if (credit_ == 0 && sent_.empty()) detach();
  return true;
}

void QueueConsumer::settle(const Sent& sent, LeaseOutcome outcome) {
  if (outcome == LeaseOutcome::acknowledged) {
    // The queue cannot have missed more than it has leased.
    if (acknowledged_.size() > credit_ + sent_.size()) acknowledged_.pop_front();
    acknowledged_.push_back(sent.message_id);
  }
  if (sent.consumer != id_) return;
  sent.number == 0 ? send(LeaseSignal::Kind::settle_claimed, sent.message_id, outcome)
                   : send(LeaseSignal::Kind::settle, sent.number, outcome);
}

bool QueueConsumer::has_room() const {
  return load_.isolating == nullptr && context_.world.delivery.can_lease(session_, qos());
}

bool QueueConsumer::take_room(const LeaseSignal& lease) {
  if (lease.outcome != LeaseSignal::to_isolate) return has_room();
  if (load_.isolating == nullptr) load_.isolating = this;
  return load_.isolating == this && load_.held == 0 && context_.world.delivery.can_lease(session_, qos());
}

void QueueConsumer::end_isolation() {
  if (load_.isolating == this && !holds_isolated_) load_.isolating = nullptr;
}

void QueueConsumer::pump(bool yields, Now now) {
  if (paused_ && has_room()) {
    paused_ = false;
    has_turn_ = true;
    send_credit(now);
    resumed_with_ = credits_sent_;
  }
  for (; !yields && !unsent_.empty() && take_room(unsent_.front()); unsent_.pop_front()) {
    deliver(unsent_.front(), now);
    end_isolation();
  }
}

/// If the ACL allows the queue's filter and excepts only this topic, the message is at fault.
bool QueueConsumer::lacks_right_to_queue(const mqtt::Message& message) const {
  if (!session_.extras || !session_.extras->view.filter) return false;
  const auto denies = [this](std::string_view name) {
    return !session_.extras->view.filter->allows(session_, name.substr(session_.extras->view.hidden(name)));
  };
  return denies(message.topic()) && denies(filter_);
}

void QueueConsumer::deliver(const LeaseSignal& lease, Now now) {
  unsent_since_ = now.mono;
  const auto is_denied = [&] { return knows_clean_ends_ && lacks_right_to_queue(*lease.message); };
  // An attempt to send it would be reported as another dropped delivery.
  if (was_denied_ && is_denied()) return send(LeaseSignal::Kind::settle, lease.number, LeaseOutcome::denied);
  const bool retain = options_.retain_as_published && lease.message->retain();
  const std::optional<mqtt::PacketId> packet_id = context_.world.delivery.send_leased(
      session_, {lease.message, SubscriptionIds(options_.subscription_id), qos(), retain}, now);
  const Sent sent{packet_id.value_or(0), id_, lease.number, lease.message->id()};
  was_denied_ = !packet_id && is_denied();
  if (!packet_id) return settle(sent, was_denied_ ? LeaseOutcome::denied : LeaseOutcome::undeliverable);
  if (sent.packet_id == 0) return settle(sent, LeaseOutcome::acknowledged);
  if (sent_.empty()) ack_timer_.observe(packet_id, now.mono);
  sent_.push_back(sent);
  ++load_.held;
  holds_isolated_ = lease.outcome == LeaseSignal::to_isolate;
}

void QueueConsumer::return_unsent() {
  for (const LeaseSignal& lease : unsent_)
    send(LeaseSignal::Kind::settle, lease.number, LeaseOutcome::unsent);
  unsent_.clear();
  end_isolation();
}

bool QueueConsumer::has_timed_out(Now now) const {
  return ack_timer_.has_reached(ack_timeout_, now.mono);
}

// ---------------------------------------------------------------- the queue

void QueueConsumer::attach(Now now) {
  World& world = context_.world;
  if (credit_ == 0 && sent_.empty()) return;
  const std::optional<WorkerAddress> owner = context_.port == nullptr
                                                 ? WorkerAddress{0, world.self.value}
                                                 : context_.port->locate(lane_, attempts_++);
  if (!owner) return;
  owner_ = *owner;
  id_ = world.next_message_id();
  context_.attached[id_] = this;
  signals_sent_ = signals_received_ = credits_sent_ = credits_answered_ = resumed_with_ = 0;
  paused_ = !has_room();
  heard_at_ = now.mono;
  send_credit(now);
}

void QueueConsumer::detach(LeaseOutcome outcome) {
  if (id_ == 0) return;
  for (const Sent& one : sent_) settle(one, outcome);
  send(LeaseSignal::Kind::detach);
  context_.attached.erase(std::exchange(id_, 0));
  unsent_.clear();
  paused_ = has_turn_ = false;
  end_isolation();
}

void QueueConsumer::claim_leases() {
  for (const std::uint64_t message_id : acknowledged_)
    send(LeaseSignal::Kind::settle_claimed, message_id, LeaseOutcome::acknowledged);
  for (Sent& one : sent_) {
    one.consumer = id_;
    one.number = 0;
    send(LeaseSignal::Kind::claim, one.message_id);
  }
}

void QueueConsumer::send_credit(Now now) {
  heartbeat_at_ = now.mono + lease_heartbeat;
  ++credits_sent_;
  send(LeaseSignal::Kind::attach, paused_ ? 0 : credit_);
}

void QueueConsumer::send(LeaseSignal::Kind kind, std::uint64_t number, LeaseOutcome outcome) {
  context_.outbox.add(owner_, lane_, {kind, id_, signals_sent_++, number, outcome});
}

void QueueConsumer::handle(LeaseSignal signal, Now now) {
  if (signal.kind == LeaseSignal::Kind::reset || signal.sequence != signals_received_++) return detach();
  heard_at_ = now.mono;
  if (signal.kind == LeaseSignal::Kind::attached) {
    knows_clean_ends_ = (signal.number & LeaseSignal::knows_clean_ends) != 0;
    if (++credits_answered_ == 1 && (signal.number & LeaseSignal::awaits_claims) != 0) claim_leases();
    if (credits_answered_ >= resumed_with_) has_turn_ = false;
    return;
  }
  if (unsent_.empty()) unsent_since_ = now.mono;
  unsent_.push_back(std::move(signal));
  if (credit_ == 0 || paused_ || credits_answered_ < resumed_with_) return_unsent();
}

void QueueConsumer::node_down(std::uint16_t node) {
  if (owner_.node == node) detach();
}

void QueueConsumer::tick(Now now) {
  if (id_ == 0) return attach(now);
  if (heard_at_ + lease_silence_max <= now.mono) return detach();
  has_turn_ = false;
  const bool drains = load_.isolating == this && !holds_isolated_;
  if (!unsent_.empty() && unsent_since_ + (drains ? drain_wait_ : unsent_lease_wait) <= now.mono) {
    if (drains) drain_wait_ *= 2;
    paused_ = true;
    send_credit(now);
    return_unsent();
  }
  if (heartbeat_at_ <= now.mono) send_credit(now);
}

}  // namespace meshmq::broker
