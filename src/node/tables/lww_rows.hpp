#pragma once
// A last-writer-wins table of small rows: bans, users, settings and the like.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include <optional>
#include <set>
#include "base/cursor.hpp"
#include "base/time.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "node/tables/tombstones.hpp"

namespace meshmq::node {

/// A row without a value is a tombstone. It stays until all members have seen it, so that a node that was
/// down cannot bring the row back. Thread rule: one owner.
class LwwRows final : public cluster::SharedRows {
 public:
  /// Called for every changed row. The value is empty if the row was deleted.
  std::function<void(std::string_view key, std::string_view value)> on_change;

  /// Called before one value is replaced with another; neither is empty.
  std::function<void(std::string_view key, std::string_view before, std::string_view after)> on_replace;

  /// Called before a key without a value gets one.
  std::function<void(std::string_view key)> on_add;

  /// When a row expires, if ever. Every node then drops it, without a tombstone. Set it before the first row.
  std::function<std::optional<WallMillis>(std::string_view value)> expires_at;
  /// Returns the value with its times moved forward; for tables whose rows contain times.
  std::function<std::string(std::string_view value, WallMillis by)> put_forward;
  /// A step of the time never moves the end of a credential forward.
  bool holds_credentials = false;

  bool apply(std::string_view key, cluster::RowStamp stamp, std::string_view value) override;
  const cluster::BucketDigests& digests() const override { return digests_; }
  void add_tombstones(cluster::BucketDigests& sums, std::uint64_t since) const override {
    tombstones_.add_to(sums, since);
  }
  std::uint64_t sum() const override { return sum_; }
  bool scan_buckets(const cluster::BucketSet& buckets, std::string& next, Budget& budget,
                    const Visit& visit) const override;
  void backdate(const Visit& changed) override;
  bool holds(std::string_view key) const override { return rows_.find(key) != rows_.end(); }
  cluster::RowLife life_of(std::string_view key, std::string_view value) const override;
  std::string in_our_time(std::string_view, std::string_view value, WallMillis ahead) const override {
    return put_forward ? put_forward(value, ahead) : std::string(value);
  }
  void clock_stepped(const TimeStep& step, const Visit& changed) override;
  void expire(WallMillis now, cluster::Deletions& deletions, const Forgotten& forgotten) override;

  /// The value, or nullptr.
  const std::string* find(std::string_view key) const;
  /// The time of the row's stamp; 0: there is no row.
  WallMillis written_at(std::string_view key) const;
  /// Visits the rows that are not deleted, in key order.
  void for_each_live(const std::function<void(std::string_view key, std::string_view value)>& visit) const;
  /// Key and value; valid during the visit.
  using Entry = std::pair<std::string_view, std::string_view>;
  /// The rows that are not deleted and whose key begins with `prefix`, in key order. The size is known for a
  /// prefix of up to one byte.
  Cursor<Entry> scan(std::string prefix = {}) const;
  /// The number of rows that are not deleted.
  std::size_t size() const { return rows_.size() - tombstones_.size(); }
  /// Without expired rows; nothing if those are too many to count in one step.
  std::optional<std::size_t> size_at(WallMillis now) const;

 private:
  struct Row {
    cluster::RowStamp stamp;
    std::string value;
  };
  using Rows = std::map<std::string, Row, std::less<>>;
  /// Toggles the row in the digests and in `expiring_`.
  void count(const Rows::value_type& item);
  static std::size_t first_byte(std::string_view key) {
    return key.empty() ? 0 : static_cast<unsigned char>(key[0]);
  }

  Rows rows_;
  std::array<std::uint32_t, 256> live_{};  ///< by the first byte of the key
  Tombstones tombstones_;
  std::set<std::pair<WallMillis, std::string_view>> expiring_;  ///< the keys are those of rows_
  cluster::BucketDigests digests_{};
  std::uint64_t sum_ = 0;
};

/// Moves forward the Unix time in seconds at offset `place` of a value, unless it is 0 (never).
std::string put_seconds_forward(std::string_view value, std::size_t place, WallMillis by);

}  // namespace meshmq::node
