#pragma once
// The cluster as one node sees it: who belongs to it, who can be reached, and the replication between them.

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

/// Takes events and frames apart and hands them to those who know what they mean: Links (who can be reached),
/// Members (who belongs to it), Joining (operators' commands), Healing (splits), Replicator and SharedSync
/// (rows). Thread rule: one owner.
class Cluster {
 public:
  Cluster(const Settings& settings, std::string_view image, RouteWriter& routes, ClientRows& clients,
          SharedRows& shared, ClusterPorts& ports, Logger log, std::uint64_t seed, Now now);

  // --- events
  void link_up(const std::string& node, Now now) {
    world_.clocks.set(now.wall);
    links_.up(node, now);
  }
  void link_frame(const std::string& node, std::string_view bytes, Now now);
  void link_down(const std::string& node, LinkError error, std::string_view detail, Now now);
  void tick(Now now);
  /// True: call again soon, when what has come meanwhile is handled.
  [[nodiscard]] bool end_of_turn(Now now);

  // --- links for messages, which the workers of a node open to the others
  /// One of this node's, or why there is none.
  void forward_called(const std::string& node, const std::optional<LinkFailure>& failure, Now now) {
    contact_.forward_called(node, failure, now);
  }
  void forward_accepted(const std::string& node) { contact_.forward_accepted(node); }
  /// Answer to ClusterPorts::call_back().
  void called_back(const std::string& node, const std::optional<LinkFailure>& failure, Now now) {
    joining_.called_back(node, failure, now);
  }

  // --- operators; the first three end in ClusterPorts::operation_done()
  /// Links must work in both directions, or it fails.
  void join(OperationId operation, const std::string& node, Now now) {
    joining_.join(operation, node, Joining::Proof::demanded, now);
  }
  void leave(OperationId operation, Now now) { joining_.leave(operation, now); }
  void force_leave(OperationId operation, const std::string& node, Now now) {
    joining_.force_leave(operation, node, now);
  }
  /// Brings together what cluster.autoheal = off keeps apart; returns the names of those nodes.
  std::vector<std::string> heal(Now now);
  /// Ends in ClusterPorts::verified().
  void verify(OperationId operation, Now now) { verification_.verify(operation, now); }
  /// This node will stop soon: others hand it no sessions any more.
  void announce_end() { world_.broadcast(wire::Goodbye{.soon = true}); }
  void shut_down();
  /// Takes over what may change while it runs: pauses and waits, autoclean, autoheal.
  void reconfigure(const Settings& settings) {
    world_.settings.redial_min = settings.redial_min;
    world_.settings.redial_max = settings.redial_max;
    world_.settings.join_wait = settings.join_wait;
    world_.settings.autoclean = settings.autoclean;
    world_.settings.autoheal = settings.autoheal;
  }

  // --- automatic discovery
  /// Asks a node that is no member what it is; ClusterPorts::met() tells.
  void probe(const std::string& node, Now now);
  /// Links that work in one direction only are an obstacle that is told, not a refusal: names may not be
  /// known everywhere yet.
  void join_found(OperationId operation, const std::string& node, Now now) {
    joining_.join(operation, node, Joining::Proof::none, now);
  }
  /// Sends this node away, as an operator would.
  void stay_out();

  // --- between the owners of two machines
  /// Reaches ClusterPorts::message() there, in order, or is lost with the link (ClusterPorts::peer_down()).
  /// False: that node is not up.
  bool send_message(const std::string& node, std::string bytes);

  // --- own rows
  Replicator& replicator() { return world_.replicator; }
  const Replicator& replicator() const { return world_.replicator; }
  /// For a row about a client that is written here now.
  RowStamp row_stamp(Now now);
  /// For a row of a shared table that is written here now.
  RowStamp shared_stamp(Now now) { return world_.shared_sync.stamp(world_.stamp(now).time); }
  /// A row's stamp from elsewhere: later ones of ours will be greater.
  void observe(RowStamp stamp) { world_.clock.observe({stamp.time, {}}); }

  // --- shared tables
  /// For a sweep through them.
  Deletions& deletions(Now now) {
    world_.shared_sync.set_members(world_.membership.records(), world_.settings.self, world_.stamp(now).time);
    return world_.shared_sync;
  }
  /// What this node has heard of; it belongs to the rows that are there now, and goes to the disk with them.
  std::string heard_image() const { return world_.shared_sync.image(); }
  void restore_heard(std::string_view image) { world_.shared_sync.restore(image); }

  // --- inspection
  const Clocks& clocks() const { return world_.clocks; }
  /// This node's clock was put forward by so much.
  void clock_stepped(WallMillis by, Now now);
  const Membership& membership() const { return world_.membership; }
  bool running(const std::string& node) const { return world_.running(node); }
  /// At any time since the start.
  bool has_reached_member() const { return world_.reached_member; }
  /// No member is out of reach.
  bool everybody_runs() const;
  /// A running node has an established link to it.
  bool seen_by_others(const std::string& node) const { return members_.seen_by_somebody(node); }
  /// Every other running node has an established link to it.
  bool seen_by_all(const std::string& node) const;
  /// It told that it stops, before its link went.
  bool said_goodbye(const std::string& node) const {
    const Peer* peer = world_.find(node);
    return peer != nullptr && peer->said_goodbye;
  }
  /// One of wire::features.
  bool has_feature(const std::string& node, std::uint64_t feature) const {
    const Peer* peer = world_.find(node);
    return peer != nullptr && (peer->features & feature) != 0;
  }
  /// node.rack of a node, as it last said; empty: none, or unknown.
  std::string_view rack_of(const std::string& node) const;
  /// Running members that will stay, as far as is known; not this node.
  std::vector<std::string> lasting() const;
  const Contact& contact() const { return contact_; }
  /// Clients are served from now on.
  void start_is_over() { world_.serving = true; }
  /// Of the members that run: who was started first. All that see each other agree.
  std::string oldest_running() const;
  PartitionStatus partition() const { return healing_.status(); }
  /// Not counting nodes that were cleaned away.
  bool members_are_partitioned() const { return healing_.affects_members(); }
  const std::deque<HealRecord>& heal_log() const { return healing_.log(); }
  /// Name of the node behind a slot; empty for workers and unknown slots.
  std::string_view node_of(Slot slot) const;
  /// The other way round; nothing for nodes that were never heard of.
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
  void handle(const std::string& node, const wire::JoinRequest& frame, Now now) {
    joining_.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::JoinAccept& frame, Now now) {
    joining_.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::JoinRefuse& frame, Now now) {
    joining_.handle(node, frame, now);
  }
  void handle(const std::string& node, const wire::Goodbye& frame, Now) {
    Peer& p = world_.peer(node);
    (frame.soon ? p.ends_soon : p.said_goodbye) = true;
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
  template <class Replication>
  void handle(const std::string& node, const Replication& frame, Now) {
    world_.replicator.handle(node, frame);
  }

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
  std::uint64_t bytes_received_ = 0;
};

}  // namespace meshmq::cluster
