#pragma once
// What happens to connections because nothing happened.

#include <vector>

#include "broker/channel/closing.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// Looks at a connection when the timer wheel says so: no CONNECT in time, keep-alive, retries of 3.x, QoS 2
/// ids that were never released, memory of past bursts. Thread rule: one owner.
class Timekeeping {
 public:
  Timekeeping(World& world, Closing& closing) : world_(world), closing_(closing) {}

  void tick(Now now);
  /// Ends the connections of clients for which others have waited long enough. Their sessions stay, with all
  /// that waits.
  void end_slow_clients(Now now);
  /// After CONNECT: from now on keep-alive counts.
  void watch(Channel& channel, Now now);
  /// Notices that a client's token has expired. Returns whether its connection has ended for that.
  bool ends_expired(Channel& channel, Now now);

 private:
  void visit(Channel& channel, Now now);
  void visit_connected(Channel& channel, Now now);
  /// [MQTT-4.4.0-1] MQTT 5 forbids repeating except after a reconnect.
  bool retries(const Channel& channel) const;

  World& world_;
  Closing& closing_;
  std::vector<ConnId> due_;  ///< scratch
};

}  // namespace meshmq::broker
