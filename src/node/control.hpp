#pragma once
// The node's control core: membership, replicated tables, retained messages, operators' commands.

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/node_time.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/contract/heal_record.hpp"
#include "cluster/discovery/discovery_sources.hpp"
#include "mqtt/message.hpp"
#include "node/cluster_status.hpp"
#include "node/contract/config.hpp"
#include "node/contract/fwd.hpp"
#include "node/contract/memory_reading.hpp"
#include "node/contract/queries.hpp"
#include "node/contract/store.hpp"
#include "node/control_stats.hpp"
#include "node/managed_parts.hpp"

namespace meshmq::node {

struct ControlParts;
class TrustedClock;
namespace backup {
class LastBackup;
class WriteHold;
}  // namespace backup

/// Dispatches events to the parts of the control thread (ControlPart), which do the work. Pure. Thread rule:
/// one owner (the control thread).
class Control {
 public:
  /// `image` is what ControlPorts::save() last stored, or empty. `incarnation` must differ for every start of
  /// the node.
  Control(const Config& config, std::string_view image, std::uint64_t incarnation,
          cluster::RouteWriter& routes, ControlPorts& ports, Logger log, std::uint64_t seed, Now now);
  ~Control();

  // --- rows from the disk; before any other event
  void load(StoreArea area, std::string_view key, std::string_view value);
  /// All rows are loaded. `complete`: the disk still has them; otherwise they are written again.
  void loaded(bool complete, Now now);

  void handle(ToControl message, Now now);
  /// Answer to StorePort::store().
  void stored(StoreOutcome outcome, Now now);
  /// The control link to `node` is open (we dialled or they did).
  void link_up(const std::string& node, Now now);
  void link_frame(const std::string& node, std::string_view frame, Now now);
  /// The link is gone, or a dial failed. `detail` is for the log.
  void link_down(const std::string& node, cluster::LinkError error, std::string_view detail, Now now);
  /// A worker has opened a forwarding link to `node`, or has failed to.
  void forward_called(const std::string& node, const std::optional<cluster::LinkFailure>& failure, Now now);
  /// A worker of `node` has opened a forwarding link to this node.
  void forward_accepted(const std::string& node);
  /// Answer to ControlPorts::call_back().
  void called_back(const std::string& node, const std::optional<cluster::LinkFailure>& failure, Now now);
  /// Reports the memory use; call at least with every tick.
  void memory(MemoryReading reading, Now now);
  /// Lets the clock decide, and applies its decision here. Call before every tick. The shell then passes the
  /// result to every Broker, and puts TrustedClock::base() into effect.
  std::optional<TimeChange> review_time(TrustedClock& clock, Now system);
  /// Check after every end_of_turn(): the review must precede the data of a peer that has another time.
  bool time_needs_review(const TrustedClock& clock) const;
  /// Call at least every 100 ms.
  void tick(Now now);
  /// Ends a batch of events: commits routes, and sends new log entries and acknowledgements, once for the
  /// whole batch. True: call again as soon as the mailbox has been drained.
  [[nodiscard]] bool end_of_turn(Now now);
  /// When end_of_turn() is due even without an event, if that is before the next tick.
  std::optional<TimePoint> next_turn() const;

  // --- operators; each ends in ControlPorts::operation_done() or query_done()
  void join(OperationId operation, const std::string& node, Now now);
  void leave(OperationId operation, Now now);
  void force_leave(OperationId operation, const std::string& node, Now now);
  /// See JoinConflicts::warnings().
  std::vector<std::string> join_warnings() const;
  /// See ClusterLeave::notice().
  std::string leave_notice() const;
  /// Heals the partitions that cluster.autoheal = off has left open; returns the names of those nodes.
  std::vector<std::string> heal(Now now);
  /// Checks that all running nodes hold the same data. Ends in ControlPorts::verified().
  void verify(OperationId operation, Now now);
  /// Assigns the query's id.
  void query(OperationId operation, Query query, Now now);
  /// Stores a retained message without publishing it.
  void retain(mqtt::MessagePtr message, Now now);
  /// Makes a kick outlast failures: see Kicks. True: a row was written, which operator_writes() can await.
  bool record_kick(const std::string& client_id, Now now);
  /// The other running node that has this client's session; empty: none.
  std::string session_holder(std::string_view client_id) const;
  /// The discovery provider has answered.
  void discovered(const Result<cluster::Discovered>& found, Now now);
  /// Answer to ControlPorts::check_password().
  void password_checked(PasswordCheckId id, bool fits);
  /// Starts a graceful shutdown: see CleanStop. stopped() reports its end.
  void shut_down(Now now);
  bool stopped() const;
  /// The disk is loaded and the node has rejoined its cluster: clients may connect.
  bool ready() const;
  /// [cluster.partition_handling] The node refuses clients, messages and changes.
  bool paused() const;
  /// Returns the members that a node without a majority cannot reach, and removes them if `confirmed`.
  Result<std::vector<std::string>> recover(bool confirmed, Now now);
  /// Why load balancers should send no clients at the moment; empty: the node is ready.
  std::string not_ready_reason() const;
  /// See Opening::set_copy_of().
  void set_copy_of(std::string original);
  bool is_copy() const;
  /// While `reason` returns a text, no node of version 0.3 or earlier can join.
  void refuse_older_nodes(std::function<std::string()> reason);
  /// Applies new settings and passes them to the workers. Settings that need a restart must be unchanged:
  /// names, the number of workers, and what is stored where.
  void reconfigure(const Config& config);

  // --- parts that operators query and change
  AccessAdmin& access() { return managed_.access; }
  Alarms& alarms() { return managed_.alarms; }
  /// Requests to other nodes, and answers to theirs.
  PeerCalls& calls() { return managed_.calls; }
  DynamicSecurity& dynsec() { return managed_.dynsec; }
  AccessReviews& reviews() { return managed_.reviews; }
  EvacuationControl& evacuation() { return managed_.evacuation; }
  Integration& integration() { return managed_.integration; }
  QueueControl& queues() { return managed_.queues; }
  StreamControl& streams() { return managed_.streams; }
  Jobs& jobs() { return managed_.jobs; }
  const RouteListing& listing() const { return managed_.listing; }
  RetainedAndDelayed& messages() { return managed_.messages; }
  OperatorWrites& operator_writes() { return managed_.operator_writes; }
  Profiles& profiles() { return managed_.profiles; }
  SharedSettings& shared_settings() { return managed_.settings; }
  Submissions& submissions() { return managed_.submissions; }
  Watches& watches() { return managed_.watches; }
  backup::WriteHold& write_hold();
  backup::LastBackup& last_backup();

  // --- inspection
  ClusterStatus status() const;
  /// The cluster has no other member, running or not.
  bool alone() const;
  /// That member has not acknowledged this node's rows in time.
  bool is_late(const std::string& member) const;
  /// See NodeTime::now_for_credentials().
  WallMillis now_for_credentials(Now now) const;
  cluster::DiscoveryStatus discovery() const;
  /// Oldest first.
  const std::deque<cluster::HealRecord>& heal_log() const;
  ControlStats stats() const;
  /// The first invariant that is violated, as a literal; empty: none.
  std::string_view check() const;
  /// Whether node.memory_mark is reached.
  bool lacks_memory() const;
  /// The time from SUBSCRIBE until every running node had the routes.
  const Histogram& route_lag() const;

 private:
  /// Delivers the events that cluster::Cluster has queued for the parts.
  void pass_on(Now now);

  std::unique_ptr<ControlParts> parts_;
  const ManagedParts managed_;
};

}  // namespace meshmq::node
