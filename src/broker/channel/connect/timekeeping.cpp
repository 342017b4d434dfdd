#include "broker/channel/connect/timekeeping.hpp"

#include <algorithm>

namespace meshmq::broker {

using mqtt::ReasonCode;

void Timekeeping::tick(Now now) {
  due_.clear();
  world_.timers.expire(now.mono, due_);
  for (const ConnId conn : due_) {
    Channel* channel = world_.channels.find(conn);
    if (channel != nullptr) visit(*channel, now);
  }
}

void Timekeeping::end_slow_clients(Now now) {
  if (!world_.delivery.overload().any()) return;
  for (const ConnId conn : world_.delivery.overload().take_readers()) {
    Channel* channel = world_.channels.find(conn);
    if (channel == nullptr || channel->state != ChannelState::connected) continue;
    if (!channel->session->has_waiting() || !channel->session->queue->is_behind()) continue;
    channel->session->queue->give_up();
    ++world_.metrics.client_too_slow;
    constexpr std::string_view text =
        "slow subscriber: its queue exceeded zone.*.max_mqueue_bytes for zone.*.slow_client_wait";
    closing_.fail(*channel, {ReasonCode::quota_exceeded, text, CloseReason::limit}, now);
  }
}

void Timekeeping::watch(Channel& channel, Now now) {
  // Beyond the wheel's horizon, so the connection is still checked periodically.
  TimePoint next = now.mono + std::chrono::hours(1);
  if (channel.keepalive_ms != 0) next = channel.last_received + Duration(channel.keepalive_ms);
  if (retries(channel)) {
    const TimePoint retry = channel.session->inflight.oldest_sent_at(now.mono) + channel.zone->retry_interval;
    // A retry that was impossible because the output is full is not attempted in every bucket.
    next = std::min(next, std::max(retry, now.mono + std::chrono::seconds(1)));
  }
  const CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth != nullptr && cached_auth->rights.until && !cached_auth->expired)
    next = std::min(next, now.mono + Duration(*cached_auth->rights.until -
                                              world_.delivery.time().now_for_credentials(now.wall)));
  world_.timers.arm(channel.conn, next, now.mono);
}

bool Timekeeping::ends_expired(Channel& channel, Now now) {
  CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth == nullptr || !cached_auth->rights.until ||
      world_.delivery.time().now_for_credentials(now.wall) < *cached_auth->rights.until)
    return false;
  cached_auth->expired = true;
  if (cached_auth->rights.stays_after) return false;
  closing_.fail(channel, {ReasonCode::not_authorized, "its token has expired", CloseReason::not_authorized},
                now);
  return true;
}

void Timekeeping::visit(Channel& channel, Now now) {
  if (channel.state == ChannelState::connected) return visit_connected(channel, now);
  const bool authenticating = channel.state == ChannelState::authenticating;
  if (channel.state != ChannelState::connecting && !authenticating) return;
  const std::string_view text = authenticating ? "not authenticated within zone.*.idle_timeout"
                                               : "no CONNECT within zone.*.idle_timeout";
  closing_.fail(channel, {ReasonCode::keep_alive_timeout, text, CloseReason::idle_timeout}, now);
}

void Timekeeping::visit_connected(Channel& channel, Now now) {
  if (ends_expired(channel, now)) return;
  Session& session = *channel.session;
  // A paused client cannot be observed to be alive.
  if (channel.paused != 0) channel.last_received = now.mono;
  const Duration silence = now.mono - channel.last_received;
  // [MQTT-3.1.2-22]
  if (channel.keepalive_ms != 0 && silence >= Duration(channel.keepalive_ms)) {
    closing_.fail(
        channel, {ReasonCode::keep_alive_timeout, "keep-alive timeout", CloseReason::keepalive_timeout}, now);
    return;
  }
  if (retries(channel)) world_.delivery.retry(session, now.mono - channel.zone->retry_interval, now);
  if (channel.zone->await_rel_timeout.count() > 0 && session.awaiting_rel.size() != 0) {
    if (session.awaiting_rel.erase_older(now.mono - channel.zone->await_rel_timeout) != 0)
      world_.journal.change_window(session, Urgency::lazy);
  }
  session.trim();
  channel.acks.trim();
  watch(channel, now);
}

bool Timekeeping::retries(const Channel& channel) const {
  return channel.version != mqtt::Version::v5 && channel.zone->retry_interval.count() > 0;
}

}  // namespace meshmq::broker
