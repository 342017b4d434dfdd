#include "node/worker_routing.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/channel/publish/publishing.hpp"
#include "broker/clients.hpp"
#include "broker/contract/ports/home_worker.hpp"
#include "broker/transfer/session_transfer.hpp"
#include "node/contract/control_message.hpp"
#include "node/contract/slow_down.hpp"
#include "node/forwarding/handover_wire.hpp"
#include "node/queues/lease_wire.hpp"

namespace meshmq::node {

namespace {

constexpr Duration promotion_request_interval = std::chrono::seconds(1);

}  // namespace

using SenderKind = WorkerAcks::Sender::Kind;

WorkerRouting::WorkerRouting(const WorkerContext& worker, std::uint64_t incarnation,
                             const cluster::RouteReader& routes, std::uint64_t seed)
    : worker_(worker),
      routes_(routes),
      links_(worker.config, worker.self, incarnation, worker.ports, worker.log),
      hint_replay_(worker, incarnation, routes, links_, outboxes_,
                   std::bind_front(&WorkerRouting::offer_here, this)),
      shared_(worker.config, Slot(worker.self.value), routes, *this, seed) {}

// ---------------------------------------------------------------- from this worker's clients

// Hot path: no lock; the scratch sets are reused.
broker::RouteResult WorkerRouting::route(const mqtt::MessagePtr& message, broker::PublishToken token,
                                         bool stored) {
  broker::RouteResult result;
  std::uint32_t confirmations = 0;
  if (token.value != 0) worker_acks_.begin({SenderKind::publisher, token.value});
  const bool lasts = message->qos() != mqtt::QoS::at_most_once;
  const Token waits = worker_.config.forward_ack && lasts ? token.value : 0;
  links_.clear_bottleneck();
  clear_match();
  routes_.match(message->topic(), match_);
  queues_.skip_consumers(match_);
  const bool shared = match_.has_groups();
  if (shared) {
    shared_.pick(match_, message, now_);
    result.matched = true;
    result.nodes_and_groups = static_cast<std::uint32_t>(match_.group_count());
  }
  for_each_destination(shared, [&](Destination to) {
    result.matched = true;
    result.nodes_and_groups += to.ordinary && to.slot.value >= worker_.config.workers;
    if (to.slot.value == worker_.self.value) {
      result.local = to.ordinary;
    } else if (!shared && to.slot.value >= worker_.config.workers) {
      confirmations += links_.forward(to.slot, message, {}, waits, now_) == Forwarded::tracked;
    } else if (send(to.slot, envelope_for(to, message, shared), waits)) {
      ++confirmations;
    }
  });
  const bool needs_hints = lasts && (handoff_.has_unmet() || !match_.away.empty() ||
                                     !match_.away_groups.empty() || !hint_replay_.provisional().empty());
  const bool in_handoff = needs_hints && keep(message, result) && waits != 0;
  if (in_handoff) waits_.wait_for_handoff(waits, now_);
  // Last, because the result is valid only until the next call of picks_for().
  if (shared) result.groups = shared_.picks_for(Slot(worker_.self.value));
  result.settled = !waits_.wait_for(token.value, confirmations, now_) && !in_handoff && !stored;
  if (lasts && waits_.wait_for_lease(token.value)) result.settled = false;
  if (tables_congested_ && message->retain()) [[unlikely]] {
    result.congested = true;
    result.bottleneck = tables_bottleneck;
  }
  if (mailbox_congested_ || links_.congested()) [[unlikely]]
    apply_backpressure(result);
  return result;
}

bool WorkerRouting::may_route(std::string_view topic) {
  return has_route(topic) || handoff_.has_unmet();
}

bool WorkerRouting::has_route(std::string_view topic) {
  clear_match();
  routes_.peek(topic, match_);
  return !match_.slots.empty() || !match_.away.empty() || match_.has_groups();
}

bool WorkerRouting::awaits_journal(broker::PublishToken token) {
  const bool waits = worker_acks_.end();
  if (waits) waits_.wait_for_sessions(token.value, now_);
  return waits;
}

void WorkerRouting::subscribe(broker::SubscribeToken token, std::vector<broker::SubscribeFilter> filters) {
  subscribe_for(0, token, std::move(filters));
}

void WorkerRouting::subscribe_for(std::uint64_t connection, broker::SubscribeToken token,
                                  std::vector<broker::SubscribeFilter> filters) {
  worker_.ports.to_control(SubscribeRequest{
      .worker = worker_.self, .token = token.value, .filters = std::move(filters), .connection = connection});
}

void WorkerRouting::subscriber_gone(std::uint64_t connection) {
  worker_.ports.to_control(SubscriberGone{worker_.self, connection});
}

void WorkerRouting::unroute(std::string_view filter) {
  worker_.ports.to_control(UnrouteRequest{worker_.self, std::string(filter)});
}

void WorkerRouting::share(std::string_view group, broker::GroupWeight weight) {
  worker_.ports.to_control(GroupRequest{worker_.self, std::string(group), weight});
}

bool WorkerRouting::pass_on(const mqtt::MessagePtr& message, const broker::SharedPick& pick,
                            bool has_members) {
  return shared_.pass_on(message, pick, has_members, now_);
}

void WorkerRouting::redispatch(const mqtt::MessagePtr& message, std::string_view group) {
  shared_.redispatch(message, group, 0, now_);
}

void WorkerRouting::slow_down(std::string_view client_id, std::uint16_t origin) {
  const WorkerIndex home = broker::home_worker(client_id, worker_.config.workers);
  if (origin != 0) {
    links_.tell(Slot(origin), make_slow_down(client_id));
  } else if (home != worker_.self) {
    send(Slot(home.value), make_slow_down(client_id), 0);
  }
}

// ---------------------------------------------------------------- to their destinations

bool WorkerRouting::send(Slot slot, Envelope envelope, Token token) {
  const bool is_hint = is_hint_token(token);
  if (slot.value < worker_.config.workers) {
    // A worker without a member for a pick writes a hint, even on a node without durable sessions.
    envelope.worker_ack = is_hint ? worker_acks_.ask_for({SenderKind::group_hint, token})
                                  : worker_acks_.ask(envelope.picks && shared_.hints().durable());
  }
  if (slot.value == worker_.self.value) {
    own_envelopes_.push_back(std::move(envelope));
  } else if (slot.value < worker_.config.workers) {
    const WorkerIndex other(static_cast<std::uint16_t>(slot.value));
    if (worker_.ports.to_worker(other, std::move(envelope))) mailbox_congested_ = true;
  } else {
    return links_.forward(slot, envelope, token, now_) == Forwarded::tracked;
  }
  return is_hint;
}

bool WorkerRouting::usable(Slot slot) const {
  return slot.value < worker_.config.workers || (links_.usable(slot) && !draining_.contains(slot));
}

template <class Visit>
void WorkerRouting::for_each_destination(bool shared, Visit&& visit) {
  if (!shared) return match_.slots.for_each([&](Slot slot) { visit(Destination{slot}); });
  destinations_ = match_.slots;
  shared_.add_slots(destinations_);
  destinations_.for_each([&](Slot slot) { visit(Destination{slot, match_.slots.contains(slot)}); });
}

Envelope WorkerRouting::envelope_for(Destination to, const mqtt::MessagePtr& message, bool shared) {
  if (!shared) return {message};
  const auto picks = shared_.picks_for(to.slot);
  if (picks.empty()) return {message};
  return {message, std::make_shared<const broker::PickList>(to.ordinary, picks)};
}

bool WorkerRouting::handle_control_message(const Envelope& envelope) {
  const mqtt::Message& control = *envelope.message;
  switch (control_kind(control)) {
    case ControlKind::flush_barrier:
      if (!flush_barriers_.add(control)) break;
      hint_replay_.unflushed().passed(control.origin(), control.id());
      worker_.ports.to_control(FlushBarrierPassed{std::string(control.publisher()), control.id()});
      break;
    case ControlKind::slow_down:
      worker_.broker.pacing().slow_down(control.publisher(), now_);
      break;
    case ControlKind::lease:
      queues_.receive(envelope, now_);
      break;
    case ControlKind::stream:
      streams_.receive(envelope, now_);
      break;
    case ControlKind::stranded_signal:
      handle_stranded_signal(control.payload());
      break;
    case ControlKind::worker_acks:
      worker_acks_.take(envelope);
      break;
    case ControlKind::hint_batch:
      hint_replay_.take(control, now_);
      break;
    case ControlKind::handover:  // handled where it enters the node
    case ControlKind::none:
      return false;
  }
  return true;
}

inline void WorkerRouting::deliver_own(const Envelope& envelope) {
  if (is_control_message(*envelope.message) && handle_control_message(envelope)) return;
  if (envelope.ordinary()) worker_.broker.dispatcher().deliver(envelope.message, now_);
  if (envelope.picks) deliver_picks(envelope);
}

// ---------------------------------------------------------------- from other workers and nodes

void WorkerRouting::deliver(std::span<const Envelope> envelopes) {
  for (const Envelope& envelope : envelopes) {
    const WorkerAck worker_ack = envelope.worker_ack;
    if (worker_ack.id != 0)
      worker_acks_.begin({SenderKind::worker, worker_ack.id, static_cast<std::uint16_t>(worker_ack.worker)});
    deliver_own(envelope);
    if (worker_ack.id != 0) worker_acks_.end();
  }
}

void WorkerRouting::link_frame(LinkId link, std::string_view frame) {
  received_.clear();
  confirmed_.clear();
  links_.link_frame(link, frame, received_, confirmed_, now_);
  for (const Envelope& envelope : received_) {
    // A node of version 0.3 routes the commands of dynamic security, which hold passwords.
    if (envelope.message->topic() == topic::command_topic &&
        worker_.broker.access().is_reserved(topic::command_topic))
      continue;
    if (refuted_wills_.hold(envelope, now_.mono)) {
      worker_.log.mark(marks::will_refuted);
      continue;
    }
    const bool lasts = envelope.message->qos() != mqtt::QoS::at_most_once;
    if (lasts) worker_acks_.begin({SenderKind::link, links_.last_frame()});
    distribute(envelope);
    if (lasts && envelope.ordinary() && hint_replay_.keep_forwarded(envelope.message))
      worker_.broker.journal().wait_for_original_commit();
    if (lasts && worker_acks_.end()) links_.await_disk();
  }
  matched_ = {};
  received_.clear();
  settle_confirmed();
  resume_if_uncongested();
}

/// A publisher's messages follow each other in a frame, mostly to one topic.
inline void WorkerRouting::match_received(const Envelope& envelope) {
  if (envelope.ordinary() && envelope.message->topic() == matched_) return;
  clear_match();
  if (!envelope.ordinary()) return;
  matched_ = envelope.message->topic();
  routes_.match(matched_, match_);
}

bool WorkerRouting::distribute_control_message(const Envelope& envelope) {
  switch (control_kind(*envelope.message)) {
    case ControlKind::slow_down:
      pass_on_slow_down(envelope);
      break;
    case ControlKind::lease:
      // A node without a slot yet could not be answered.
      if (envelope.message->origin() != 0) queues_.receive(envelope, now_);
      break;
    case ControlKind::stream:
      if (envelope.message->origin() != 0) streams_.receive(envelope, now_);
      break;
    case ControlKind::handover:
      inherit_hints(*envelope.message);
      break;
    case ControlKind::flush_barrier:
    case ControlKind::stranded_signal:
    case ControlKind::hint_batch:
      to_workers(envelope);
      break;
    case ControlKind::worker_acks:  // sent only within a node
    case ControlKind::none:
      return false;
  }
  return true;
}

/// A message from another node goes to this node's workers only, so that nothing loops. The exception is a
/// message for a group that has lost its members here.
void WorkerRouting::distribute(const Envelope& envelope) {
  if (is_control_message(*envelope.message) && distribute_control_message(envelope)) return;
  match_received(envelope);
  const bool shared = envelope.picks != nullptr;
  if (shared) shared_.resolve(envelope, now_);
  std::optional<Destination> own;
  for_each_destination(shared, [&](Destination to) {
    if (to.slot.value == worker_.self.value) {
      own = to;
    } else if (to.slot.value < worker_.config.workers) {
      send(to.slot, envelope_for(to, envelope.message, shared), 0);
    }
  });
  if (own) shared ? deliver_own(envelope_for(*own, envelope.message, shared)) : deliver_own(envelope);
  // The subscriber has unsubscribed, or has left this node since the hint for it was stored.
  if (envelope.ordinary() && match_.slots.empty()) discards_.add(broker::Discard::subscriber_gone);
}

/// The backpressure signal is for a client of this node.
void WorkerRouting::pass_on_slow_down(const Envelope& envelope) {
  const std::string_view client_id = envelope.message->publisher();
  if (!worker_.broker.clients().has_session(client_id)) return slow_down(client_id, 0);
  worker_.broker.pacing().slow_down(client_id, now_);
}

void WorkerRouting::tell(Slot slot, const Envelope& envelope) {
  if (slot.value < worker_.config.workers) return (void)send(slot, envelope, 0);
  if (links_.usable(slot)) links_.tell(slot, envelope);
}

void WorkerRouting::to_workers(const Envelope& envelope) {
  for (std::uint16_t i = 0; i < worker_.config.workers; ++i) {
    if (i != worker_.self.value) send(Slot(i), envelope, 0);
  }
  deliver_own(envelope);
}

bool WorkerRouting::offer_here(const Envelope& late) {
  worker_acks_.begin({SenderKind::late});
  to_workers(late);
  return worker_acks_.end();
}

void WorkerRouting::end_of_turn() {
  // Envelopes that this worker passed on to itself. Each round has fewer attempts left, so the loop ends.
  while (!own_envelopes_.empty()) deliver(std::exchange(own_envelopes_, {}));
  worker_acks_.flush(
      [this](std::uint16_t worker, Envelope envelope) { send(Slot(worker), std::move(envelope), 0); });
  if (handover_.is_active()) [[unlikely]]
    handover_.advance(now_);
  if (draining_.has_requests()) [[unlikely]]
    draining_.advance();
  links_.end_of_turn(now_);
}

void WorkerRouting::tick() {
  confirmed_.clear();
  handed_back_.clear();
  links_.tick(now_, confirmed_, handed_back_, hint_replay_.retention());
  take_back();
  stop_waiting_for_silent_nodes();
  settle_confirmed();
  tick_hints();
  offer_stranded();
  refuted_wills_.tick(now_.mono);
  waits_.tick(now_);
  watch_slow_links();
  resume_if_uncongested();
}

void WorkerRouting::count_discards(broker::Metrics& metrics) const {
  for (const auto* counts : {&discards_, &links_.discards(), &handoff_.discards(), &shared_.discards()})
    broker::count_discards(metrics, *counts);
  broker::count_discard(metrics, broker::Discard::refuted_will, refuted_wills_.dropped());
}

// ---------------------------------------------------------------- messages queued for offline members

/// A session that may have a duplicate elsewhere keeps its messages.
void WorkerRouting::offer_stranded() {
  broker::StrandedMessages& stranded = worker_.broker.shared().stranded();
  for (const std::string& group : stranded.take_offers(hint_replay_.unambiguous())) {
    tell(StrandedSignal::offer, group);
    if (stranded.has_suspended(group)) tell(StrandedSignal::offer_of_suspended, group);
  }
}

/// A node without support for durable sessions would count this signal as a dropped message.
void WorkerRouting::tell(StrandedSignal signal, std::string_view group) {
  for (const Slot slot : shared_.concerned_by(signal, group)) {
    if (slot.value < worker_.config.workers) {
      send(slot, make_stranded_signal(signal, group), 0);
    } else if (std::ranges::count(hint_replay_.replay_targets(), slot) != 0) {
      links_.tell(slot, make_stranded_signal(signal, group));
    }
  }
}

void WorkerRouting::handle_stranded_signal(std::string_view payload) {
  broker::StrandedMessages& stranded = worker_.broker.shared().stranded();
  const auto signal = static_cast<StrandedSignal>(payload.front());
  const std::string_view group = payload.substr(1);
  if (signal == StrandedSignal::want) stranded.give_back(group, now_);
  if (signal == StrandedSignal::offer && stranded.wants(group)) tell(StrandedSignal::want, group);
  if (signal != StrandedSignal::offer_of_suspended || !stranded.wants(group)) return;
  for (std::uint16_t index = 0; index < worker_.config.workers; ++index)
    send(Slot(index), make_stranded_signal(StrandedSignal::want, group), 0);
  for (const Slot slot : hint_replay_.replay_targets())
    links_.tell(slot, make_stranded_signal(StrandedSignal::want, group));
}

// ---------------------------------------------------------------- confirmations

void WorkerRouting::committed(WorkerAcks::Sender sender) {
  if (sender.kind == SenderKind::barrier) return worker_.broker.transfer().arrivals().end_barrier();
  if (sender.kind == SenderKind::late) return hint_replay_.committed_here();
  if (sender.kind == SenderKind::group_hint) return shared_.hints().committed(sender.id);
  sender.kind == SenderKind::link ? links_.committed(sender.id) : waits_.committed(sender.id);
}

void WorkerRouting::settle_confirmed() {
  for (const Token token : confirmed_)
    is_hint_token(token) ? shared_.hints().committed(token) : waits_.confirm(token);
}

// ---------------------------------------------------------------- backpressure

void WorkerRouting::apply_backpressure(broker::RouteResult& result) {
  const Slot slot = links_.bottleneck();
  result.congested = true;
  result.bottleneck = slot.value;
  if (std::ranges::count(bottlenecks_, slot) == 0) bottlenecks_.push_back(slot);
}

void WorkerRouting::watch_slow_links() {
  std::vector<std::string> nodes = links_.slow_nodes();
  if (nodes == slow_nodes_) return;
  slow_nodes_ = nodes;
  worker_.ports.to_control(SlowLinks{worker_.self, std::move(nodes)});
  // QoS 0 does not wait for a slow link. Other publishers are paused again by their next message.
  for (const Slot slot : std::exchange(bottlenecks_, {}))
    worker_.broker.publishing().resume_publishers(slot.value);
}

void WorkerRouting::uncongested() {
  mailbox_congested_ = false;
  resume_if_uncongested();
}

void WorkerRouting::link_drained(LinkId link) {
  links_.link_drained(link);
  resume_if_uncongested();
}

void WorkerRouting::resume_if_uncongested() {
  if (bottlenecks_.empty()) return;
  std::erase_if(bottlenecks_, [this](Slot slot) {
    if (slot == Slot() ? mailbox_congested_ : links_.congested(slot)) return false;
    worker_.broker.publishing().resume_publishers(slot.value);
    return true;
  });
}

// ---------------------------------------------------------------- from Control

void WorkerRouting::handle(SubscribeDone& m, Now now) {
  worker_.broker.subscribe_done(broker::SubscribeToken(m.token), std::move(m.retained), now, m.refused);
}

void WorkerRouting::handle(const TablesCongested& m, Now) {
  tables_congested_ = m.on;
  if (!m.on) worker_.broker.publishing().resume_publishers(tables_bottleneck);
}

void WorkerRouting::handle(const RoutesRestored&, Now now) {
  const auto requests = std::exchange(too_early_, std::nullopt);
  if (!requests) return;
  for (const PublishRequest& request : *requests) handle(request, now);
}

void WorkerRouting::handle(const PublishRequest& m, Now now) {
  if (too_early_) return too_early_->push_back(m);
  broker::Publishing& publishing = worker_.broker.publishing();
  if (m.system) return publishing.publish_system(m.message, now);
  const auto done = [this, token = m.token](broker::PublishRefusal refusal) {
    if (token != 0) worker_.ports.to_control(PublishDone{token, refusal});
  };
  // A delayed message that waits for room must be buffered while its subscribers still have routes.
  const bool last_chance = m.origin == broker::Origin::delayed && links_.autoclean_is_near(now);
  if (last_chance) worker_.log.mark(marks::delayed_exceeds_limit);
  if (last_chance) publishing.set_hints_near_limit(false);
  publishing.submit(m.message->parts(), m.origin, done, now);
  if (last_chance) watch_hint_limit();
}

void WorkerRouting::handle(const DelayedRefusal& m, Now) {
  worker_.broker.publishing().set_delayed_refusal(m.refusal);
}

void WorkerRouting::handle(const EnableWorkerAcks& m, Now) {
  worker_acks_.set_asking(m.on);
  if (m.on) worker_.ports.to_control(WorkerAcksEnabled{});
}

void WorkerRouting::handle(const ProcessesChanged& m, Now) {
  worker_.broker.life().set_running(m.running);
  for (const Envelope& will : refuted_wills_.set_running(m.running)) distribute(will);
  matched_ = {};
}

void WorkerRouting::handle(const PeerUp& m, Now now) {
  links_.peer_up(m, now);
  handoff_.peer_up(m, now);
  hint_replay_.unflushed().add(static_cast<std::uint16_t>(m.slot.value));
}

void WorkerRouting::handle(const SendFlushBarrier& m, Now) {
  // A publisher that MoveGate let go now would overtake its own messages. The round is repeated.
  if (m.slot.value < worker_.config.workers && worker_.config.pauses_minority() && links_.is_resending())
    return;
  const Envelope flush_barrier = make_flush_barrier(m.round, worker_.config.name, worker_.config.workers);
  m.slot.value < worker_.config.workers ? to_workers(flush_barrier)
                                        : hint_replay_.send_barrier(m.slot, flush_barrier);
}

// ---------------------------------------------------------------- hinted handoff
// Stores hints for unreachable nodes, and reroutes unconfirmed messages.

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
