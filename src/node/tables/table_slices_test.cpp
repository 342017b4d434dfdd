#include <gtest/gtest.h>

#include "node/tables/plain_rows.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {
namespace {

struct KeptTombstones final : cluster::Deletions {
  bool known_to_all(cluster::RowStamp) const override { return false; }
  void forget_until(std::uint64_t) override {}
};

TEST(TableSlices, ASweepReadsOnlyExpiredRowsAndALimitedNumberOfThem) {
  LwwRows rows;
  std::size_t reads = 0;
  rows.expires_at = [&](std::string_view value) {
    ++reads;
    return std::stoll(std::string(value));
  };
  rows.put_forward = [](std::string_view value, WallMillis by) {
    return std::to_string(std::stoll(std::string(value)) + by);
  };
  for (std::size_t n = 0; n < Tombstones::sweep_max + 5; ++n) rows.apply(std::to_string(n), {1, 1}, "100");
  rows.apply("0", {2, 1}, "900");
  rows.apply("1", {2, 1}, "");
  rows.clock_stepped({.by = 50}, [](auto...) {});
  const auto reads_at = [&](WallMillis now) {
    KeptTombstones none;
    reads = 0;
    rows.expire(now, none, [](std::string_view) {});
    return reads;
  };
  EXPECT_EQ(reads_at(149), 0U);
  EXPECT_EQ(reads_at(150), Tombstones::sweep_max);
  EXPECT_EQ(reads_at(150), 3U);
  EXPECT_EQ(rows.size(), 1U);
}

TEST(TableSlices, AScanResumesWithinAndBetweenSharedTables) {
  SharedTables tables;
  const std::vector<std::string> keys = {"Ay", "Az", "Ba", "Bz", "\xF0m", "\xF0n"};
  for (const std::string& key : keys) tables.apply(key, {1, 1}, "v");
  std::vector<std::string> seen;
  std::string next;
  for (std::size_t slice = 1; slice <= keys.size(); ++slice) {
    Budget one(1);
    const auto take = [&](std::string_view key, auto...) { seen.emplace_back(key); };
    EXPECT_EQ(tables.scan_buckets(cluster::BucketSet().set(), next, one, take), slice == keys.size());
  }
  EXPECT_EQ(seen, keys);
}

TEST(TableSlices, AScanOfOwnedRowsSurvivesTheirRemoval) {
  PlainRows rows;
  for (const char* key : {"a", "b"}) rows.apply({Slot(1), {}}, true, key, "v");
  rows.apply({Slot(2), {}}, true, "c", "v");
  const auto cursor = rows.scan({});
  std::string seen;
  for (const bool is_last : {false, true}) {
    Budget one(1);
    EXPECT_EQ(cursor.advance(one, [&](const cluster::OwnedRow& row) { seen += row.key; }), is_last);
    rows.take(Slot(1));
  }
  EXPECT_EQ(seen, "ac");
}

}  // namespace
}  // namespace meshmq::node
