#include "node/sessions/moves/outgoing_moves.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "node/sessions/directory/session_directory.hpp"
#include "node/sessions/moves/arrivals.hpp"
#include "node/sessions/moves/incoming_moves.hpp"

namespace meshmq::node {

using wire::Outcome;

// ---------------------------------------------------------------- requests

void OutgoingMoves::handle(const std::string& node, const wire::TakeOver& f, Now now) {
  if (suspended_) return (void)suspended_->emplace_back(node, f);
  context_.ports.observe(f.stamp);
  if (context_.incoming.contest(node, f, now)) return;
  if (const auto it = exports_.find(f.client_id); it != exports_.end()) {
    Export& out = it->second;
    // The new owner may yet refuse the snapshot, and the requester would then find the session nowhere.
    const bool in_transit = out.phase == Phase::sent && context_.ports.refuses_second_session();
    if (!out.has_left() || in_transit) {
      out.deferred.emplace_back(node, f);
      return prefer(it, now);
    }
    // After a confirmed move, the new owner withdraws its row only if the session has ended there.
    const bool ended =
        out.phase >= Phase::adopted && !out.awaits_commit && !context_.directory.newer_elsewhere(f.client_id);
    if (ended || out.to.node == node) return context_.answer(node, f.request, Outcome::none);
    return context_.answer(node, f.request, Outcome::moved, out.to.node);
  }
  const auto own = context_.directory.own(f.client_id);
  if (!own) return context_.answer(node, f.request, Outcome::none);
  if (f.stamp < own->stamp) return context_.answer(node, f.request, Outcome::superseded);
  if (!own->over) return begin_export(node, f, own->stamp, now);
  // The newer session has inherited what the tombstone voids.
  context_.directory.unregister_session(f.client_id);
  context_.answer(node, f.request, Outcome::none);
}

void OutgoingMoves::handle_all(const DeferredTakeOvers& requests, Now now) {
  for (const auto& [node, take_over] : requests) handle(node, take_over, now);
}

void OutgoingMoves::resume(Now now) {
  if (const auto requests = std::exchange(suspended_, std::nullopt)) handle_all(*requests, now);
}

void OutgoingMoves::offer(const std::string& client_id, const std::string& node) {
  if (context_.ports.send_to_peer(node, encode(wire::Offer{client_id}))) offered_[client_id] = node;
}

// ---------------------------------------------------------------- the snapshot

void OutgoingMoves::begin_export(const std::string& node, const wire::TakeOver& f, RowStamp own, Now now) {
  const auto offered = offered_.extract(f.client_id);
  const auto departure =
      offered && offered.mapped() == node ? broker::Departure::offline : broker::Departure::to_client;
  // A node without replication would take the original's clean start for the end of the promoted session.
  const std::uint64_t begun =
      own.time + (is_promoted(own) && !context_.ports.supports_former_owners(node) ? 1 : 0);
  const bool ends = f.clean_start && (f.void_before == 0 || begun < f.void_before);
  const Phase phase = !ends && context_.arrivals.is_behind(f.client_id, now) ? Phase::waiting : Phase::asked;
  exports_[f.client_id] = {{node, f.request}, departure, phase, now.mono};
  exports_[f.client_id].replaces_will = f.replaces_will;
  clients_[{node, f.request}] = f.client_id;
  if (ends)
    return context_.ports.to_home(
        f.client_id,
        SessionExport{f.client_id, true, departure, SessionExport::Streaming::unsupported, f.replaces_will});
  if (phase == Phase::asked) enqueue(exports_.find(f.client_id), now);
}

void OutgoingMoves::enqueue(Exports::iterator it, Now now) {
  auto& [client_id, out] = *it;
  out.phase = Phase::queued;
  queue_.wait(client_id, out.to.node, out.awaited || out.departure == broker::Departure::to_client,
              out.bytes);
  admit(now);
}

void OutgoingMoves::admit(Now now) {
  using Streaming = SessionExport::Streaming;
  while (const auto turn = queue_.next(now)) {
    Export& out = exports_.at(turn->client_id);
    Streaming streaming =
        context_.ports.supports_backlogs(out.to.node) ? Streaming::if_long : Streaming::unsupported;
    if (out.streams) streaming = Streaming::next_page;
    out.phase = Phase::asked;
    context_.ports.to_home(turn->client_id, SessionExport{turn->client_id, false, out.departure, streaming,
                                                          out.replaces_will, out.bytes == 0, turn->bytes});
  }
}

void OutgoingMoves::handle(const SessionMeasured& m, Now now) {
  const auto it = exports_.find(m.client_id);
  if (it == exports_.end()) return;
  if (it->second.phase != Phase::asked || it->second.to.node.empty()) return cancel_stream(it, now);
  it->second.bytes = m.bytes;
  enqueue(it, now);
}

void OutgoingMoves::handle(const std::string& node, const wire::Awaited& f, Now now) {
  if (const auto it = export_of({node, f.request}); it != exports_.end()) prefer(it, now);
}

void OutgoingMoves::prefer(Exports::iterator it, Now now) {
  if (!std::exchange(it->second.awaited, true) && queue_.is_waiting(it->first)) enqueue(it, now);
}

/// An empty piece of a page restarts the requester's time-out.
void OutgoingMoves::report_progress(const Export& out) {
  const auto report = [this](const std::string& node, wire::RequestId request) {
    if (context_.ports.supports_backlogs(node)) context_.send(node, wire::Backlog{request, false, {}});
  };
  report(out.to.node, out.to.request);
  for (const auto& [node, take_over] : out.deferred) report(node, take_over.request);
}

void OutgoingMoves::start_if_waiting(const std::string& client_id, Now now) {
  const auto it = exports_.find(client_id);
  if (it == exports_.end() || it->second.phase != Phase::waiting) return;
  if (context_.ports.running(it->second.to.node)) return enqueue(it, now);
  const DeferredTakeOvers deferred = std::move(it->second.deferred);
  erase(it);
  handle_all(deferred, now);
}

OutgoingMoves::Recall OutgoingMoves::recall(const std::string& client_id) {
  const auto it = exports_.find(client_id);
  if (it == exports_.end() || it->second.has_left()) return Recall::nothing;
  Export& out = it->second;
  if (out.phase == Phase::returning) return Recall::in_progress;
  context_.answer(out.to.node, out.to.request, Outcome::superseded);
  context_.supersede(std::exchange(out.deferred, {}));
  if (out.streams && out.phase != Phase::asked)
    context_.ports.to_home(client_id, CancelBacklogStream{client_id});
  if (out.phase != Phase::asked) {
    erase(it);
    return Recall::nothing;
  }
  out.phase = Phase::returning;
  return Recall::started;
}

void OutgoingMoves::handle(SessionExported& m, Now now) {
  const auto it = exports_.find(m.client_id);
  if (it == exports_.end() || it->second.has_left()) {
    if (m.snapshot) take_back(m.client_id);
    return;
  }
  Export& out = it->second;
  const DeferredTakeOvers deferred = std::exchange(out.deferred, {});
  if (!m.snapshot) context_.directory.unregister_session(m.client_id);
  if (out.phase == Phase::asked && m.snapshot && send_snapshot(out.to, *m.snapshot)) {
    out.phase = Phase::sent;
    ++progress_.snapshots;
    out.awaits_commit = m.durable && context_.ports.confirms_commits(out.to.node);
    out.since = now.mono;
    queue_.sent(m.client_id, m.snapshot->size(), now);
    admit(now);
    return handle_all(deferred, now);
  }
  if (out.phase == Phase::asked && !m.snapshot) context_.answer(out.to.node, out.to.request, Outcome::none);
  erase(it);
  if (m.snapshot) take_back(m.client_id);
  handle_all(deferred, now);
  context_.incoming.session_returned(m.client_id, now);
  admit(now);
}

template <class Frame>
bool OutgoingMoves::send_in_parts(const MoveId& to, std::string_view bytes) {
  bool sent = true;
  do {
    const std::string_view part = bytes.substr(0, snapshot_part_bytes);
    bytes.remove_prefix(part.size());
    sent = context_.ports.send_to_peer(to.node, encode(Frame{to.request, bytes.empty(), std::string(part)}));
  } while (sent && !bytes.empty());
  return sent;
}

bool OutgoingMoves::send_snapshot(const MoveId& to, std::string_view snapshot) {
  SessionMovesPorts& ports = context_.ports;
  if (!ports.supports_attributes(to.node)) snapshot = broker::without_attributes(snapshot);
  if (!ports.supports_former_owners(to.node)) snapshot = broker::without_former_owners(snapshot);
  return send_in_parts<wire::Image>(to, snapshot);
}

// ---------------------------------------------------------------- a long queue

void OutgoingMoves::handle(const BacklogPageRead& m, Now now) {
  const auto it = exports_.find(m.client_id);
  if (it == exports_.end()) return context_.ports.to_home(m.client_id, CancelBacklogStream{m.client_id});
  Export& out = it->second;
  MESHMQ_ASSERT(out.phase == Phase::asked || out.phase == Phase::returning, "a page answers a SessionExport");
  if (out.phase != Phase::asked || m.page.empty() || !send_in_parts<wire::Backlog>(out.to, m.page))
    return cancel_stream(it, now);
  out.phase = Phase::streaming;
  out.streams = true;
  out.page_bytes = std::max(m.queue_bytes, m.page.size());
  out.since = now.mono;
  out.bytes = std::max(out.bytes, m.page.size());
  queue_.sent(m.client_id, m.page.size(), now);
  admit(now);
}

void OutgoingMoves::handle(const std::string& node, const wire::BacklogStored& f, Now now) {
  const auto it = export_of({node, f.request});
  if (it == exports_.end() || it->second.phase != Phase::streaming) return;
  it->second.copied_bytes += it->second.page_bytes;
  progress_.page_bytes += it->second.page_bytes;
  queue_.confirmed(it->first, now);
  enqueue(it, now);
}

std::vector<BacklogCopy> OutgoingMoves::backlog_copies() const {
  std::vector<BacklogCopy> copies;
  for (const auto& [client_id, out] : exports_) {
    if (!out.has_left() && out.copied_bytes < out.bytes)
      copies.push_back({client_id, out.to.node, out.bytes - out.copied_bytes});
  }
  return copies;
}

void OutgoingMoves::cancel_offered(const std::string& client_id, Now now) {
  const auto it = exports_.find(client_id);
  if (it == exports_.end()) return;
  const Export& out = it->second;
  if (out.awaited || out.departure != broker::Departure::offline) return;
  if (out.phase != Phase::queued && out.phase != Phase::streaming) return;
  context_.log.mark(marks::backlog_abandoned);
  // The requester then discards its pages, and asks again if a client has connected there meanwhile.
  context_.answer(out.to.node, out.to.request, Outcome::superseded);
  cancel_stream(it, now);
}

void OutgoingMoves::cancel_stream(Exports::iterator it, Now now) {
  const std::string client_id = it->first;
  const DeferredTakeOvers deferred = std::move(it->second.deferred);
  erase(it);
  context_.ports.to_home(client_id, CancelBacklogStream{client_id});
  handle_all(deferred, now);
  context_.incoming.session_returned(client_id, now);
}

// ---------------------------------------------------------------- the forwarding entry

void OutgoingMoves::handle(SessionRelay& m) {
  if (has_left(m.client_id)) {
    const MoveId& to = exports_.at(m.client_id).to;
    return context_.send(to.node, wire::Relay{to.request, std::move(m.bytes)});
  }
  // The session has come back meanwhile.
  context_.ports.to_home(m.client_id, SessionRelayed{m.client_id, std::move(m.bytes), broker::Relayed::own});
}

void OutgoingMoves::handle(const std::string& node, const wire::Adopted& f, Now now) {
  const auto it = export_of({node, f.request});
  if (it == exports_.end()) return;
  Export& out = it->second;
  // After a time-out, wire::CaughtUp may have come before the import, and the commit would never follow.
  const bool timed_out = out.awaits_commit && out.flush_barrier == 0;
  if (out.phase != Phase::sent && !timed_out) return;
  out.phase = Phase::adopted;
  out.since = now.mono;
  unflushed_.emplace_back(context_.ports.request_flush_barrier(), out.to);
  if (out.awaits_commit) out.flush_barrier = unflushed_.back().first;
  if (!out.awaits_commit) queue_.confirmed(it->first, now);
  admit(now);
  handle_all(std::exchange(out.deferred, {}), now);
}

void OutgoingMoves::flush_barrier_passed(std::uint64_t round) {
  passed_barrier_ = round;
  while (!unflushed_.empty() && unflushed_.front().first <= round) {
    const auto it = export_of(unflushed_.front().second);
    unflushed_.pop_front();
    if (it != exports_.end() && it->second.phase == Phase::adopted) send_caught_up(it->second);
  }
}

void OutgoingMoves::send_caught_up(Export& out) {
  out.phase = Phase::caught_up;
  context_.send(out.to.node, wire::CaughtUp{out.to.request});
}

void OutgoingMoves::handle(const std::string& node, const wire::Committed& f, Now now) {
  const auto it = export_of({node, f.request});
  if (it == exports_.end() || !std::exchange(it->second.awaits_commit, false)) return;
  context_.ports.to_home(it->first, SessionCommittedElsewhere{it->first});
  queue_.confirmed(it->first, now);
  admit(now);
}

/// A node that hangs, or cannot reach the new owner, still sends here.
bool OutgoingMoves::forwarder_is_needed(Export& out, Now now) {
  const bool durable = out.flush_barrier != 0;
  if ((durable || !closing_) && !context_.ports.seen_by_all(out.to.node)) out.since = now.mono;
  const bool flushed = out.flush_barrier <= passed_barrier_;
  if (!flushed) context_.ports.request_flush_barrier();
  if (closing_) {
    // Only the handover's deadline ends this wait. The peer then keeps the route, and stores hints for it.
    if (!flushed) out.since = now.mono;
    if (!flushed) context_.log.mark(marks::stop_awaits_flush);
    return now.mono - out.since < MoveTimeouts::last_tail_wait;
  }
  const bool ends_soon = now.mono - out.since >= MoveTimeouts::unflushed_tail_wait - MoveTimeouts::tail_wait;
  if (!flushed && ends_soon && overdue_barrier_ < out.flush_barrier) {
    overdue_barrier_ = context_.ports.request_flush_barrier() - 1;
    context_.ports.barrier_is_overdue();
  }
  return now.mono - out.since < (flushed ? MoveTimeouts::tail_wait : MoveTimeouts::unflushed_tail_wait);
}

/// A hung node blocks every barrier, and the moves complete by time-out.
void OutgoingMoves::drop_obsolete_barriers() {
  while (!unflushed_.empty()) {
    const auto it = export_of(unflushed_.front().second);
    if (it != exports_.end() && it->second.phase == Phase::adopted) return;
    unflushed_.pop_front();
  }
}

void OutgoingMoves::tick_queue(Now now) {
  const bool reports = progress_reported_at_ + MoveTimeouts::answer_wait / 5 <= now.mono;
  if (reports) progress_reported_at_ = now.mono;
  std::set<std::string> queued;
  for (const auto& [client_id, out] : exports_) {
    // A wait for a replay can outlast the request's time-out, and a retry would then be answered with "none".
    if (out.phase == Phase::waiting && reports && !out.to.node.empty()) report_progress(out);
    if (out.phase == Phase::queued && (reports || out.to.node.empty())) queued.insert(client_id);
  }
  for (const std::string& client_id : queued) {
    const auto it = exports_.find(client_id);
    if (!it->second.to.node.empty()) context_.log.mark(marks::move_awaits_budget);
    it->second.to.node.empty() ? cancel_stream(it, now) : report_progress(it->second);
  }
  queue_.tick(now);
  admit(now);
}

void OutgoingMoves::tick(Now now) {
  tick_queue(now);
  std::uint64_t unflushed = 0;
  std::set<std::string> complete;
  std::set<std::string> ready;
  std::set<std::string> stalled;
  // Under pause_minority a silent node is fenced, so a late barrier means that messages are on a slow link.
  const Duration barrier_wait =
      context_.ports.refuses_second_session() ? MoveTimeouts::catch_up_wait : MoveTimeouts::settle_wait;
  for (auto& [client_id, out] : exports_) {
    if (out.phase == Phase::waiting && !context_.arrivals.is_behind(client_id, now)) ready.insert(client_id);
    const Duration age = now.mono - out.since;
    if (out.phase == Phase::streaming && age >= MoveTimeouts::page_wait) stalled.insert(client_id);
    if (out.phase == Phase::sent && age >= MoveTimeouts::adopt_wait) out.phase = Phase::adopted;
    if (out.phase == Phase::adopted && age >= barrier_wait) {
      if (out.awaits_commit)
        unflushed = std::max(
            unflushed, out.flush_barrier != 0 ? out.flush_barrier : context_.ports.request_flush_barrier());
      send_caught_up(out);
    }
    if (out.phase == Phase::caught_up && !out.awaits_commit && !forwarder_is_needed(out, now))
      complete.insert(client_id);
  }
  if (unflushed != 0) context_.ports.expect_stragglers(unflushed);
  drop_obsolete_barriers();
  for (const std::string& client_id : stalled) cancel_stream(exports_.find(client_id), now);
  for (const std::string& client_id : ready) start_if_waiting(client_id, now);
  for (const std::string& client_id : complete) {
    context_.directory.unregister_session(client_id);
    end_export(exports_.find(client_id), true);
  }
}

// ---------------------------------------------------------------- the end of an export

void OutgoingMoves::session_is_back(const std::string& client_id) {
  const auto it = exports_.find(client_id);
  if (it == exports_.end()) return;
  context_.send(it->second.to.node, wire::Over{it->second.to.request});
  erase(it);
}

void OutgoingMoves::end_forwarding(const std::string& client_id) {
  if (has_left(client_id)) end_export(exports_.find(client_id), true);
}

void OutgoingMoves::end_export(Exports::iterator it, bool tell_new_owner) {
  const std::string client_id = it->first;
  if (tell_new_owner) context_.send(it->second.to.node, wire::Over{it->second.to.request});
  erase(it);
  context_.ports.to_home(client_id, SessionLeavingOver{client_id});
}

void OutgoingMoves::handle(const std::string& node, const wire::Refused& f, Now now) {
  const auto it = export_of({node, f.request});
  if (it != exports_.end() && it->second.phase == Phase::streaming) return cancel_stream(it, now);
  if (it == exports_.end() || it->second.phase != Phase::sent) return;
  const std::string client_id = it->first;
  const DeferredTakeOvers deferred = std::move(it->second.deferred);
  erase(it);
  take_back(client_id);
  handle_all(deferred, now);
}

void OutgoingMoves::take_back(const std::string& client_id) {
  SessionDirectory& directory = context_.directory;
  // The owner of a newer session may have been told that this one had moved: the row makes it ask again.
  // Right after a start, the row of that session may not have arrived here yet.
  if (directory.has_session(client_id)) directory.republish(client_id);
  context_.ports.to_home(client_id, SessionTakeBack{client_id, context_.arrivals.contains(client_id)});
}

void OutgoingMoves::peer_down(const std::string& node) {
  if (suspended_) std::erase_if(*suspended_, [&](const auto& item) { return item.first == node; });
  lost_new_owner(node);
  // If the node restarts, its request ids may stand for other clients. Exports that are still being read
  // lose their destination, so that sending fails and the session is taken back.
  for (auto& [client_id, out] : exports_) {
    std::erase_if(out.deferred, [&](const auto& item) { return item.first == node; });
    if (out.to.node != node) continue;
    context_.log.mark(marks::export_loses_requester);
    clients_.erase(std::exchange(out.to, {}));
    queue_.erase(client_id);
  }
}

void OutgoingMoves::take_back_all() {
  std::set<std::string> nodes;
  for (const auto& [move, client_id] : clients_) nodes.insert(move.node);
  for (const std::string& node : nodes) peer_down(node);
}

void OutgoingMoves::lost_new_owner(const std::string& node) {
  std::set<std::string> affected;
  for (auto it = clients_.lower_bound({node, 0}); it != clients_.end() && it->first.node == node; ++it)
    affected.insert(it->second);
  for (const std::string& client_id : affected) {
    const auto it = exports_.find(client_id);
    // The next tick cancels the stream.
    if (it->second.phase == Phase::streaming) it->second.since -= MoveTimeouts::page_wait;
    if (!it->second.has_left()) continue;
    // A newer row shows that the snapshot arrived, even without wire::Adopted.
    const bool arrived = it->second.phase != Phase::sent || context_.directory.newer_elsewhere(client_id);
    if (arrived && !it->second.awaits_commit) {
      context_.directory.unregister_session(client_id);
      end_export(it, false);
    } else {
      erase(it);
      take_back(client_id);
    }
  }
}

OutgoingMoves::Exports::iterator OutgoingMoves::export_of(const MoveId& move) {
  const auto it = clients_.find(move);
  return it == clients_.end() ? exports_.end() : exports_.find(it->second);
}

void OutgoingMoves::erase(Exports::iterator it) {
  clients_.erase(it->second.to);
  queue_.erase(it->first);
  exports_.erase(it);
}

bool OutgoingMoves::has_left(const std::string& client_id) const {
  const auto it = exports_.find(client_id);
  return it != exports_.end() && it->second.has_left();
}

std::string_view OutgoingMoves::check() const {
  for (const auto& [client_id, out] : exports_) {
    const bool has_destination = !out.to.node.empty();
    if (out.has_left() && !has_destination) return "a session has left for no node";
    if (has_destination && !clients_.contains(out.to)) return "the confirmation of a move would be ignored";
    if (queue_.is_waiting(client_id) != (out.phase == Phase::queued && has_destination))
      return "a move has lost its place in the queue";
  }
  return queue_.is_balanced() ? "" : "the bytes of moves in transit are miscounted";
}

}  // namespace meshmq::node
