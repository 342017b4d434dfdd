#pragma once
// The sessions that wait for their primary after a restart of the cluster: see StoredReplica::left_behind.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "node/replication/replica_store.hpp"

namespace meshmq::node {

/// Such a replica is too old to be promoted, but shows whose session exists. Those clients must wait, and
/// all others must not. Thread rule: one owner.
class HeldBackReplicas {
 public:
  HeldBackReplicas(ReplicationContext& context, const ReplicaStore& held) : context_(context), held_(held) {}

  /// Answers want().
  std::function<void(const std::string& node, const replica_wire::SessionAbsent&)> on_absent;

  /// Tells all nodes of this node's replicas. It precedes the first report.
  void announce();
  /// Tells them of those that are no longer held back. It follows the report that lists them. True: there
  /// were some.
  bool withdraw();
  /// True: that is news.
  bool receive(const std::string& node, const replica_wire::HeldBack& f);
  /// The positions of the replicas, by node.
  const std::map<std::string, std::vector<LogPosition>>& all() const { return all_; }
  /// A client of that node waits.
  void want(const std::string& node, const std::string& client_id);

 private:
  struct Heads {
    LogPosition position;
    bool complete = false;
    std::unordered_set<std::uint64_t> clients{};             ///< hashes of their ids
    std::set<std::pair<std::string, std::string>> wanted{};  ///< node and client id, until it is complete
  };

  void broadcast();
  void read(ReplicaId id, std::string from);
  void take_page(ReplicaId id, const StorePage& page);
  void answer(Heads& heads) const;

  ReplicationContext& context_;
  const ReplicaStore& held_;
  std::map<ReplicaId, Heads> own_;
  std::map<std::string, std::vector<LogPosition>> all_;
};

}  // namespace meshmq::node
