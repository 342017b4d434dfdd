#pragma once
// The replica's side of `cluster verify`: compares a page with the primary's checksums.

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "node/replication/replication_context.hpp"

namespace meshmq::node {

/// The page is read once all rows that preceded the checksums are on disk. Rows that have changed since are
/// excluded. Thread rule: one owner.
class PageChecks {
 public:
  /// The primary has timed out by then.
  static constexpr Duration lifetime = std::chrono::seconds(5);

  explicit PageChecks(ReplicationContext& context) : context_(context) {}

  /// `prefix`: of the replica's keys on this disk.
  void begin(const std::string& primary, replica_wire::Sums sums, std::string prefix, Now now);
  void note_change(ReplicaId replica, const std::string& key);
  void advance(Now now);

 private:
  struct Check {
    std::string primary;
    replica_wire::Sums sums;  ///< its rows: those that were not found yet
    std::string prefix;
    TimePoint ends_at{};
    std::uint64_t after_change = 0;  ///< a change number of StoreWriter
    std::set<std::string> unequal{};
    std::set<std::string> changed{};
  };

  void read(const Check& check, const std::string& from);
  void compare(Check& check, const StorePage& page);

  ReplicationContext& context_;
  std::map<std::uint64_t, Check> checks_;  ///< by the number of the page
};

}  // namespace meshmq::node
