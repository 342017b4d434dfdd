// The bytes of frames and rows as version 0.5.0 writes them. Nodes of different versions must agree on them.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "node/access/access_rows.hpp"
#include "node/access/api_accounts.hpp"
#include "node/access/login_tokens.hpp"
#include "node/replication/replica_wire.hpp"
#include "node/sessions/moves/session_wire.hpp"

namespace meshmq::node {
namespace {

/// Hexadecimal, with a run of zero bytes as `(count)`.
std::string compact_hex(std::string_view bytes) {
  std::string text;
  while (!bytes.empty()) {
    const std::size_t zeros = std::min(bytes.find_first_not_of('\0'), bytes.size());
    text +=
        zeros > 0 ? fmt::format("({})", zeros) : fmt::format("{:02x}", static_cast<std::uint8_t>(bytes[0]));
    bytes.remove_prefix(std::max<std::size_t>(zeros, 1));
  }
  return text;
}

void expect_replica_bytes(const replica_wire::Frame& frame, std::string_view expected) {
  const std::string bytes = replica_wire::encode(frame);
  EXPECT_EQ(compact_hex(bytes), expected);
  EXPECT_EQ(replica_wire::encode(replica_wire::decode(bytes).value()), bytes) << expected;
  EXPECT_FALSE(replica_wire::decode(bytes.substr(0, bytes.size() - 1))) << expected;
}

void expect_session_bytes(const wire::Frame& frame, std::string_view expected) {
  const std::string bytes = wire::encode(frame);
  EXPECT_EQ(compact_hex(bytes), expected);
  EXPECT_EQ(wire::encode(wire::decode(bytes).value()), bytes) << expected;
  EXPECT_FALSE(wire::decode(bytes.substr(0, 2))) << expected;
}

template <class Row>
void expect_row_bytes(const Row& row, std::string_view expected) {
  const std::string bytes = row.encode();
  EXPECT_EQ(compact_hex(bytes), expected);
  EXPECT_EQ(Row::decode(bytes).value().encode(), bytes) << expected;
  EXPECT_FALSE(Row::decode(bytes.substr(0, 9))) << expected;
}

TEST(ReleasedBytes, OfReplicationFrames) {
  namespace frames = replica_wire;
  const LogPosition at{7, 8, 9};
  const ReplicaInfo replica{"p", at, ReplicaInfo::State::promoting, true, 5};
  expect_replica_bytes(
      frames::Report{1, at, true, false, true, false, {replica}, {{7, {"q", 6, at}}}, {{"a", "b"}}},
      "60(7)01(7)07(7)08(7)0901(1)01(1)01(1)0170(7)07(7)08(7)090201(7)0501(1)0171(7)06(7)07(7)08(7)09(1)0161("
      "1)0162");
  expect_replica_bytes(frames::Report{1, at, true, true, false, false}, "60(7)01(7)07(7)08(7)090101(4)");
  expect_replica_bytes(frames::Rows{1, 2, true, at, "r"}, "61(7)01(7)0201(7)07(7)08(7)09(3)0172");
  expect_replica_bytes(frames::Replicated{1, 2}, "62(7)01(7)02");
  expect_replica_bytes(frames::Released{1}, "63(7)01");
  expect_replica_bytes(frames::Resume{1, 2}, "69(7)01(7)02");
  expect_replica_bytes(frames::Position{1, 2, at}, "6a(7)01(7)02(7)07(7)08(7)09");
  expect_replica_bytes(frames::PageOffer{1, "a", "b", 2, 3}, "6d(7)01(3)0161(3)0162(7)02(7)03");
  expect_replica_bytes(frames::PageReused{2, frames::PageReused::Outcome::differs}, "6e(7)0201");
  expect_replica_bytes(frames::HeldBack{{at, {1, 2, 3}}}, "6f(7)07(7)08(7)09(7)01(7)02(7)03");
  expect_replica_bytes(frames::Promote{"p"}, "64(1)0170");
  expect_replica_bytes(frames::Promote{"p", Duration(5'000'000'000)}, "64(1)0170ffffffff");
  expect_replica_bytes(frames::SessionWanted{"c"}, "6b(1)0163");
  expect_replica_bytes(frames::SessionAbsent{"c", at}, "6c(1)0163(7)07(7)08(7)09");
  expect_replica_bytes(frames::Duplicates{{1, 2}}, "65(7)01(7)02");
  expect_replica_bytes(frames::Verify{1}, "70(7)01");
  expect_replica_bytes(frames::Verified{5, true, {{"n", frames::Finding::Outcome::silent, 3, 4}}},
                       "71(7)0501(1)016e02(7)03(7)04");
  expect_replica_bytes(frames::Sums{1, 2, "a", "b", {{"k", 3}}}, "72(7)01(7)02(3)0161(3)0162(3)016b(7)03");
  expect_replica_bytes(frames::Unequal{1, 2}, "73(7)01(7)02");
}

TEST(ReleasedBytes, OfSessionFrames) {
  expect_session_bytes(wire::TakeOver{4, {2, 3}, true, "c"}, "(8)04(7)02(7)0301(1)0163");
  expect_session_bytes(wire::TakeOver{4, {2, 3}, true, "c", 5}, "(8)04(7)02(7)0301(1)0163(7)05");
  expect_session_bytes(wire::TakeOver{4, {2, 3}, false, "c", 0, true}, "(8)04(7)02(7)03(2)0163(8)01");
  expect_session_bytes(wire::Answer{1, wire::Outcome::moved, "n"}, "01(7)0102(1)016e");
  expect_session_bytes(wire::Image{2, true, "i"}, "02(7)020169");
  expect_session_bytes(wire::Backlog{2, true, "b"}, "10(7)020162");
  expect_session_bytes(wire::Relay{1, "m"}, "03(7)016d");
  expect_session_bytes(wire::Adopted{1}, "04(7)01");
  expect_session_bytes(wire::CaughtUp{1}, "05(7)01");
  expect_session_bytes(wire::Over{1}, "06(7)01");
  expect_session_bytes(wire::Refused{1}, "08(7)01");
  expect_session_bytes(wire::Committed{1}, "0b(7)01");
  expect_session_bytes(wire::BacklogStored{1}, "11(7)01");
  expect_session_bytes(wire::Awaited{1}, "75(7)01");
  expect_session_bytes(wire::Kick{"c"}, "07(1)0163");
  expect_session_bytes(wire::Offer{"c"}, "09(1)0163");
  expect_session_bytes(wire::Behind{1, {2, 3}}, "0a(7)01(7)02(7)03");
}

TEST(ReleasedBytes, OfAccessRows) {
  expect_row_bytes(UserRow{1, "h"}, "(7)01(1)0168");
  expect_row_bytes(UserRow{1, "h", false, true}, "(7)01(1)016802");
  expect_row_bytes(AclRows({5, broker::AclAction::subscribe, true}), "(7)050201");
  expect_row_bytes(LoginRow{2, true, "u", "p"}, "(7)0201(1)0175(1)0170");
  expect_row_bytes(Administrator{"hash", "tags"}, "(1)0468617368(1)0474616773");
  expect_row_bytes(BanRow{"a", "b", 1, -2}, "(7)01fffffffffffffffe(1)0161(1)0162");
  expect_row_bytes(ScramRow{1, {"a", 2, "b", "c"}}, "(7)01(3)02(1)0161(1)0162(1)0163");
}

}  // namespace
}  // namespace meshmq::node
