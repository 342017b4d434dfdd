#pragma once
// The tombstones of a table, oldest first.

#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>
#include <utility>

#include "cluster/contract/shared_rows.hpp"

namespace meshmq::node {

/// An index of a table's tombstones, which are rows without a value. Limit: `tombstones_max` per table; those
/// dropped beyond it are reported to Deletions. Thread rule: one owner.
class Tombstones {
 public:
  static constexpr std::size_t tombstones_max = 100'000;
  /// The most rows that one sweep drops.
  static constexpr std::size_t sweep_max = 2000;

  /// `key` must live as long as the tombstone.
  void add(cluster::RowStamp stamp, std::string_view key) { index_.emplace(stamp, key); }
  void remove(cluster::RowStamp stamp, std::string_view key) { index_.erase({stamp, key}); }
  std::size_t size() const { return index_.size(); }

  /// Calls drop(key) for tombstones that are no longer needed. The table then erases their rows.
  template <class Drop>
  void sweep(cluster::Deletions& deletions, Drop&& drop) {
    const std::size_t before = size();
    for (auto it = index_.begin(); it != index_.end() && before - size() < sweep_max;) {
      const auto [stamp, key] = *it;
      if (index_.size() > tombstones_max) {
        deletions.forget_until(stamp.time);
      } else if (!deletions.known_to_all(stamp)) {
        ++it;
        continue;
      }
      it = index_.erase(it);
      drop(key);
    }
  }
  /// XORs the tombstones from `since` on into `sums`.
  void add_to(cluster::BucketDigests& sums, std::uint64_t since) const {
    for (auto it = index_.lower_bound({{since, 0}, {}}); it != index_.end(); ++it)
      sums[cluster::bucket_of(it->second)] ^= cluster::row_digest(it->second, it->first);
  }

 private:
  std::set<std::pair<cluster::RowStamp, std::string_view>> index_;
};

}  // namespace meshmq::node
