#include "node/wills/held_wills.hpp"

#include <algorithm>

#include "node/wills/dead_wills.hpp"

namespace meshmq::node {

void HeldWills::hold(const WillRows::Rows& rows, Now now) {
  for (const auto& [client_id, value] : rows) {
    const std::optional<LeftWill> will = decode_will(value);
    if (!will || contains(client_id)) continue;
    const Duration offline(will->detached_at == 0 ? 0
                                                  : std::max<WallMillis>(now.wall - will->detached_at, 0));
    const TimePoint due = now.mono + std::chrono::seconds(will->delay_s) - offline;
    held_[client_id] = {will->message, moves_.directory().row_of(client_id).stamp, will->delay_s, due};
    due_.emplace(due, std::pair(client_id, will->message));
    offers_.emplace_back(now.mono, client_id);
  }
}

bool HeldWills::is_over(const std::string& client_id, const Held& held) const {
  const std::optional<RowStamp> newest = moves_.newest_running(client_id);
  return held.taken || (newest && !is_promoted(*newest) && held.session < *newest);
}

void HeldWills::publish_due(Now now) {
  for (std::size_t i = 0; i < DeadWills::wills_per_tick && !due_.empty() && due_.begin()->first <= now.mono;
       ++i) {
    const auto [client_id, will] = std::move(due_.extract(due_.begin()).mapped());
    const auto held = held_.find(client_id);
    if (held == held_.end() || held->second.message != will || now.mono < held->second.due) continue;
    is_over(client_id, held->second) ? end(client_id) : publish(client_id, will, now);
  }
}

void HeldWills::return_to_sessions(std::size_t count, Now now) {
  for (; count > 0 && !offers_.empty() && offers_.front().first <= now.mono; --count) {
    const std::string client_id = std::move(offers_.front().second);
    offers_.pop_front();
    const auto it = held_.find(client_id);
    if (it == held_.end()) continue;
    const TimePoint next = now.mono + std::chrono::seconds(1);
    if (Held& held = it->second; is_over(client_id, held)) {
      end(client_id);
    } else if ((held.offered ? next : now.mono) < held.due) {
      held.offered = true;
      // The session must have time to take it, or both would publish it.
      if (held.due < next) due_.emplace(held.due = next, std::pair(client_id, held.message));
      give_back({client_id, held.message, held.delay_s});
      offers_.emplace_back(next, client_id);
    }
  }
}

void HeldWills::row_set(std::string_view client_id) {
  const auto it = held_.find(client_id);
  // It is this will, or that of a later connection.
  if (it != held_.end() && it->second.offered) it->second.taken = true;
}

void HeldWills::publish(const std::string& client_id, const mqtt::MessagePtr& will, Now now) {
  mqtt::MessageParts parts = will->parts();
  parts.created_at = now.wall;
  const auto done = [this, client_id, will](broker::PublishRefusal refusal, Now at) {
    if (!contains(client_id) || held_.at(client_id).message != will) return;
    if (refusal != broker::PublishRefusal::paused) return end(client_id);
    due_.emplace(at.mono, std::pair(client_id, will));
  };
  submissions_.submit(mqtt::Message::make(parts), broker::Origin::will, done, now);
}

void HeldWills::end(const std::string& client_id) {
  erase_row_(client_id);
  held_.erase(client_id);
}

std::string HeldWills::outstanding_frame(const Keys& clients) {
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::outstanding);
  w.varint(clients.size());
  for (const ClientKey client : clients) w.u64(client);
  return bytes;
}

void HeldWills::handle_outstanding(std::string_view frame) {
  ByteReader r(frame.substr(1));
  Keys clients;
  for (std::uint64_t count = r.varint(); count > 0 && r.ok(); --count) clients.insert(r.u64());
  if (!r.ok()) return;
  for (auto it = held_.begin(); it != held_.end();) {
    const std::string client_id = (it++)->first;
    if (!clients.contains(moves_.key_of(client_id))) end(client_id);
  }
}

}  // namespace meshmq::node
