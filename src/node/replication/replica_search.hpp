#pragma once
// Whether a client whose session no running node has must wait for it.

#include <algorithm>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/time.hpp"
#include "node/replication/held_back_replicas.hpp"
#include "node/replication/promotion.hpp"
#include "node/replication/replica_reports.hpp"
#include "node/replication/replica_wire.hpp"

namespace meshmq::node {

/// Remembers each replica_wire::SessionWanted that this node has sent, and its answer. Thread rule: one
/// owner.
class ReplicaLookups {
 public:
  /// Longer than a CONNECT waits.
  static constexpr Duration lifetime = std::chrono::seconds(15);

  /// True: the question is new, and must be sent.
  [[nodiscard]] bool begin(const std::string& client_id, const ReplicaInfo& replica, Now now) {
    Lookup& lookup = lookups_.try_emplace(client_id, Lookup{now.mono + lifetime}).first->second;
    if (std::ranges::count(lookup.asked, replica.position) != 0) return false;
    lookup.asked.push_back(replica.position);
    return true;
  }
  void handle(const replica_wire::SessionAbsent& f) {
    if (const auto it = lookups_.find(f.client_id); it != lookups_.end())
      it->second.absent.push_back(f.position);
  }
  /// An answer also covers the replicas that the promoted one supersedes.
  bool is_absent(const std::string& client_id, const ReplicaInfo& replica) const {
    const auto it = lookups_.find(client_id);
    const auto covers = [&](const LogPosition& position) { return position.includes(replica.position); };
    return it != lookups_.end() && std::ranges::any_of(it->second.absent, covers);
  }
  /// A node is down. The sessions that it had promoted may have to come from another replica.
  void clear() { lookups_.clear(); }
  void tick(Now now) {
    std::erase_if(lookups_, [&](const auto& item) { return item.second.until <= now.mono; });
  }

 private:
  struct Lookup {
    TimePoint until;
    std::vector<LogPosition> asked{};
    std::vector<LogPosition> absent{};
  };

  std::unordered_map<std::string, Lookup> lookups_;
};

/// The session can be in a replica that is being promoted or held back, or on the disk of a member that has
/// not restarted yet. Replicas are asked, and count as having the session until they answer. Thread rule:
/// one owner.
class ReplicaSearch {
 public:
  ReplicaSearch(ReplicationContext& context, const ReplicaReports& reports, Promotion& promotion,
                HeldBackReplicas& held_back)
      : context_(context), reports_(reports), promotion_(promotion), held_back_(held_back) {}

  /// [cluster.restart_wait] This node has restored its sessions, and the wait for the other members begins.
  void begin_restart_wait(Now now);
  void review(const SessionPlacement& placement);

  /// A replica that is being promoted may have the session.
  bool is_in_promotion(const std::string& client_id, Now now);
  /// After a restart of all nodes, a member that is expected back may have the session.
  bool awaits_primary(const std::string& client_id, Now now);
  /// A replica with everything that `primary` has committed is being promoted.
  bool promotes_current(const std::string& primary) const;

  /// A client of that node waits.
  void want(const std::string& node, const std::string& client_id);
  ReplicaLookups& lookups() { return lookups_; }

 private:
  bool may_have(const std::string& node, const ReplicaInfo& replica, const std::string& client_id, Now now);
  bool is_held_back(const std::string& client_id, Now now);
  void suggest_restart_wait();

  ReplicationContext& context_;
  const ReplicaReports& reports_;
  Promotion& promotion_;
  HeldBackReplicas& held_back_;
  ReplicaLookups lookups_;
  /// Members that were running when this node ended, and whose sessions it has not located since.
  std::set<std::string> late_members_;
  TimePoint restart_wait_ends_{};
  bool has_suggested_ = false;
};

}  // namespace meshmq::node
