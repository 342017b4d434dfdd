#pragma once
// What the PUBACK or PUBREC of a message waits for, and what happens when that takes too long.

#include <cstdint>
#include <deque>
#include <unordered_map>
#include <utility>

#include "node/contract/worker_context.hpp"
#include "node/forwarding/hinted_handoff.hpp"

namespace meshmq::node {

/// After cluster.forward_ack_wait a hint in this node's journal replaces the confirmation of a node that has
/// not answered. Nothing replaces a commit of the journal. Thread rule: one owner.
class PublishWaits {
 public:
  PublishWaits(const WorkerContext& worker, HintedHandoff& handoff) : worker_(worker), handoff_(handoff) {}

  /// Waits for this many other nodes and, with `retained`, for the table of retained messages. False: there
  /// is nothing to wait for.
  bool wait_for(Token token, std::uint32_t nodes, bool retained, Now now) {
    if (nodes == 0 && !retained) return false;
    PendingPublish& pending = pending_for(token, now);
    pending.confirmations += nodes + (retained ? 1 : 0);
    pending.retaining = pending.retaining || retained;
    return true;
  }
  void add_nodes(Token token, std::uint32_t nodes);
  void confirm(Token token);
  void retained(const Retained& m, Now now);

  /// Waits until committed() is called.
  void wait_for_sessions(Token token, Now now) { ++pending_for(token, now).commits; }
  /// Waits for the hints that have been written so far.
  void wait_for_handoff(Token token, Now now);
  void committed(Token token);
  bool is_pending(Token token) const { return pending_.contains(token); }
  void tick(Now now);

 private:
  struct PendingPublish {
    std::uint32_t confirmations = 0;  ///< of other nodes, and of the table of retained messages
    std::uint32_t commits = 0;        ///< of this node's journal
    bool retaining = false;
  };
  using Pending = std::unordered_map<Token, PendingPublish>;

  PendingPublish& pending_for(Token token, Now now) {
    const auto [it, is_new] = pending_.try_emplace(token);
    if (is_new) deadlines_.emplace_back(now.mono + worker_.config.forward_ack_wait, token);
    return it->second;
  }
  void conclude(Pending::iterator it);
  void time_out(Pending::iterator it, Now now);

  const WorkerContext worker_;
  HintedHandoff& handoff_;
  Pending pending_;
  std::deque<std::pair<TimePoint, Token>> deadlines_;
};

}  // namespace meshmq::node
