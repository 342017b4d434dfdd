#pragma once
// One node's view of the cluster: membership, reachability, and replication between the nodes.

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/contract/heal_record.hpp"
#include "cluster/contract/link_error.hpp"
#include "cluster/contract/membership.hpp"
#include "cluster/contract/ports.hpp"
#include "cluster/contract/settings.hpp"
#include "cluster/members/contact.hpp"
#include "cluster/members/healing.hpp"
#include "cluster/members/joining.hpp"
#include "cluster/members/links.hpp"
#include "cluster/members/members.hpp"
#include "cluster/members/verification.hpp"
#include "cluster/members/world.hpp"
#include "cluster/replication/replicator.hpp"
#include "cluster/routing/routes.hpp"

namespace meshmq::cluster {

class Quorum;

/// Dispatches events and frames to Links (reachability), Members (membership), Joining (operator commands),
/// Healing (partitions), and Replicator and SharedSync (rows). Thread rule: one owner.
class Cluster {
 public:
  Cluster(const Settings& settings, std::string_view image, RouteWriter& routes, ClientRows& clients,
          SharedRows& shared, ClusterPorts& ports, Logger log, std::uint64_t seed, Now now);
  ~Cluster();

  // --- events
  void link_up(const std::string& node, Now now);
  void link_frame(const std::string& node, std::string_view bytes, Now now);
  void link_down(const std::string& node, LinkError error, std::string_view detail, Now now);
  void tick(Now now);
  /// Returns true if it must be called again soon, after the pending events are handled.
  [[nodiscard]] bool end_of_turn(Now now);

  // --- forwarding links, which the workers of a node open to other nodes
  /// This node opened a forwarding link, or failed to.
  void forward_called(const std::string& node, const std::optional<LinkFailure>& failure, Now now) {
    contact_.forward_called(node, failure, now);
  }
  void loaded(Now now) { contact_.loaded(now); }
  void forward_accepted(const std::string& node) { contact_.forward_accepted(node); }
  /// The result of ClusterPorts::call_back().
  void called_back(const std::string& node, const std::optional<LinkFailure>& failure, Now now) {
    joining_.called_back(node, failure, now);
  }

  // --- operator commands; the first three end in ClusterPorts::operation_done()
  /// Fails unless links work in both directions.
  void join(OperationId operation, const std::string& node, Now now) {
    joining_.join(operation, node, Joining::Proof::demanded, now);
  }
  void check_joining_nodes(Joining::Objection objection) { joining_.objection = std::move(objection); }
  void leave(OperationId operation, Now now) { joining_.leave(operation, now); }
  void force_leave(OperationId operation, const std::string& node, Now now);
  /// Merges the nodes that cluster.autoheal = off keeps separate, and returns their names.
  std::vector<std::string> heal(Now now);
  /// Ends in ClusterPorts::verified().
  void verify(OperationId operation, Now now) { verification_.verify(operation, now); }
  const Verification& verification() const { return verification_; }
  /// Announces that this node will stop soon, so that peers hand no more sessions to it.
  void announce_end() { world_.broadcast(wire::Shutdown{.soon = true}); }
  /// `empty`: this node has no session, and none waits for it in a replica.
  void shut_down(bool empty = false);
  bool is_shutting_down() const { return world_.shutting_down; }
  /// A fenced node closes its links and accepts none. It knows that the fault is its own, so it treats the
  /// other members as stopped instead of failed, and does not autoclean them.
  void set_fenced(bool fenced);
  bool is_fenced() const { return world_.fenced; }
  /// Applies the settings that can change at run time: intervals, timeouts, autoclean and autoheal.
  void reconfigure(const Settings& settings) {
    world_.settings.redial_min = settings.redial_min;
    world_.settings.redial_max = settings.redial_max;
    world_.settings.join_wait = settings.join_wait;
    world_.settings.autoclean = settings.autoclean;
    world_.settings.autoheal = settings.autoheal;
  }

