#include "sim/combined/ledger.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::sim {

Ledger::Subscriptions Ledger::subscription(const std::string& name, const std::string& filter,
                                           bool small_queue) {
  auto it = std::ranges::find(subscriptions_, name, &Subscription::name);
  if (it == subscriptions_.end()) {
    const std::string inner(topic::is_shared(filter) ? topic::parse_shared(filter)->filter
                                                     : std::string_view(filter));
    it = subscriptions_.insert(it, {name, inner, small_queue});
  }
  return Subscriptions{1} << (it - subscriptions_.begin());
}

MessageId Ledger::add(Publication publication) {
  entries_.push_back({std::move(publication)});
  return entries_.size() - 1;
}

Ledger::Subscriptions Ledger::matching(const std::string& topic) const {
  Subscriptions found = 0;
  for (std::size_t i = 0; i < subscriptions_.size(); ++i) {
    if (topic::matches(subscriptions_[i].filter, topic)) found |= Subscriptions{1} << i;
  }
  return found;
}

void Ledger::publish(MessageId message, Subscriptions existing, Micros now) {
  Entry& entry = entries_[message];
  entry.owed = existing & matching(entry.publication.topic);
  entry.published_at = now;
}

bool Ledger::receive(MessageId message, Subscriptions by) {
  Subscriptions& received = entries_[message].received;
  return (std::exchange(received, received | by) & by) == 0;
}

bool Ledger::matches(MessageId message, Subscriptions subscription) const {
  return message < entries_.size() && (matching(entries_[message].publication.topic) & subscription) != 0;
}

void Ledger::retransmit(MessageId message, const std::string& node, Micros now) {
  entries_[message].retransmitted = true;
  entries_[message].last_sent_at = now;
  send_to(message, node);
}

void Ledger::cancel(Subscriptions subscription) {
  for (Entry& entry : entries_) entry.owed &= ~subscription;
}

std::uint64_t Ledger::check(CountedLosses counted, const MayExpire& may_expire,
                            std::vector<std::string>& violations) const {
  std::uint64_t owed = 0;
  for (MessageId message = 0; message < entries_.size(); ++message) {
    const Entry& entry = entries_[message];
    if (entry.acknowledged_at < 0) continue;
    owed += static_cast<std::uint64_t>(std::popcount(entry.owed));
    // One count of an expired message may stand for all subscribers of a worker.
    const bool expires = entry.publication.expiry_s != mqtt::no_message_expiry && counted.expired != 0;
    for (Subscriptions missing = entry.owed & ~entry.received; missing != 0; missing &= missing - 1) {
      if (expires && may_expire(entry, Subscriptions{1} << std::countr_zero(missing))) continue;
      const Subscription& creditor = subscriptions_[static_cast<std::size_t>(std::countr_zero(missing))];
      if (creditor.small_queue && counted.evicted != 0) {
        --counted.evicted;
        continue;
      }
      violations.push_back(fmt::format("{} never receives {}{}{}", creditor.name, message,
                                       entry.publication.delay_s != 0 ? " (delayed)" : "",
                                       entry.publication.through_api ? " (API)" : ""));
    }
  }
  return owed;
}

}  // namespace meshmq::sim
