#pragma once
// Which node holds which replica, and what has been promoted, according to all running nodes.

#include <map>
#include <optional>
#include <string>

#include "node/replication/replication_context.hpp"

namespace meshmq::node {

/// Connected nodes reach the same conclusions, so no election is needed. Thread rule: one owner.
class ReplicaReports {
 public:
  /// The statuses of this many journals are kept, the most recent ones.
  static constexpr std::size_t statuses_max = 256;

  explicit ReplicaReports(ReplicationContext& context) : context_(context) {}

  bool load(ByteReader& r);
  /// Also for this node's own report.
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
  bool has_room(const std::string& node) const {
    return reports_.contains(node) && reports_.at(node).has_room;
  }
  /// The report of the replica's primary, even under a new name; nullptr: it is not running.
  const replica_wire::Report* primary_of(const ReplicaInfo& replica) const;

  bool is_promoted(const LogPosition& position) const;
  /// The primary has begun a later term.
  bool is_outdated(const ReplicaInfo& replica) const;
  /// The latest term of this primary's latest journal has been promoted.
  bool is_promoted(const std::string& primary) const;
  /// The promoted replica of this primary may have been behind, so the primary's disk can hold more sessions.
  bool was_promoted_inexactly(const std::string& primary) const;
  /// The running node that promotes a replica of this primary; empty: none does.
  std::string promoter_of(const std::string& primary) const;
  bool is_being_promoted(const std::string& primary) const { return !promoter_of(primary).empty(); }
  /// No running node has a better replica of that journal, or is promoting one.
  bool is_best(const ReplicaInfo& own) const;
  /// A replica of this running node is being promoted, or may be ahead of its disk.
  bool is_contested(const std::string& primary) const;
  /// Whether `wanted(replica)` holds for a replica on any running node.
  template <class Wanted>
  bool any_replica(Wanted&& wanted) const {
    return std::any_of(reports_.begin(), reports_.end(), [&](const auto& item) {
      return std::any_of(item.second.replicas.begin(), item.second.replicas.end(), wanted);
    });
  }

 private:
  const JournalStatus* latest_status(const std::string& primary) const;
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
