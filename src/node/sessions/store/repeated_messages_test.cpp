#include "node/sessions/store/repeated_messages.hpp"

#include <gtest/gtest.h>

#include "broker/journal/journal_rows.hpp"

namespace meshmq::node {
namespace {

class RepeatedMessagesTest : public ::testing::Test {
 protected:
  static std::string key(std::uint64_t row) { return broker::row_key(broker::RowKind::message, row); }
  void add(std::uint64_t row, std::uint64_t id, std::size_t bytes = 5000) {
    const auto message = mqtt::Message::make({.topic = "t", .payload = std::string(bytes, 'x'), .id = id});
    repeated.add(key(row), broker::message_value(std::to_string(row), *message));
  }

  RepeatedMessages repeated;
};

TEST_F(RepeatedMessagesTest, AllCopiesButOneOfALargeMessageCount) {
  for (const std::uint64_t row : {1U, 2U, 3U, 3U}) add(row, 1);
  for (const std::uint64_t row : {4U, 5U}) add(row, 2, 100);
  add(6, 3);
  EXPECT_EQ(repeated.bytes() / 5000, 2U);
  repeated.remove(key(1));
  repeated.remove(broker::row_key(broker::RowKind::head, 2));
  EXPECT_EQ(repeated.bytes() / 5000, 1U);
  repeated.remove(key(3));
  EXPECT_EQ(repeated.bytes(), 0U);
}

TEST_F(RepeatedMessagesTest, OnlyAMessageWithoutCopiesIsForgotten) {
  add(1, 2);
  std::uint64_t row = 2;
  for (; row < RepeatedMessages::recent_rows_max + 9; ++row) add(row, row);
  add(row, 3);
  EXPECT_EQ(repeated.bytes() / 5000, 1U);
}

}  // namespace
}  // namespace meshmq::node
