#pragma once
// Replay of the hints for a node to the sessions that have left that node.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cluster/routing/routes.hpp"
#include "node/contract/control_message.hpp"
#include "node/contract/worker_context.hpp"
#include "node/forwarding/forward_links.hpp"
#include "node/forwarding/hint_batch.hpp"
#include "node/forwarding/outbox.hpp"
#include "node/forwarding/replay_backpressure.hpp"
#include "node/forwarding/unflushed_peers.hpp"

namespace meshmq::node {

/// A session may fail over or move while a hint waits for its node. The hint is therefore replayed once
/// that node's sessions run somewhere, and sessions accept it by their FormerOwners. A node takes part in the
/// replay of an outbox if a hint matches its routes, or if those are in doubt. It then gets all of the
/// outbox, so that the numbers have no gaps. A hint stays on disk until all participants have committed it
/// while every session was reachable. Thread rule: one owner.
class HintReplay {
 public:
  /// `deliver_here` gives an envelope to this node's workers; true: committed_here() follows.
  HintReplay(const WorkerContext& worker, std::uint64_t incarnation, const cluster::RouteReader& routes,
             ForwardLinks& links, Outboxes& outboxes, std::function<bool(const Envelope&)> deliver_here)
      : worker_(worker),
        incarnation_(incarnation),
        routes_(routes),
        links_(links),
        outboxes_(outboxes),
        deliver_here_(std::move(deliver_here)),
        backpressure_(links) {}

  void set_placement(std::shared_ptr<const SessionPlacement> placement);
  /// Until the first placement is known, hints from the disk must be treated as guaranteed.
  void assume_durable();
  bool any_durable() const { return placement_->any_durable; }
  /// Durable sessions may exist that run on no reachable node.
  bool sessions_are_missing() const { return placement_->any_durable && !placement_->complete; }
  bool sessions_may_return() const { return placement_->any_durable && !placement_->cleaned.empty(); }
  /// Hints may be the only way for messages to reach the durable sessions of this node.
  bool is_guaranteed(const std::string& node) const;
  HintRetention retention() const { return {placement_->any_durable, placement_->promoted}; }
  bool complete() const { return placement_->complete; }
  bool unambiguous() const { return complete() || placement_->unambiguous; }
  const std::vector<Slot>& replay_targets() const { return placement_->replay_targets; }
  const std::vector<std::string>& stale_routes() const { return placement_->stale_routes; }
  const std::vector<std::string>& partitioned() const { return placement_->partitioned; }
  const std::vector<std::string>& may_have_more() const { return placement_->may_have_more; }
  const std::vector<Slot>& provisional() const { return placement_->provisional; }
  /// Whether a new message for that node needs a replay.
  bool is_wanted(const std::string& node) const;
  /// True: the message was written, and its acknowledgement must wait for the commit.
  bool keep(const std::string& node, const mqtt::MessagePtr& message);
  UnflushedPeers& unflushed() { return unflushed_; }
  /// For a message from another node, whose sessions here may have left or may yet be discarded.
  bool keep_forwarded(const mqtt::MessagePtr& message) {
    return (unflushed_.is_straggler(*message) || placement_->awaits_promotion) && !carries_hints(*message) &&
           keep(worker_.config.name, message);
  }
  /// `has_all(node)`: no message waits for that node itself any more.
  void advance(const std::function<bool(const std::string&)>& has_all, Now now);
  /// Sends a flush barrier to another node, behind every replay that is due for it.
  void send_barrier(Slot slot, const Envelope& barrier);
  /// Sessions have left the node in `slow`, which is about to stop relaying to them. Hints that are still on
  /// its link would miss them, so the other nodes get those again.
  void repeat_beside(Slot slow, Now now);
  void committed_here() { --uncommitted_here_; }
  /// Drops the barriers held for this node, whose next process would mistake them for its own rounds.
  void peer_down(Slot slot) { backpressure_.take_barriers(slot); }
  void peer_gone(Slot slot) { backpressure_.forget(slot); }
  std::uint64_t deferrals() const { return backpressure_.deferrals(); }
  /// The first invariant that is violated, as a literal; empty: none.
  std::string_view check() const;

  /// Delivers a batch of replayed hints to this worker's sessions.
  void take(const mqtt::Message& wrapped, Now now);

 private:
  /// The replay of one outbox since the placement changed.
  struct Pass {
    std::uint64_t next = 0;   ///< the participants were offered the hints before this number
    bool wave_waits = false;  ///< the nodes that promote need those again
    std::vector<Slot> participants{};
  };

  /// See broker::HintNumber.
  struct Run {
    std::uint64_t id = 0;
    std::uint64_t next_number = 0;
  };

  std::uint64_t run_of(const ReceivedHints& received);
  void update_located();
  bool is_being_collected(const std::string& node, const Outbox& box) const;
  bool has_new_destination(const std::string& node, const Outbox& box) const;
  /// Adds the nodes that need one of the hints from `first` to before `end`. True: there were some.
  bool enlist(const std::string& node, Pass& pass, std::uint64_t first, std::uint64_t end, Now now);
  bool may_erase(Now now);
  void resume_deferred(Slot slot, Now now);
  void continue_pass(const std::string& node, Outbox& box, Pass& pass, Now now);
  void repeat_pass(const std::string& node, const Pass& pass, const std::vector<Slot>& peers, bool here,
                   Now now);
  /// Packs hints from `next` on, and advances it.
  Envelope next_batch(const std::string& node, Outbox& box, std::uint64_t& next, std::uint64_t end,
                      Now now) const;
  /// Tells each node which of the hints from `first` to before `end` it also gets directly.
  void mark_direct(HintBatch& batch, const std::string& node, const Outbox& box, std::uint64_t first,
                   std::uint64_t end) const;
  void offer(const Envelope& batch, const std::vector<Slot>& peers, bool here, Now now);
  bool all_have_committed() const;

  const WorkerContext worker_;
  const std::uint64_t incarnation_;
  const cluster::RouteReader& routes_;
  ForwardLinks& links_;
  Outboxes& outboxes_;
  std::function<bool(const Envelope&)> deliver_here_;
  ReplayBackpressure backpressure_;
  std::shared_ptr<const SessionPlacement> placement_ =
      std::make_shared<const SessionPlacement>(SessionPlacement{.complete = false});
  /// Nodes that have failed over, and whose sessions' new routes are known here.
  std::vector<std::string> located_;
  /// Peers whose routes have become known since the last advance().
  cluster::SlotSet resynchronized_;
  std::map<std::string, Pass> passes_;         ///< by node
  std::map<Slot, std::uint64_t> last_offers_;  ///< sequence numbers on the links
  std::size_t uncommitted_here_ = 0;
  std::map<std::uint64_t, Run> runs_;  ///< by the outbox that sends
  std::uint64_t last_run_ = 0;
  UnflushedPeers unflushed_;
  bool placed_ = false;
};

}  // namespace meshmq::node
