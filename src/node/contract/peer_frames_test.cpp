#include "node/contract/peer_frames.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "cluster/contract/tables.hpp"

namespace meshmq::node {
namespace {

template <class Rows, class Number>
std::size_t different(const Rows& rows, Number number) {
  std::set<int> numbers;
  for (const auto& row : rows) numbers.insert(static_cast<int>(number(row)));
  return numbers.size();
}

TEST(PeerFrames, NoNumberIsGivenTwice) {
  EXPECT_EQ(different(peer_frames, [](const auto& row) { return row.frame; }), peer_frames.size());
  const auto table = [](const auto& row) { return row.table; };
  EXPECT_EQ(different(cluster::owned_tables, table), cluster::owned_tables.size());
  EXPECT_EQ(different(cluster::shared_tables, table), cluster::shared_tables.size());
}

TEST(PeerFrames, KeepTheNumbersOfEarlierVersions) {
  EXPECT_EQ(static_cast<int>(PeerFrame::behind), 10);
  EXPECT_EQ(static_cast<int>(PeerFrame::reply), 33);
  EXPECT_EQ(static_cast<int>(PeerFrame::settled), 50);
  EXPECT_EQ(static_cast<int>(PeerFrame::load), 57);
  EXPECT_EQ(static_cast<int>(PeerFrame::flush_barrier), 64);
  EXPECT_EQ(static_cast<int>(PeerFrame::quarantine), 72);
}

TEST(PeerFrames, WhatALaterVersionSaysIsNobodys) {
  EXPECT_EQ(owner_of("\x1f"), FrameOwner::nobody);
  EXPECT_EQ(owner_of(""), FrameOwner::nobody);
  EXPECT_EQ(owner_of("\x30rest"), FrameOwner::wills);
}

}  // namespace
}  // namespace meshmq::node
