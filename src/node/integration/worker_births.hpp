#pragma once
// A worker's Sparkplug births, with their counters and rebirth requests.

#include <cstddef>
#include <deque>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/contract/config.hpp"
#include "node/integration/messages.hpp"
#include "rule/functions/sparkplug_births.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class WorkerBirths {
 public:
  /// Within this time an edge node gets one rebirth request, and at most `rebirths_max` edge nodes get one.
  static constexpr Duration rebirth_interval = std::chrono::seconds(30);
  static constexpr std::size_t rebirths_max = 1000;

  /// The owner keeps `settings` current.
  explicit WorkerBirths(const RuleSettings& settings) : settings_(settings) {}

  rule::SparkplugBirths& known() { return known_; }
  bool empty() const { return known_.empty(); }
  void observe(const mqtt::Event& event);
  void change(const BirthsChanged& changes);
  void count_unresolved(const mqtt::Message& data, std::size_t metrics, TimePoint now);
  std::vector<mqtt::MessagePtr> take_rebirth_requests(Now now);
  SparkplugCounted take_counts() { return std::exchange(counted_, {}); }

 private:
  const RuleSettings& settings_;
  rule::SparkplugBirths known_;
  SparkplugCounted counted_;
  std::set<std::string> requested_;  ///< NCMD topics
  std::deque<std::pair<TimePoint, std::set<std::string>::iterator>> requested_until_;
  std::vector<std::string> unsent_;
};

}  // namespace meshmq::node
