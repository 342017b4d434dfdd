#pragma once
// [cluster.partition_handling = pause_minority] Stops and resumes service as the node's lease comes and goes.

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/members/quorum.hpp"
#include "node/contract/submissions.hpp"
#include "node/discovery_driver.hpp"
#include "node/opening.hpp"
#include "node/replication/session_replication.hpp"
#include "node/wills/wills.hpp"

namespace meshmq::node {

/// A pause ends like a start: the node gets the tables of the others, and discards the sessions that have
/// failed over. Thread rule: one owner.
class MinorityPause final : public ControlPart {
 public:
  struct Node {
    const Config& config;
    ControlPorts& ports;
    cluster::Cluster& cluster;
    const DiscoveryDriver& discovery;
    const Opening& opening;
    SessionReplication& replication;
    Submissions& submissions;
    Wills& wills;
    Alarms& alarms;
    Logger log;
  };

  MinorityPause(const Node& node, Now now);

  bool paused() const { return paused_; }
  /// The pause will not end before other nodes or an operator act.
  bool is_stalled() const;
  /// Empty: the node is not paused.
  std::string reason() const;
  /// `cluster recover`: returns the unreachable members, and removes them if `confirmed`.
  Result<std::vector<std::string>> recover(bool confirmed, Now now);

  /// Must follow each call of cluster::Cluster, before any part learns of the links that a pause has closed.
  void follow_lease(Now now);
  void tick(Now now) override;
  bool answer_waiting(Now now) override;

 private:
  void set_paused(bool paused, Now now);
  void tell_lease(TimePoint end);
  bool may_resume() const;
  bool was_removed() const;
  bool lacks_discovered_majority() const;

  const Node node_;
  cluster::Quorum& quorum_ = node_.cluster.quorum();
  const TimePoint started_at_;
  std::uint64_t pauses_ = 0;
  TimePoint told_lease_ = TimePoint::max();
  bool paused_ = false;
  bool founding_ = false;  ///< the node has started without a cluster, and has not served yet
  bool overdue_ = false;   ///< cluster.start_wait has elapsed
};

}  // namespace meshmq::node
