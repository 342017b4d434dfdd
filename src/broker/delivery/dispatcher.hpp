#pragma once
// Finds the sessions that subscribe to a message and delivers it to each exactly once.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/metrics.hpp"
#include "broker/contract/settings/rate_limits.hpp"
#include "broker/delivery/delivery.hpp"
#include "broker/delivery/fresh_values.hpp"
#include "broker/delivery/publish_frames.hpp"
#include "broker/delivery/subscription_table.hpp"
#include "broker/observe/observation.hpp"
#include "broker/session/moving.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// Throttling switches the tally on while there are quotas, and empties it. Thread rule: one owner.
struct CopyTally {
  bool on = false;
  QuotaUse::Counts by_publisher;

  /// A message from another node has been charged there.
  [[gnu::cold]] void add(const mqtt::Message& message, std::size_t copies) {
    if (copies != 0 && message.origin() == 0) by_publisher[std::string(message.publisher())] += copies;
  }
};

/// The fan-out of one worker. One matching filter, the usual case, is one run through its list. Several are
/// merged first: a client gets one copy for each Subscription Identifier of its subscriptions, and one for
/// those without, with the largest QoS among them ([MQTT-3.3.4-2], [MQTT-3.3.4-5]). Clients that hand
/// messages on by identifier look at one only. Allocates nothing per subscriber at QoS 0.
class Dispatcher {
 public:
  Dispatcher(SubscriptionTable& subscriptions, Delivery& delivery, Metrics& metrics, Observation& observation)
      : subscriptions_(subscriptions),
        delivery_(delivery),
        metrics_(metrics),
        observation_(observation),
        frames_(metrics) {}

  /// Returns how many copies were accepted.
  std::size_t deliver(const mqtt::MessagePtr& message, Now now);
  /// Calls take(session, copy) once for each subscribing session, whose copies are combined.
  void for_each_copy(const mqtt::MessagePtr& message, const std::function<void(Session&, Outgoing)>& take);
  /// Messages with these ids, and no others, are routed by two nodes. Durable sessions deduplicate for
  /// themselves; the others get only the first copy.
  void expect_duplicates(const std::vector<std::uint64_t>& ids);
  /// Replaces the copy by the combined ones of the session's current subscriptions. False: none matches.
  bool reconsider(Session& session, Outgoing& outgoing);
  /// Calls take(copy) for each of the copies that this one stands for.
  template <class Take>
  void split(Session& session, Outgoing outgoing, const Take& take) {
    if (outgoing.combined == Combined::no) return take(std::move(outgoing));
    for (Outgoing& copy : parts_of(session, std::move(outgoing))) take(std::move(copy));
  }
  const RecentMessages& recent() const { return recent_; }
  Watermarks& watermarks() { return watermarks_; }
  FreshValues& fresh() { return fresh_; }
  CopyTally& tally() { return tally_; }

 private:
  static constexpr std::uint32_t none = 0xFFFFFFFF;
  struct Copy {
    Session* session;
    Delivery::Grant grant;
    std::uint32_t subscription_id;
    std::uint32_t next;  ///< the same session's copy with another identifier, or `none`
    bool skipped = false;
  };

  /// [MQTT-3.8.3-3] No Local.
  bool is_own(const mqtt::Message& message, const Subscriber& subscriber) {
    return subscriber.options.no_local && is_publisher(message, subscriber);
  }
  bool is_publisher(const mqtt::Message& message, const Subscriber& subscriber);
  /// [MQTT-3.3.1-12], [MQTT-3.3.1-13]
  Delivery::Grant grant(const mqtt::Message& message, const Subscriber& subscriber) const {
    const SubscriptionOptions options = subscriber.options;
    return {delivery_.qos_for(*subscriber.session, message.qos(), options.qos()),
            options.retain_as_published && message.retain()};
  }
  bool comes_again(const mqtt::Message& message);
  std::size_t deliver_again(const mqtt::MessagePtr& message, Now now);
  std::size_t fan_out(SubscriberList& list, const mqtt::MessagePtr& message, Now now);
  void merge(SubscriberList& list, const mqtt::Message& message);
  /// The copy with this identifier, new if the session has none yet.
  Copy& copy_for(Session& session, std::uint32_t subscription_id);
  /// Of the session's entries in `copies_`.
  Outgoing combined_copy(const Session& session, const mqtt::MessagePtr& message) const;
  /// `newer`: subscriptions that get no copy if they were made after the message.
  std::vector<Outgoing> copies_for(Session& session, const mqtt::MessagePtr& message,
                                   const NewSubscriptions* newer);
  std::vector<Outgoing> parts_of(Session& session, Outgoing combined);
  std::size_t intercept_copies(Session& session, const mqtt::MessagePtr& message, Now now);
  std::size_t fan_out_merged(const mqtt::MessagePtr& message, Now now);

  SubscriptionTable& subscriptions_;
  Delivery& delivery_;
  Metrics& metrics_;
  Observation& observation_;
  PublishFrames frames_;
  RecentMessages recent_;
  Watermarks watermarks_;
  FreshValues fresh_;
  std::unordered_map<std::uint64_t, bool> twice_;  ///< and whether the first one has come
  std::vector<SubscriberList*> lists_;             ///< scratch
  std::vector<Copy> copies_;                       ///< scratch
  CopyTally tally_;
};

}  // namespace meshmq::broker