  // --- cluster.partition_handling
  Quorum& quorum() { return *quorum_; }
  const Quorum& quorum() const { return *quorum_; }
  /// Under pause_minority: a member that may be serving clients lacks this entry of our log.
  bool must_wait_for(std::uint64_t entry) const;
  /// Under pause_minority: other nodes have votes, and could go on without this one's disk.
  bool needs_second_copy() const;
  /// This node and all running members have each other's tables.
  bool is_in_sync() const { return healing_.is_in_sync(); }

  // --- automatic discovery
  /// Asks a non-member which cluster it belongs to. ClusterPorts::met() reports the result.
  void probe(const std::string& node, Now now);
  /// A link that works in only one direction is reported but does not fail the join, because names may not
  /// resolve everywhere yet.
  void join_found(OperationId operation, const std::string& node, Now now) {
    joining_.join(operation, node, Joining::Proof::none, now);
  }
  /// Later handshakes tell the other node that discovery looks for these nodes only.
  void announce_seeds(std::vector<std::string> seeds) { world_.seeds = std::move(seeds); }
  /// Removes this node from its cluster, as an operator would.
  void stay_out();

  // --- messages between the owners of two Cluster objects
  /// The bytes reach ClusterPorts::message() on that node in order, or are lost with the link
  /// (ClusterPorts::peer_down()). Returns false if the node is not up.
  bool send_message(const std::string& node, std::string bytes);

  /// Limits the bulk data on the links, also that of send_message().
  FlowControl& flow() { return world_.flow; }

  // --- own rows
  Replicator& replicator() { return world_.replicator; }
  const Replicator& replicator() const { return world_.replicator; }
  /// The timestamp for a session directory row that is written now.
  RowStamp row_stamp(Now now);
  /// The timestamp for a shared table row that is written now.
  RowStamp shared_stamp(Now now) { return world_.shared_sync.stamp(world_.stamp(now).time); }
  /// Observes a remote row's timestamp, so that later local timestamps are greater.
  void observe(RowStamp stamp) { world_.clock.observe({stamp.time, {}}); }

  // --- shared tables
  /// Tells a sweep of the shared tables which tombstones are still needed.
  Deletions& deletions(Now now) {
    world_.shared_sync.set_members(world_.membership.records(), world_.settings.self, world_.stamp(now).time);
    return world_.shared_sync;
  }
  /// The time of the newest shared_stamp().
  std::uint64_t last_shared_time() const { return world_.shared_sync.last_stamp_time(); }
  /// See SharedSync::is_seen_by_peer().
  bool is_seen_by_peer(std::uint64_t time) const { return world_.shared_sync.is_seen_by_peer(time); }
  /// The serialized version vector. It is valid only for the current rows, and is stored with them.
  std::string version_vector_snapshot() const { return world_.shared_sync.image(); }
  void restore_version_vector(std::string_view image) { world_.shared_sync.restore(image); }

  // --- inspection
  const Clocks& clocks() const { return world_.clocks; }
  /// See Clocks::changed().
  void clock_changed(WallMillis by, WallMillis system_ahead, Now now);
  const Membership& membership() const { return world_.membership; }
  bool running(const std::string& node) const { return world_.running(node); }
  /// Whether a member was reached at any time since the start.
  bool has_reached_member() const { return world_.reached_member; }
  /// Whether every member is reachable.
  bool everybody_runs() const;
  /// Whether some running node has an established link to `node`.
  bool seen_by_others(const std::string& node) const { return members_.seen_by_any_peer(node); }
  /// Whether every other running node has an established link to `node`.
  bool seen_by_all(const std::string& node) const;
  /// Whether `node` announced its shutdown before its link closed.
  bool announced_shutdown(const std::string& node) const {
    const Peer* peer = world_.find(node);
    return peer != nullptr && peer->announced_shutdown;
  }
  /// The member was empty when it stopped, and no node has seen it since.
  bool has_stopped_empty(const std::string& node) const;
  /// `feature` is one of the bits of wire::features. A member that is down has those that it last announced.
  bool has_feature(const std::string& node, std::uint64_t feature) const {
    const Peer* peer = world_.find(node);
    return peer != nullptr && (peer->features & feature) != 0;
  }
  /// The node.rack that a node last announced; empty if it has none or is unknown.
  std::string_view rack_of(const std::string& node) const;
  /// The other running members that have not announced a shutdown.
  std::vector<std::string> available_peers() const;
  const Contact& contact() const { return contact_; }
  /// Marks the end of startup: clients are served from now on.
  void start_is_over() { world_.serving = true; }
  /// The running member that started first. All connected nodes agree on it.
  std::string oldest_running() const;
  PartitionStatus partition() const { return healing_.status(); }
  /// Ignores nodes that were autocleaned.
  bool members_are_partitioned() const { return healing_.affects_members(); }
  const std::deque<HealRecord>& heal_log() const { return healing_.log(); }
  /// Name of the node behind a slot; empty for workers and unknown slots.
  std::string_view node_of(Slot slot) const;
  /// The inverse of node_of(); nullopt for a node that was never seen.
  std::optional<Slot> slot_of(const std::string& node) const {
    const Peer* peer = world_.find(node);
    return peer == nullptr ? std::nullopt : std::optional(peer->slot);
  }
  std::uint64_t bytes_received() const { return bytes_received_; }

