#pragma once
// Decides which consumer gets which message of a queue, and what happens when it fails.

#include <map>
#include <optional>
#include <set>
#include <unordered_map>

#include "base/random.hpp"
#include "broker/contract/queue_catalog.hpp"
#include "broker/queues/lease_signals.hpp"

namespace meshmq::broker {

/// A message that was loaded from the front of its lane.
struct LoadedMessage {
  mqtt::MessagePtr message;
  mqtt::PacketId slot = 0;  ///< in the lane's in-flight window
  std::string dead_reason{};
};

/// Holds the front of a queue. A message is waiting, leased, or withdrawn until its owner erases it.
///
/// With a hash strategy, a key belongs to one consumer while that has leases of it. After the first of them
/// is settled the key gets no more, so it becomes free for the least busy consumer. Thread rule: one owner.
class Leases {
 public:
  struct Item : LoadedMessage {
    std::uint64_t key = 0;
    ConsumerId holder = 0;
    std::uint32_t deliveries = 0;
    std::uint32_t failures = 0;
    bool suspect = false;  ///< it may have crashed a consumer, so it is leased alone
    TimePoint retry_at{};  ///< TimePoint{}: not delayed
  };
  enum class Settled : std::uint8_t { unknown, returned, done, dead };

  /// `queue` must outlive this object and keep its strategy.
  Leases(const DeclaredQueue& queue, std::uint64_t seed) : queue_(queue), random_(seed) {}

  /// Adds the consumer if it is new. It holds at most `credit` leases.
  void set_credit(ConsumerId id, std::size_t credit);
  /// `outcome` applies to its leases, and must be no failure.
  void remove_consumer(ConsumerId id, LeaseOutcome outcome);

  void add(LoadedMessage loaded);
  /// After lease() has found nothing: whether another message could be leased.
  bool wants_more() const;
  /// Leases one message to its Item::holder.
  std::optional<LeaseNumber> lease();
  /// A message that is done or dead is withdrawn.
  Settled settle(ConsumerId id, LeaseNumber number, LeaseOutcome outcome, TimePoint now);
  void end_delays(TimePoint now);

  std::optional<LeaseNumber> first_waiting() const;
  bool is_waiting(LeaseNumber number) const { return waiting_.contains(number); }
  /// The message must be waiting.
  void withdraw(LeaseNumber number);
  /// The message must be withdrawn.
  void erase(LeaseNumber number);

  const std::map<LeaseNumber, Item>& items() const { return items_; }
  std::size_t bytes() const { return bytes_; }
  std::size_t leased() const { return leased_; }
  std::size_t waiting() const { return waiting_.size(); }

 private:
  struct Consumer {
    std::size_t credit = 0;
    std::size_t leases = 0;
    bool isolated = false;          ///< it holds a suspect
    std::uint64_t rank = 0;         ///< the lowest is served first
    std::set<LeaseNumber> ready{};  ///< the next messages of its keys
  };
  struct Key {
    ConsumerId owner = 0;
    std::size_t leases = 0;
    bool draining = false;
    std::set<LeaseNumber> waiting{};
  };

  bool is_ordered() const { return queue_.strategy >= DispatchStrategy::hash_clientid; }
  LeaseNumber grant(ConsumerId id, LeaseNumber number);
  void release(Item& item, bool acknowledged);
  /// Returns whether the message is dead.
  bool count_failure(Item& item, LeaseOutcome outcome, TimePoint now) const;
  void put_back(LeaseNumber number);
  void rank(ConsumerId id, Consumer& consumer, bool served);
  /// Calls change(key), and keeps the key's first message in the right ready list.
  template <class Change>
  void change_key(std::uint64_t hash, Change&& change);

  const DeclaredQueue& queue_;
  Random random_;
  std::map<LeaseNumber, Item> items_;
  std::set<LeaseNumber> waiting_;
  std::set<LeaseNumber> ready_;  ///< for any consumer
  std::set<std::pair<TimePoint, LeaseNumber>> delayed_;
  std::unordered_map<std::uint64_t, Key> keys_;
  std::unordered_map<ConsumerId, Consumer> consumers_;
  std::set<std::pair<std::uint64_t, ConsumerId>> with_room_;  ///< by rank
  LeaseNumber last_number_ = 0;
  std::uint64_t turn_ = 0;
  std::size_t bytes_ = 0;
  std::size_t leased_ = 0;
  std::size_t leased_bytes_ = 0;
};

}  // namespace meshmq::broker
