#include "node/sessions/moves/incoming_moves.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/coverage_marks.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "broker/journal/journal_replay.hpp"
#include "node/sessions/directory/session_directory.hpp"
#include "node/sessions/moves/arrivals.hpp"
#include "node/sessions/moves/merges.hpp"
#include "node/sessions/moves/outgoing_moves.hpp"

namespace meshmq::node {

using wire::Outcome;

namespace {

constexpr RowStamp unknown_row{UINT64_MAX, UINT64_MAX};

/// A promoted session stays older than its original, and its row does not count as the client's return.
RowStamp stamp_after_handover(RowStamp row) {
  const RowStamp promoted{row.time, row.writer + 1};
  return is_promoted(promoted) ? promoted : RowStamp{row.time + 1, row.writer};
}

/// The session with the greater stamp absorbs the other. Of two lanes of a stream that should be the one that
/// was created first, which has the history and the readers. The result is below the stamp of any claim.
RowStamp stamp_of_new_stream_lane(RowStamp claim) {
  constexpr std::uint64_t milliseconds_max = (std::uint64_t{1} << 48) - 1;
  return {milliseconds_max - (claim.time >> 16), claim.writer};
}

}  // namespace

// ---------------------------------------------------------------- starting a claim

void IncomingMoves::handle(const SessionClaim& m, Now now) {
  const auto it = claims_.try_emplace(m.client_id).first;
  Claim& claim = it->second;
  claim.stamp = context_.ports.next_stamp(now);
  claim.clean_start = claim.clean_start || m.clean_start;
  for (const auto& [number, request] : claim.asked) {
    if (!claim.for_client && context_.ports.has_byte_budget(request.node))
      context_.send(request.node, wire::Awaited{number});
  }
  claim.for_client = true;
  claim.waiters.emplace_back(m.worker, m.token);
  claimants_[{m.worker, m.token}] = m.client_id;
  // The deferred requests are older now, and an older claim never waits for a newer one.
  context_.supersede(std::exchange(claim.deferred, {}));
  // Even if other clients wait already: the session may have moved since they asked.
  claim.deadline = now.mono + MoveTimeouts::answer_wait;
  locate(m.client_id, claim);
  if (!claim.pending()) complete(it, now);
}

void IncomingMoves::handle(const std::string& node, const wire::Offer& f, Now now) {
  if (contains(f.client_id) || context_.directory.has_session(f.client_id)) return;
  // A session that has just left may return to its forwarding entry, but not while it is being exported.
  if (context_.outgoing.contains(f.client_id) && !context_.outgoing.has_left(f.client_id)) return;
  Claim claim;
  // The session keeps its age: its client may be connected to a node that the sender cannot reach.
  const auto row = context_.directory.row_at(node, f.client_id);
  claim.stamp = row ? stamp_after_handover(*row) : context_.ports.next_stamp(now);
  claim.deadline = now.mono + MoveTimeouts::answer_wait;
  ask(f.client_id, claim, node, false);
  if (claim.pending()) claims_.emplace(f.client_id, std::move(claim));
}

std::size_t IncomingMoves::claim_older(const std::string& client_id, const std::vector<Holding>& older,
                                       Now now) {
  Claim claim;
  claim.stamp = context_.directory.row_of(client_id).stamp;
  claim.deadline = now.mono + MoveTimeouts::answer_wait;
  claim.for_merge = true;
  for (const auto& [node, row] : older) ask_for_row(client_id, claim, node, row);
  const std::size_t asked = claim.asked.size();
  if (asked > 0) claims_.emplace(client_id, std::move(claim));
  return asked;
}

bool IncomingMoves::contest(const std::string& node, const wire::TakeOver& f, Now now) {
  const auto it = claims_.find(f.client_id);
  if (it == claims_.end()) return false;
  Claim& claim = it->second;
  if (f.stamp < claim.stamp) {
    context_.answer(node, f.request, Outcome::superseded);
    return true;
  }
  claim.deferred.emplace_back(node, f);
  notify_waiters(claim, f.client_id, true);
  if (!claim.pending() && !claim.wanted()) end_claim(it, now);
  return true;
}

void IncomingMoves::renew_stamp(const std::string& client_id, Now now) {
  const auto it = claims_.find(client_id);
  if (it != claims_.end() && it->second.wanted()) it->second.stamp = context_.ports.next_stamp(now);
}

// ---------------------------------------------------------------- requests

void IncomingMoves::locate(const std::string& client_id, Claim& claim) {
  // An unreachable member may have a session whose row never arrived here.
  claim.left_behind = claim.left_behind || (!claim.clean_start && !context_.ports.everybody_runs());
  switch (context_.outgoing.recall(client_id)) {
    case OutgoingMoves::Recall::started:
      claim.returning = true;
      return;
    case OutgoingMoves::Recall::in_progress:
      return;
    case OutgoingMoves::Recall::nothing:
      break;
  }
  claim.without.clear();
  ask_holders(client_id, claim);
}

void IncomingMoves::ask_holders(const std::string& client_id, Claim& claim) {
  const auto own = context_.directory.own(client_id);
  claim.awaits_replica = needs_replica(client_id, claim);
  claim.left_behind = claim.left_behind || claim.awaits_replica;
  // Older sessions are requested together with the promoted one, whose packet ids the client knows.
  if (claim.awaits_replica && !claim.prolonged) return;
  // The session may be with its new owner, and a newer one elsewhere.
  if (context_.outgoing.has_left(client_id) && claim.without.empty())
    ask(client_id, claim, context_.outgoing.new_owner(client_id), claim.clean_start);
  const std::uint64_t oldest = claim.clean_start ? 0 : oldest_usable(client_id);
  for (const ClientTable::Holder& holder : context_.directory.holders(client_id)) {
    if (holder.row.stamp.time < oldest) return context_.log.mark(marks::former_owner_skipped);
    const std::string node(context_.ports.node_of(holder.slot));
    // Sessions older than ours are merged later; the client need not wait for them.
    if (own && !own->over && holder.row.stamp < own->stamp) break;
    if (node.empty() || claim.without.contains({node, holder.row.stamp})) continue;
    if (context_.ports.running(node) && !is_obsolete(client_id, claim, holder)) {
      ask_for_row(client_id, claim, node, holder.row);
    } else {
      claim.left_behind = true;
    }
  }
}

/// Under pause_minority, a former owner's state must not replace a session whose node is missing.
std::uint64_t IncomingMoves::oldest_usable(const std::string& client_id) const {
  const SessionMovesPorts& ports = context_.ports;
  if (!ports.refuses_second_session()) return 0;
  const auto holders = context_.directory.holders(client_id);
  if (holders.size() < 2 || !ports.sessions_are_missing(std::string(ports.node_of(holders.front().slot))))
    return 0;
  return holders.front().row.stamp.time;
}

/// A promoted session that has ended since leaves no row, so the promoting node is asked about it.
bool IncomingMoves::is_obsolete(const std::string& client_id, const Claim& claim,
                                const ClientTable::Holder& holder) {
  SessionMovesPorts& ports = context_.ports;
  const std::string node(ports.node_of(holder.slot));
  if (!ports.awaits_own_failover(node)) return false;
  return context_.directory.has_failed_over(client_id, holder) ||
         (ports.fails_over_completely(node) && (claim.clean_start || !ports.is_in_promotion(client_id)));
}

void IncomingMoves::ask(const std::string& client_id, Claim& claim, const std::string& node,
                        bool clean_start) {
  send_request(claim, node, {.stamp = claim.stamp, .clean_start = clean_start, .client_id = client_id});
}

void IncomingMoves::ask_for_row(const std::string& client_id, Claim& claim, const std::string& node,
                                const ClientRow& row) {
  const std::uint64_t void_until = context_.directory.void_before(client_id, row.stamp);
  if (claim.clean_start || void_until <= row.stamp.time)
    return ask(client_id, claim, node, claim.clean_start);
  // The limit protects a newer session that the node may have got meanwhile.
  send_request(
      claim, node,
      {.stamp = claim.stamp, .clean_start = true, .client_id = client_id, .void_before = void_until});
}

void IncomingMoves::send_request(Claim& claim, const std::string& node, wire::TakeOver frame) {
  // A node may defer requests until its snapshot is imported, and the import waits for all answers.
  const auto has_sent = [&](const auto& item) { return item.second.node == node && !item.second.lost; };
  if (claim.asks(node) || std::ranges::any_of(claim.received, has_sent)) return;
  // Unique across restarts: a node of version 0.1 may still answer a request of the previous process.
  frame.request = context_.last_request = std::max(context_.last_request + 1, claim.stamp.time);
  frame.replaces_will = !claim.for_client && context_.directory.has_open_will(frame.client_id);
  const RowStamp row = context_.directory.row_at(node, frame.client_id).value_or(unknown_row);
  if (!context_.ports.send_to_peer(node, encode(frame))) return;
  claim.asked[frame.request] = {node, claim.stamp, row, {}};
  requests_[frame.request] = std::move(frame.client_id);
}

IncomingMoves::Claims::iterator IncomingMoves::claim_of(const std::string& node, RequestId request) {
  const auto client = requests_.find(request);
  if (client == requests_.end()) return claims_.end();
  const auto it = claims_.find(client->second);
  if (it == claims_.end()) return it;
  const auto asked = it->second.asked.find(request);
  return asked != it->second.asked.end() && asked->second.node == node ? it : claims_.end();
}

// ---------------------------------------------------------------- answers

void IncomingMoves::handle(const std::string& node, const wire::Answer& f, Now now) {
  const auto it = claim_of(node, f.request);
  if (it == claims_.end()) return;
  const std::string client_id = it->first;
  Claim& claim = it->second;
  const Request asked = std::move(claim.asked.extract(f.request).mapped());
  requests_.erase(f.request);
  // Following a forwarding entry to a node that has no session either would go in circles.
  const auto has_denied = [&](const std::string& other) {
    return claim.without.contains({other, context_.directory.row_at(other, client_id).value_or(unknown_row)});
  };
  if (f.outcome == Outcome::superseded) {
    // Unless a still newer client has connected here since we asked.
    if (asked.stamp < claim.stamp) {
      ask(client_id, claim, node, claim.clean_start);
    } else {
      notify_waiters(claim, client_id, true);
    }
  } else if (f.outcome == Outcome::moved && claim.wanted() && context_.ports.running(f.node) &&
             !has_denied(f.node)) {
    ask(client_id, claim, f.node, claim.clean_start);
  } else if (claim.wanted() && !claim.clean_start) {
    if (f.outcome == Outcome::moved && has_denied(f.node)) context_.log.mark(marks::forwarding_cycle_ended);
    // The session may have been promoted elsewhere since the request.
    claim.without.emplace(node, asked.row);
    if (claim.received.empty()) ask_holders(client_id, claim);
    // The new owner may have failed before its row arrived here, and the former one has not noticed yet.
    if (f.outcome == Outcome::moved && !claim.pending() && !context_.ports.running(f.node)) {
      claim.awaits_replica = context_.ports.promote_replica(f.node, client_id);
      if (claim.awaits_replica) context_.log.mark(marks::unknown_owner_awaited);
    }
  }
  advance(it, now);
}

void IncomingMoves::handle(const std::string& node, const wire::Image& f, Now now) {
  const auto it = claim_of(node, f.request);
  if (it == claims_.end()) {
    if (f.last) context_.send(node, wire::Refused{f.request});
    return;
  }
  Claim& claim = it->second;
  claim.asked.at(f.request).snapshot += f.bytes;
  if (!f.last) return;
  if (std::exchange(claim.for_merge, false)) ++merged_count_;
  claim.received.emplace_back(f.request, std::move(claim.asked.extract(f.request).mapped()));
  advance(it, now);
}

bool IncomingMoves::buffer_relay(const std::string& node, const wire::Relay& f) {
  const auto client = requests_.find(f.request);
  if (client == requests_.end()) return false;
  const auto claim = claims_.find(client->second);
  if (claim == claims_.end()) return false;
  for (auto& [number, request] : claim->second.received) {
    if (number != f.request || request.node != node) continue;
    request.relayed.push_back(f.bytes);
    return true;
  }
  return false;
}

void IncomingMoves::advance(Claims::iterator it, Now now) {
  Claim& claim = it->second;
  if (claim.asked.empty() && !claim.received.empty()) refuse_outdated_snapshots(it->first, claim);
  if (claim.asked.empty() && !claim.received.empty()) import_snapshots(it->first, claim, now);
  if (!claim.pending()) complete(it, now);
}

/// The newest snapshot goes first: its packet ids are those that the client knows.
void IncomingMoves::import_snapshots(const std::string& client_id, Claim& claim, Now now) {
  SessionMovesPorts& ports = context_.ports;
  context_.outgoing.session_is_back(client_id);
  auto received = std::exchange(claim.received, {});
  std::stable_sort(received.begin(), received.end(),
                   [](const auto& x, const auto& y) { return y.second.row < x.second.row; });
  const auto own = context_.directory.own(client_id);
  bool newer = own && own->stamp < received.front().second.row;
  context_.directory.register_session(client_id, claim.stamp);
  claim.adopting = true;
  for (auto& [number, request] : received) {
    requests_.erase(number);
    context_.arrivals.add(client_id, {request.node, number}, Arrivals::Cause::move, claim.stamp, now);
    const WallMillis ahead = ports.clock_ahead_of(request.node);
    if (ahead < -1000) context_.log.mark(marks::move_to_faster_clock);
    ports.to_home(client_id,
                  SessionImport{client_id, std::move(request.snapshot), std::exchange(newer, false), ahead,
                                backlogs_.erase(number) != 0 ? number : 0});
    for (std::string& bytes : request.relayed)
      ports.to_home(client_id, SessionRelayed{client_id, std::move(bytes), broker::Relayed::in_order, ahead});
  }
  for (const auto& [number, request] : received) {
    if (request.lost) context_.arrivals.end_source({request.node, number}, now);
  }
}

// ---------------------------------------------------------------- ending a claim

void IncomingMoves::handle(const SessionAdopted& m, Now now) {
  const auto it = claims_.find(m.client_id);
  if (it == claims_.end() || !std::exchange(it->second.adopting, false)) return;
  if (!it->second.pending()) complete(it, now);
}

void IncomingMoves::session_returned(const std::string& client_id, Now now) {
  const auto it = claims_.find(client_id);
  if (it == claims_.end()) return;
  // It may have been leaving for a merge into a newer session, which is the one that the client knows.
  if (std::exchange(it->second.returning, false) && it->second.wanted()) locate(client_id, it->second);
  if (!it->second.pending()) complete(it, now);
}

bool IncomingMoves::is_unavailable(const std::string& client_id) const {
  if (!context_.ports.refuses_second_session()) return false;
  const auto holders = context_.directory.holders(client_id);
  if (holders.empty()) return false;
  // A session that was promoted here in an early wave is slightly older than its original.
  const RowStamp own = context_.directory.row_of(client_id).stamp;
  if (is_promoted(own) && own.time == holders.front().row.stamp.time &&
      !context_.outgoing.has_left(client_id))
    return false;
  SessionMovesPorts& ports = context_.ports;
  const std::string node(ports.node_of(holders.front().slot));
  return ports.sessions_are_missing(node) ||
         (!node.empty() && !ports.running(node) && ports.promote_replica(node, client_id));
}

void IncomingMoves::complete(Claims::iterator it, Now now) {
  if (!it->second.clean_start && is_unavailable(it->first)) refuse_waiters(it->first, it->second);
  if (!it->second.wanted()) return end_claim(it, now);
  notify_waiters(it->second, it->first, false);
}

void IncomingMoves::notify_waiters(Claim& claim, const std::string& client_id, bool superseded) {
  for (const Claimant& claimant : std::exchange(claim.waiters, {})) {
    if (superseded) {
      claimants_.erase(claimant);
    } else {
      claim.granted.push_back(claimant);
    }
    context_.ports.to_home(client_id, ClaimDone{claimant.second, superseded, claim.left_behind});
  }
}

void IncomingMoves::handle(const SessionRegistered& m, Now now) {
  const auto it = claims_.find(m.client_id);
  const Claimant claimant{m.worker, m.token};
  const bool granted = it != claims_.end() && claimants_.contains(claimant);
  RowStamp stamp = granted ? it->second.stamp : context_.ports.next_stamp(now);
  if (broker::is_stream_lane(m.client_id)) stamp = stamp_of_new_stream_lane(stamp);
  context_.directory.register_session(m.client_id, stamp, m.clean_start);
  if (granted) remove_claimant(it, claimant, now);
}

void IncomingMoves::handle(const SessionUnclaimed& m, Now now) {
  const Claimant claimant{m.worker, m.token};
  const auto client = claimants_.find(claimant);
  if (client != claimants_.end()) remove_claimant(claims_.find(client->second), claimant, now);
}

void IncomingMoves::remove_claimant(Claims::iterator it, const Claimant& claimant, Now now) {
  claimants_.erase(claimant);
  std::erase(it->second.waiters, claimant);
  std::erase(it->second.granted, claimant);
  if (!it->second.wanted() && !it->second.pending()) end_claim(it, now);
}

void IncomingMoves::end_claim(Claims::iterator it, Now now) {
  const Claim ended = std::move(it->second);
  claims_.erase(it);
  for (const auto& [number, request] : ended.asked) requests_.erase(number);
  for (const Claimant& claimant : ended.granted) claimants_.erase(claimant);
  context_.outgoing.handle_all(ended.deferred, now);
}

// ---------------------------------------------------------------- lost nodes and time-outs

std::set<std::string> IncomingMoves::cancel_requests_to(const std::string& node) {
  std::set<std::string> affected;
  for (auto& [client_id, claim] : claims_) {
    std::erase_if(claim.deferred, [&](const auto& item) { return item.first == node; });
    for (auto& [number, request] : claim.received) request.lost = request.lost || request.node == node;
    const std::size_t lost = std::erase_if(claim.asked, [&](const auto& item) {
      if (item.second.node != node) return false;
      requests_.erase(item.first);
      return true;
    });
    claim.left_behind = claim.left_behind || lost > 0;
    if (lost > 0) affected.insert(client_id);
  }
  return affected;
}

void IncomingMoves::continue_without(const std::string& node, const std::set<std::string>& client_ids,
                                     Now now) {
  for (const std::string& client_id : client_ids) {
    const auto it = claims_.find(client_id);
    if (it == claims_.end()) continue;
    Claim& claim = it->second;
    // The node may still have its session, which is merged when the node is back.
    context_.merges.check(client_id);
    if (claim.for_merge) context_.log.mark(marks::merge_interrupted);
    const bool resumes = claim.wanted() && !claim.clean_start;
    if (resumes && context_.ports.promote_replica(node, client_id)) {
      claim.awaits_replica = true;
      if (claim.prolonged) context_.log.mark(marks::failover_wait_restarted);
      // The wait for the failover begins only now. A prolonged claim would accept a former owner's state.
      if (std::exchange(claim.prolonged, false)) claim.deadline = now.mono + MoveTimeouts::answer_wait;
    } else if (resumes && !claim.pending()) {
      // The node may have handed the session over before the request reached it. It has not denied
      // having the session, so it is asked again if it returns before the others have answered.
      ask_holders(client_id, claim);
      if (claim.pending()) context_.log.mark(marks::request_redirected);
    }
    advance(it, now);
  }
}

void IncomingMoves::tick(Now now) {
  discard_unclaimed_backlogs();
  std::set<std::string> late;
  for (const auto& [client_id, claim] : claims_) {
    if (claim.pending() && claim.deadline <= now.mono) late.insert(client_id);
  }
  for (const std::string& client_id : late) {
    const auto it = claims_.find(client_id);
    if (!prolong(client_id, it->second, now)) time_out(it, now);
  }
}

bool IncomingMoves::is_within_reach(const std::string& client_id, const Claim& claim) {
  SessionMovesPorts& ports = context_.ports;
  if (std::ranges::any_of(claim.asked, [&](const auto& item) { return ports.responds(item.second.node); }))
    return true;
  if (!claim.awaits_replica) return false;
  for (const ClientTable::Holder& holder : context_.directory.holders(client_id)) {
    const std::string node(ports.node_of(holder.slot));
    if (!node.empty() && !ports.running(node) && ports.promote_replica(node, client_id)) return true;
  }
  return ports.is_in_promotion(client_id);
}

void IncomingMoves::refuse_waiters(const std::string& client_id, Claim& claim) {
  for (const Claimant& claimant : std::exchange(claim.waiters, {})) {
    claimants_.erase(claimant);
    context_.ports.to_home(client_id, ClaimDone{.token = claimant.second, .busy = true});
  }
  claim.for_client = claim.wanted();
}

void IncomingMoves::time_out(Claims::iterator it, Now now) {
  const std::string& client_id = it->first;
  Claim& claim = it->second;
  const bool is_here = !claim.received.empty() ||
                       (context_.directory.has_session(client_id) && !context_.outgoing.has_left(client_id));
  // [MQTT-3.2.2-5] Session Present 0 would make the client discard its own unacknowledged messages.
  if (!claim.clean_start && claim.wanted() &&
      (context_.ports.refuses_second_session() || context_.arrivals.awaits_replay(client_id) ||
       (!is_here && is_within_reach(client_id, claim))))
    refuse_waiters(client_id, claim);
  if (!claim.asked.empty()) {
    if (claim.for_client && !is_here)
      context_.log.warning("Client '{}' continues without its session: {} did not respond in time", client_id,
                           claim.asked.begin()->second.node);
    for (const auto& [number, request] : std::exchange(claim.asked, {})) requests_.erase(number);
    context_.merges.check(client_id);
    claim.left_behind = true;
  }
  if (!claim.received.empty()) import_snapshots(client_id, claim, now);
  claim.returning = false;
  claim.adopting = false;
  claim.awaits_replica = false;
  complete(it, now);
}

// ---------------------------------------------------------------- waiting for a failover

bool IncomingMoves::needs_replica(const std::string& client_id, const Claim& claim) {
  SessionMovesPorts& ports = context_.ports;
  const SessionDirectory& directory = context_.directory;
  if (claim.clean_start) return false;
  if (ports.rows_are_missing() || context_.arrivals.awaits_replay(client_id)) return true;
  for (const ClientTable::Holder& holder : directory.holders(client_id)) {
    // Rows older than this node's are not requested, even if ours is that of a forwarding entry.
    if (directory.has_session(client_id) && holder.row.stamp < directory.row_of(client_id).stamp) break;
    const std::string node(ports.node_of(holder.slot));
    if (node.empty() || claim.without.contains({node, holder.row.stamp})) continue;
    if (ports.awaits_own_failover(node) && ports.is_in_promotion(client_id)) return true;
    if (is_obsolete(client_id, claim, holder)) continue;
    if (ports.running(node)) return false;
    if (ports.promote_replica(node, client_id)) return true;
  }
  const bool is_here = directory.has_session(client_id) && !context_.outgoing.has_left(client_id);
  return !is_here && claim.received.empty() && ports.promote_replica({}, client_id);
}

/// A former owner takes a session back when the new owner dies. Imported here, that stale state would become
/// newer than the dead node's replica.
void IncomingMoves::refuse_outdated_snapshots(const std::string& client_id, Claim& claim) {
  const bool any_lost =
      std::ranges::any_of(claim.received, [](const auto& item) { return item.second.lost; });
  if (!claim.for_client || claim.prolonged || any_lost || !needs_replica(client_id, claim)) return;
  for (const auto& [number, request] : std::exchange(claim.received, {})) {
    requests_.erase(number);
    context_.send(request.node, wire::Refused{number});
  }
  claim.awaits_replica = true;
}

void IncomingMoves::replicas_changed(Now now) {
  std::set<std::string> waiting;
  for (const auto& [client_id, claim] : claims_) {
    if (claim.awaits_replica && claim.wanted()) waiting.insert(client_id);
  }
  for (const std::string& client_id : waiting) {
    const auto it = claims_.find(client_id);
    it->second.without.clear();
    ask_holders(client_id, it->second);
    advance(it, now);
  }
}

/// A machine that has lost power is silent for node.net_ticktime before its replica is promoted.
bool IncomingMoves::prolong(const std::string& client_id, Claim& claim, Now now) {
  if (claim.clean_start || !claim.wanted() || std::exchange(claim.prolonged, true)) return false;
  const bool fails_over =
      claim.awaits_replica ||
      (!claim.asked.empty() && context_.ports.promote_replica(claim.asked.begin()->second.node, client_id));
  // A new session would end the forwarding entry, which may be the only state on any disk.
  if (!fails_over && !context_.outgoing.awaits_commit(client_id)) return false;
  claim.deadline = now.mono + MoveTimeouts::replica_wait;
  return true;
}

std::string_view IncomingMoves::check() const {
  std::size_t clients = 0;
  for (const auto& [client_id, claim] : claims_) {
    clients += claim.waiters.size() + claim.granted.size();
    if (!claim.waiters.empty() && !claim.pending()) return "a CONNECT waits for a move that has ended";
    if (!claim.wanted() && !claim.pending()) return "a claim blocks a client ID without a purpose";
    for (const auto& [number, request] : claim.asked) {
      if (!requests_.contains(number)) return "the answer to a request for a session would be ignored";
    }
  }
  return clients == claimants_.size() ? "" : "a CONNECT has lost its claim";
}

// ---------------------------------------------------------------- backlogs

void IncomingMoves::handle(const std::string& node, const wire::Backlog& f, Now now) {
  const auto it = claim_of(node, f.request);
  if (it == claims_.end()) {
    if (f.last) context_.send(node, wire::Refused{f.request});
    return;
  }
  auto& [client_id, claim] = *it;
  std::string& page = claim.asked.at(f.request).snapshot;
  page += f.bytes;
  // The client waits for as long as the copy makes progress.
  claim.deadline = std::max(claim.deadline, now.mono + MoveTimeouts::answer_wait);
  if (!f.last) return;
  if (!claim.for_client && !context_.ports.admits_page(page.size()))
    return refuse_backlog(it, {node, f.request}, now);
  auto messages = broker::read_backlog_page(std::exchange(page, {}), context_.ports.clock_ahead_of(node));
  if (!messages) {
    context_.log.warning("The queue of client '{}' from {} is damaged; it stays there", client_id, node);
    return context_.send(node, wire::Refused{f.request});
  }
  auto staged = std::make_shared<std::vector<broker::BacklogMessage>>();
  for (broker::Outgoing& outgoing : *messages) staged->push_back({client_id, std::move(outgoing)});
  backlogs_[f.request] = client_id;
  context_.ports.to_home(client_id, StageBacklog{f.request, std::move(staged)});
}

void IncomingMoves::refuse_backlog(Claims::iterator it, const MoveId& move, Now now) {
  context_.log.mark(marks::backlog_refused);
  context_.log.warning(
      "The queue of '{}' stays on {}: node.data_dir lacks the space for it, here or on a replica node",
      it->first, move.node);
  context_.send(move.node, wire::Refused{move.request});
  it->second.asked.erase(move.request);
  requests_.erase(move.request);
  context_.merges.check_later(it->first, now);
  advance(it, now);
}

void IncomingMoves::handle(const BacklogStaged& m, Now now) {
  const auto client = requests_.find(m.backlog);
  const auto it = client == requests_.end() ? claims_.end() : claims_.find(client->second);
  if (it == claims_.end() || !it->second.asked.contains(m.backlog)) return;
  Claim& claim = it->second;
  claim.deadline = std::max(claim.deadline, now.mono + MoveTimeouts::answer_wait);
  context_.send(claim.asked.at(m.backlog).node, wire::BacklogStored{m.backlog});
}

void IncomingMoves::discard_unclaimed_backlogs() {
  std::erase_if(backlogs_, [this](const auto& item) {
    if (requests_.contains(item.first)) return false;
    context_.ports.to_home(item.second, DiscardBacklog{item.first});
    return true;
  });
}

}  // namespace meshmq::node