 private:
  void handle(const std::string& node, const wire::Hello& frame, Now now);
  void handle(const std::string& node, const wire::View& frame, Now now) {
    members_.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::Left& frame, Now now) {
    members_.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::JoinRequest& frame, Now now);
  void handle(const std::string& node, const wire::LeaseRequest& frame, Now now);
  void handle(const std::string& node, const wire::LeaseReply& frame, Now now);
  void handle(const std::string& node, const wire::JoinAccept& frame, Now now) {
    joining_.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::JoinRefuse& frame, Now now) {
    joining_.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::Shutdown& frame, Now) {
    Peer& p = world_.peer(node);
    (frame.soon ? p.ends_soon : p.announced_shutdown) = true;
  }
  void handle(const std::string& node, const wire::HealNow& frame, Now now);
  template <class Heal>
  requires(std::same_as<Heal, wire::Sight> || std::same_as<Heal, wire::HealReport> ||
           std::same_as<Heal, wire::HealBegin> || std::same_as<Heal, wire::HealDone> ||
           std::same_as<Heal, wire::HealOver>) void handle(const std::string& node, const Heal& frame,
                                                           Now now) {
    healing_.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::VerifyRequest& frame, Now) {
    verification_.handle(node, frame);
  }
  void handle(const std::string& node, const wire::VerifyReply& frame, Now now) {
    verification_.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::Resync& frame, Now) { verification_.handle(node, frame); }
  void handle(const std::string& node, const wire::SharedDigest& frame, Now now) {
    world_.shared_sync.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::SharedRequest& frame, Now) {
    world_.shared_sync.handle(node, frame);
  }
  void handle(const std::string& node, const wire::SharedPart& frame, Now now) {
    for (const wire::SharedRow& row : frame.rows) world_.clock.observe({row.stamp.time, {}});
    world_.shared_sync.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::SyncRequest& frame, Now now);
  void handle(const std::string& node, const wire::Message& frame, Now now);
  void handle(const std::string& node, const wire::Append& frame, Now now);
  void handle(const std::string& node, const wire::SnapshotPart& frame, Now now);
  void handle(const std::string& node, const wire::CreditRequest& frame, Now) {
    world_.flow.handle(node, frame);
  }
  void handle(const std::string& node, const wire::Credit& frame, Now) { world_.flow.handle(node, frame); }
  void handle(const std::string& node, const wire::Piece& frame, Now now);
  template <class Replication>
  void handle(const std::string& node, const Replication& frame, Now) {
    world_.replicator.handle(node, frame);
  }

  /// `assembled`: the frame was assembled from pieces, and may not be one itself.
  void dispatch(const std::string& node, std::string_view bytes, bool assembled, Now now);
  Meeting meeting(const wire::Hello& hello) const;
  void refuse_version(const std::string& node, const wire::Hello& hello, Now now);
  void meet_other_cluster(const std::string& node, const wire::Hello& hello, Now now);

  World world_;
  Links links_;
  Members members_;
  Contact contact_;
  Joining joining_;
  Healing healing_;
  Verification verification_;
  std::unique_ptr<Quorum> quorum_;
  std::uint64_t bytes_received_ = 0;
};

}  // namespace meshmq::cluster
