#pragma once
// Which session wants what: filter -> subscribers, private to one worker.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "broker/session/session.hpp"
#include "topic/topic_table.hpp"

namespace meshmq::broker {

/// [MQTT5 3.8.3.1] What a subscription asks for beyond its filter.
struct SubscriptionOptions {
  std::uint32_t subscription_id : 28 = 0;  ///< 0: none
  std::uint32_t qos_bits : 2 = 0;
  std::uint32_t no_local : 1 = 0;
  std::uint32_t retain_as_published : 1 = 0;

  mqtt::QoS qos() const { return static_cast<mqtt::QoS>(qos_bits); }
  /// The form of the options on disk and on the wire.
  std::uint32_t packed() const {
    return subscription_id | std::uint32_t{qos_bits} << 28 | std::uint32_t{no_local} << 30 |
           std::uint32_t{retain_as_published} << 31;
  }
  static SubscriptionOptions unpacked(std::uint32_t bits) {
    return {bits & 0x0FFFFFFF, bits >> 28 & 3, bits >> 30 & 1, bits >> 31};
  }
};

/// One entry of a filter's list: 16 bytes, read in sequence by the fan-out.
struct Subscriber {
  Session* session;
  SubscriptionOptions options;
  std::uint32_t position;  ///< in Session::subscriptions
};

/// The subscribers of one filter. A single one, the usual case, needs no further memory. Order is of no
/// meaning.
class SubscriberList {
 public:
  SubscriberList() = default;
  SubscriberList(const SubscriberList&) = delete;
  SubscriberList& operator=(const SubscriberList&) = delete;

  std::span<Subscriber> all() { return {all_.begin(), all_.size()}; }
  std::size_t size() const { return all_.size(); }
  bool empty() const { return all_.empty(); }
  Subscriber& operator[](std::size_t i) { return all_[i]; }

  void add(Subscriber subscriber) { all_.push_back(subscriber); }
  /// Fills the gap with the last one and tells that one's session where it is now.
  void remove(std::uint32_t index);

  /// The filter's route is being replicated, on the request with the latest of these tokens.
  bool awaits_route() const { return route_pending_.value != 0; }
  void await_route(SubscribeToken token) { route_pending_ = token; }
  /// All nodes have the routes that `token` requested.
  void route_known(SubscribeToken token) {
    if (route_pending_ == token) route_pending_ = {};
  }

  /// See RecentMessages.
  std::uint32_t filter_hash() const { return filter_hash_; }
  void set_filter_hash(std::string_view filter);

 private:
  OneOrMany<Subscriber> all_;
  SubscribeToken route_pending_;
  std::uint32_t filter_hash_ = 0;
};

/// Keeps both sides of every subscription in step: the filter's list and the session's. Thread rule: one
/// owner. Visitors of match() must not change the table.
class SubscriptionTable {
 public:
  explicit SubscriptionTable(std::uint64_t seed) : table_(seed) {}

  struct Subscribed {
    SubscriberList& list;
    bool is_new;     ///< the session had no subscription of this filter; otherwise its options are replaced
    bool add_route;  ///< Router::subscribe(token) is to make the filter's route
  };
  /// The first subscriber adds the route. Those who subscribe before it is replicated request it too, and so
  /// wait for it.
  Subscribed subscribe(Session& session, std::string_view filter, SubscriptionOptions options,
                       SubscribeToken token);

  /// Passes all subscriptions on. `to` must have none, and neither session is Session::listed.
  static void hand_over(Session& from, Session& to);

  enum class Unsubscribed { not_found, others_remain, was_last };
  Unsubscribed unsubscribe(Session& session, std::string_view filter);
  /// Ends one subscription of the session, the last of its list; `filter` becomes its text if nobody else has
  /// it.
  bool unsubscribe_any(Session& session, std::string& last_filter);

  bool contains(Session& session, std::string_view filter) {
    SubscriberList* list = find(filter);
    return list != nullptr && find(session, *list) != nullptr;
  }
  SubscriberList* find(std::string_view filter) { return table_.find(filter); }
  /// The session's entry in the list, or nullptr. Costs the smaller of both sides.
  static Subscriber* find(Session& session, SubscriberList& list);
  static std::string_view filter_of(const SubscriberList& list) { return Table::filter_of(list); }

  template <class Visit>
  void match(std::string_view topic, Visit&& visit) {
    table_.match(topic, std::forward<Visit>(visit));
  }

  /// Subscriptions, not filters.
  std::size_t size() const { return size_; }
  /// Those added less those removed while their sessions were Session::listed.
  std::ptrdiff_t listed_balance() const { return listed_balance_; }
  std::size_t filter_count() const { return table_.size(); }

 private:
  using Table = topic::TopicTable<SubscriberList>;

  /// False: the session has subscribed to it before.
  bool add(Session& session, SubscriberList& list, SubscriptionOptions options);
  void remove(Session& session, Subscriber& subscriber);

  Table table_;
  std::size_t size_ = 0;
  std::ptrdiff_t listed_balance_ = 0;
};

}  // namespace meshmq::broker
