#include "node/sessions/moves/binding_checks.hpp"

#include <algorithm>

#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

namespace {

/// The directory rows of the cluster arrive well within this time after a join.
constexpr Duration directory_sync_wait = std::chrono::minutes(1);

}  // namespace

BindingChecks::BindingChecks(SessionMovesPorts& ports, SessionMoves& moves, Logger log)
    : ports_(ports), moves_(moves), log_(log) {
  moves.merges().may_claim = std::bind_front(&BindingChecks::may_merge, this);
}

BindingChecks::Checks::iterator BindingChecks::add(BoundClaim request, Now now) {
  // The number is unique across restarts, so that a reply to the previous process matches no check.
  last_number_ = std::max(last_number_ + 1, ports_.next_stamp(now).time);
  return checks_.emplace(last_number_, Check{std::move(request), now.mono + timeout}).first;
}

void BindingChecks::handle(BoundClaim& m, Now now) {
  const std::pair client(m.claim.worker, m.claim.token);
  const auto it = add(std::move(m), now);
  numbers_[client] = it->first;
  advance(it, now);
}

void BindingChecks::joined(Now now) {
  moves_.directory().own_sessions().for_each([this](const OwnSession& own) {
    // A lane has no user.
    if (!broker::is_lane(own.client_id)) brought_.try_emplace(own.client_id);
  });
  for (const auto& [client_id, state] : brought_) postpone_clean_start(client_id);
  joined_at_ = now.mono;
  forget_at_ = now.mono + directory_sync_wait;
}

void BindingChecks::postpone_clean_start(const std::string& client_id) {
  const auto it = brought_.find(client_id);
  if (it == brought_.end()) return;
  it->second.void_before =
      std::max(it->second.void_before, moves_.directory().exchange_void_before(client_id, 0));
}

bool BindingChecks::knows_all_rows() const {
  return is_in_sync() && ports_.everybody_runs() && !ports_.rows_are_missing();
}

bool BindingChecks::has_oldest_session(const std::string& client_id) const {
  const auto holders = moves_.directory().holders(client_id);
  return knows_all_rows() && !holders.empty() && ports_.node_of(holders.back().slot).empty();
}

bool BindingChecks::is_unchecked(const std::string& client_id, Now now) {
  if (!brought_.contains(client_id)) return false;
  if (moves_.has_session(client_id) && !moves_.is_leaving(client_id)) {
    if (moves_.directory().table().is_contested(moves_.key_of(client_id))) return true;
    if (!knows_all_rows()) return now.mono < joined_at_ + directory_sync_wait;
  }
  brought_.erase(client_id);
  return false;
}

bool BindingChecks::may_merge(const std::string& client_id, Now now) {
  const auto brought = brought_.find(client_id);
  if (brought == brought_.end()) return true;
  if (std::exchange(brought->second.is_being_checked, true)) return false;
  const auto it = add({{WorkerIndex(0), 0, client_id, false}, {}}, now);
  it->second.is_for_merge = it->second.awaits_reply = true;
  ports_.to_home(client_id, CheckBinding{client_id, {}, {}, it->first});
  return false;
}

void BindingChecks::end_merge_check(Checks::iterator it, std::optional<broker::ClaimFailure> failure) {
  const BoundClaim request = std::move(checks_.extract(it).mapped().request);
  const std::string& client_id = request.claim.client_id;
  const auto brought = brought_.find(client_id);
  if (brought == brought_.end()) return;
  brought->second.is_being_checked = false;
  if (failure == broker::ClaimFailure::unknown_user) return;  // Merges asks again
  if (!failure) moves_.directory().exchange_void_before(client_id, brought->second.void_before);
  brought_.erase(brought);
  if (!failure || moves_.is_leaving(client_id)) return;
  log_.warning(
      "Ended the session that client '{}' with user name '{}' began before this node joined: the "
      "cluster has one of another user (auth.bind_sessions)",
      client_id, request.username);
  moves_.directory().unregister_session(client_id);
  ports_.to_home(client_id, SessionExport{client_id, true});
}

void BindingChecks::forget_uncontested() {
  if (!ports_.everybody_runs() || ports_.rows_are_missing()) return;
  const SessionDirectory& directory = moves_.directory();
  std::erase_if(brought_, [&](const auto& one) {
    return !directory.table().is_contested(directory.key_of(one.first));
  });
}

void BindingChecks::advance(Checks::iterator it, Now now) {
  Check& check = it->second;
  const bool is_late = check.deadline <= now.mono;
  const bool waits = check.awaits_reply || ask_next_holder(it->first, check) ||
                     awaits_failover(check.request.claim.client_id, is_late);
  if (!waits) return pass(it, now);
  if (is_late) refuse(it, broker::ClaimFailure::unknown_user);
}

