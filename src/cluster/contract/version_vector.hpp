#pragma once
// What a node has heard of: how it tells a row that is new from one that was deleted.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>

#include "cluster/contract/shared_rows.hpp"

namespace meshmq::cluster {

/// For each writer the time up to which all that it wrote has been here: the row itself, a later one of its
/// key, or what deleted it. So a row from before that time which is not here was deleted, however long ago.
/// A writer is one life of a node's process. Thread rule: one owner. Limit: `writers_max`.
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
  /// Only what the other one has heard of as well stays.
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
  /// Above the limit: forgets who has been silent for longest. Returns the last time of those; 0: none.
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
  /// By writer.
  const std::map<std::uint64_t, std::uint64_t>& times() const { return times_; }
  friend bool operator==(const VersionVector&, const VersionVector&) = default;

 private:
  std::map<std::uint64_t, std::uint64_t> times_;
};

}  // namespace meshmq::cluster
