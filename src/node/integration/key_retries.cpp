#include "node/integration/key_retries.hpp"

#include <algorithm>

#include "rule/contract/record.hpp"

namespace meshmq::node {

Duration KeyRetries::delay_after(broker::Attempts attempts, bool others_succeed) {
  return std::min(delay_min * (1 << std::min(attempts.deliveries - 1, 10U)),
                  others_succeed ? delay_max : outage_delay_max);
}

void KeyRetries::receive(broker::LentRecords& lent, std::uint64_t parks_seen,
                         std::vector<mqtt::MessagePtr>& dropped) {
  if (lent.attempts.empty() && keys_.empty() && just_parked_.empty()) return;
  lent.attempts.resize(lent.records.size());
  auto next = lent.attempts.begin();
  for (mqtt::MessagePtr& record : std::exchange(lent.records, {})) {
    const broker::Attempts attempts = *next++;
    const broker::OrderingKey key = rule::order_of(*record);
    if (const auto parked = just_parked_.find(key);
        parked != just_parked_.end() && parked->second > parks_seen) {
      if (record->qos() == mqtt::QoS::at_most_once) dropped.push_back(std::move(record));
    } else if (attempts.deliveries != 0 || keys_.contains(key)) {
      keys_.insert(key);
      waiting_.push_back({std::move(record), attempts});
    } else {
      lent.records.push_back(std::move(record));
    }
  }
  just_parked_.clear();
}

void KeyRetries::note(const broker::ParkRequest& request) {
  ++requests_;
  if (request.delay) just_parked_[request.key] = requests_;
}

void KeyRetries::end_write(std::vector<Retry> untried) {
  waiting_ = std::move(untried);
  keys_.clear();
  for (const Retry& one : waiting_) keys_.insert(rule::order_of(*one.record));
}

void KeyRetries::pause(Duration failed_after, bool others_succeed, TimePoint now) {
  constexpr Duration pause_max = std::chrono::seconds(60);
  pause_ = others_succeed ? std::clamp(4 * failed_after, delay_min, pause_max)
                          : std::clamp(2 * pause_, delay_min, outage_delay_max);
  due_at_ = now + pause_;
}

}  // namespace meshmq::node
