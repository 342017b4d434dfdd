#include "broker/delivery/subscription_table.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "base/hash.hpp"

namespace meshmq::broker {

void SubscriberList::remove(std::uint32_t index) {
  MESHMQ_ASSERT(index < size(), "no such subscriber");
  const Subscriber last = all_.back();
  all_.pop_back();
  if (index == size()) return;
  all_[index] = last;
  last.session->subscriptions[last.position].index = index;
}

void SubscriberList::set_filter_hash(std::string_view filter) {
  filter_hash_ = static_cast<std::uint32_t>(hash_bytes(filter));
}

SubscriptionTable::Subscribed SubscriptionTable::subscribe(Session& session, std::string_view filter,
                                                           SubscriptionOptions options,
                                                           SubscribeToken token) {
  SubscriberList& list = table_.insert(filter).first;
  const bool is_first = list.empty();
  if (is_first) list.set_filter_hash(filter);
  const bool is_new = add(session, list, options);
  const bool add_route = is_first || list.awaits_route();
  if (add_route) list.await_route(token);
  return {list, is_new, add_route};
}

void SubscriptionTable::hand_over(Session& from, Session& to) {
  MESHMQ_ASSERT(to.subscriptions.empty() && !from.listed && !to.listed, "the counts stay as they are");
  std::swap(from.subscriptions, to.subscriptions);
  for (const SubscriptionRef& ref : to.subscriptions) (*ref.list)[ref.index].session = &to;
}

bool SubscriptionTable::add(Session& session, SubscriberList& list, SubscriptionOptions options) {
  if (Subscriber* known = find(session, list)) {
    known->options = options;
    return false;
  }
  const auto position = static_cast<std::uint32_t>(session.subscriptions.size());
  session.subscriptions.push_back({&list, static_cast<std::uint32_t>(list.size())});
  list.add({&session, options, position});
  ++size_;
  if (session.listed) ++listed_balance_;
  return true;
}

SubscriptionTable::Unsubscribed SubscriptionTable::unsubscribe(Session& session, std::string_view filter) {
  SubscriberList* list = table_.find(filter);
  Subscriber* subscriber = list == nullptr ? nullptr : find(session, *list);
  if (subscriber == nullptr) return Unsubscribed::not_found;
  remove(session, *subscriber);
  if (!list->empty()) return Unsubscribed::others_remain;
  table_.erase(filter);
  return Unsubscribed::was_last;
}

bool SubscriptionTable::unsubscribe_any(Session& session, std::string& last_filter) {
  const SubscriptionRef ref = session.subscriptions.back();
  remove(session, (*ref.list)[ref.index]);
  if (!ref.list->empty()) return false;
  last_filter = filter_of(*ref.list);
  table_.erase(last_filter);
  return true;
}

Subscriber* SubscriptionTable::find(Session& session, SubscriberList& list) {
  if (list.size() <= session.subscriptions.size()) {
    const auto all = list.all();
    const auto it =
        std::find_if(all.begin(), all.end(), [&](const Subscriber& s) { return s.session == &session; });
    return it == all.end() ? nullptr : &*it;
  }
  const auto it = std::find_if(session.subscriptions.begin(), session.subscriptions.end(),
                               [&](const SubscriptionRef& ref) { return ref.list == &list; });
  return it == session.subscriptions.end() ? nullptr : &list[it->index];
}

void SubscriptionTable::remove(Session& session, Subscriber& subscriber) {
  const std::uint32_t position = subscriber.position;
  SubscriptionRef& ref = session.subscriptions[position];
  ref.list->remove(ref.index);
  const SubscriptionRef last = session.subscriptions.back();
  session.subscriptions.pop_back();
  if (position != session.subscriptions.size()) {
    session.subscriptions[position] = last;
    (*last.list)[last.index].position = position;
  }
  --size_;
  if (session.listed) --listed_balance_;
}

}  // namespace meshmq::broker
