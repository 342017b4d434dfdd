#pragma once
// Sends the frames of one replica in order, within a ByteBudget.

#include <cstdint>
#include <deque>
#include <string>

#include "node/contract/byte_budget.hpp"
#include "node/replication/replica_wire.hpp"
#include "node/replication/replication_context.hpp"

namespace meshmq::node {

/// What has not been sent when the replica is released is dropped. Thread rule: one owner.
class ReplicaLink {
 public:
  ReplicaLink(ReplicationContext& context, std::string node);

  /// In pieces, which the replica node confirms one by one.
  void send_rows(replica_wire::Rows rows, Now now);
  /// For a frame that describes the journal after all earlier rows.
  void send_behind_rows(const replica_wire::Frame& frame);
  /// `number`: of the last Rows that have arrived, or 0 for the next piece without a number.
  void confirm(std::uint64_t number, Now now);
  TimePoint confirmed_at() const { return confirmed_at_; }

 private:
  struct Unsent {
    std::string frame;
    std::uint64_t number = 0;
    bool is_rows = false;
  };
  struct Unconfirmed {
    std::uint64_t number = 0;
    std::size_t bytes = 0;
  };

  void flush(Now now);

  ReplicationContext& context_;
  const std::string node_;
  const bool paced_;  ///< an older node confirms no pieces
  ByteBudget budget_;
  std::deque<Unsent> unsent_;
  std::deque<Unconfirmed> unconfirmed_;
  TimePoint confirmed_at_{};
};

}  // namespace meshmq::node
