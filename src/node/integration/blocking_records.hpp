#pragma once
// The records of a lane that have failed and hold up their keys, whether they are in memory or parked.

#include <unordered_map>
#include <vector>

#include "node/integration/status.hpp"
#include "rule/contract/record.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class BlockingRecords {
 public:
  static constexpr std::size_t description_bytes_max = 4096;
  /// Of all errors and descriptions. In an outage every key can have a blocking record.
  static constexpr std::size_t text_bytes_max = std::size_t{1} << 20;

  struct Blocker {
    BlockingRecord shown{};
    broker::OrderingKey key = 0;
    std::uint64_t action = 0;
    std::uint64_t rank = 0;                    ///< lower for one that failed earlier
    std::optional<TimePoint> failing_since{};  ///< for give_up_after
    bool skipped = false;
  };

  /// Counts a failed attempt.
  Blocker& note(const mqtt::Message& record, const rule::BatchResult::Rejection& why);
  /// The record has left the lane.
  void erase(const mqtt::Message& record);
  void reset_times();
  void skip(Blocker& blocker);

  bool empty() const { return blockers_.empty(); }
  bool has_skipped() const { return skipped_ != 0; }
  /// nullptr: the record has not failed.
  const Blocker* find(const mqtt::Message& record) const;
  bool has_failed_for(const mqtt::Message& record, Duration time, TimePoint now) const;
  /// The first one of each key, if the request means it. Oldest first.
  std::vector<Blocker*> select(const BlockingRequest& request);

 private:
  std::unordered_map<std::uint64_t, Blocker> blockers_;  ///< by message ID
  std::uint64_t last_rank_ = 0;
  std::size_t text_bytes_ = 0;
  std::size_t skipped_ = 0;
};

}  // namespace meshmq::node
