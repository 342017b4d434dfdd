#pragma once
// Which subscription is owed which message, and what it has received.

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "sim/client.hpp"
#include "sim/combined/plan.hpp"

namespace meshmq::sim {

/// Losses that nodes have counted, summed over all processes of a run.
struct CountedLosses {
  std::uint64_t evicted = 0;
  std::uint64_t expired = 0;
  std::uint64_t refused = 0;
  std::uint64_t ids_dropped = 0;  ///< at a bound of deduplication
};

/// An acknowledged message must reach every subscription that it matched when it was published. Two reasons
/// excuse it, if a node has counted them: eviction from a small queue, and the message's own expiry. A
/// shared subscription is one subscription, whichever member receives the message.
class Ledger {
 public:
  /// A set of subscriptions, one bit for each.
  using Subscriptions = std::uint64_t;

  struct Entry {
    Publication publication;
    Subscriptions owed = 0;
    Subscriptions received = 0;
    Micros published_at = 0;
    Micros acknowledged_at = -1;
    Micros last_sent_at = 0;
    std::set<std::string> sent_to{};  ///< nodes
    bool retransmitted = false;
    bool maybe_refused = false;  ///< and then accepted as a retransmission, after later messages

    /// Order is that of acceptance.
    bool has_place_in_order() const { return acknowledged_at >= 0 && !maybe_refused; }
  };

  /// Members of a group give the same name.
  Subscriptions subscription(const std::string& name, const std::string& filter, bool small_queue);
  MessageId add(Publication publication);
  /// The message is published now, while these subscriptions exist.
  void publish(MessageId message, Subscriptions existing, Micros now);
  void acknowledge(MessageId message, Micros now) { entries_[message].acknowledged_at = now; }
  /// False if the subscription has received the message before.
  bool receive(MessageId message, Subscriptions by);
  bool matches(MessageId message, Subscriptions subscription) const;
  void forgive(MessageId message) { entries_[message].owed = 0; }
  /// The publisher has reconnected, and sends an unacknowledged message again.
  void retransmit(MessageId message, const std::string& node, Micros now);
  void send_to(MessageId message, const std::string& node) { entries_[message].sent_to.insert(node); }
  void suspect_refusal(MessageId message) { entries_[message].maybe_refused = true; }
  /// The subscription has ended with its session, and is owed nothing any more.
  void cancel(Subscriptions subscription);

  /// Whether the message can have waited for the subscription until it expired.
  using MayExpire = std::function<bool(const Entry&, Subscriptions)>;
  /// Appends a line for each unexcused debt. Returns the number of deliveries that were owed.
  std::uint64_t check(CountedLosses counted, const MayExpire& may_expire,
                      std::vector<std::string>& violations) const;
  const std::vector<Entry>& entries() const { return entries_; }

 private:
  struct Subscription {
    std::string name;
    std::string filter;  ///< without the prefix of a shared or exclusive subscription
    bool small_queue = false;
  };

  Subscriptions matching(const std::string& topic) const;

  std::vector<Subscription> subscriptions_;
  std::vector<Entry> entries_;  ///< by MessageId
};

}  // namespace meshmq::sim
