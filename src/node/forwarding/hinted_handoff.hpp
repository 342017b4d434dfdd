#pragma once
// Hinted handoff: messages for unresponsive nodes, stored on this node's disk.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/routing/route_match.hpp"
#include "node/contract/worker_context.hpp"
#include "node/forwarding/forward_links.hpp"
#include "node/forwarding/hint_replay.hpp"

namespace meshmq::node {

/// A message for an unreachable node may be acknowledged once this node's journal has a hint: a row that
/// mirrors what ForwardLinks still holds. A process does not know the routes of a member that it has not met,
/// so every message is stored for that member. Functions that return true have written something that the
/// acknowledgement must wait for. Thread rule: one owner.
class HintedHandoff {
 public:
  HintedHandoff(const WorkerContext& worker, ForwardLinks& links, HintReplay& late)
      : worker_(worker), links_(links), hint_replay_(late) {}

  /// The node has a journal, and a zone with durable sessions or a sink.
  bool enabled() const;
  void restore(std::vector<broker::JournalHint> envelopes, Now now);
  void set_unmet(std::vector<std::string> nodes) { unmet_ = std::move(nodes); }
  bool has_unmet() const { return !unmet_.empty() || !hint_replay_.stale_routes().empty(); }
  /// After ForwardLinks::peer_up().
  void peer_up(const PeerUp& peer, Now now);
  void peer_gone(Slot slot);

  /// Queues a message for an unreachable node. False: it is dropped.
  bool keep(Slot slot, const mqtt::MessagePtr& message, Now now);
  /// The largest backlog that must not be dropped.
  std::size_t guaranteed_bytes_max() const;
  /// Those whose backlog has reached its limit.
  std::vector<std::string> full_nodes() const;
  /// A message with this match would join such a backlog beyond cluster.forward_keep_bytes. What is
  /// stored for stale routes has that limit to itself, or a node that returns to a full backlog would stop
  /// all publishers.
  bool lacks_room(const cluster::RouteMatch& match) const;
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
  /// Appends what is stored for sessions that have not failed over, as hints for replay.
  void copy_to(std::vector<broker::JournalHint>& hints) const;
  /// Erases hints that are acknowledged or too old, and offers overdue ones for replay.
  void tick(Now now);
  /// The first invariant that is violated, as a literal; empty: none.
  std::string_view check() const;
  const broker::DiscardCounts& discards() const { return discards_; }

 private:
  struct Box {
    std::optional<Slot> slot;                                           ///< once the node has been up
    std::deque<std::pair<broker::RowNumber, mqtt::MessagePtr>> unsent;  ///< until it has a slot
    std::size_t unsent_bytes = 0;
    std::deque<std::pair<std::uint64_t, broker::RowNumber>> saved;  ///< by sequence number
    std::multimap<std::uint64_t, broker::RowNumber> group_rows;     ///< of picks, by the same numbers
    std::uint64_t saved_until = 0;
    std::size_t unrouted_bytes = 0;  ///< stored while its routes were stale
  };

  std::size_t guaranteed_bytes(const std::string& node) const;
  bool save(const std::string& node, Box& box);
  void save_picks(Box& box, std::uint64_t number, const Envelope& envelope);
  bool keep_unrouted(const std::string& node, const mqtt::MessagePtr& message,
                     const cluster::RouteMatch& match, Now now);
  bool keep_unsent(const std::string& node, Box& box, const mqtt::MessagePtr& message);
  broker::RowNumber write(const std::string& node, const mqtt::Message& message);
  void erase(broker::RowNumber row);

  const WorkerContext worker_;
  ForwardLinks& links_;
  HintReplay& hint_replay_;
  std::map<std::string, Box> boxes_;  ///< by node
  std::vector<std::string> unmet_;
  broker::DiscardCounts discards_;
};

}  // namespace meshmq::node