bool BindingChecks::ask_next_holder(std::uint64_t number, Check& check) {
  const std::string& client_id = check.request.claim.client_id;
  for (const ClientTable::Holder& holder : moves_.directory().holders(client_id)) {
    const std::string node(ports_.node_of(holder.slot));
    if (!node.empty() && (!ports_.running(node) || !ports_.supports_binding(node))) continue;
    if (node.empty() && check.is_for_merge) continue;
    check.asked = {node, holder.row.stamp};
    if (check.without_session.contains(check.asked)) continue;
    if (node.empty()) {
      ports_.to_home(client_id, CheckBinding{client_id, check.request.username, node, number});
      check.awaits_reply = true;
      return true;
    }
    std::string query;
    ByteWriter w(query);
    write(w, PeerFrame::binding_query);
    w.u64(number);
    w.bytes16(client_id);
    w.bytes32(check.request.username);
    check.awaits_reply = ports_.send_to_peer(node, std::move(query));
    return true;
  }
  return false;
}

/// The rows of a failed node outlast its failover. Those that were not promoted had no durable session.
bool BindingChecks::awaits_failover(const std::string& client_id, bool is_late) {
  for (const ClientTable::Holder& holder : moves_.directory().holders(client_id)) {
    const std::string node(ports_.node_of(holder.slot));
    if (node.empty() || ports_.running(node)) continue;
    if (ports_.promote_replica(node, client_id) || ports_.sessions_are_missing(node)) return true;
  }
  // A replica may have a session without a row. One that is never promoted must not lock out all clients.
  if (is_late) return ports_.is_in_promotion(client_id);
  return ports_.rows_are_missing() || ports_.promote_replica({}, client_id);
}

bool BindingChecks::frame(const std::string& node, std::string_view bytes, Now now) {
  ByteReader r(bytes);
  const PeerFrame kind = read_frame(r);
  if (kind != PeerFrame::binding_query && kind != PeerFrame::binding_reply) return false;
  const std::uint64_t number = r.u64();
  if (kind == PeerFrame::binding_query) {
    const std::string client_id(r.bytes16());
    const std::string username(r.bytes32());
    if (r.ok()) ports_.to_home(client_id, CheckBinding{client_id, username, node, number});
  } else if (const auto binding = static_cast<Binding>(r.u8()); r.ok()) {
    replied(node, number, binding, now);
  }
  return true;
}

void BindingChecks::handle(const BindingChecked& m, Now now) {
  // Only the directory can tell a session that has ended from one that has not reached its worker yet.
  const bool has_ended = m.binding == Binding::unsettled && !moves_.has_session(m.client_id);
  Binding binding = has_ended ? Binding::no_session : m.binding;
  if (const auto it = checks_.find(m.request);
      m.node.empty() && it != checks_.end() && it->second.is_for_merge) {
    if (binding == Binding::unsettled) return refuse(it, broker::ClaimFailure::unknown_user);
    it->second.request.username = m.username;
    it->second.awaits_reply = false;
    return advance(it, now);
  }
  // The checks of newer sessions wait for the oldest, which has none to be checked against.
  if (is_unchecked(m.client_id, now) && !has_oldest_session(m.client_id)) binding = Binding::unsettled;
  if (m.node.empty()) return replied(m.node, m.request, binding, now);
  std::string reply;
  ByteWriter w(reply);
  write(w, PeerFrame::binding_reply);
  w.u64(m.request);
  w.u8(static_cast<std::uint8_t>(binding));
  (void)ports_.send_to_peer(m.node, std::move(reply));
}

void BindingChecks::replied(const std::string& node, std::uint64_t number, Binding binding, Now now) {
  const auto it = checks_.find(number);
  if (it == checks_.end() || !it->second.awaits_reply || it->second.asked.first != node) return;
  if (binding == Binding::same_user) return pass(it, now);
  if (binding == Binding::other_user) return refuse(it, broker::ClaimFailure::other_user);
  it->second.awaits_reply = false;
  if (binding != Binding::no_session) return;  // tick() asks again
  it->second.without_session.insert(it->second.asked);
  advance(it, now);
}

void BindingChecks::peer_down(const std::string& node) {
  for (auto& [number, check] : checks_) check.awaits_reply = check.awaits_reply && check.asked.first != node;
}

void BindingChecks::tick(Now now) {
  for (auto it = checks_.begin(); it != checks_.end();) advance(it++, now);
  if (brought_.empty() || now.mono < forget_at_) return;
  forget_at_ = now.mono + directory_sync_wait;
  forget_uncontested();
}

void BindingChecks::cancel(const SessionUnclaimed& m) {
  if (const auto number = numbers_.extract({m.worker, m.token})) checks_.erase(number.mapped());
}

void BindingChecks::pass(Checks::iterator it, Now now) {
  if (it->second.is_for_merge) return end_merge_check(it, std::nullopt);
  SessionClaim claim = take(it);
  moves_.handle(claim, now);
}

void BindingChecks::refuse(Checks::iterator it, broker::ClaimFailure why) {
  if (it->second.is_for_merge) return end_merge_check(it, why);
  const SessionClaim claim = take(it);
  ports_.to_home(claim.client_id, ClaimRefused{claim.token, why});
}

SessionClaim BindingChecks::take(Checks::iterator it) {
  SessionClaim claim = std::move(it->second.request.claim);
  numbers_.erase({claim.worker, claim.token});
  checks_.erase(it);
  return claim;
}

}  // namespace meshmq::node
