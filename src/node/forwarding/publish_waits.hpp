#pragma once
// What the PUBACK or PUBREC of a message waits for, and what happens when that takes too long.

#include <cstdint>
#include <unordered_set>

#include "node/contract/settle.hpp"
#include "node/contract/worker_context.hpp"
#include "node/forwarding/hinted_handoff.hpp"

namespace meshmq::node {

/// After cluster.forward_ack_wait this node's outbox stands in for a node that has not answered. Nothing
/// stands in for the journal. Thread rule: one owner.
class PublishWaits {
 public:
  PublishWaits(const WorkerContext& worker, HintedHandoff& handoff)
      : worker_(worker),
        handoff_(handoff),
        confirmations_(worker.config.forward_ack_wait),
        journals_(worker.config.forward_ack_wait) {}

  void reconfigured();
  /// For so many other nodes, and with `retained` for the table of retained messages. False: that is nobody.
  bool wait_for(Token token, std::uint32_t nodes, bool retained, Now now) {
    if (retained) unretained_.insert(token);
    if (nodes > 0 || retained) confirmations_.wait_for(token, nodes + (retained ? 1 : 0), now);
    return nodes > 0 || retained;
  }
  void add_nodes(Token token, std::uint32_t nodes) { confirmations_.add(token, nodes); }
  void confirm(Token token);
  void retained(const Retained& m, Now now);

  /// Until kept() is called.
  void wait_for_sessions(Token token, Now now) { journals_.wait_for(token, 1, now); }
  void wait_for_handoff(Token token, Now now);
  void committed(Token token);
  void tick(Now now);

 private:
  void conclude(Token token);
  void give_up(Token token, Now now);

  const WorkerContext worker_;
  HintedHandoff& handoff_;
  Settling confirmations_;
  Settling journals_;
  std::unordered_set<Token> unretained_;
};

}  // namespace meshmq::node
