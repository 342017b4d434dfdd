#include "broker/delivery/dispatcher.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::broker {

std::size_t Dispatcher::deliver(const mqtt::MessagePtr& message, Now now) {
  lists_.clear();
  subscriptions_.match(message->topic(), [this](SubscriberList& list) { lists_.push_back(&list); });
  if (lists_.empty()) return 0;
  // [MQTT-3.3.2-5]
  if (message->expired(now.wall)) {
    count_discard(metrics_, Discard::expired_in_transit);
    if (observation_.topics.any()) observation_.topics.dropped(message->topic());
    return 0;
  }
  if ((!twice_.empty() || !message->sequenced()) && comes_again(*message)) [[unlikely]]
    return deliver_again(message, now);
  frames_.begin(*message, observation_.looks_at(*message, now), now);
  std::uint32_t signatures = 0;
  for (const SubscriberList* list : lists_) signatures |= list->signature();
  recent_.add(*message, now.mono, signatures);
  watermarks_.observe(*message);
  fresh_.note(message);
  std::size_t count = 0;
  if (lists_.size() == 1) {
    count = fan_out(*lists_.front(), message, now);
  } else {
    for (SubscriberList* list : lists_) merge(*list, *message);
    count = fan_out_merged(message, now);
  }
  observation_.count(*message, frames_.finish(), now);
  if (tally_.on) tally_.add(*message, count);
  return count;
}

void Dispatcher::for_each_copy(const mqtt::MessagePtr& message,
                               const std::function<void(Session&, Outgoing)>& take) {
  subscriptions_.match(message->topic(), [&](SubscriberList& list) { merge(list, *message); });
  for (const Copy& copy : copies_)
    take(*copy.session, {message, SubscriptionIds(copy.subscription_id), copy.grant.qos, copy.grant.retain});
  copies_.clear();
}

void Dispatcher::expect_duplicates(const std::vector<std::uint64_t>& ids) {
  auto earlier = std::exchange(twice_, {});
  for (const std::uint64_t id : ids) twice_[id] = earlier[id];
  recent_.since(recent_.begin(), nullptr, [this](const RecentMessages::Entry& entry) {
    if (twice_.contains(entry.id)) twice_[entry.id] = true;
  });
}

bool Dispatcher::comes_again(const mqtt::Message& message) {
  const auto it = twice_.find(message.id());
  if (it != twice_.end()) return std::exchange(it->second, true);
  // A QoS 2 message that is routed again can overtake its announcement, which takes the control link.
  if (message.sequenced() || message.qos() != mqtt::QoS::exactly_once ||
      message.will() != mqtt::WillKind::none)
    return false;
  bool seen = false;
  recent_.since(recent_.begin(), nullptr,
                [&](const RecentMessages::Entry& entry) { seen |= entry.id == message.id(); });
  return seen;
}

std::size_t Dispatcher::deliver_again(const mqtt::MessagePtr& message, Now now) {
  frames_.begin(*message, false, now);
  for (SubscriberList* list : lists_) merge(*list, *message);
  std::erase_if(copies_, [](const Copy& copy) {
    return !copy.session->journal || copy.grant.qos == mqtt::QoS::at_most_once;
  });
  const std::size_t count = fan_out_merged(message, now);
  observation_.count(*message, frames_.finish(), now);
  return count;
}

bool Dispatcher::reconsider(Session& session, Outgoing& outgoing) {
  const mqtt::Message& message = *outgoing.message;
  const auto ids = outgoing.subscription_ids.values();
  Outgoing same{.message = outgoing.message, .subscription_ids = {}};
  Outgoing other = same;
  bool same_wanted = false;
  bool other_wanted = false;
  subscriptions_.match(message.topic(), [&](SubscriberList& list) {
    const Subscriber* subscriber = SubscriptionTable::find(session, list);
    if (subscriber == nullptr || is_own(message, *subscriber)) return;
    const std::uint32_t id = subscriber->options.subscription_id;
    const bool is_same = id == 0 ? ids.empty() : std::find(ids.begin(), ids.end(), id) != ids.end();
    (is_same ? same_wanted : other_wanted) = true;
    Outgoing& merged = is_same ? same : other;
    const Delivery::Grant granted = grant(message, *subscriber);
    merged.qos = mqtt::max_qos(merged.qos, granted.qos);
    merged.retain = merged.retain || granted.retain;
    merged.subscription_ids.add(id);
  });
  if (same_wanted || other_wanted) outgoing = std::move(same_wanted ? same : other);
  return same_wanted || other_wanted;
}

bool Dispatcher::is_publisher(const mqtt::Message& message, const Subscriber& subscriber) {
  if (message.publisher() != subscriber.session->client_id) return false;
  count_discard(metrics_, Discard::no_local);
  observation_.raise(mqtt::EventKind::delivery_dropped, *subscriber.session, message, message.qos(),
                     "no_local");
  return true;
}

[[gnu::always_inline]] inline std::size_t Dispatcher::fan_out(SubscriberList& list,
                                                              const mqtt::MessagePtr& message, Now now) {
  constexpr std::size_t ahead = 8;
  const auto subscribers = list.all();
  std::size_t count = 0;
  for (std::size_t i = 0; i < subscribers.size(); ++i) {
    if (i + ahead < subscribers.size()) __builtin_prefetch(subscribers[i + ahead].session);
    const Subscriber& subscriber = subscribers[i];
    if (is_own(*message, subscriber)) continue;
    const SubscriptionIds ids(subscriber.options.subscription_id);
    const bool taken =
        delivery_.deliver(*subscriber.session, message, grant(*message, subscriber), ids, frames_, now);
    if (taken) ++count;
  }
  return count;
}

Dispatcher::Copy& Dispatcher::copy_for(Session& session, std::uint32_t subscription_id) {
  const auto end = static_cast<std::uint32_t>(copies_.size());
  // The position is trusted only if what stands there points back: no clearing, no stamp that could wrap.
  const bool is_known = session.merged_at < end && copies_[session.merged_at].session == &session;
  std::uint32_t next = none;
  if (is_known) {
    for (std::uint32_t at = session.merged_at; at != none; at = copies_[at].next) {
      if (copies_[at].subscription_id == subscription_id) return copies_[at];
    }
    next = session.merged_at;
  }
  session.merged_at = end;
  return copies_.emplace_back(Copy{&session, {}, subscription_id, next});
}

void Dispatcher::merge(SubscriberList& list, const mqtt::Message& message) {
  for (const Subscriber& subscriber : list.all()) {
    if (is_own(message, subscriber)) continue;
    const Delivery::Grant granted = grant(message, subscriber);
    Copy& copy = copy_for(*subscriber.session, subscriber.options.subscription_id);
    copy.grant.qos = mqtt::max_qos(copy.grant.qos, granted.qos);
    copy.grant.retain = copy.grant.retain || granted.retain;
  }
}

std::size_t Dispatcher::fan_out_merged(const mqtt::MessagePtr& message, Now now) {
  std::size_t count = 0;
  for (const Copy& copy : copies_) {
    const SubscriptionIds ids(copy.subscription_id);
    if (delivery_.deliver(*copy.session, message, copy.grant, ids, frames_, now)) ++count;
  }
  copies_.clear();
  return count;
}

}  // namespace meshmq::broker
