#include "broker/queues/served_queue.hpp"

#include "broker/channel/publish/publishing.hpp"
#include "broker/channel/world.hpp"
#include "broker/queues/blame.hpp"
#include "mqtt/properties.hpp"

namespace meshmq::broker {

namespace {

constexpr std::size_t queue_steps_per_run = 2048;
/// After a move, delivery pauses for at most this long while consumers claim their leases.
constexpr Duration lease_claim_wait = std::chrono::seconds(3);

mqtt::MessagePtr with_delivery_properties(const Leases::Item& item) {
  if (item.attempts.deliveries == 1 && item.dead_reason.empty()) return item.message;
  mqtt::MessageParts parts = item.message->parts();
  std::string properties(parts.properties);
  if (!item.dead_reason.empty()) mqtt::append_user_property(properties, "dead-reason", item.dead_reason);
  if (item.attempts.deliveries > 1)
    mqtt::append_user_property(properties, "delivery-count", std::to_string(item.attempts.deliveries));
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
      lane_(world, session, queue.strategy),
      leases_(queue_, lane_, world.random.next()) {
  for (LoadedMessage& loaded : lane_.loaded()) {
    const LeaseNumber number = leases_.add(std::move(loaded));
    const Leases::Item& item = leases_.items().at(number);
    if (item.attempts.deliveries != 0 && inherited_.emplace(item.message->id(), number).second)
      leases_.inherit(number);
  }
}

bool ServedQueue::serves(const Session& session, const DeclaredQueue& queue) const {
  return session.serial == serial_ && queue.strategy == queue_.strategy &&
         queue.successor_lane == queue_.successor_lane;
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
  if (signal.kind == Kind::settle) return settle(id, signal.number, signal.outcome, now);
  if (signal.kind >= Kind::claim) return handle_claim(signal, now);
  // The consumer has settled everything that its client has seen.
  if (signal.kind == Kind::detach) return detach(id, LeaseOutcome::unsent);
  leases_.set_credit(id, signal.number);
  send(id, {.kind = Kind::attached,
            .number =
                LeaseSignal::knows_clean_ends | (leases_.awaits_claims() ? LeaseSignal::awaits_claims : 0)});
}

void ServedQueue::handle_claim(const LeaseSignal& signal, Now now) {
  const auto it = inherited_.find(signal.number);
  if (it == inherited_.end()) return;
  leases_.claim(signal.consumer, it->second);
  if (signal.kind == LeaseSignal::Kind::settle_claimed)
    settle(signal.consumer, it->second, signal.outcome, now);
}

void ServedQueue::dismiss_consumers() {
  for (const auto& [id, attachment] : attachments_)
    outbox_.add(attachment.worker, queue_.lane, {LeaseSignal::Kind::reset, id});
}

void ServedQueue::send(ConsumerId id, LeaseSignal signal) {
  Attachment& attachment = attachments_.at(id);
  signal.consumer = id;
  signal.sequence = attachment.sent++;
  outbox_.add(attachment.worker, queue_.lane, std::move(signal));
}

void ServedQueue::settle(ConsumerId id, LeaseNumber number, LeaseOutcome outcome, Now now) {
  if (outcome == LeaseOutcome::left || outcome == LeaseOutcome::left_alone) note_clean_return(number);
  const Leases::Settled settled = leases_.settle(id, number, outcome, now.mono);
  if (settled == Leases::Settled::done) {
    ++totals_.acked;
    erase(number);
  } else if (settled == Leases::Settled::dead) {
    ++totals_.dead;
    transfers_.push_back(number);
  }
}

void ServedQueue::note_clean_return(LeaseNumber number) {
  const std::uint32_t allowed = queue_.clean_returns.value_or(world_.config.clean_returns);
  leases_.set_clean_returns(allowed);
  const auto item = leases_.items().find(number);
  if (queue_.clean_returns || allowed <= 1 || queue_.deliveries_max == 0 || item == leases_.items().end() ||
      item->second.attempts.deliveries <= queue_.deliveries_max || std::exchange(warned_of_returns_, true))
    return;
  world_.log.warning(
      "queue '{}' has delivered a message more often than max_deliveries, because {} clean disconnects are "
      "no failures; to count them, set clean_returns = 1",
      queue_.name, allowed);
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
  if (commit_ && *commit_ == Commit::refused) postpone_transfer();
  if (claims_end_at_ == TimePoint{}) claims_end_at_ = now.mono + lease_claim_wait;
  if (leases_.awaits_claims() && claims_end_at_ <= now.mono) leases_.end_claims();
  leases_.make_room();
  run(now);
  report_drops(now);
}

void ServedQueue::run(Now now) {
  if (commit_ && *commit_ == Commit::done) end_transfer();
  const bool is_open = !paused_ && !leases_.awaits_claims();
  std::size_t left = queue_steps_per_run;
  while (left != 0 && is_open && (queue_.successor_lane.empty() ? lease_one(now) : hand_over_one(now)))
    --left;
  while (left != 0 && drop_one(now)) --left;
  if (left == 0) world_.sessions.note_fed(session_);
  if (!transfers_.empty() && !commit_) begin_transfer(now);
}

bool ServedQueue::load(Now now) {
  std::optional<LoadedMessage> loaded = lane_.load(now);
  if (!loaded) return false;
  const bool is_dead = loaded->is_dead;
  const LeaseNumber number = leases_.add(*std::move(loaded));
  if (is_dead) transfers_.push_back(number);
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
  const std::optional<LeaseNumber> number = leases_.lease(now.mono);
  if (!number) return leases_.wants_more() && load(now);
  const Leases::Item& item = leases_.items().at(*number);
  if (is_outdated(*item.message, now)) {
    leases_.settle(item.holder, *number, LeaseOutcome::acknowledged, now.mono);
    count_dropped(item.message.get(), now);
    erase(*number);
    return true;
  }
  if (item.attempts.deliveries > 1) ++totals_.redelivered;
  send(item.holder, {.kind = LeaseSignal::Kind::lease,
                     .number = *number,
                     .outcome = leases_.needs_isolation(item) ? LeaseSignal::to_isolate : LeaseOutcome(),
                     .message = with_delivery_properties(item)});
  return true;
}

bool ServedQueue::hand_over_one(Now now) {
  if (commit_ || !world_.node.router.has_route(queue_.successor_lane)) return false;
  if (transfers_.empty()) lane_.unsubscribe(queue_.filter);
  const std::optional<LeaseNumber> number = front(now);
  if (!number) return false;
  leases_.withdraw(*number);
  transfers_.push_back(*number);
  return true;
}

// ---------------------------------------------------------------- limits

bool ServedQueue::is_outdated(const mqtt::Message& message, Now now) const {
  return world_.delivery.has_expired(message, now) || is_past_retention(message.created_at(), now);
}

bool ServedQueue::is_past_retention(WallMillis created_at, Now now) const {
  const WallMillis end = created_at + queue_.retention.count();
  return queue_.retention != Duration(0) && end <= now.wall &&
         end <= world_.delivery.time().now_for(created_at, now.wall);
}

bool ServedQueue::exceeds_limits(std::size_t more) const {
  return (queue_.messages_max != 0 && session_.inflight.size() + lane_.size() + more > queue_.messages_max) ||
         (queue_.bytes_max != 0 && leases_.bytes() + lane_.bytes() + more > queue_.bytes_max);
}

void ServedQueue::count_dropped(const mqtt::Message* outdated, Now now) {
  count_discard(world_.metrics, outdated != nullptr ? Discard::expired : Discard::work_queue);
  ++totals_.dropped;
  if (outdated != nullptr && !world_.delivery.has_expired(*outdated, now)) ++unreported_outdated_;
  if (outdated == nullptr && queue_.holds_dead_letters) ++unreported_letters_;
}

void ServedQueue::report_drops(Now now) {
  if (unreported_outdated_ + unreported_letters_ == 0 || now.mono < report_at_) return;
  report_at_ = now.mono + std::chrono::minutes(1);
  if (const std::uint64_t count = std::exchange(unreported_outdated_, 0); count != 0)
    world_.log.warning(
        "queue '{}' has deleted {} messages that were not consumed within its data_retention_period",
        queue_.name, count);
  if (const std::uint64_t count = std::exchange(unreported_letters_, 0); count != 0)
    world_.log.warning(
        "queue '{}' is full and has dropped {} dead letters; to keep them, set dead_letter_overflow = refuse",
        queue_.name, count);
}

bool ServedQueue::evict(Now now) {
  const bool evicted = lane_.evict();
  if (evicted) count_dropped(nullptr, now);
  return evicted;
}

bool ServedQueue::drop_outdated_parked(Now now) {
  if (queue_.retention == Duration(0) || !lane_.has_parked_rows() || lane_.reader().is_frozen()) return false;
  MessageQueue& stored = *session_.queue;
  const RowNumber row = stored.parked_index()->first_row();
  if (!is_past_retention(stored.parked_keys()->created_by(row), now)) return false;
  world_.journal.discard(session_, {*stored.take_paged(row)}, true);
  count_discard(world_.metrics, Discard::expired);
  ++totals_.dropped;
  ++unreported_outdated_;
  return true;
}

bool ServedQueue::drop_one(Now now) {
  if (drop_outdated_parked(now)) return true;
  const bool overflows = exceeds_limits(0);
  const bool drops_oldest = overflows && queue_.overflow == QueueOverflow::drop_oldest;
  // A QoS 0 message cannot be refused.
  if (overflows && !drops_oldest && lane_.has_qos0()) return evict(now);
  if (drops_oldest && lane_.has_parked_rows()) return evict(now);
  const std::optional<LeaseNumber> oldest = front(now);
  if (!oldest) return drops_oldest && evict(now);
  const mqtt::Message& message = *leases_.items().at(*oldest).message;
  if (!drops_oldest && !is_outdated(message, now)) return false;
  count_dropped(drops_oldest ? nullptr : &message, now);
  erase_waiting(*oldest);
  return true;
}

// ---------------------------------------------------------------- dead letters

void ServedQueue::begin_transfer(Now now) {
  const bool has_successor = !queue_.successor_lane.empty();
  const std::string& target = has_successor ? queue_.successor_lane : queue_.partner_lane;
  if (!world_.node.router.has_route(target)) return;
  RuleOutputs records;
  for (const LeaseNumber number : transfers_) {
    const Leases::Item& item = leases_.items().at(number);
    const std::string_view reason =
        has_successor ? std::string_view(item.dead_reason) : failure_reason(item.attempts);
    records.push_back(addressed_to_lane(target, *item.message, reason, world_.next_message_id(), now));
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

/// One message stays, to find out when there is room again.
void ServedQueue::postpone_transfer() {
  commit_.reset();
  if (!queue_.successor_lane.empty()) return;
  for (const LeaseNumber number : std::span(transfers_).subspan(1)) {
    lane_.park_dead(leases_.items().at(number));
    leases_.erase(number);
  }
  transfers_.resize(1);
}

void ServedQueue::end_transfer() {
  lane_.resume_dead();
  for (const LeaseNumber number : std::span(transfers_).first(submitted_)) erase(number);
  transfers_.erase(transfers_.begin(), transfers_.begin() + static_cast<std::ptrdiff_t>(submitted_));
  commit_.reset();
}

// ---------------------------------------------------------------- operators

ServedQueue::LeaseStates ServedQueue::lease_states() const {
  LeaseStates states;
  for (const auto& [number, item] : leases_.items())
    states[item.slot] = {number, leases_.is_waiting(number), item.attempts.deliveries};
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
  result.messages = session_.inflight.size() + lane_.size();
  result.bytes = leases_.bytes() + lane_.bytes();
  result.inflight = leases_.leased();
  result.consumers = attachments_.size();
  result.full = exceeds_limits(1);
  if (!leases_.items().empty()) result.oldest_at = leases_.items().begin()->second.message->created_at();
  result.oldest_at = lane_.reader().oldest_with(result.oldest_at);
  result.parked = lane_.reader().summary();
  return result;
}

bool ServedQueue::is_idle() const {
  return attachments_.empty() && session_.inflight.empty() && lane_.size() == 0 &&
         lane_.reader().find_parked_keys() == nullptr && queue_.successor_lane.empty() &&
         session_.dropped_count + unreported_outdated_ + unreported_letters_ == 0;
}

}  // namespace meshmq::broker
