#include "exhook/call_queue.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::exhook {

namespace {

constexpr CallId no_call = UINT64_MAX;

CallId first_call(const std::set<CallId>& ids, CallId from = 0) {
  const auto found = ids.lower_bound(from);
  return found == ids.end() ? no_call : *found;
}

CallClass class_of(const Call& call) {
  if (is_event(call.hook)) return CallClass::event;
  if (call.hook != Hook::message_publish) return CallClass::access;
  return call.order_key.empty() ? CallClass::unordered_message : CallClass::message;
}

}  // namespace

std::set<CallId>& CallQueue::Sequence::list_of(Hook hook) {
  if (is_event(hook)) return is_about_message(hook) ? message_events : client_events;
  return hook == Hook::message_publish ? messages : access;
}

void CallQueue::push(Call call) {
  const CallId id = call.id;
  Call& stored = calls_.emplace(id, std::move(call)).first->second;
  stored.kind = class_of(stored);
  if (is_event(stored.hook)) event_bytes_ += stored.footprint();
  if (stored.order_key.empty()) return put_back(stored);
  const auto [entry, is_new] = sequences_.try_emplace(stored.order_key);
  entry->second.list_of(stored.hook).insert(id);
  if (!is_new && !is_event(stored.hook)) held_.emplace(stored.overtakes_at, id);
  offer(entry);
}

Call* CallQueue::pop(const HasRoom& has_room) {
  auto best = ready_.end();
  for (auto it = ready_.begin(); it != ready_.end();) {
    const auto [kind, home, id] = *it;
    const bool has_best = best != ready_.end();
    if (has_best && std::get<CallClass>(*best) == CallClass::access && kind != CallClass::access) break;
    if ((!has_best || id < std::get<CallId>(*best)) && has_room(kind, home)) best = it;
    it = ready_.upper_bound({kind, home, no_call});
  }
  if (best == ready_.end()) return nullptr;
  Call& call = calls_.at(std::get<CallId>(*best));
  ready_.erase(best);
  if (is_event(call.hook) && !call.order_key.empty()) sequences_.at(call.order_key).event_is_running = true;
  return &call;
}

Call CallQueue::finish(CallId id) {
  Call call = std::move(calls_.extract(id).mapped());
  if (is_event(call.hook)) event_bytes_ -= call.footprint();
  if (call.order_key.empty() || call.kind == CallClass::access) return call;
  const auto entry = sequences_.find(call.order_key);
  Sequence& sequence = entry->second;
  sequence.list_of(call.hook).erase(id);
  if (is_event(call.hook)) {
    sequence.offered_event = 0;
    sequence.event_is_running = false;
  }
  offer(entry);
  return call;
}

void CallQueue::overtake(TimePoint time, TimePoint now) {
  while (!held_.empty() && held_.begin()->first <= time) {
    Call& call = calls_.at(held_.extract(held_.begin()).value().second);
    call.waiting_since = now;
    const auto entry = sequences_.find(call.order_key);
    entry->second.overtaken = std::max(entry->second.overtaken, call.id);
    offer(entry);
  }
}

std::vector<CallId> CallQueue::pop_waiting(Hook hook, TimePoint time) {
  std::vector<CallId> ids;
  for (auto it = ready_.begin(); it != ready_.end() && std::get<CallClass>(*it) < CallClass::awaited_event;) {
    const Call& call = calls_.at(std::get<CallId>(*it));
    const bool is_due = call.hook == hook && call.waiting_since <= time;
    if (is_due) ids.push_back(call.id);
    it = is_due ? ready_.erase(it) : std::next(it);
  }
  return ids;
}

void CallQueue::offer(Sequences::iterator entry) {
  Sequence& sequence = entry->second;
  const CallId obstacle = first_call(sequence.client_events, sequence.overtaken);
  while (first_call(sequence.access) < obstacle)
    release(sequence.access.extract(sequence.access.begin()).value());
  const CallId message = first_call(sequence.messages);
  const bool is_busy = sequence.event_is_running && sequence.offered_event > sequence.overtaken;
  if (message < obstacle && !is_busy && std::exchange(sequence.offered_message, message) != message)
    release(message);
  if (!sequence.event_is_running) offer_event(sequence);
  if (message == no_call && sequence.offered_event == 0) sequences_.erase(entry);
}

void CallQueue::offer_event(Sequence& sequence) {
  if (const CallId earlier = std::exchange(sequence.offered_event, 0); earlier != 0)
    ready_.erase(place_of(calls_.at(earlier)));
  CallId next = first_call(sequence.client_events);
  if (sequence.messages.empty()) next = std::min(next, first_call(sequence.message_events));
  if (next >= first_call(sequence.messages)) return;
  Call& call = calls_.at(next);
  call.kind =
      sequence.messages.empty() && sequence.access.empty() ? CallClass::event : CallClass::awaited_event;
  sequence.offered_event = next;
  put_back(call);
}

void CallQueue::release(CallId id) {
  const Call& call = calls_.at(id);
  held_.erase({call.overtakes_at, id});
  put_back(call);
}

}  // namespace meshmq::exhook
