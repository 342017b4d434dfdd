#include "sim/combined/audit.hpp"

#include <fmt/format.h>

#include <tuple>

namespace meshmq::sim {

namespace {

class Auditor {
 public:
  Auditor(const Ledger& ledger, const Excuses& excuses, Outcome& outcome)
      : entries_(ledger.entries()), excuses_(excuses), outcome_(outcome) {}

  void expect(const Delivery& delivery) { stream_of(delivery).to_come.insert(delivery.message); }

  void check_duplicate(const Delivery& delivery) {
    const auto [it, first] = may_repeat_.try_emplace({delivery.subscription, delivery.message});
    if (first) return outcome_.duplicates.count(it->second = excuses_.for_duplicate(delivery));
    if (it->second.empty()) return report(delivery, "twice at QoS 2");
    ++outcome_.duplicates.excuses[it->second].needed;
  }

  void check_order(const Delivery& delivery) {
    Stream& stream = stream_of(delivery);
    const MessageId message = delivery.message;
    stream.to_come.erase(stream.to_come.find(message));
    if (!stream.received.insert(message).second || !entries_[message].has_place_in_order()) return;
    if (message != *stream.received.rbegin()) return check_overtakers(stream, delivery);
    const auto next = stream.to_come.upper_bound(message);
    outcome_.order.count(excuses_.for_overtaking(delivery, next == stream.to_come.end() ? message : *next));
  }

 private:
  /// What one subscription receives from one publisher, on one topic and at one QoS.
  struct Stream {
    std::set<MessageId> received;
    std::multiset<MessageId> to_come;
  };

  Stream& stream_of(const Delivery& delivery) {
    const Publication& sent = entries_[delivery.message].publication;
    return streams_[{delivery.subscription, sent.publisher, sent.topic, sent.qos}];
  }

  bool is_resent_qos1(MessageId message) const {
    return entries_[message].retransmitted && entries_[message].publication.qos == mqtt::QoS::at_least_once;
  }

  /// The other copy of `later` must still come, and in order, unless it was refused or evicted.
  bool was_resent_early(const Stream& stream, const Delivery& delivery, MessageId later) const {
    if (outcome_.faults == 0 || !is_resent_qos1(later)) return false;
    const bool follows = stream.to_come.contains(later);
    if (is_resent_qos1(delivery.message))
      return follows || entries_[later].acknowledged_at < 0 || delivery.small_queue;
    return follows && excuses_.was_buffered_at_resend(delivery, later);
  }

  void check_overtakers(Stream& stream, const Delivery& delivery) {
    Excuse excuse;
    for (auto it = stream.received.upper_bound(delivery.message); it != stream.received.end();) {
      const MessageId later = *it++;
      excuse = excuses_.for_overtaking(delivery, later);
      if (!excuse.empty()) continue;
      if (!was_resent_early(stream, delivery, later)) return report(delivery, fmt::format("after {}", later));
      excuse = "a resent QoS 1 message arrives early";
      stream.received.erase(later);
    }
    outcome_.order.count(excuse);
    ++outcome_.order.excuses[excuse].needed;
  }

  void report(const Delivery& delivery, std::string_view what) {
    outcome_.violations.push_back(fmt::format("at {} ms: {} receives {} {}", delivery.at / 1000,
                                              delivery.client, delivery.message, what));
  }

  const std::vector<Ledger::Entry>& entries_;
  const Excuses& excuses_;
  Outcome& outcome_;
  std::map<std::pair<Ledger::Subscriptions, MessageId>, Excuse> may_repeat_;
  std::map<std::tuple<Ledger::Subscriptions, std::string_view, std::string_view, mqtt::QoS>, Stream> streams_;
};

}  // namespace

void audit(std::span<const Delivery> deliveries, const Ledger& ledger, const Excuses& excuses,
           Outcome& outcome) {
  Auditor auditor(ledger, excuses, outcome);
  for (const Delivery& delivery : deliveries) {
    if (delivery.ordered) auditor.expect(delivery);
  }
  for (const Delivery& delivery : deliveries) {
    if (delivery.once) auditor.check_duplicate(delivery);
    if (delivery.ordered) auditor.check_order(delivery);
  }
}

}  // namespace meshmq::sim
