#include "node/queues/lease_wire.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

broker::LeaseBatch batch_of_leases(std::size_t count, std::size_t bytes) {
  const std::string payload(bytes, 'x');
  const broker::LeaseSignal lease{
      broker::LeaseSignal::Kind::lease,
      9,
      300,
      77,
      {},
      mqtt::Message::make({.topic = "t", .payload = payload, .created_at = 1000})};
  return {{0, 2}, "lane", std::vector(count, lease)};
}

TEST(LeaseWire, ALargeBatchIsSplitAndMessagesKeepTheirAge) {
  const auto messages = encode_lease_batch(batch_of_leases(3, 200'000), 1, {{}, 1500});
  ASSERT_EQ(messages.size(), 2U);
  EXPECT_EQ(lease_receiver(*messages[1], 4), 2);
  const auto batch = decode_lease_batch(*messages[1], {{}, 9500});
  ASSERT_TRUE(batch && batch->signals.size() == 1);
  EXPECT_EQ(batch->peer.worker, 1);
  EXPECT_EQ(batch->signals[0].sequence, 300U);
  EXPECT_EQ(batch->signals[0].number, 77U);
  EXPECT_EQ(batch->signals[0].message->created_at(), 9000);
}

TEST(LeaseWire, ATruncatedBatchIsRejected) {
  const mqtt::MessagePtr whole = encode_lease_batch(batch_of_leases(1, 5), 1, {}).front();
  for (mqtt::MessageParts parts = whole->parts(); !parts.payload.empty();) {
    parts.payload.remove_suffix(1);
    EXPECT_FALSE(decode_lease_batch(*mqtt::Message::make(parts), {}));
  }
}

}  // namespace
}  // namespace meshmq::node
