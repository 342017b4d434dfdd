#pragma once
// Which numbered hints a session has been offered. Model: models/outbox.pml.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/bytes.hpp"

namespace meshmq::broker {

/// The place of a hint in the outbox that replays it.
struct HintNumber {
  std::uint64_t outbox = 0;  ///< 0: the hint has no number
  std::uint64_t number = 0;
  /// Identifies a series of consecutive numbers that one worker has received. Never 0 for a numbered hint.
  std::uint64_t run = 0;
};

/// The session has accepted each hint in these ranges, or did not need it. It sees only the hints that match
/// its subscriptions, so a range spans the others only within one run. Forgetting a range loses no message.
class OutboxRanges {
 public:
  bool empty() const { return ranges_.empty(); }
  bool contains(const HintNumber& hint) const;
  /// True: the stored form has changed.
  bool add(const HintNumber& hint);
  /// A hint of this outbox has passed the session by.
  void interrupt(std::uint64_t outbox);
  /// Forgets the range that was used longest ago, if there are more than `limit`: true.
  bool trim(std::size_t limit);
  /// For a merge: what one session did not need may match the subscriptions of the other.
  void intersect(const OutboxRanges& other);

  /// Runs are not stored.
  void write(ByteWriter& w) const;
  void read(ByteReader& r);

 private:
  struct Range {
    std::uint64_t outbox = 0;
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    std::uint64_t run = 0;  ///< that may extend it
  };

  std::vector<Range> ranges_;  ///< disjoint, and the latest last
};

}  // namespace meshmq::broker
