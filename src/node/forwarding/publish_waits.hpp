#pragma once
// What the PUBACK or PUBREC of a message waits for, and what happens when that takes too long.

#include <cstdint>
#include <deque>
#include <unordered_map>
#include <utility>
#include <vector>

#include "node/contract/worker_context.hpp"
#include "node/forwarding/hinted_handoff.hpp"

namespace meshmq::node {

/// After cluster.forward_ack_wait a hint in this node's journal replaces the confirmation of a node that has
/// not answered. Nothing replaces a commit of the journal. The results of rules share their message's token,
/// so a token can wait for several of each kind. Thread rule: one owner.
class PublishWaits {
 public:
  PublishWaits(const WorkerContext& worker, HintedHandoff& handoff, const Now& now)
      : worker_(worker), handoff_(handoff), now_(now) {}

  /// Waits for this many other nodes. False: there is nothing to wait for.
  bool wait_for(Token token, std::uint32_t nodes, Now now) {
    if (nodes == 0) return false;
    pending_for(token, now).confirmations += nodes;
    return true;
  }
  void add_nodes(Token token, std::uint32_t nodes);
  void confirm(Token token);
  /// Waits for the table of retained messages, which has a time-out of its own.
  void wait_for_retained(Token token) { ++pending_for(token, now_).retained; }
  void retained(const Retained& m);
  /// Waits for the table of delayed messages, which has a time-out of its own.
  void wait_for_delayed(Token token) { ++pending_for(token, now_).delayed; }
  void delayed(const DelayDone& m);

  /// Waits until committed() is called.
  void wait_for_sessions(Token token, Now now) { ++pending_for(token, now).commits; }
  /// Waits for the hints that have been written so far.
  void wait_for_handoff(Token token, Now now);
  void committed(Token token);
  /// Without a lease the routes may be outdated. Workers check it themselves, because after a suspension
  /// they can run before the control thread does. False: the lease is valid.
  bool wait_for_lease(Token token) {
    if (now_.mono < lease_end_ || token == 0) [[likely]]
      return false;
    wait_for_sessions(token, now_);
    unleased_.push_back(token);
    return true;
  }
  void renew_lease(TimePoint end, Now now) {
    lease_end_ = end;
    if (end <= now.mono) return;
    for (const Token token : std::exchange(unleased_, {})) committed(token);
  }
  bool is_pending(Token token) const { return pending_.contains(token); }
  void tick(Now now);

 private:
  struct PendingPublish {
    std::uint32_t confirmations = 0;  ///< of other nodes
    std::uint32_t commits = 0;        ///< of this node's journal
    std::uint32_t retained = 0;
    std::uint32_t delayed = 0;
    bool journal_was_late = false;
    broker::PublishRefusal refusal = broker::PublishRefusal::none;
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
  const Now& now_;
  Pending pending_;
  TimePoint lease_end_ = TimePoint::max();
  std::vector<Token> unleased_;
  std::deque<std::pair<TimePoint, Token>> deadlines_;
};

}  // namespace meshmq::node
