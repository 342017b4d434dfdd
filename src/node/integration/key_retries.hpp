#pragma once
// A sink's side of the parked keys of one lane.

#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "broker/contract/queues/parking.hpp"

namespace meshmq::node {

/// Records that return after a failure are written apart from the others, and get a fifth of the lane's time
/// if they fail again. Thread rule: one owner.
class KeyRetries {
 public:
  struct Retry {
    mqtt::MessagePtr record{};
    broker::Attempts attempts{};
  };

  static constexpr Duration delay_min{100};
  static constexpr Duration delay_max{5000};
  /// While nothing succeeds, so that delivery resumes soon after an outage.
  static constexpr Duration outage_delay_max{1000};

  static Duration delay_after(broker::Attempts attempts, bool others_succeed);

  /// Removes and keeps the records of failing keys. Also removes those that the worker has parked while the
  /// batch was on its way; the QoS 0 ones among them go to `dropped`.
  void receive(broker::LentRecords& lent, std::uint64_t parks_seen, std::vector<mqtt::MessagePtr>& dropped);
  /// Call it for every request, in order.
  void note(const broker::ParkRequest& request);

  bool empty() const { return keys_.empty(); }
  bool has_key(broker::OrderingKey key) const { return keys_.contains(key); }
  bool is_due(TimePoint now) const { return !waiting_.empty() && now >= due_at_; }
  void retry_now() { due_at_ = {}; }
  /// Until end_write(), later records of these keys still come here.
  std::vector<Retry> take() { return std::exchange(waiting_, {}); }
  void end_write(std::vector<Retry> untried);
  void pause(Duration failed_after, bool others_succeed, TimePoint now);

 private:
  std::vector<Retry> waiting_;
  std::unordered_set<broker::OrderingKey> keys_;
  /// The number of each key's request, since the last batch.
  std::unordered_map<broker::OrderingKey, std::uint64_t> just_parked_;
  std::uint64_t requests_ = 0;
  Duration pause_{0};
  TimePoint due_at_{};
};

}  // namespace meshmq::node
