#include "broker/queues/served_queue.hpp"

#include "broker/channel/publish/publishing.hpp"
#include "broker/channel/world.hpp"
#include "mqtt/properties.hpp"

namespace meshmq::broker {

namespace {

constexpr std::size_t queue_steps_per_run = 2048;

std::string_view dead_reason_of(LeaseOutcome outcome) {
  if (outcome == LeaseOutcome::disconnected) return "disconnected";
  if (outcome == LeaseOutcome::timeout) return "timeout";
  return outcome == LeaseOutcome::undeliverable ? "undeliverable" : "rejected";
}

mqtt::MessagePtr with_delivery_properties(const Leases::Item& item) {
  if (item.deliveries == 1 && item.dead_reason.empty()) return item.message;
  mqtt::MessageParts parts = item.message->parts();
  std::string properties(parts.properties);
  if (!item.dead_reason.empty()) mqtt::append_user_property(properties, "dead-reason", item.dead_reason);
  if (item.deliveries > 1)
    mqtt::append_user_property(properties, "delivery-count", std::to_string(item.deliveries));
  parts.properties = properties;
  return mqtt::Message::make(parts);
}

}  // namespace

ServedQueue::ServedQueue(World& world, Publishing& publishing, LeaseOutbox& outbox, Session& session,
                         const DeclaredQueue& queue)
    : world_(world),
      publishing_(publishing),
      outbox_(outbox),
      session_(session),
      serial_(session.serial),
      queue_(queue),
      lane_(world, session),
      leases_(queue_, world.random.next()) {
  for (LoadedMessage& loaded : lane_.loaded()) leases_.add(std::move(loaded));
}

bool ServedQueue::serves(const Session& session, const DeclaredQueue& queue) const {
  return session.serial == serial_ && queue.strategy == queue_.strategy;
}

// ---------------------------------------------------------------- consumers

void ServedQueue::handle(WorkerAddress from, const LeaseSignal& signal, Now now) {
  using Kind = LeaseSignal::Kind;
  const ConsumerId id = signal.consumer;
  if (signal.kind == Kind::attach && signal.sequence == 0) attachments_.try_emplace(id, Attachment{from});
  const auto it = attachments_.find(id);
  if (it == attachments_.end() || it->second.received++ != signal.sequence) {
    detach(id, LeaseOutcome::interrupted);
    return outbox_.add(from, queue_.lane, {Kind::reset, id});
  }
  it->second.heard_at = now.mono;
  if (signal.kind == Kind::settle) return settle(signal, now);
  // The consumer has settled everything that its client has seen.
  if (signal.kind == Kind::detach) return detach(id, LeaseOutcome::unsent);
  leases_.set_credit(id, signal.number);
  send(id, {Kind::attached});
}

void ServedQueue::send(ConsumerId id, LeaseSignal signal) {
  Attachment& attachment = attachments_.at(id);
  signal.consumer = id;
  signal.sequence = attachment.sent++;
  outbox_.add(attachment.worker, queue_.lane, std::move(signal));
}

void ServedQueue::settle(const LeaseSignal& signal, Now now) {
  const Leases::Settled settled = leases_.settle(signal.consumer, signal.number, signal.outcome, now.mono);
  if (settled == Leases::Settled::done) {
    ++totals_.acked;
    erase(signal.number);
  } else if (settled == Leases::Settled::dead) {
    ++totals_.dead;
    transfers_.push_back({signal.number, dead_reason_of(signal.outcome)});
  }
}

void ServedQueue::detach(ConsumerId id, LeaseOutcome outcome) {
  if (attachments_.erase(id) != 0) leases_.remove_consumer(id, outcome);
}

template <class Which>
void ServedQueue::detach_if(Which&& which) {
  for (auto it = attachments_.begin(); it != attachments_.end();) {
    const auto& [id, attachment] = *it++;
    if (which(attachment)) detach(id, LeaseOutcome::interrupted);
  }
}

void ServedQueue::node_down(std::uint16_t node) {
  detach_if([&](const Attachment& attachment) { return attachment.worker.node == node; });
}

// ---------------------------------------------------------------- messages

void ServedQueue::tick(Now now) {
  detach_if(
      [&](const Attachment& attachment) { return attachment.heard_at + lease_silence_max <= now.mono; });
  totals_.dropped += lane_.take_dropped();
  if (commit_ && *commit_ == Commit::refused) commit_.reset();
  run(now);
}

void ServedQueue::run(Now now) {
  if (commit_ && *commit_ == Commit::done) end_transfer();
  leases_.end_delays(now.mono);
  std::size_t left = queue_steps_per_run;
  while (left != 0 && !paused_ && lease_one(now)) --left;
  while (left != 0 && drop_one(now)) --left;
  if (left == 0) world_.sessions.note_fed(session_);
  if (!transfers_.empty() && !commit_) begin_transfer(now);
}

bool ServedQueue::load(Now now) {
  std::optional<LoadedMessage> loaded = lane_.load(now);
  if (!loaded) return false;
  leases_.add(*std::move(loaded));
  return true;
}

std::optional<LeaseNumber> ServedQueue::front(Now now) {
  if (leases_.waiting() == 0) load(now);
  return leases_.first_waiting();
}

void ServedQueue::erase(LeaseNumber number) {
  lane_.erase(leases_.items().at(number));
  leases_.erase(number);
}

bool ServedQueue::lease_one(Now now) {
  const std::optional<LeaseNumber> number = leases_.lease();
  if (!number) return leases_.wants_more() && load(now);
  const Leases::Item& item = leases_.items().at(*number);
  if (is_outdated(*item.message, now)) {
    leases_.settle(item.holder, *number, LeaseOutcome::acknowledged, now.mono);
    count_dropped(true);
    erase(*number);
    return true;
  }
  if (item.deliveries > 1) ++totals_.redelivered;
  send(item.holder,
       {.kind = LeaseSignal::Kind::lease, .number = *number, .message = with_delivery_properties(item)});
  return true;
}

// ---------------------------------------------------------------- limits

bool ServedQueue::is_outdated(const mqtt::Message& message, Now now) const {
  return message.expired(now.wall) ||
         (queue_.retention != Duration(0) && Duration(now.wall - message.created_at()) >= queue_.retention);
}

bool ServedQueue::exceeds_limits(std::size_t more) const {
  return (queue_.messages_max != 0 && leases_.items().size() + lane_.size() + more > queue_.messages_max) ||
         (queue_.bytes_max != 0 && leases_.bytes() + lane_.bytes() + more > queue_.bytes_max);
}

void ServedQueue::count_dropped(bool outdated) {
  count_discard(world_.metrics, outdated ? Discard::expired : Discard::work_queue);
  ++totals_.dropped;
}

bool ServedQueue::evict() {
  const bool evicted = lane_.evict();
  if (evicted) count_dropped(false);
  return evicted;
}

bool ServedQueue::drop_one(Now now) {
  const bool overflows = exceeds_limits(0);
  const bool drops_oldest = overflows && queue_.overflow == QueueOverflow::drop_oldest;
  // A QoS 0 message cannot be refused.
  if (overflows && !drops_oldest && lane_.has_qos0()) return evict();
  const std::optional<LeaseNumber> oldest = front(now);
  if (!oldest) return drops_oldest && evict();
  if (!drops_oldest && !is_outdated(*leases_.items().at(*oldest).message, now)) return false;
  count_dropped(!drops_oldest);
  erase_waiting(*oldest);
  return true;
}

// ---------------------------------------------------------------- dead letters

void ServedQueue::begin_transfer(Now now) {
  if (!world_.node.router.has_route(queue_.partner_lane)) return;
  RuleOutputs records;
  for (const auto& [number, reason] : transfers_) {
    const mqtt::Message& message = *leases_.items().at(number).message;
    records.push_back(addressed_to_lane(queue_.partner_lane, message, reason, world_.next_message_id(), now));
  }
  submitted_ = records.size();
  commit_ = std::make_shared<Commit>(Commit::pending);
  const auto done = [commit = commit_, &sessions = world_.sessions,
                     lane = queue_.lane](PublishRefusal refusal) {
    *commit = refusal == PublishRefusal::none ? Commit::done : Commit::refused;
    if (const Session* session = sessions.find(lane)) sessions.note_fed(*session);
  };
  publishing_.submit(records, true, done, now);
}

void ServedQueue::end_transfer() {
  for (const Transfer& transfer : std::span(transfers_).first(submitted_)) erase(transfer.number);
  transfers_.erase(transfers_.begin(), transfers_.begin() + static_cast<std::ptrdiff_t>(submitted_));
  commit_.reset();
}

// ---------------------------------------------------------------- operators

ServedQueue::LeaseStates ServedQueue::lease_states() const {
  LeaseStates states;
  for (const auto& [number, item] : leases_.items())
    states[item.slot] = {number, leases_.is_waiting(number), item.deliveries};
  return states;
}

void ServedQueue::erase_waiting(LeaseNumber number) {
  leases_.withdraw(number);
  erase(number);
}

void ServedQueue::set_paused(bool paused) {
  if (std::exchange(paused_, paused) != paused) world_.sessions.note_fed(session_);
}

QueueStats ServedQueue::stats() const {
  QueueStats result = totals_;
  result.messages = leases_.items().size() + lane_.size();
  result.bytes = leases_.bytes() + lane_.bytes();
  result.inflight = leases_.leased();
  result.consumers = attachments_.size();
  result.full = exceeds_limits(1);
  if (!leases_.items().empty()) result.oldest_at = leases_.items().begin()->second.message->created_at();
  return result;
}

}  // namespace meshmq::broker
