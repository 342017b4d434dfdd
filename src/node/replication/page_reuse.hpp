#pragma once
// Builds a new replica from the pages of an older one that have not changed.

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "node/replication/replication_context.hpp"

namespace meshmq::node {

/// An offer describes the journal after all Rows that were sent before it, so rows that arrive while the
/// older replica is being read take precedence. Thread rule: one owner.
class PageReuse {
 public:
  explicit PageReuse(ReplicationContext& context) : context_(context) {}

  /// Of keys, without their first `prefix_bytes`, and values.
  static std::uint64_t checksum(const StoreBatch& rows, std::size_t prefix_bytes = 0);

  /// Answers with replica_wire::PageReused.
  void begin(const std::string& primary, const replica_wire::PageOffer& offer, ReplicaId older);
  void note_change(ReplicaId replica, const std::string& key);
  void cancel(ReplicaId replica) { copies_.erase(replica); }

 private:
  struct Copy {
    std::string primary;
    replica_wire::PageOffer offer;
    StoreQuery unread;
    StoreBatch rows{};
    std::set<std::string, std::less<>> changed{};
  };

  void read(ReplicaId replica);
  void take_page(ReplicaId replica, StorePage& page);
  void end(ReplicaId replica, replica_wire::PageReused::Outcome outcome);

  ReplicationContext& context_;
  std::map<ReplicaId, Copy> copies_;
};

}  // namespace meshmq::node
