#include "broker/channel/publish/pacing.hpp"

#include <algorithm>

namespace meshmq::broker {

void Pacing::slow_down(std::string_view client_id, Now now) {
  const Session* session = world_.sessions.find(client_id);
  if (session == nullptr || !session->online || (session->queue && session->queue->is_behind())) return;
  pause(*world_.channels.find(session->conn), now);
}

void Pacing::pause(Channel& channel, Now now, Duration length) {
  if (!is_open(channel.state) || (channel.paused & static_cast<std::uint16_t>(PauseReason::pace)) != 0)
    return;
  world_.sender.pause(channel, PauseReason::pace);
  const TimePoint until = now.mono + length;
  paused_.insert(std::ranges::upper_bound(paused_, until, {}, &Paused::until),
                 {channel.conn, channel.generation, until});
}

void Pacing::charge_inflated(const Session& publisher, std::size_t sent, std::size_t inflated, Now now) {
  Channel* channel = publisher.online ? world_.channels.find(publisher.conn) : nullptr;
  if (channel == nullptr) return;
  on_inflated(*channel, inflated, now);
  if (inflated <= sent * ordinary_ratio) return;
  const std::size_t excess = inflated - sent * ordinary_ratio;
  const auto mebibytes = static_cast<int>((inflated_[channel->conn.value] += excess) >> 20);
  if (mebibytes == 0) return;
  inflated_.erase(channel->conn.value);
  ++world_.metrics.rate_limit_inflated_bytes;
  pause(*channel, now, mebibytes * pause_time);
}

void Pacing::count(Channel& channel, std::size_t bytes, Now now) {
  std::size_t& published = published_[channel.conn.value];
  published += bytes;
  if (published > world_.allowance.published_bytes) pause(channel, now);
}

void Pacing::work(Now now) {
  if (world_.delivery.overload().any()) {
    for (const Overload::Producer& producer : world_.delivery.overload().take_producers()) {
      const Session* session = world_.sessions.find(producer.client_id);
      const bool here = session != nullptr && session->online;
      here ? slow_down(producer.client_id, now)
           : world_.node.router.slow_down(producer.client_id, producer.origin);
    }
  }
  if (paused_.empty()) return;
  const auto over = std::find_if(paused_.begin(), paused_.end(),
                                 [&](const Paused& paused) { return paused.until > now.mono; });
  std::vector<Paused> released(paused_.begin(), over);
  paused_.erase(paused_.begin(), over);
  // Clients that wait for the same quota take turns, because the first to be read may use all of it.
  if (!released.empty()) std::rotate(released.begin(), released.begin() + 1, released.end());
  for (const Paused& paused : released) {
    Channel* channel = world_.channels.find(paused.conn, paused.generation);
    if (channel != nullptr) world_.sender.resume(*channel, PauseReason::pace);
  }
}

void Pacing::tick(Now now) {
  published_.clear();
  inflated_.clear();
  world_.delivery.overload().tick(now);
}

}  // namespace meshmq::broker
