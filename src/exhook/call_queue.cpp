#include "exhook/call_queue.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::exhook {

void CallQueue::push(Call call) {
  const CallId id = call.id;
  const bool awaited = !is_event(call.hook);
  if (awaited) awaited_.insert(id);
  if (!awaited) event_bytes_ += call.footprint();
  if (call.order_key.empty()) {
    (awaited ? urgent_ : ready_).insert(id);
  } else {
    const auto entry = sequences_.try_emplace(call.order_key).first;
    entry->second.list_of(call.hook).insert(id);
    if (awaited) ++entry->second.awaited;
    offer(entry);
  }
  calls_.emplace(id, std::move(call));
}

std::optional<Call> CallQueue::pop(bool only_urgent) {
  const std::set<CallId>& ids = urgent_.empty() && !only_urgent ? ready_ : urgent_;
  if (ids.empty()) return std::nullopt;
  return remove(*ids.begin(), true);
}

void CallQueue::release(const std::string& order_key) {
  const auto entry = sequences_.find(order_key);
  if (entry == sequences_.end()) return;
  entry->second.blocked = false;
  offer(entry);
}

std::optional<Call> CallQueue::pop_expired(TimePoint time) {
  if (awaited_.empty() || calls_.at(*awaited_.begin()).deadline > time) return std::nullopt;
  return remove(*awaited_.begin(), false);
}

Call CallQueue::remove(CallId id, bool blocks) {
  Call call = std::move(calls_.extract(id).mapped());
  const bool awaited = awaited_.erase(id) != 0;
  if (!awaited) event_bytes_ -= call.footprint();
  urgent_.erase(id);
  ready_.erase(id);
  if (const auto entry = sequences_.find(call.order_key); entry != sequences_.end()) {
    entry->second.list_of(call.hook).erase(id);
    if (awaited) --entry->second.awaited;
    if (blocks) entry->second.blocked = true;
    offer(entry);
  }
  return call;
}

void CallQueue::offer(Sequences::iterator entry) {
  constexpr CallId none = UINT64_MAX;
  Sequence& sequence = entry->second;
  urgent_.erase(sequence.offered);
  ready_.erase(sequence.offered);
  if (sequence.blocked) return;
  const auto first = [&](const std::set<CallId>& ids) { return ids.empty() ? CallId{none} : *ids.begin(); };
  sequence.offered = first(sequence.others);
  if (sequence.awaited == 0) sequence.offered = std::min(sequence.offered, first(sequence.message_events));
  if (sequence.offered == none) {
    sequences_.erase(entry);
  } else {
    (sequence.awaited > 0 ? urgent_ : ready_).insert(sequence.offered);
  }
}

}  // namespace meshmq::exhook
