// The part of WorkerRouting that stores hints for unreachable nodes, and reroutes unconfirmed messages.

#include <algorithm>
#include <utility>

#include "broker/channel/publish/publishing.hpp"
#include "broker/transfer/session_transfer.hpp"
#include "node/forwarding/handover_wire.hpp"
#include "node/worker_routing.hpp"

namespace meshmq::node {

namespace {

constexpr Duration promotion_request_interval = std::chrono::seconds(1);

}  // namespace

// ---------------------------------------------------------------- storing

bool WorkerRouting::keep(const mqtt::MessagePtr& message, broker::RouteResult& result) {
  bool saved = false;
  match_.away.for_each([&](Slot slot) {
    if (!handoff_.keep(slot, message, now_)) return;
    result.matched = true;
    if (handoff_.save(slot)) saved = true;
  });
  if (handoff_.has_unmet() && handoff_.keep_for_unmet(message, match_, now_)) saved = true;
  if (handoff_.keep_for_provisional(message, match_)) saved = true;
  if (saved) handoff_.note_recipients(*message, match_);
  for (const std::string& group : match_.away_groups) {
    // Routes are disabled before this worker learns whether durable sessions are missing.
    const bool is_full = shared_.hints().bytes() >= worker_.config.forward_keep_bytes;
    if (is_full && !shared_.hints().durable()) continue;
    shared_.buffer(message, group, now_);
    result.matched = true;
    worker_.log.mark(marks::group_hint_stored);
    if (is_full && !hint_replay_.sessions_are_missing()) worker_.log.mark(marks::group_hint_exceeds_limit);
  }
  if ((routes_are_unknown() || groups_may_return()) && handoff_.has_unmet_for(message->topic())) {
    worker_.log.mark(marks::unknown_group_hint);
    shared_.hints().add_unmatched(message, match_, now_);
  }
  watch_hint_limit();
  return saved;
}

bool WorkerRouting::routes_are_unknown() {
  return shared_.hints().durable() && handoff_.has_unmet() && !hint_replay_.complete();
}

bool WorkerRouting::groups_may_return() {
  return shared_.hints().durable() && handoff_.has_unmet() && !hint_replay_.may_have_more().empty();
}

/// Hints for durable sessions are never dropped. From half of their limit on, the replicas of the missing
/// nodes are asked to take over, and every publisher is checked against the limit.
void WorkerRouting::watch_hint_limit() {
  const std::size_t bytes = std::max(handoff_.guaranteed_bytes_max(), shared_.hints().bytes());
  const bool near_limit =
      hint_replay_.sessions_are_missing() && bytes >= worker_.config.forward_keep_bytes / 2;
  worker_.broker.publishing().set_hints_near_limit(near_limit);
  if (!near_limit || now_.mono < promotion_requested_at_ + promotion_request_interval) return;
  promotion_requested_at_ = now_.mono;
  worker_.log.mark(marks::hints_request_failover);
  worker_.ports.to_control(PromotionWanted{});
}

bool WorkerRouting::lacks_room_for_hints(std::string_view topic) {
  clear_match();
  routes_.peek(topic, match_);
  const bool needs_group_hint =
      !match_.away_groups.empty() || (routes_are_unknown() && handoff_.has_unmet_for(topic));
  return handoff_.lacks_room(topic, match_) ||
         (needs_group_hint && shared_.hints().bytes() >= worker_.config.forward_keep_bytes);
}

// ---------------------------------------------------------------- unconfirmed messages

/// Other members of their groups get these messages.
void WorkerRouting::take_back() {
  for (const HandedBack& back : std::exchange(handed_back_, {})) {
    handoff_.erase_group_rows(back.slot, back.number);
    if (is_hint_token(back.token)) {
      shared_.hints().failed(back.token);
      continue;
    }
    std::uint32_t confirmations = 0;
    for (const broker::SharedPick& pick : back.envelope.picks->picks()) {
      if (shared_.redispatch(back.envelope.message, pick.group, back.token, now_)) ++confirmations;
    }
    if (!waits_.is_pending(back.token)) continue;
    waits_.add_nodes(back.token, confirmations);
    if (shared_.hints().durable()) waits_.wait_for_handoff(back.token, now_);
    confirmed_.push_back(back.token);
  }
}

/// A node that is down or silent will not confirm anything soon, so publishers wait for their hints instead.
void WorkerRouting::stop_waiting_for_silent_nodes() {
  const TimePoint since =
      handoff_.enabled() ? now_.mono - worker_.config.forward_ack_wait / 5 : TimePoint::min();
  links_.take_tokens_of_silent_nodes(since, [this](Slot slot, const std::vector<Token>& tokens) {
    worker_.log.mark(marks::publishers_await_hints);
    handoff_.save(slot);
    for (const Token token : tokens) {
      if (handoff_.enabled() && waits_.is_pending(token)) waits_.wait_for_handoff(token, now_);
      confirmed_.push_back(token);
    }
  });
}

void WorkerRouting::handle(const PeerDown& m, Now) {
  confirmed_.clear();
  links_.peer_down(m.slot, handed_back_);
  hint_replay_.peer_down(m.slot);
  draining_.peer_down(m.slot);
  take_back();
  handoff_.save(m.slot);
  stop_waiting_for_silent_nodes();
  settle_confirmed();
}

void WorkerRouting::handle(const PeerGone& m, Now) {
  handoff_.peer_gone(m.slot);
  draining_.peer_down(m.slot);
  confirmed_ = links_.peer_gone(m.slot, handed_back_);
  take_back();
  settle_confirmed();
}

// ---------------------------------------------------------------- replaying

void WorkerRouting::handle(JournalOpened& m, Now) {
  shared_.hints().open(worker_.broker.journal());
  hint_replay_.assume_durable();
  for (broker::JournalHint& hint : m.late)
    GroupHints::owns(hint) ? restored_group_hints_.push_back(std::move(hint))
                           : handoff_.restore(std::move(hint));
  handoff_.convert(std::move(m.handoff));
  if (m.restoring) too_early_.emplace();
}

void WorkerRouting::handle(HintsInherited& m, Now now) {
  for (broker::JournalHint& hint : m.envelopes)
    GroupHints::owns(hint) ? shared_.hints().restore(hint, now) : handoff_.restore(std::move(hint));
  shared_.placement_changed(hint_replay_.sessions_are_missing());
}

void WorkerRouting::inherit_hints(const mqtt::Message& handover) {
  HintsInherited inherited{decode_handover(handover)};
  // In a rolling restart, hints come back to nodes that still have them.
  std::erase_if(inherited.envelopes, [this](const auto& hint) {
    const Outbox* box = outboxes_.find(hint.node);
    return box != nullptr && box->is_to_replay(*hint.message);
  });
  handle(inherited, now_);
  worker_.broker.journal().wait_for_original_commit();
}

/// The promoted replica has these hints too, so their groups would get them twice.
void WorkerRouting::handle(const DiscardRestored&, Now) {
  std::erase_if(restored_group_hints_, [this](const broker::JournalHint& hint) {
    if (GroupHints::is_unreplicated(hint)) return false;
    worker_.broker.journal().erase(broker::RowKind::hint, hint.row);
    return true;
  });
}

/// A restored session may yet be discarded in favour of its replica, which would lack the message.
void WorkerRouting::deliver_picks(const Envelope& envelope) {
  if (shared_.hints().replicated() || !shared_.hints().durable())
    return (void)worker_.broker.shared().deliver(envelope.message, envelope.picks->picks(), now_);
  worker_.log.mark(marks::group_awaits_restored);
  for (const broker::SharedPick& pick : envelope.picks->picks())
    shared_.buffer(envelope.message, pick.group, now_);
}

void WorkerRouting::handle(const PlacementChanged& m, Now now) {
  const std::vector<std::string> stale_before = hint_replay_.stale_routes();
  if (!hint_replay_.any_durable() && shared_.hints().durable() && shared_.hints().bytes() != 0)
    worker_.log.mark(marks::group_awaits_empty_node);
  hint_replay_.set_placement(m.now);
  // A node with an empty disk can get messages for its former groups before it learns of durable sessions.
  shared_.hints().set_durable((m.now->any_durable || m.now->restored_in_doubt) && handoff_.enabled());
  shared_.hints().set_replicated(!m.now->restored_in_doubt);
  if (!m.now->restored_in_doubt) {
    for (const broker::JournalHint& hint : std::exchange(restored_group_hints_, {}))
      shared_.hints().restore(hint, now);
  }
  shared_.placement_changed(hint_replay_.sessions_are_missing());
  shared_.set_sessions_may_return(hint_replay_.sessions_may_return());
  handoff_.save_for_stale_routes(stale_before);
  if (!too_early_) handoff_.tick(now);
}

/// The acknowledgements of an empty batch follow everything that the other workers have matched so far.
void WorkerRouting::send_barrier() {
  broker::ArrivalBuffer& arrivals = worker_.broker.transfer().arrivals();
  if (!worker_acks_.is_asking() || !arrivals.begin_barrier()) return;
  worker_acks_.begin({WorkerAcks::Sender::Kind::barrier});
  to_workers(HintBatch(now_.wall).envelope());
  if (!worker_acks_.end()) arrivals.end_barrier();
}

void WorkerRouting::tick_hints() {
  send_barrier();
  if (hint_replay_.unflushed().take_barrier_wanted()) worker_.ports.to_control(FlushBarrierWanted{});
  shared_.replay_unmatched(!routes_are_unknown() && !groups_may_return(), now_,
                           [this](cluster::RouteMatch& match) { queues_.skip_consumers(match); });
  if (!routes_are_unknown()) shared_.expire_unmatched(now_);
  if (!draining_.empty()) shared_.note_missing_members(now_);
  if (shared_.hints().replicated()) shared_.tick(complete_, now_);
  handoff_.tick(now_);
  watch_hint_limit();
  std::vector<std::string> full = handoff_.full_nodes();
  if (std::exchange(full_nodes_, full) != full)
    worker_.ports.to_control(FullBuffers{worker_.self, std::move(full)});
  std::vector<RecoveryTask> held = handoff_.tasks();
  if (std::exchange(held_, held) != held) worker_.ports.to_control(HintsHeld{worker_.self, std::move(held)});
}

}  // namespace meshmq::node
