#include "node/sessions/directory/session_directory.hpp"

#include <algorithm>
#include <utility>

#include "node/sessions/moves/incoming_moves.hpp"
#include "node/sessions/moves/merges.hpp"
#include "node/sessions/moves/outgoing_moves.hpp"

namespace meshmq::node {

// ---------------------------------------------------------------- this node's sessions

void SessionDirectory::publish(ClientKey key, const OwnSession& own) {
  own_.put(key, own);
  context_.ports.publish_row(key, {own.stamp, own.void_before});
  if (on_publish) on_publish(own.client_id);
}

RowStamp SessionDirectory::register_session(const std::string& client_id, RowStamp stamp, bool clean_start) {
  const ClientKey key = key_of(client_id);
  OwnSession own = own_.find(key).value_or(OwnSession());
  own.stamp = std::max(own.stamp, stamp);
  own.over = false;
  if (clean_start) own.void_before = std::max(own.void_before, own.stamp.time);
  own.client_id = client_id;
  for (const ClientTable::Holder& holder : table_.holders(key)) {
    own.void_before = std::max(own.void_before, holder.row.void_before);
    if (!context_.ports.node_of(holder.slot).empty()) context_.merges.check(client_id);
  }
  publish(key, own);
  return own.stamp;
}

RowStamp SessionDirectory::register_promoted(const std::string& client_id, const ClientRow& row) {
  const ClientKey key = key_of(client_id);
  context_.ports.observe(row.stamp);
  OwnSession own = own_.find(key).value_or(OwnSession());
  own.void_before = std::max(own.void_before, row.void_before);
  own_.put(key, own);
  return register_session(client_id, row.stamp);
}

void SessionDirectory::restore(const std::string& client_id, const ClientRow& row) {
  context_.ports.observe(row.stamp);
  publish(key_of(client_id), {.stamp = row.stamp, .void_before = row.void_before, .client_id = client_id});
}

std::uint64_t SessionDirectory::exchange_void_before(std::string_view client_id, std::uint64_t time) {
  auto session = own(client_id);
  if (!session) return 0;
  const std::uint64_t former = std::exchange(session->void_before, time);
  if (former != time) publish(key_of(client_id), *session);
  return former;
}

void SessionDirectory::republish(std::string_view client_id) {
  context_.ports.withdraw_row(key_of(client_id));
  context_.ports.publish_row(key_of(client_id), row_of(client_id));
}

void SessionDirectory::rekey(std::uint64_t key_seed) {
  const OwnSessions before = std::exchange(own_, {});
  before.for_each([this](const OwnSession& own) { context_.ports.withdraw_row(key_of(own.client_id)); });
  key_seed_ = key_seed;
  before.for_each([this](const OwnSession& own) {
    const ClientKey key = key_of(own.client_id);
    if (table_.contains(key)) context_.merges.check(own.client_id);
    publish(key, own);
  });
}

void SessionDirectory::unregister_session(std::string_view client_id) {
  const ClientKey key = key_of(client_id);
  if (!own_.find(key)) return;
  own_.erase(key);
  context_.ports.withdraw_row(key);
  if (on_change) on_change(client_id);
}

void SessionDirectory::end_session(std::string_view client_id) {
  const ClientKey key = key_of(client_id);
  auto own = own_.find(key);
  if (!own) return;
  own->over = true;
  own_.put(key, *own);
  if (on_change) on_change(client_id);
  drop_tombstone_if_unused(key);
}

bool SessionDirectory::voids_others(ClientKey key, const OwnSession& own) const {
  const auto rows = table_.holders(key);
  return std::any_of(rows.begin(), rows.end(), [&](const ClientTable::Holder& holder) {
    return !context_.ports.node_of(holder.slot).empty() && holder.row.stamp.time < own.void_before;
  });
}

void SessionDirectory::drop_tombstone_if_unused(ClientKey key) {
  const auto own = own_.find(key);
  if (!own || !own->over || voids_others(key, *own)) return;
  own_.erase(key);
  context_.ports.withdraw_row(key);
}

void SessionDirectory::tick() {
  for (const ClientKey key : std::exchange(withdrawn_, {})) drop_tombstone_if_unused(key);
}

ClientRow SessionDirectory::row_of(std::string_view client_id) const {
  const auto session = own(client_id);
  return session ? ClientRow{session->stamp, session->void_before} : ClientRow{};
}

// ---------------------------------------------------------------- the rows of all nodes

std::optional<ClientRow> SessionDirectory::set(ClientKey key, Slot slot, const ClientRow& row) {
  SessionMovesPorts& ports = context_.ports;
  const auto earlier = table_.set(key, slot, row);
  if (on_row) on_row(key, ports.node_of(slot), row.stamp);
  if (ports.node_of(slot).empty()) return earlier;
  ports.observe(row.stamp);
  if (earlier != row && !is_promoted(row.stamp) && table_.is_contested(key)) {
    const ClientTable::Holder newest = table_.holders(key).front();
    if (row.stamp < newest.row.stamp && !ports.node_of(newest.slot).empty())
      corrections_.emplace_back(ports.node_of(slot), wire::Behind{key, newest.row.stamp});
  }
  const auto own = own_.find(key);
  if (own && row.stamp < own->stamp) context_.merges.check(own->client_id);
  return earlier;
}

std::optional<ClientRow> SessionDirectory::erase(ClientKey key, Slot slot) {
  const auto earlier = table_.erase(key, slot);
  if (earlier && !context_.ports.node_of(slot).empty()) withdrawn_.insert(key);
  return earlier;
}

std::optional<RowStamp> SessionDirectory::row_at(const std::string& node, std::string_view client_id) const {
  for (const ClientTable::Holder& holder : holders(client_id)) {
    if (context_.ports.node_of(holder.slot) == node) return holder.row.stamp;
  }
  return std::nullopt;
}

std::string SessionDirectory::running_holder(std::string_view client_id) const {
  for (const ClientTable::Holder& holder : holders(client_id)) {
    std::string node(context_.ports.node_of(holder.slot));
    if (!node.empty() && context_.ports.running(node) && !has_failed_over(client_id, holder)) return node;
  }
  return {};
}

bool SessionDirectory::has_failed_over(std::string_view client_id, const ClientTable::Holder& holder) const {
  const SessionMovesPorts& ports = context_.ports;
  if (!ports.awaits_own_failover(std::string(ports.node_of(holder.slot)))) return false;
  // A promoted session keeps the time of its original.
  return std::ranges::any_of(holders(client_id), [&](const ClientTable::Holder& other) {
    const std::string node(ports.node_of(other.slot));
    return holder.row.stamp.time <= other.row.stamp.time &&
           (node.empty() || (ports.running(node) && !ports.awaits_own_failover(node)));
  });
}

std::optional<RowStamp> SessionDirectory::newest_running(std::string_view client_id) const {
  const std::string node = running_holder(client_id);
  const auto there = node.empty() ? std::nullopt : row_at(node, client_id);
  return has_session(client_id) ? std::max(there.value_or(RowStamp{}), row_of(client_id).stamp) : there;
}

bool SessionDirectory::newer_elsewhere(std::string_view client_id) const {
  const auto session = own(client_id);
  const auto rows = holders(client_id);
  return !session || (!rows.empty() && rows.front().row.stamp > session->stamp);
}

std::uint64_t SessionDirectory::void_before(std::string_view client_id) const {
  std::uint64_t result = row_of(client_id).void_before;
  for (const ClientTable::Holder& holder : holders(client_id)) {
    result = std::max(result, holder.row.void_before);
  }
  return result;
}

std::uint64_t SessionDirectory::void_before(std::string_view client_id, RowStamp older) const {
  const std::uint64_t result = void_before(client_id);
  if (is_promoted(older)) return result;
  const auto voids_it = [&](const ClientRow& row) {
    return row.void_before == row.stamp.time && row.void_before == older.time && older < row.stamp;
  };
  bool same_time = own(client_id) && voids_it(row_of(client_id));
  for (const ClientTable::Holder& holder : holders(client_id)) same_time = same_time || voids_it(holder.row);
  return same_time ? std::max(result, older.time + 1) : result;
}

// ---------------------------------------------------------------- clock skew

void SessionDirectory::send_corrections() {
  for (const auto& [node, frame] : std::exchange(corrections_, {})) context_.send(node, frame);
}

void SessionDirectory::handle(const wire::Behind& f, Now now) {
  SessionMovesPorts& ports = context_.ports;
  ports.observe(f.newer);
  auto own = own_.find(f.key);
  if (!own || own->over || f.newer < own->stamp) return;
  // If the newer row is known here, the timestamps have already decided.
  const auto rows = table_.holders(f.key);
  if (!rows.empty() && f.newer <= rows.front().row.stamp) return;
  if (context_.outgoing.contains(own->client_id)) return;
  context_.incoming.renew_stamp(own->client_id, now);
  if (!ports.connack_waits(f.key)) return;
  const bool clean_start = own->void_before == own->stamp.time;
  own->stamp = ports.next_stamp(now);
  if (clean_start) own->void_before = own->stamp.time;
  publish(f.key, *own);
  context_.merges.check(own->client_id);
  ports.wait_anew(f.key, now);
}

}  // namespace meshmq::node
