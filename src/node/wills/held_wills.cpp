#include "node/wills/held_wills.hpp"

#include <algorithm>

#include "node/wills/dead_wills.hpp"

namespace meshmq::node {

void HeldWills::hold(const WillRows::Rows& rows, Now now) {
  for (const auto& [client_id, value] : rows) {
    const std::optional<LeftWill> will = decode_will(value);
    if (!will || contains(client_id)) continue;
    held_[client_id] = {will->message, moves_.directory().row_of(client_id).stamp};
    const Duration offline(will->detached_at == 0 ? 0
                                                  : std::max<WallMillis>(now.wall - will->detached_at, 0));
    due_.emplace(now.mono + std::chrono::seconds(will->delay_s) - offline,
                 std::pair(client_id, will->message));
  }
}

void HeldWills::publish_due(Now now) {
  for (std::size_t i = 0; i < DeadWills::wills_per_tick && !due_.empty() && due_.begin()->first <= now.mono;
       ++i) {
    const auto [client_id, will] = std::move(due_.extract(due_.begin()).mapped());
    const auto held = held_.find(client_id);
    if (held == held_.end() || held->second.message != will) continue;
    const std::optional<RowStamp> newest = moves_.newest_running(client_id);
    const bool reconnected = newest && !is_promoted(*newest) && held->second.session < *newest;
    reconnected ? end(client_id) : publish(client_id, will, now);
  }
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
