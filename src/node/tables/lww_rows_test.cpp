#include "node/tables/lww_rows.hpp"

#include <gtest/gtest.h>

#include <string>

namespace meshmq::node {
namespace {

using cluster::RowStamp;

/// Marks up to a time are known to all.
class TestDeletions final : public cluster::Deletions {
 public:
  bool known_to_all(RowStamp mark) const override { return mark.time <= known_until; }
  void forget_until(std::uint64_t time) override { forgotten_until = time; }
  std::uint64_t known_until = 0;
  std::uint64_t forgotten_until = 0;
};

std::string live(const LwwRows& rows) {
  std::string text;
  rows.for_each_live([&](std::string_view key, std::string_view value) {
    text.append(key).append("=").append(value).append(" ");
  });
  return text;
}

TEST(LwwRows, TheLaterStampWinsInWhateverOrder) {
  LwwRows here;
  LwwRows there;
  EXPECT_TRUE(here.apply("k", {1, 1}, "old"));
  EXPECT_TRUE(here.apply("k", {2, 1}, "new"));
  EXPECT_TRUE(there.apply("k", {2, 1}, "new"));
  EXPECT_FALSE(there.apply("k", {1, 1}, "old"));
  EXPECT_FALSE(there.apply("k", {2, 1}, "new")) << "the same row again";
  EXPECT_EQ(live(here), "k=new ");
  EXPECT_EQ(live(there), live(here));
  EXPECT_EQ(there.digests(), here.digests());
}

TEST(LwwRows, AMarkHidesTheRow) {
  LwwRows rows;
  rows.apply("k", {1, 1}, "v");
  const auto with_row = rows.digests();
  rows.apply("k", {2, 1}, "");
  EXPECT_EQ(rows.find("k"), nullptr);
  EXPECT_EQ(rows.size(), 0U);
  EXPECT_NE(rows.digests(), with_row);
  EXPECT_FALSE(rows.apply("k", {1, 2}, "from a node that was away"));
}

TEST(LwwRows, MarksStayUntilAllKnow) {
  LwwRows rows;
  TestDeletions deletions;
  rows.apply("gone", {10, 1}, "");
  rows.apply("here", {10, 1}, "v");
  std::string forgotten;
  const auto note = [&](std::string_view key) { forgotten += key; };
  deletions.known_until = 9;
  rows.expire(0, deletions, note);
  EXPECT_EQ(forgotten, "");
  EXPECT_TRUE(rows.holds("gone"));
  deletions.known_until = 10;
  rows.expire(0, deletions, note);
  EXPECT_EQ(forgotten, "gone");
  EXPECT_FALSE(rows.holds("gone"));
  EXPECT_EQ(live(rows), "here=v ");
}

TEST(LwwRows, TheOldestMarksGoWhenThereAreTooMany) {
  LwwRows rows;
  TestDeletions deletions;
  for (std::uint64_t i = 1; i <= Tombstones::tombstones_max + 2; ++i)
    rows.apply(std::to_string(i), {i, 1}, "");
  rows.expire(0, deletions, [](std::string_view) {});
  EXPECT_EQ(deletions.forgotten_until, 2U);
  EXPECT_FALSE(rows.holds("2"));
  EXPECT_TRUE(rows.holds("3"));
}

TEST(LwwRows, MomentsArePutForward) {
  const std::string value("\0\0\0\0\0\0\0\x64tail", 12);
  EXPECT_EQ(put_seconds_forward(value, 0, -40'000), std::string("\0\0\0\0\0\0\0\x3ctail", 12));
  const std::string never(8, '\0');
  EXPECT_EQ(put_seconds_forward(never, 0, 5000), never);
  EXPECT_EQ(put_seconds_forward("short", 0, 5000), "short");
}

TEST(LwwRows, RowsThatHaveOutlivedThemselvesAreForgotten) {
  LwwRows rows;
  rows.expires_at = [](std::string_view value) {
    return value == "short" ? std::optional<WallMillis>(50) : std::nullopt;
  };
  std::string told;
  rows.apply("a", {1, 1}, "short");
  rows.apply("b", {1, 1}, "long");
  rows.on_change = [&](std::string_view key, std::string_view value) {
    told.append(key).append("=") += value;
  };
  const cluster::BucketDigests before = rows.digests();
  std::string forgotten;
  const auto note = [&](std::string_view key) { forgotten += key; };
  TestDeletions none;
  rows.expire(49, none, note);
  EXPECT_EQ(forgotten, "");
  rows.expire(50, none, note);
  EXPECT_EQ(forgotten, "a");
  EXPECT_EQ(told, "a=");
  EXPECT_EQ(rows.size(), 1U);
  EXPECT_NE(rows.digests(), before);
}

TEST(LwwRows, WhatHasAnEndKeepsItsTimeWhenTheClockIsPutRight) {
  LwwRows rows;
  rows.put_forward = [](std::string_view value, WallMillis by) {
    return std::string(value) + "+" + std::to_string(by);
  };
  rows.apply("k", {1, 1}, "v");
  rows.apply("gone", {2, 1}, "");
  const auto before = rows.digests();
  std::string told;
  rows.clock_stepped({.by = -7}, [&](std::string_view key, RowStamp, std::string_view value) {
    told.append(key).append("=").append(value).append(" ");
  });
  EXPECT_EQ(told, "k=v+-7 ");
  EXPECT_EQ(live(rows), told);
  EXPECT_EQ(rows.digests(), before) << "the row is the same for others";
}

TEST(LwwRows, TellsWhatHasChanged) {
  LwwRows rows;
  std::string told;
  rows.on_change = [&](std::string_view key, std::string_view value) {
    told.append(key).append("=").append(value).append(" ");
  };
  rows.apply("k", {2, 1}, "v");
  rows.apply("k", {1, 1}, "late");
  rows.apply("k", {3, 1}, "");
  EXPECT_EQ(told, "k=v k= ");
}

}  // namespace
}  // namespace meshmq::node
