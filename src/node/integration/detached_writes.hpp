#pragma once
// The slow writes of a lane, which continue while the lane writes other keys.

#include <map>
#include <optional>
#include <vector>

#include "node/integration/lane_entry.hpp"

namespace meshmq::node {

/// Holds all entries of a key until none of its records is being written, which keeps the key in order.
/// Thread rule: one owner.
class DetachedWrites {
 public:
  /// How many later records wait in memory behind one write. Further ones are parked.
  static constexpr std::size_t waiting_max = 500;
  static constexpr std::size_t waiting_bytes_max = std::size_t{2} << 20;

  /// Some keys of a write, as if they had been a write of their own.
  struct Part {
    LaneWrite write{};
    rule::BatchResult result{};
  };

  /// Takes the entries of the write, and all others with the same keys. It leaves empty entries behind.
  void detach(LaneWrite write, std::vector<LaneEntry>& entries);
  /// Stores a result for take_ended(). The write must be here, so it cannot have had its final result.
  void update(SinkStamp began, rule::BatchResult result);
  /// Appends the entries of keys that are no longer being written. Call it until it returns nothing.
  std::optional<Part> take_ended(std::vector<LaneEntry>& entries);
  /// Takes a new record if its key is here, and may add a request to park those that follow.
  bool hold(const mqtt::MessagePtr& record, std::vector<broker::ParkRequest>& requests);

  bool empty() const { return writes_.empty(); }
  bool has_key(broker::OrderingKey key) const;
  bool has_retries() const;

 private:
  struct Held {
    LaneEntry entry{};
    broker::OrderingKey key = 0;
    std::optional<std::size_t> position{};  ///< in the write
  };
  struct Detached {
    LaneWrite write{};  ///< without indexes
    std::vector<Held> held{};
    std::map<broker::OrderingKey, bool> keys{};  ///< whether later records are parked
    std::optional<rule::BatchResult> result{};   ///< until take_ended()
    std::size_t waiting = 0;
    std::size_t waiting_bytes = 0;
  };

  static Part split(Detached& detached, rule::BatchResult result, std::vector<LaneEntry>& entries);

  std::map<SinkStamp, Detached> writes_;  ///< by LaneWrite::began
};

}  // namespace meshmq::node
