#include "broker/streams/waiting_readers.hpp"

#include "broker/channel/connect/closing.hpp"
#include "broker/streams/stream_address.hpp"

namespace meshmq::broker {

bool WaitingReaders::is_subscribed(Session& session, std::string_view subscription) const {
  const std::string stored = std::string(session.mountpoint()).append(subscription);
  return world_.subscriptions.contains(session, stored) || session.is_suspended(stored);
}

void WaitingReaders::note(Session& session, std::string_view subscription) {
  const auto address = parse_stream_address(subscription);
  if (!address || !world_.streams->is_deleted(address->name)) return;
  // Neither a persistent session nor a subscription from before the deletion belongs to a reader.
  if (session.expiry_s != 0 || is_subscribed(session, subscription)) return;
  if (const Channel* channel = world_.channels.find(session.conn))
    waiting_.emplace(channel->conn, channel->generation, subscription);
}

void WaitingReaders::tick(Now now) {
  std::erase_if(waiting_, [&](const auto& one) {
    const auto& [conn, generation, subscription] = one;
    Channel* channel = world_.channels.find(conn, generation);
    if (channel == nullptr || channel->state != ChannelState::connected ||
        !is_subscribed(*channel->session, subscription))
      return true;
    if (world_.streams->find(parse_stream_address(subscription)->name) == nullptr) return false;
    closing_.close(*channel, CloseReason::kicked, mqtt::ReasonCode::implementation_specific_error, now,
                   "the stream was declared again; subscribe again");
    return true;
  });
}

}  // namespace meshmq::broker
