#pragma once
// A last-writer-wins table as replication sees it: opaque rows with stamps, summed up in buckets.

#include <array>
#include <bitset>
#include <compare>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/hash.hpp"
#include "base/time.hpp"

namespace meshmq::cluster {

/// When and by whom a row was written; the later one wins, ties go by the writer's hash.
struct RowStamp {
  std::uint64_t time = 0;  ///< as Stamp::time
  std::uint64_t writer = 0;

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

/// Why a row may be missing though nobody deleted it.
enum class RowLife : std::uint8_t {
  lasting,     ///< there is no other reason
  ending,      ///< it has an end, and clocks differ
  unreadable,  ///< a later version wrote it
};

/// Says which marks of deletion are needed.
class Deletions {
 public:
  virtual ~Deletions() = default;
  /// All members have heard of what was deleted then.
  virtual bool known_to_all(RowStamp mark) const = 0;
  /// There are too many marks: every row that was written up to `time` and is missing counts as deleted.
  virtual void forget_until(std::uint64_t time) = 0;
};

/// Any node may write any row; every node ends up with the newest. A deleted row leaves a mark (no value)
/// until all members have heard of it. Implemented by whoever owns the data. Thread rule: the control thread.
class SharedRows {
 public:
  virtual ~SharedRows() = default;
  /// Takes the row if it is newer than what is there. Returns true if it did.
  virtual bool apply(std::string_view key, RowStamp stamp, std::string_view value) = 0;
  /// Of rows, without marks.
  virtual const BucketDigests& digests() const = 0;
  /// XORs the marks since then into the sums.
  virtual void add_marks(BucketDigests& sums, std::uint64_t since) const = 0;
  /// XOR of the digests of all rows and marks.
  virtual std::uint64_t sum() const = 0;
  using Visit = std::function<void(std::string_view key, RowStamp stamp, std::string_view value)>;
  /// Calls visit for every row in these buckets, marks included.
  virtual void for_each(const BucketSet& buckets, const Visit& visit) const = 0;
  /// A row or a mark is there.
  virtual bool holds(std::string_view key) const = 0;
  virtual RowLife life_of(std::string_view, std::string_view) const { return RowLife::lasting; }
  /// The value of a node whose clock ours is ahead of by so much, with its moments in our time.
  virtual std::string in_our_time(std::string_view, std::string_view value, WallMillis) const {
    return std::string(value);
  }
  /// The clock here was put forward by so much: what has an end keeps the time that it had left. Calls
  /// changed() for each such row.
  virtual void clock_stepped(WallMillis, const Visit&) {}
  /// Forgets marks that nobody needs and rows whose time is over, and calls forgotten(key) for each.
  using Forgotten = std::function<void(std::string_view key)>;
  virtual void expire(WallMillis now, Deletions& deletions, const Forgotten& forgotten) = 0;
};

/// A row of a node whose clock ours is ahead of by so much.
inline bool take_row(SharedRows& rows, std::string_view key, RowStamp stamp, std::string_view value,
                     WallMillis ahead) {
  if (ahead == 0 || value.empty()) return rows.apply(key, stamp, value);
  return rows.apply(key, stamp, rows.in_our_time(key, value, ahead));
}

}  // namespace meshmq::cluster
