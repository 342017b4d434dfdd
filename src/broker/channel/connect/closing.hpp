#pragma once
// Closing connections.

#include <string_view>

#include "broker/channel/connect/session_life.hpp"
#include "broker/channel/world.hpp"
#include "mqtt/packet.hpp"

namespace meshmq::broker {

/// Every way in which a connection can end goes through here. Thread rule: one owner.
class Closing {
 public:
  Closing(World& world, SessionLife& life) : world_(world), life_(life) {}

  /// Closes from the broker's side and publishes the will. A connected MQTT 5 client receives the reason code
  /// ([MQTT-4.13.1-1]) and `text`. Operators see `cause` instead, if there is one.
  void close(Channel& channel, CloseReason close, mqtt::ReasonCode reason, Now now,
             std::string_view text = {}, std::string_view cause = {});
  /// For a violation of the protocol or of a limit: close(), which is logged even before CONNACK.
  void fail(Channel& channel, const Fatal& fatal, Now now);
  /// For a consumer whose AckTimer has run out. [MQTT-4.4.0-1] Its messages cannot be sent again on the same
  /// connection, nor their packet identifiers be freed.
  void fail_hung(ConnId conn, const char* text, Now now) {
    fail(*world_.channels.find(conn), {mqtt::ReasonCode::quota_exceeded, text, CloseReason::limit}, now);
  }
  /// DISCONNECT from the client.
  Verdict handle(Channel& channel, const mqtt::Disconnect& packet, Now now);
  /// The socket was closed.
  void lost(Channel& channel, Now now);

 private:
  /// For traces; `text` adds detail to channel.end.
  void trace_end(const Channel& channel, std::string_view text) const;
  /// For disconnections that the client caused.
  void count_end(const Channel& channel, Now now);
  /// Cancels the channel's pending requests to the control thread.
  void withdraw(Channel& channel);

  World& world_;
  SessionLife& life_;
};

}  // namespace meshmq::broker
