#pragma once
// A version vector, by which a node distinguishes a new row from a deleted one.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>

#include "cluster/contract/shared_rows.hpp"

namespace meshmq::cluster {

/// For each writer, the time up to which this node has seen all its writes: the row itself, a later row with
/// its key, or its deletion. A row from before that time that is missing here was therefore deleted, however
/// long ago. A writer is one run of a node's process. Thread rule: one owner. Limit: `writers_max`.
class VersionVector {
 public:
  static constexpr std::size_t writers_max = 250;

  bool covers(RowStamp stamp) const {
    const auto it = times_.find(stamp.writer);
    return it != times_.end() && stamp.time <= it->second;
  }
  void raise(std::uint64_t writer, std::uint64_t time) {
    std::uint64_t& known = times_[writer];
    known = std::max(known, time);
  }
  void merge(const VersionVector& other) {
    for (const auto& [writer, time] : other.times_) raise(writer, time);
  }
  /// Keeps only what `other` covers too.
  void narrow(const VersionVector& other) {
    for (auto it = times_.begin(); it != times_.end();) {
      const auto theirs = other.times_.find(it->first);
      if (theirs == other.times_.end()) {
        it = times_.erase(it);
      } else {
        it->second = std::min(it->second, theirs->second);
        ++it;
      }
    }
  }
  /// Above the limit, drops the writers that have been inactive longest. Returns their latest time, or 0.
  std::uint64_t trim() {
    std::uint64_t latest = 0;
    while (times_.size() > writers_max) {
      const auto oldest = std::min_element(times_.begin(), times_.end(),
                                           [](const auto& a, const auto& b) { return a.second < b.second; });
      latest = std::max(latest, oldest->second);
      times_.erase(oldest);
    }
    return latest;
  }
  /// The times, by writer.
  const std::map<std::uint64_t, std::uint64_t>& times() const { return times_; }
  friend bool operator==(const VersionVector&, const VersionVector&) = default;

 private:
  std::map<std::uint64_t, std::uint64_t> times_;
};

}  // namespace meshmq::cluster
