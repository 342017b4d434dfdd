#include "broker/delivery/dispatcher.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::broker {

namespace {

void combine_copies(Outgoing& all, const Outgoing& one) {
  all.combined = Combined::all;
  all.qos = mqtt::max_qos(all.qos, one.qos);
  all.retain = all.retain || one.retain;
  for (const std::uint32_t id : one.subscription_ids.values()) all.subscription_ids.add(id);
}

auto find_copy(std::vector<Outgoing>& copies, const SubscriptionIds& ids) {
  return std::ranges::find_if(copies, [&](const Outgoing& copy) {
    return std::ranges::equal(copy.subscription_ids.values(), ids.values());
  });
}

}  // namespace

std::size_t Dispatcher::deliver(const mqtt::MessagePtr& message, Now now) {
  lists_.clear();
  subscriptions_.match(message->topic(), [this](SubscriberList& list) { lists_.push_back(&list); });
  if (lists_.empty()) return 0;
  if (delivery_.has_expired(*message, now)) {
    count_discard(metrics_, Discard::expired_in_transit);
    if (observation_.topics.any()) observation_.topics.dropped(message->topic());
    return 0;
  }
  if ((!twice_.empty() || !message->sequenced()) && comes_again(*message)) [[unlikely]]
    return deliver_again(message, now);
  frames_.begin(*message, observation_.looks_at(*message, now), now);
  watermarks_.observe(*message);
  fresh_.note(message);
  std::size_t count = 0;
  if (lists_.size() == 1) {
    recent_.add(*message, now.mono, lists_.front()->filter_hash(), true);
    count = fan_out(*lists_.front(), message, now);
  } else {
    std::uint32_t signatures = 0;
    for (const SubscriberList* list : lists_) signatures |= RecentMessages::signature(list->filter_hash());
    recent_.add(*message, now.mono, signatures);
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
  for (const Copy& copy : copies_) {
    if (copy.next == none) take(*copy.session, combined_copy(*copy.session, message));
  }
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
  for (Copy& copy : copies_)
    copy.skipped = !copy.session->journal || copy.grant.qos == mqtt::QoS::at_most_once;
  const std::size_t count = fan_out_merged(message, now);
  observation_.count(*message, frames_.finish(), now);
  return count;
}

std::vector<Outgoing> Dispatcher::copies_for(Session& session, const mqtt::MessagePtr& message,
                                             const NewSubscriptions* newer) {
  std::vector<Outgoing> copies;
  subscriptions_.match(message->topic(), [&](SubscriberList& list) {
    const Subscriber* subscriber = SubscriptionTable::find(session, list);
    if (subscriber == nullptr || is_own(*message, *subscriber)) return;
    if (newer != nullptr && newer->made_after(SubscriptionTable::filter_of(list), *message)) return;
    const SubscriptionIds ids(subscriber->options.subscription_id);
    const Delivery::Grant granted = grant(*message, *subscriber);
    const auto same = find_copy(copies, ids);
    if (same == copies.end()) return copies.push_back(granted.copy_of(message, ids));
    same->qos = mqtt::max_qos(same->qos, granted.qos);
    same->retain = same->retain || granted.retain;
  });
  return copies;
}

bool Dispatcher::reconsider(Session& session, Outgoing& outgoing) {
  std::vector<Outgoing> copies = copies_for(session, outgoing.message, nullptr);
  if (copies.empty()) return false;
  // Without an id, the other copies of the message would not be recognized as duplicates.
  const auto same = find_copy(copies, outgoing.subscription_ids);
  if (outgoing.message->id() == 0 && same != copies.end()) copies = {*same};
  outgoing = std::move(copies.front());
  for (std::size_t i = 1; i < copies.size(); ++i) combine_copies(outgoing, copies[i]);
  return true;
}

std::vector<Outgoing> Dispatcher::parts_of(Session& session, Outgoing combined) {
  std::vector<Outgoing> copies =
      copies_for(session, combined.message, session.arrival ? &session.arrival->new_subscriptions : nullptr);
  if (std::exchange(combined.combined, Combined::no) == Combined::without_qos0)
    std::erase_if(copies, [](const Outgoing& copy) { return copy.qos == mqtt::QoS::at_most_once; });
  // The subscriptions that it was accepted for have ended since.
  if (copies.empty()) copies.push_back(std::move(combined));
  return copies;
}

Outgoing Dispatcher::combined_copy(const Session& session, const mqtt::MessagePtr& message) const {
  const auto outgoing_at = [&](std::uint32_t at) {
    return copies_[at].grant.copy_of(message, SubscriptionIds(copies_[at].subscription_id));
  };
  Outgoing all = outgoing_at(session.merged_at);
  bool skips = copies_[session.merged_at].skipped;
  for (std::uint32_t at = copies_[session.merged_at].next; at != none; at = copies_[at].next) {
    combine_copies(all, outgoing_at(at));
    skips = skips || copies_[at].skipped;
  }
  if (skips) all.combined = Combined::without_qos0;
  return all;
}

/// Returns the number of copies that need no delivery any more.
std::size_t Dispatcher::intercept_copies(Session& session, const mqtt::MessagePtr& message, Now now) {
  std::size_t wanted = 0;
  for (std::uint32_t at = session.merged_at; at != none; at = copies_[at].next)
    wanted += copies_[at].skipped ? 0 : 1;
  if (wanted == 0 || !delivery_.intercept(session, combined_copy(session, message), now)) return 0;
  for (std::uint32_t at = session.merged_at; at != none; at = copies_[at].next) copies_[at].skipped = true;
  return wanted;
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
    if (copy.next == none && Delivery::may_intercept(*copy.session))
      count += intercept_copies(*copy.session, message, now);
    if (copy.skipped) continue;
    const SubscriptionIds ids(copy.subscription_id);
    if (delivery_.deliver_accepted(*copy.session, message, copy.grant, ids, frames_, now)) ++count;
  }
  copies_.clear();
  return count;
}

}  // namespace meshmq::broker
