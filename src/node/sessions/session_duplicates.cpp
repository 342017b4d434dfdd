// A second session of one client id: from the other side of a split, or from a copy.

#include <utility>

#include "node/sessions/session_moves.hpp"

namespace meshmq::node {

/// A session that is on its way has to try later: false.
bool SessionMoves::merge_duplicates(const std::string& client_id, Now now) {
  const auto own = own_.find(key_of(client_id));
  if (!own) return true;
  if (claims_.contains(client_id) || exports_.contains(client_id)) return false;
  const auto arrival = arrivals_.find(client_id);
  const auto still_relays = [&](const std::string& node) {
    return arrival != arrivals_.end() &&
           std::any_of(arrival->second.sources.begin(), arrival->second.sources.end(),
                       [&](const Source& source) { return source.node == node; });
  };
  Claim claim;
  claim.stamp = own->stamp;
  claim.deadline = now.mono + answer_wait;
  for (const ClientTable::Holder& holder : table_.holders(key_of(client_id))) {
    const std::string node(ports_.node_of(holder.slot));
    if (node.empty() || own->stamp < holder.row.stamp || still_relays(node)) continue;
    if (ports_.running(node)) {
      ask_for_row(client_id, claim, node, holder.row);
    } else {
      absent_duplicates_[node].insert(client_id);
    }
  }
  if (claim.pending()) {
    ++merged_count_;
    log_.info("Client '{}' has an older session at {} nodes: it is taken in here", client_id,
              claim.asked.size());
    claims_.emplace(client_id, std::move(claim));
  }
  return true;
}

void SessionMoves::tick_duplicates(Now now) {
  for (auto it = absent_duplicates_.begin(); it != absent_duplicates_.end();) {
    const bool back = ports_.running(it->first);
    if (back) duplicate_sessions_.merge(it->second);
    it = back ? absent_duplicates_.erase(it) : std::next(it);
  }
  std::set<std::string> later;
  for (std::size_t i = 0; i < pulls_per_tick && !duplicate_sessions_.empty(); ++i) {
    auto duplicate = duplicate_sessions_.extract(duplicate_sessions_.begin());
    if (!merge_duplicates(duplicate.value(), now)) later.insert(std::move(duplicate));
  }
  duplicate_sessions_.merge(later);
}

// ---------------------------------------------------------------- copies

bool SessionMoves::wake(const std::string& home, const ClientRow& row, SessionPromoted promoted, Now now) {
  const std::string client_id = promoted.client_id;
  const ClientKey key = key_of(client_id);
  if (row.stamp.time < void_before(key)) return true;
  if (const auto out = exports_.find(client_id); out != exports_.end()) {
    if (!out->second.has_left() || out->second.awaits_commit) return false;
    unregister_session(client_id);
    end_export(out, true);
  }
  promoted.newer = has_session(client_id) && row_of(client_id).stamp < row.stamp;
  if (promoted.newer && row_of(client_id).stamp.time < row.void_before)
    ports_.to_home(client_id, SessionExport{client_id, true});
  ports_.observe(row.stamp);
  OwnSession own = own_.find(key).value_or(OwnSession());
  own.void_before = std::max(own.void_before, row.void_before);
  own_.put(key, own);
  Arrival& arrival = arrivals_[client_id];
  arrival.stamp = register_session(client_id, row.stamp);
  arrival.since = now.mono;
  arrival.sources.push_back(promotion_.emplace_back(Source{home, ++last_request_}));
  arrived_from_[arrival.sources.back()] = client_id;
  ports_.to_home(client_id, std::move(promoted));
  return true;
}

void SessionMoves::end_promotion(Now now) {
  for (const Source& source : std::exchange(promotion_, {})) {
    const std::string client_id = arrival_of(source.node, source.request);
    if (client_id.empty()) continue;
    end_source(client_id, source, now);
    duplicate_sessions_.insert(client_id);
  }
}

bool SessionMoves::needs_replica(const std::string& client_id, const Claim& claim) {
  if (claim.clean_start) return false;
  if (ports_.rows_are_missing()) return true;
  for (const ClientTable::Holder& holder : table_.holders(key_of(client_id))) {
    // Rows that are older than this node's are not asked for, also where that is a stub's.
    if (has_session(client_id) && holder.row.stamp < row_of(client_id).stamp) break;
    const std::string node(ports_.node_of(holder.slot));
    if (node.empty() || claim.without.contains({node, holder.row.stamp})) continue;
    if (ports_.running(node)) return false;
    if (ports_.promote_replica(node)) return true;
  }
  const bool is_here = has_session(client_id) && !is_leaving(client_id);
  return !is_here && claim.came.empty() && ports_.promote_replica({});
}

/// An old home takes a session back when the new one dies. Here it would become newer than the copy, which
/// knows better.
void SessionMoves::refuse_outdated_snapshots(const std::string& client_id, Claim& claim) {
  const bool any_lost = std::ranges::any_of(claim.came, [](const auto& item) { return item.second.lost; });
  if (!claim.for_client || claim.prolonged || any_lost || !needs_replica(client_id, claim)) return;
  for (const auto& [request, asked] : std::exchange(claim.came, {})) {
    claimed_by_.erase(request);
    (void)ports_.send_to_peer(asked.node, encode(wire::Refused{request}));
  }
  claim.awaits_replica = true;
}

void SessionMoves::replicas_changed(Now now) {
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

/// A machine that has lost its power says nothing for node.net_ticktime, and only then its copy wakes.
bool SessionMoves::prolong(const std::string& client_id, Claim& claim, Now now) {
  if (claim.clean_start || !claim.wanted() || std::exchange(claim.prolonged, true)) return false;
  const bool copy_wakes = claim.awaits_replica ||
                          (!claim.asked.empty() && ports_.promote_replica(claim.asked.begin()->second.node));
  // A new session would end the stub, which may be all that any disk has.
  if (!copy_wakes && !(is_leaving(client_id) && exports_.at(client_id).awaits_commit)) return false;
  claim.deadline = now.mono + replica_wait;
  return true;
}

void SessionMoves::resume(Now now) {
  const auto asked = std::exchange(suspended_, std::nullopt);
  if (!asked) return;
  for (const auto& [node, take_over] : *asked) handle(node, take_over, now);
}

}  // namespace meshmq::node
