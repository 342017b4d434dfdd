// Rows of sessions: who has which, as the nodes tell each other.

#include <algorithm>
#include <utility>

#include "node/sessions/session_moves.hpp"

namespace meshmq::node {

RowStamp SessionMoves::register_session(const std::string& client_id, RowStamp stamp, bool clean_start) {
  const ClientKey key = key_of(client_id);
  OwnSession own = own_.find(key).value_or(OwnSession());
  own.stamp = std::max(own.stamp, stamp);
  own.over = false;
  if (clean_start) own.void_before = std::max(own.void_before, own.stamp.time);
  own.client_id = client_id;
  for (const ClientTable::Holder& holder : table_.holders(key)) {
    own.void_before = std::max(own.void_before, holder.row.void_before);
    // The table has this node's own row too.
    if (!ports_.node_of(holder.slot).empty()) duplicate_sessions_.insert(client_id);
  }
  own_.put(key, own);
  ports_.publish_row(key, {own.stamp, own.void_before});
  return own.stamp;
}

void SessionMoves::unregister_session(std::string_view client_id) {
  const ClientKey key = key_of(client_id);
  if (!own_.find(key)) return;
  own_.erase(key);
  ports_.withdraw_row(key);
  if (on_change) on_change(client_id);
}

bool SessionMoves::voids_others(ClientKey key, const OwnSession& own) const {
  const auto holders = table_.holders(key);
  return std::any_of(holders.begin(), holders.end(), [&](const ClientTable::Holder& holder) {
    return !ports_.node_of(holder.slot).empty() && holder.row.stamp.time < own.void_before;
  });
}

void SessionMoves::end_own(std::string_view client_id) {
  const ClientKey key = key_of(client_id);
  auto own = own_.find(key);
  if (!own) return;
  own->over = true;
  own_.put(key, *own);
  if (on_change) on_change(client_id);
  forget_if_needless(key);
}

void SessionMoves::forget_if_needless(ClientKey key) {
  const auto own = own_.find(key);
  if (!own || !own->over || voids_others(key, *own)) return;
  own_.erase(key);
  ports_.withdraw_row(key);
}

std::optional<ClientRow> SessionMoves::erase(ClientKey key, Slot slot) {
  const auto earlier = table_.erase(key, slot);
  if (earlier && !ports_.node_of(slot).empty()) over_.insert(key);
  return earlier;
}

std::uint64_t SessionMoves::void_before(ClientKey key) const {
  const auto own = own_.find(key);
  std::uint64_t result = own ? own->void_before : 0;
  for (const ClientTable::Holder& holder : table_.holders(key)) {
    result = std::max(result, holder.row.void_before);
  }
  return result;
}

std::uint64_t SessionMoves::void_before(ClientKey key, RowStamp older) const {
  std::uint64_t result = void_before(key);
  if (is_promoted(older)) return result;
  const auto ends_it = [&](const ClientRow& row) {
    return row.void_before == row.stamp.time && row.void_before == older.time && older < row.stamp;
  };
  const auto own = own_.find(key);
  bool same_time = own && ends_it({own->stamp, own->void_before});
  for (const ClientTable::Holder& holder : table_.holders(key)) same_time = same_time || ends_it(holder.row);
  return same_time ? std::max(result, older.time + 1) : result;
}

std::optional<ClientRow> SessionMoves::set(ClientKey key, Slot slot, const ClientRow& row) {
  const auto earlier = table_.set(key, slot, row);
  if (on_row) on_row(key, ports_.node_of(slot), row.stamp);
  if (ports_.node_of(slot).empty()) return earlier;
  ports_.observe(row.stamp);
  if (earlier != row && !is_promoted(row.stamp) && table_.is_contested(key)) {
    const ClientTable::Holder newest = table_.holders(key).front();
    if (row.stamp < newest.row.stamp && !ports_.node_of(newest.slot).empty())
      behind_.emplace_back(ports_.node_of(slot), wire::Behind{key, newest.row.stamp});
  }
  const auto own = own_.find(key);
  if (own && row.stamp < own->stamp) duplicate_sessions_.insert(own->client_id);
  return earlier;
}

void SessionMoves::end_of_turn() {
  for (const auto& [node, frame] : std::exchange(behind_, {})) {
    (void)ports_.send_to_peer(node, encode(frame));
  }
}

void SessionMoves::handle(const std::string&, const wire::Behind& f, Now now) {
  ports_.observe(f.newer);
  auto own = own_.find(f.key);
  if (!own || own->over || f.newer < own->stamp) return;
  const std::string& client_id = own->client_id;
  // Who has heard of it has let the stamps decide.
  const auto holders = table_.holders(f.key);
  if (!holders.empty() && f.newer <= holders.front().row.stamp) return;
  if (exports_.contains(client_id)) return;
  if (const auto claim = claims_.find(client_id); claim != claims_.end() && claim->second.wanted())
    claim->second.stamp = ports_.next_stamp(now);
  if (!ports_.connack_waits(f.key)) return;
  const bool clean_start = own->void_before == own->stamp.time;
  own->stamp = ports_.next_stamp(now);
  if (clean_start) own->void_before = own->stamp.time;
  own_.put(f.key, *own);
  ports_.publish_row(f.key, {own->stamp, own->void_before});
  duplicate_sessions_.insert(client_id);
  ports_.wait_anew(f.key, now);
}

std::string SessionMoves::holder(std::string_view client_id) const {
  for (const ClientTable::Holder& holder : table_.holders(key_of(client_id))) {
    std::string node(ports_.node_of(holder.slot));
    if (!node.empty() && ports_.running(node)) return node;
  }
  return {};
}

std::optional<RowStamp> SessionMoves::newest_running(std::string_view client_id) const {
  const std::string node = holder(client_id);
  const auto there = node.empty() ? std::nullopt : row_at(node, key_of(client_id));
  return has_session(client_id) ? std::max(there.value_or(RowStamp{}), row_of(client_id).stamp) : there;
}

}  // namespace meshmq::node
