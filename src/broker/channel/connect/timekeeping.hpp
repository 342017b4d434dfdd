#pragma once
// Timeouts of connections.

#include <vector>

#include "broker/channel/connect/closing.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// Checks a connection when its timer is due: CONNECT timeout, keep-alive, MQTT 3 retries, QoS 2 ids that
/// were never released, and memory left over from bursts. Thread rule: one owner.
class Timekeeping {
 public:
  Timekeeping(World& world, Closing& closing) : world_(world), closing_(closing) {}

  void tick(Now now);
  /// Disconnects slow subscribers that have held up publishers for too long. Their sessions and queued
  /// messages are kept.
  void end_slow_clients(Now now);
  /// After CONNECT: starts the keep-alive timer.
  void watch(Channel& channel, Now now);
  /// Checks whether the client's token has expired. Returns whether it was disconnected for that.
  bool ends_expired(Channel& channel, Now now);

 private:
  void visit(Channel& channel, Now now);
  void visit_connected(Channel& channel, Now now);
  /// [MQTT-4.4.0-1] MQTT 5 forbids retransmission except after a reconnect.
  bool retries(const Channel& channel) const;

  World& world_;
  Closing& closing_;
  std::vector<ConnId> due_;  ///< scratch
};

}  // namespace meshmq::broker
