#pragma once
// A last-writer-wins table as replication sees it: opaque rows with stamps, checksummed in buckets.

#include <array>
#include <bitset>
#include <compare>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/cursor.hpp"
#include "base/hash.hpp"
#include "base/node_time.hpp"
#include "base/time.hpp"

namespace meshmq::cluster {

/// When and by whom a row was written; the later one wins, ties go by the writer's hash.
struct RowStamp {
  std::uint64_t time = 0;  ///< as Stamp::time
  std::uint64_t writer = 0;

  WallMillis wall() const { return static_cast<WallMillis>(time >> 16); }
  friend auto operator<=>(const RowStamp&, const RowStamp&) = default;
};

inline constexpr std::size_t shared_buckets = 256;
using BucketSet = std::bitset<shared_buckets>;
/// XOR of the hashes of (key, stamp) of all rows in a bucket: equal on nodes that hold the same rows.
using BucketDigests = std::array<std::uint64_t, shared_buckets>;

inline std::size_t bucket_of(std::string_view key) {
  return hash_bytes(key) % shared_buckets;
}
inline std::uint64_t row_digest(std::string_view key, RowStamp stamp) {
  return hash_mix(hash_bytes(key, stamp.writer), stamp.time);
}

/// Why a row may be missing although it was not deleted.
enum class RowLife : std::uint8_t {
  permanent,   ///< there is no other reason
  ending,      ///< it expires, and clocks differ
  unreadable,  ///< a later version wrote it
};

/// Decides which tombstones are still needed.
class Deletions {
 public:
  virtual ~Deletions() = default;
  /// Whether all members have seen the deletion with this stamp.
  virtual bool known_to_all(RowStamp tombstone) const = 0;
  /// There are too many tombstones: from now on, every missing row written up to `time` counts as deleted.
  virtual void forget_until(std::uint64_t time) = 0;
};

/// Any node may write any row, and all nodes converge on the newest. A deleted row leaves a tombstone (no
/// value) until all members have seen it. Implemented by the owner of the data. Thread rule: the control
/// thread.
class SharedRows {
 public:
  virtual ~SharedRows() = default;
  /// Applies the row if it is newer than the stored one, and returns whether it did.
  virtual bool apply(std::string_view key, RowStamp stamp, std::string_view value) = 0;
  /// The digests of the rows, excluding tombstones.
  virtual const BucketDigests& digests() const = 0;
  /// XORs the tombstones from `since` on into `sums`.
  virtual void add_tombstones(BucketDigests& sums, std::uint64_t since) const = 0;
  /// XOR of the digests of all rows and tombstones.
  virtual std::uint64_t sum() const = 0;
  using Visit = std::function<void(std::string_view key, RowStamp stamp, std::string_view value)>;
  /// One slice of a Cursor over the rows in these buckets, including tombstones. `next` starts empty.
  virtual bool scan_buckets(const BucketSet& buckets, std::string& next, Budget& budget,
                            const Visit& visit) const = 0;
  /// All of them in one step.
  void for_each(const BucketSet& buckets, const Visit& visit) const {
    std::string next;
    Budget unlimited(SIZE_MAX);
    scan_buckets(buckets, next, unlimited, visit);
  }
  /// Gives each row its BackdatedTime, and visits the rows. Only the tables that
  /// control access support it.
  virtual void backdate(const Visit&) {}
  /// Whether a row or a tombstone exists.
  virtual bool holds(std::string_view key) const = 0;
  virtual RowLife life_of(std::string_view, std::string_view) const { return RowLife::permanent; }
  /// Converts the times in a peer's value to the local clock, which is ahead of the peer's by the given
  /// amount.
  virtual std::string in_our_time(std::string_view, std::string_view value, WallMillis) const {
    return std::string(value);
  }
  /// Expiring rows that were written since TimeStep::rows_from keep their remaining time. Calls the visitor
  /// for each such row. A large table may keep the visitor, and leave rows to continue_clock_step().
  virtual void clock_stepped(const TimeStep&, const Visit&) {}
  /// True: all rows are adjusted.
  virtual bool continue_clock_step(Budget&) { return true; }
  /// Drops unneeded tombstones and expired rows, and calls forgotten(key) for each.
  using Forgotten = std::function<void(std::string_view key)>;
  virtual void expire(WallMillis now, Deletions& deletions, const Forgotten& forgotten) = 0;
};

/// Applies a row from a peer, given how far the local clock is ahead of the peer's.
inline bool take_row(SharedRows& rows, std::string_view key, RowStamp stamp, std::string_view value,
                     WallMillis ahead) {
  if (ahead == 0 || value.empty()) return rows.apply(key, stamp, value);
  return rows.apply(key, stamp, rows.in_our_time(key, value, ahead));
}

}  // namespace meshmq::cluster
