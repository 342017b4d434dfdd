// The new home of sessions: CONNECTs that ask for them, and their arrival.

#include "node/sessions/session_moves.hpp"

#include <utility>

namespace meshmq::node {

using wire::Outcome;

// ---------------------------------------------------------------- CONNECT here

void SessionMoves::handle(SessionClaim& m, Now now) {
  const auto it = claims_.try_emplace(m.client_id).first;
  Claim& claim = it->second;
  claim.stamp = ports_.next_stamp(now);
  claim.clean_start = claim.clean_start || m.clean_start;
  claim.for_client = true;
  claim.waiters.emplace_back(m.worker, m.token);
  claimants_[{m.worker, m.token}] = m.client_id;
  // Whoever waits for us is older now. Who waits must never be waited for by somebody older.
  for (const auto& [node, take_over] : std::exchange(claim.queue, {})) {
    answer(node, take_over.request, Outcome::superseded);
  }
  // Also if others wait already: the session may be elsewhere since they asked.
  claim.deadline = now.mono + answer_wait;
  ask_around(m.client_id, claim);
  if (!claim.pending()) go_on(it, now);
}

void SessionMoves::ask_around(const std::string& client_id, Claim& claim) {
  // Where nobody can look there may be a session of which no row has come here.
  claim.left_behind = claim.left_behind || (!claim.clean_start && !ports_.everybody_runs());
  if (const auto it = exports_.find(client_id); it != exports_.end()) {
    Export& out = it->second;
    if (out.phase == Phase::returning) return;
    if (out.phase == Phase::waiting) {
      call_off(it);
    } else if (!out.has_left()) {
      answer(out.node, out.request, Outcome::superseded);
      for (const auto& [node, take_over] : std::exchange(out.queue, {})) {
        answer(node, take_over.request, Outcome::superseded);
      }
      out.phase = Phase::returning;
      claim.returning = true;
      return;
    }
  }
  claim.without.clear();
  ask_holders(client_id, claim);
}

void SessionMoves::ask_holders(const std::string& client_id, Claim& claim) {
  const ClientKey key = key_of(client_id);
  const auto own = own_.find(key);
  claim.awaits_replica = needs_replica(client_id, claim);
  claim.left_behind = claim.left_behind || claim.awaits_replica;
  // Older sessions are asked for together with the woken one: the client knows that one's packet ids.
  if (claim.awaits_replica && !claim.prolonged) return;
  // The session may be at its new home, and a newer one somewhere else: the rows tell.
  if (is_leaving(client_id) && claim.without.empty())
    ask(client_id, claim, exports_.at(client_id).node, claim.clean_start);
  for (const ClientTable::Holder& holder : table_.holders(key)) {
    const std::string node(ports_.node_of(holder.slot));
    // What is older than ours is taken in later, without the client's having to wait.
    if (own && !own->over && holder.row.stamp < own->stamp) break;
    if (node.empty() || claim.without.contains({node, holder.row.stamp})) continue;
    if (ports_.running(node)) {
      ask_for_row(client_id, claim, node, holder.row);
    } else {
      claim.left_behind = true;
    }
  }
}

void SessionMoves::ask(const std::string& client_id, Claim& claim, const std::string& node,
                       bool clean_start) {
  send_ask(claim, node, {.stamp = claim.stamp, .clean_start = clean_start, .client_id = client_id});
}

void SessionMoves::ask_for_row(const std::string& client_id, Claim& claim, const std::string& node,
                               const ClientRow& row) {
  const std::uint64_t void_until = void_before(key_of(client_id), row.stamp);
  if (claim.clean_start || void_until <= row.stamp.time)
    return ask(client_id, claim, node, claim.clean_start);
  // It may have got a newer one meanwhile.
  send_ask(claim, node,
           {.stamp = claim.stamp, .clean_start = true, .client_id = client_id, .void_before = void_until});
}

void SessionMoves::send_ask(Claim& claim, const std::string& node, wire::TakeOver frame) {
  if (claim.asks(node)) return;
  frame.request = ++last_request_;
  const RowStamp unknown{UINT64_MAX, UINT64_MAX};
  const RowStamp row = row_at(node, key_of(frame.client_id)).value_or(unknown);
  if (!ports_.send_to_peer(node, encode(frame))) return;
  claim.asked[frame.request] = {node, claim.stamp, row, {}};
  claimed_by_[frame.request] = std::move(frame.client_id);
}

void SessionMoves::tell(Claim& claim, const std::string& client_id, bool superseded) {
  for (const Claimant& claimant : std::exchange(claim.waiters, {})) {
    if (superseded) {
      claimants_.erase(claimant);
    } else {
      claim.granted.push_back(claimant);
    }
    ports_.to_home(client_id, ClaimDone{claimant.second, superseded, claim.left_behind});
  }
}

void SessionMoves::forget(Claims::iterator it, const Claimant& claimant, Now now) {
  claimants_.erase(claimant);
  std::erase(it->second.waiters, claimant);
  std::erase(it->second.granted, claimant);
  if (!it->second.wanted() && !it->second.pending()) end_claim(it, now);
}

void SessionMoves::handle(SessionUnclaimed& m, Now now) {
  const Claimant claimant{m.worker, m.token};
  const auto client = claimants_.find(claimant);
  if (client != claimants_.end()) forget(claims_.find(client->second), claimant, now);
}

/// Nobody has to be waited for any more.
void SessionMoves::go_on(Claims::iterator it, Now now) {
  Claim& claim = it->second;
  if (!claim.wanted()) return end_claim(it, now);
  tell(claim, it->first, false);
}

void SessionMoves::end_claim(Claims::iterator it, Now now) {
  const Claim over = std::move(it->second);
  claims_.erase(it);
  for (const auto& [request, ask] : over.asked) claimed_by_.erase(request);
  for (const Claimant& claimant : over.granted) claimants_.erase(claimant);
  for (const auto& [node, take_over] : over.queue) handle(node, take_over, now);
}

SessionMoves::Claims::iterator SessionMoves::claim_of(const std::string& node, RequestId request) {
  const auto by = claimed_by_.find(request);
  if (by == claimed_by_.end()) return claims_.end();
  const auto it = claims_.find(by->second);
  if (it == claims_.end()) return it;
  const auto asked = it->second.asked.find(request);
  return asked != it->second.asked.end() && asked->second.node == node ? it : claims_.end();
}

void SessionMoves::handle(SessionRegistered& m, Now now) {
  const auto it = claims_.find(m.client_id);
  // A new one has begun without that which has left.
  if (const auto out = exports_.find(m.client_id); out != exports_.end() && out->second.has_left())
    end_export(out, true);
  if (on_change) on_change(m.client_id);
  const Claimant claimant{m.worker, m.token};
  const bool granted = it != claims_.end() && claimants_.contains(claimant);
  register_session(m.client_id, granted ? it->second.stamp : ports_.next_stamp(now), m.clean_start);
  if (granted) forget(it, claimant, now);
}

void SessionMoves::handle(SessionReleased& m, Now) {
  end_own(m.client_id);
}

void SessionMoves::handle(const std::string& node, const wire::Answer& f, Now now) {
  const auto it = claim_of(node, f.request);
  if (it == claims_.end()) return;
  const std::string client_id = it->first;
  Claim& claim = it->second;
  const Ask asked = std::move(claim.asked.extract(f.request).mapped());
  claimed_by_.erase(f.request);
  if (f.outcome == Outcome::superseded) {
    // Unless a still newer client came in here since we asked.
    if (asked.stamp < claim.stamp) {
      ask(client_id, claim, node, claim.clean_start);
    } else {
      tell(claim, client_id, true);
    }
  } else if (f.outcome == Outcome::moved && claim.wanted() && ports_.running(f.node)) {
    ask(client_id, claim, f.node, claim.clean_start);
  } else if (claim.wanted() && !claim.clean_start) {
    // The session may have woken elsewhere since the question.
    claim.without.emplace(node, asked.row);
    if (claim.came.empty()) ask_holders(client_id, claim);
  }
  advance(it, now);
}

void SessionMoves::handle(const std::string& node, const wire::Image& f, Now now) {
  const auto it = claim_of(node, f.request);
  if (it == claims_.end()) {
    if (f.last) (void)ports_.send_to_peer(node, encode(wire::Refused{f.request}));
    return;
  }
  Claim& claim = it->second;
  claim.asked.at(f.request).snapshot += f.bytes;
  if (!f.last) return;
  claim.came.emplace_back(f.request, std::move(claim.asked.extract(f.request).mapped()));
  advance(it, now);
}

void SessionMoves::advance(Claims::iterator it, Now now) {
  if (it->second.asked.empty() && !it->second.came.empty()) refuse_outdated_snapshots(it->first, it->second);
  if (it->second.asked.empty() && !it->second.came.empty()) merge_snapshots(it->first, it->second, now);
  if (!it->second.pending()) go_on(it, now);
}

/// The first one is that which the client knows.
void SessionMoves::merge_snapshots(const std::string& client_id, Claim& claim, Now now) {
  // It was here before and is back: the worker puts it in the stub's place.
  if (const auto old = exports_.find(client_id); old != exports_.end()) {
    (void)ports_.send_to_peer(old->second.node, encode(wire::Over{old->second.request}));
    exported_to_.erase({old->second.node, old->second.request});
    exports_.erase(old);
  }
  std::stable_sort(claim.came.begin(), claim.came.end(),
                   [](const auto& x, const auto& y) { return y.second.row < x.second.row; });
  const auto own = own_.find(key_of(client_id));
  bool newer = own && own->stamp < claim.came.front().second.row;
  Arrival& arrival = arrivals_[client_id];
  arrival.stamp = claim.stamp;
  arrival.since = now.mono;
  register_session(client_id, claim.stamp);
  claim.adopting = true;
  auto came = std::exchange(claim.came, {});
  for (auto& [request, asked] : came) {
    claimed_by_.erase(request);
    arrival.sources.push_back({asked.node, request});
    arrived_from_[arrival.sources.back()] = client_id;
    const WallMillis ahead = ports_.clock_ahead_of(asked.node);
    ports_.to_home(client_id,
                   SessionImport{client_id, std::move(asked.snapshot), std::exchange(newer, false), ahead});
    for (std::string& bytes : asked.relayed) {
      ports_.to_home(client_id,
                     SessionRelayed{client_id, std::move(bytes), broker::Relayed::in_order, ahead});
    }
  }
  for (const auto& [request, asked] : came) {
    if (asked.lost) end_source(client_id, {asked.node, request}, now);
  }
}

SessionMoves::Ask* SessionMoves::came_from(const std::string& node, RequestId request) {
  const auto by = claimed_by_.find(request);
  if (by == claimed_by_.end()) return nullptr;
  const auto claim = claims_.find(by->second);
  if (claim == claims_.end()) return nullptr;
  for (auto& [number, asked] : claim->second.came) {
    if (number == request && asked.node == node) return &asked;
  }
  return nullptr;
}

std::optional<RowStamp> SessionMoves::row_at(const std::string& node, ClientKey key) const {
  for (const ClientTable::Holder& holder : table_.holders(key)) {
    if (ports_.node_of(holder.slot) == node) return holder.row.stamp;
  }
  return std::nullopt;
}

/// As a CONNECT of that client would, but nobody waits.
void SessionMoves::handle(const std::string& node, const wire::Offer& f, Now now) {
  if (closing_ || suspended_ || declines_offers_ || claims_.contains(f.client_id) || has_session(f.client_id))
    return;
  // It may have been here a moment ago: then it comes back to its stub.
  if (exports_.contains(f.client_id) && !is_leaving(f.client_id)) return;
  Claim claim;
  // It stays as old as it is: its client may be somewhere else, out of that node's reach.
  const auto row = row_at(node, key_of(f.client_id));
  claim.stamp = row ? RowStamp{row->time + 1, row->writer} : ports_.next_stamp(now);
  claim.deadline = now.mono + answer_wait;
  ask(f.client_id, claim, node, false);
  if (claim.pending()) claims_.emplace(f.client_id, std::move(claim));
}

// ---------------------------------------------------------------- arriving

void SessionMoves::handle(SessionImported& m, Now now) {
  const auto it = arrivals_.find(m.client_id);
  if (it == arrivals_.end()) return;
  if (!exports_.contains(m.client_id)) register_session(m.client_id, it->second.stamp);
  if (m.relays || it->second.sources.size() > 1) return;
  it->second.caught_up = it->second.sources;
  move_on(m.client_id, now);
}

bool SessionMoves::is_behind(const std::string& client_id, Now now) const {
  const auto it = arrivals_.find(client_id);
  return it != arrivals_.end() && !it->second.has_caught_up(it->second.sources.back()) &&
         now.mono - it->second.since < catch_up_wait;
}

std::string SessionMoves::arrival_of(const std::string& node, RequestId request) const {
  const auto it = arrived_from_.find({node, request});
  return it == arrived_from_.end() ? std::string() : it->second;
}

void SessionMoves::handle(SessionAdopted& m, Now now) {
  if (const auto it = arrivals_.find(m.client_id); it != arrivals_.end()) {
    for (const Source& source : it->second.sources) {
      (void)ports_.send_to_peer(source.node, encode(wire::Adopted{source.request}));
    }
  }
  const auto claim = claims_.find(m.client_id);
  if (claim == claims_.end() || !std::exchange(claim->second.adopting, false)) return;
  if (!claim->second.pending()) go_on(claim, now);
}

void SessionMoves::handle(const std::string& node, const wire::Relay& f, Now) {
  if (Ask* asked = came_from(node, f.request)) return asked->relayed.push_back(f.bytes);
  const std::string client_id = arrival_of(node, f.request);
  if (client_id.empty()) return;
  const bool straggles = arrivals_.at(client_id).has_caught_up({node, f.request});
  const auto how = straggles ? broker::Relayed::straggler : broker::Relayed::in_order;
  ports_.to_home(client_id, SessionRelayed{client_id, f.bytes, how, ports_.clock_ahead_of(node)});
}

void SessionMoves::handle(const std::string& node, const wire::CaughtUp& f, Now now) {
  const std::string client_id = arrival_of(node, f.request);
  if (client_id.empty()) return;
  Arrival& arrival = arrivals_.at(client_id);
  if (ports_.confirms_commits(node)) ports_.to_home(client_id, CommitSession{client_id, {node, f.request}});
  arrival.caught_up.push_back({node, f.request});
  if (arrival.sources.back() != arrival.caught_up.back()) return;
  ports_.to_home(client_id, SessionCaughtUp{client_id});
  move_on(client_id, now);
}

void SessionMoves::handle(SessionCommitted& m, Now) {
  (void)ports_.send_to_peer(m.node, encode(wire::Committed{m.request}));
}

void SessionMoves::handle(const std::string& node, const wire::Over& f, Now now) {
  const std::string client_id = arrival_of(node, f.request);
  if (!client_id.empty()) end_source(client_id, {node, f.request}, now);
}

void SessionMoves::end_source(const std::string& client_id, const Source& source, Now now) {
  const auto it = arrivals_.find(client_id);
  std::erase(it->second.sources, source);
  std::erase(it->second.caught_up, source);
  arrived_from_.erase(source);
  if (!it->second.sources.empty()) return;
  ports_.to_home(client_id, SessionArrivalOver{client_id});
  arrivals_.erase(it);
  move_on(client_id, now);
}

// ---------------------------------------------------------------- both

void SessionMoves::message(const std::string& node, std::string_view bytes, Now now) {
  const auto frame = wire::decode(bytes);
  if (!frame) return log_.warning("From {}: {}", node, frame.error().message);
  std::visit([&](const auto& f) { handle(node, f, now); }, *frame);
}

void SessionMoves::kick(const std::string& node, std::string_view client_id) {
  (void)ports_.send_to_peer(node, encode(wire::Kick{std::string(client_id)}));
}

void SessionMoves::handle(const std::string&, const wire::Kick& f, Now) {
  if (on_kick) on_kick(f.client_id);
}

void SessionMoves::peer_down(const std::string& node, Now now) {
  std::set<std::string> alone;
  for (auto& [client_id, claim] : claims_) {
    std::erase_if(claim.queue, [&](const auto& item) { return item.first == node; });
    for (auto& [request, asked] : claim.came) asked.lost = asked.lost || asked.node == node;
    const std::size_t lost = std::erase_if(claim.asked, [&](const auto& item) {
      if (item.second.node != node) return false;
      claimed_by_.erase(item.first);
      return true;
    });
    claim.left_behind = claim.left_behind || lost > 0;
    if (lost > 0) alone.insert(client_id);
  }
  if (suspended_) std::erase_if(*suspended_, [&](const auto& item) { return item.first == node; });
  std::vector<std::pair<Source, std::string>> ended;
  for (auto it = arrived_from_.lower_bound({node, 0}); it != arrived_from_.end() && it->first.node == node;
       ++it)
    ended.emplace_back(*it);
  for (const auto& [source, client_id] : ended) end_source(client_id, source, now);
  lost_new_owner(node);
  // Clients go on last: a session that is taken back must be there when its CONNECT is handled.
  for (const std::string& client_id : alone) {
    const auto it = claims_.find(client_id);
    if (it == claims_.end()) continue;
    Claim& claim = it->second;
    if (claim.wanted() && !claim.clean_start && ports_.promote_replica(node)) claim.awaits_replica = true;
    advance(it, now);
  }
}

void SessionMoves::tick_claims(Now now) {
  std::set<std::string> late;
  for (const auto& [client_id, claim] : claims_) {
    if (claim.pending() && claim.deadline <= now.mono) late.insert(client_id);
  }
  for (const std::string& client_id : late) {
    const auto it = claims_.find(client_id);
    Claim& claim = it->second;
    if (prolong(client_id, claim, now)) continue;
    if (!claim.asked.empty()) {
      log_.warning("Client '{}' goes on without its session: {} did not answer in time", client_id,
                   claim.asked.begin()->second.node);
      for (const auto& [request, ask] : claim.asked) claimed_by_.erase(request);
      claim.asked.clear();
      duplicate_sessions_.insert(client_id);
      claim.left_behind = true;
    }
    if (!claim.came.empty()) merge_snapshots(client_id, claim, now);
    claim.returning = false;
    claim.adopting = false;
    claim.awaits_replica = false;
    go_on(it, now);
  }
}

void SessionMoves::tick(Now now) {
  tick_claims(now);
  tick_exports(now);
  if (!suspended_) tick_duplicates(now);
  for (const ClientKey key : std::exchange(over_, {})) forget_if_needless(key);
}

}  // namespace meshmq::node
