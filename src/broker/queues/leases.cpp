#include "broker/queues/leases.hpp"

#include <algorithm>

#include "base/hash.hpp"
#include "broker/contract/paging.hpp"

namespace meshmq::broker {

namespace {

/// How far a queue looks past messages that are delayed, or whose key is busy.
constexpr PageSize lease_lookahead{2000, 16 * 1024 * 1024};
/// Beyond this many open leases, only consumers without any get another.
constexpr PageSize lease_prefetch{20'000, 64 * 1024 * 1024};
constexpr Duration redispatch_delay_max = std::chrono::seconds(30);

}  // namespace

template <class Change>
void Leases::change_key(std::uint64_t hash, Change&& change) {
  Key& key = keys_[hash];
  const auto list = [&]() -> auto& {
    return key.owner == 0 ? ready_ : consumers_.at(key.owner).ready;
  };
  if (!key.waiting.empty()) list().erase(*key.waiting.begin());
  change(key);
  if (key.waiting.empty()) {
    if (key.owner == 0) keys_.erase(hash);
    return;
  }
  const Item& first = items_.at(*key.waiting.begin());
  const bool awaits_owner = key.owner != 0 && (key.draining || first.suspect);
  if (first.retry_at == TimePoint{} && !awaits_owner) list().insert(*key.waiting.begin());
}

// ---------------------------------------------------------------- consumers

void Leases::set_credit(ConsumerId id, std::size_t credit) {
  const auto [it, is_new] = consumers_.try_emplace(id);
  it->second.credit = credit;
  rank(id, it->second, is_new);
}

void Leases::remove_consumer(ConsumerId id, LeaseOutcome outcome) {
  set_credit(id, 0);
  const Consumer& consumer = consumers_.at(id);
  for (auto it = items_.begin(); consumer.leases != 0; ++it) {
    if (it->second.holder == id) settle(id, it->first, outcome, {});
  }
  consumers_.erase(id);
}

void Leases::rank(ConsumerId id, Consumer& consumer, bool served) {
  with_room_.erase({consumer.rank, id});
  constexpr unsigned turn_bits = 48;
  std::uint64_t turn = served ? ++turn_ : consumer.rank % (std::uint64_t{1} << turn_bits);
  if (served && queue_.strategy == DispatchStrategy::random) turn += random_.below(2 * consumers_.size());
  const bool by_load = is_ordered() || queue_.strategy == DispatchStrategy::least_inflight;
  consumer.rank = turn | (by_load ? std::uint64_t{consumer.leases} << turn_bits : 0);
  if (consumer.leases < consumer.credit && !consumer.isolated) with_room_.emplace(consumer.rank, id);
}

// ---------------------------------------------------------------- waiting messages

void Leases::add(LoadedMessage loaded) {
  Item& item = items_.emplace_hint(items_.end(), ++last_number_, Item{std::move(loaded)})->second;
  const mqtt::Message& message = *item.message;
  if (is_ordered())
    item.key =
        hash_bytes(queue_.strategy == DispatchStrategy::hash_topic ? message.topic() : message.publisher());
  bytes_ += message.footprint();
  put_back(last_number_);
}

void Leases::put_back(LeaseNumber number) {
  const Item& item = items_.at(number);
  waiting_.insert(number);
  if (item.retry_at != TimePoint{}) delayed_.emplace(item.retry_at, number);
  if (is_ordered()) return change_key(item.key, [&](Key& key) { key.waiting.insert(number); });
  if (item.retry_at == TimePoint{}) ready_.insert(number);
}

void Leases::withdraw(LeaseNumber number) {
  Item& item = items_.at(number);
  waiting_.erase(number);
  delayed_.erase({std::exchange(item.retry_at, {}), number});
  if (is_ordered()) return change_key(item.key, [&](Key& key) { key.waiting.erase(number); });
  ready_.erase(number);
}

void Leases::erase(LeaseNumber number) {
  bytes_ -= items_.extract(number).mapped().message->footprint();
}

void Leases::end_delays(TimePoint now) {
  while (!delayed_.empty() && delayed_.begin()->first <= now) {
    const LeaseNumber number = delayed_.begin()->second;
    withdraw(number);
    put_back(number);
  }
}

std::optional<LeaseNumber> Leases::first_waiting() const {
  return waiting_.empty() ? std::nullopt : std::optional(*waiting_.begin());
}

// ---------------------------------------------------------------- leases

bool Leases::wants_more() const {
  return !with_room_.empty() && ready_.empty() &&
         !lease_lookahead.reached_by(items_.size() - leased_, bytes_ - leased_bytes_);
}

std::optional<LeaseNumber> Leases::lease() {
  if (is_ordered() ? waiting_.empty() : ready_.empty()) return std::nullopt;
  constexpr LeaseNumber none = UINT64_MAX;
  const auto first_of = [](const std::set<LeaseNumber>& list) { return list.empty() ? none : *list.begin(); };
  const LeaseNumber common = first_of(ready_);
  // Nothing overtakes a suspect, or busy consumers would never become idle for it.
  const bool needs_idle =
      (common != none && items_.at(common).suspect) || lease_prefetch.reached_by(leased_, leased_bytes_);
  for (const auto& [position, id] : with_room_) {
    const Consumer& consumer = consumers_.at(id);
    const LeaseNumber number = std::min(common, first_of(consumer.ready));
    if (number != none && (!needs_idle || consumer.leases == 0)) return grant(id, number);
  }
  return std::nullopt;
}

LeaseNumber Leases::grant(ConsumerId id, LeaseNumber number) {
  Item& item = items_.at(number);
  if (is_ordered()) {
    change_key(item.key, [&](Key& key) {
      key.owner = id;
      ++key.leases;
    });
  }
  withdraw(number);
  item.holder = id;
  ++item.deliveries;
  ++leased_;
  leased_bytes_ += item.message->footprint();
  Consumer& consumer = consumers_.at(id);
  ++consumer.leases;
  consumer.isolated = item.suspect;
  rank(id, consumer, true);
  return number;
}

void Leases::release(Item& item, bool acknowledged) {
  Consumer& consumer = consumers_.at(item.holder);
  --consumer.leases;
  consumer.isolated = false;
  rank(std::exchange(item.holder, 0), consumer, false);
  --leased_;
  leased_bytes_ -= item.message->footprint();
  if (!is_ordered()) return;
  change_key(item.key, [&](Key& key) {
    if (--key.leases == 0) key.owner = 0;
    key.draining = key.owner != 0 && (key.draining || !acknowledged || consumers_.size() > 1);
  });
}

Leases::Settled Leases::settle(ConsumerId id, LeaseNumber number, LeaseOutcome outcome, TimePoint now) {
  using enum LeaseOutcome;
  const auto it = items_.find(number);
  if (it == items_.end() || it->second.holder != id) return Settled::unknown;
  Item& item = it->second;
  release(item, outcome == acknowledged);
  if (outcome == acknowledged) return Settled::done;
  if (outcome == unsent) --item.deliveries;
  if (outcome >= lost) item.suspect = outcome == lost || outcome == disconnected || outcome == timeout;
  if (outcome >= rejected && count_failure(item, outcome, now)) return Settled::dead;
  put_back(number);
  return Settled::returned;
}

bool Leases::count_failure(Item& item, LeaseOutcome outcome, TimePoint now) const {
  ++item.failures;
  if (outcome == LeaseOutcome::discarded && !queue_.holds_dead_letters) return true;
  if (queue_.deliveries_max != 0 && item.failures >= queue_.deliveries_max) return true;
  const Duration doubled = queue_.redispatch_interval * (1 << std::min(item.failures - 1, 15U));
  item.retry_at = now + std::max(queue_.redispatch_interval, std::min(doubled, redispatch_delay_max));
  return false;
}

}  // namespace meshmq::broker
