#pragma once
// Recomputes a node's checksums from its rows, in slices.

#include <map>
#include <optional>
#include <string>

#include "cluster/contract/wire.hpp"
#include "cluster/members/world.hpp"

namespace meshmq::cluster {

/// Rows that change during the scan match no position in their owner's log. For such an owner, the reply has
/// the running checksums instead. Thread rule: one owner.
class Recount {
 public:
  explicit Recount(const World& world) : world_(world) {}

  /// Runs one slice. The last one returns the reply, without its ID.
  std::optional<wire::VerifyReply> advance();

 private:
  using Positions = std::map<std::string, wire::OwnerState>;

  Positions positions() const;
  void add_owners();

  const World& world_;
  wire::VerifyReply reply_{};
  std::string next_shared_;
  std::optional<Cursor<Replicator::TableRow>> owned_;  ///< opened after the shared tables
  Positions at_start_;
  std::map<Slot, wire::TableSums> sums_;
};

}  // namespace meshmq::cluster
