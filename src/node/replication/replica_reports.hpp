#pragma once
// Who has which copy and what has woken, by the reports of all running nodes.

#include <map>
#include <optional>
#include <string>

#include "node/replication/replication_context.hpp"

namespace meshmq::node {

/// Nodes that see each other draw the same conclusions, so nobody has to be elected. Thread rule: one owner.
class ReplicaReports {
 public:
  /// The fates of so many journals are kept, the latest ones.
  static constexpr std::size_t statuses_max = 256;

  explicit ReplicaReports(ReplicationContext& context) : context_(context) {}

  bool load(ByteReader& r);
  /// Reports of this node count as well.
  void receive(const std::string& node, replica_wire::Report report);
  void peer_down(const std::string& node) { reports_.erase(node); }
  void note(const JournalStatuses& statuses, bool any_durable);

  /// A peer has kept running since this node's previous process, and so holds the wills of its clients. Also
  /// true if the disk has no record of the peers.
  bool has_survivor() const { return !earlier_peers_ || has_survivor_; }
  const JournalStatuses& statuses() const { return statuses_; }
  bool any_durable() const { return any_durable_; }
  const std::map<std::string, replica_wire::Report>& reports() const { return reports_; }
  const replica_wire::Report* report_of(const std::string& node) const;
  bool all_have_reported() const;
  /// The report of the running node that the copy is of, also under a new name.
  const replica_wire::Report* primary_of(const ReplicaInfo& replica) const;

  bool is_promoted(const LogPosition& position) const;
  /// The home has begun a later term.
  bool is_outdated(const ReplicaInfo& replica) const;
  /// The latest term of this node's latest journal has woken.
  bool is_promoted(const std::string& primary) const;
  /// No running node has a better copy of that journal, or wakes one.
  bool is_best(const ReplicaInfo& own) const;
  /// A copy of this running node is waking, or may know more than its disk.
  bool is_contested(const std::string& primary) const;
  /// Whether `wanted(copy)` holds for a copy on any running node.
  template <class Wanted>
  bool any_replica(Wanted&& wanted) const {
    return std::any_of(reports_.begin(), reports_.end(), [&](const auto& item) {
      return std::any_of(item.second.replicas.begin(), item.second.replicas.end(), wanted);
    });
  }

 private:
  using Incarnations = std::map<std::string, std::uint64_t>;

  void note_peer(const std::string& node, std::uint64_t incarnation);
  void save();

  ReplicationContext& context_;
  Incarnations peers_;
  std::optional<Incarnations> earlier_peers_;  ///< as the previous process knew them
  bool has_survivor_ = false;
  std::map<std::string, replica_wire::Report> reports_;
  JournalStatuses statuses_;
  bool any_durable_ = false;
};

}  // namespace meshmq::node
