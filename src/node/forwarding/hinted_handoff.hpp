#pragma once
// Hinted handoff: messages for unresponsive nodes, stored on this node's disk.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/routing/route_match.hpp"
#include "node/contract/worker_context.hpp"
#include "node/forwarding/forward_links.hpp"
#include "node/forwarding/hint_replay.hpp"
#include "node/forwarding/outbox.hpp"

namespace meshmq::node {

/// A message for an unreachable node may be acknowledged once it is committed in that node's Outbox, which
/// mirrors what ForwardLinks still holds. A process does not know the routes of a member that it has not met,
/// so every message is stored for that member, unless a peer has supplied its filters. Functions that return
/// true have written something that the acknowledgement must wait for. Thread rule: one owner.
class HintedHandoff {
 public:
  HintedHandoff(const WorkerContext& worker, ForwardLinks& links, Outboxes& outboxes, HintReplay& replay)
      : worker_(worker), links_(links), outboxes_(outboxes), hint_replay_(replay) {}

  /// The node has a journal, and a zone with durable sessions or a sink.
  bool enabled() const;
  /// A hint from this node's disk, or an inherited one without a row.
  void restore(broker::JournalHint hint);
  /// Converts the `handoff` rows of earlier versions, after the last restore().
  void convert(std::vector<broker::JournalHint> old_rows);
  void set_unmet(UnmetMembers members) { unmet_ = std::move(members); }
  bool has_unmet() const { return !unmet_.nodes.empty() || !hint_replay_.stale_routes().empty(); }
  /// Some node may have a subscription for this topic that the route table lacks.
  bool has_unmet_for(std::string_view topic) const;
  /// After ForwardLinks::peer_up().
  void peer_up(const PeerUp& up, Now now);
  void peer_gone(Slot slot);

  /// Queues a message for an unreachable node. False: it is dropped.
  bool keep(Slot slot, const mqtt::MessagePtr& message, Now now);
  /// The largest backlog that must not be dropped.
  std::size_t guaranteed_bytes_max() const;
  /// Those whose backlog has reached its limit.
  std::vector<std::string> full_nodes() const;
  /// One task for each outbox that is not empty.
  std::vector<RecoveryTask> tasks() const;
  /// A message with this match would join such a backlog beyond cluster.forward_keep_bytes. What is
  /// stored for stale routes has that limit to itself, or a node that returns to a full backlog would stop
  /// all publishers.
  bool lacks_room(std::string_view topic, const cluster::RouteMatch& match) const;
  /// The picks of this message were withdrawn from the link.
  void erase_group_rows(Slot slot, std::uint64_t number);

  /// Writes hints for the messages that the node in this slot has not acknowledged.
  bool save(Slot slot);
  /// As save(), for each node that has exceeded cluster.forward_ack_wait.
  bool save_overdue(Now now);
  /// Routes change before a worker learns why, so what it has sent since may go to a node that has returned
  /// empty.
  void save_for_stale_routes(const std::vector<std::string>& stale_before);
  bool keep_for_unmet(const mqtt::MessagePtr& message, const cluster::RouteMatch& match, Now now);
  /// Stores a message that has been sent to nodes whose sessions are failing over.
  bool keep_for_provisional(const mqtt::MessagePtr& message, const cluster::RouteMatch& match);
  /// Tells the hints that were just written for this message where else it has gone.
  void note_recipients(const mqtt::Message& message, const cluster::RouteMatch& match);
  /// All that another node needs to take over.
  std::vector<broker::JournalHint> copies();
  /// Erases hints that are acknowledged or too old, and offers overdue ones for replay.
  void tick(Now now);
  /// The first invariant that is violated, as a literal; empty: none.
  std::string_view check() const;
  const broker::DiscardCounts& discards() const { return discards_; }

 private:
  struct Peer {
    std::optional<Slot> slot;                                    ///< once the node has been up
    std::multimap<std::uint64_t, broker::RowNumber> group_rows;  ///< of picks, by their numbers on the link
    std::uint64_t saved_until = 0;
    std::size_t unrouted_bytes = 0;  ///< stored while its routes were stale
  };

  std::size_t guaranteed_bytes(const std::string& node) const;
  std::size_t unrouted_bytes_max(const std::string& node) const;
  bool save(const std::string& node, Peer& peer);
  void save_picks(Peer& peer, std::uint64_t number, const Envelope& envelope);
  bool keep_unrouted(const std::string& node, const mqtt::MessagePtr& message,
                     const cluster::RouteMatch& match, Now now);
  bool keep_unsent(const std::string& node, const mqtt::MessagePtr& message);
  void store(const std::string& node, const mqtt::MessagePtr& message, std::uint64_t link_number);
  void release_confirmed(const std::string& node, Peer& peer);
  void expire_unsent(const std::string& node, Now now);
  bool has_link(const std::string& node) const;
  /// The node is an unmet member, and is not known to do without this topic.
  bool is_unmet_for(const std::string& node, std::string_view topic) const;
  bool is_provisional_destination(const Peer& peer, const cluster::RouteMatch& match) const;

  const WorkerContext worker_;
  ForwardLinks& links_;
  Outboxes& outboxes_;
  HintReplay& hint_replay_;
  std::map<std::string, Peer> peers_;  ///< by node
  UnmetMembers unmet_;
  broker::DiscardCounts discards_;
};

}  // namespace meshmq::node
