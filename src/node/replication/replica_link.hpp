#pragma once
// Sends the frames of one replica in order, as fast as the link and the replica node's disk take them.

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "cluster/contract/byte_budget.hpp"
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
  /// Call in every iteration, because the link may have room again.
  void flush(Now now);
  TimePoint confirmed_at() const { return confirmed_at_; }

 private:
  struct Unsent {
    std::string bytes;                         ///< the rows, or another frame
    std::optional<replica_wire::Rows> head{};  ///< of rows
    std::size_t sent = 0;
  };
  struct Unconfirmed {
    std::uint64_t number = 0;
    std::size_t bytes = 0;
  };

  /// Removes what it has sent from the rows. True: the last piece is sent.
  bool send_pieces(replica_wire::Rows& rows, Now now);

  ReplicationContext& context_;
  const std::string node_;
  const bool paced_;            ///< an older node confirms no pieces
  cluster::ByteBudget budget_;  ///< for the replica node's disk; cluster::FlowControl protects the link
  std::deque<Unsent> unsent_;
  std::deque<Unconfirmed> unconfirmed_;
  TimePoint confirmed_at_{};
};

}  // namespace meshmq::node
