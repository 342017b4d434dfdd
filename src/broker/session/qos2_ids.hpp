#pragma once
// Packet ids for the QoS 2 messages of a session that has failed over.

#include <cstddef>
#include <utility>
#include <vector>

#include "broker/session/inflight.hpp"

namespace meshmq::broker {

/// The lost primary may have sent QoS 2 messages that its replica never saw. The client holds their ids until
/// a PUBREL, and discards any new message with one of them as a duplicate [MQTT-4.3.3-10]. Which ids these
/// are is unknown, so the session reuses as few ids as its window needs, and releases each before its first
/// use.
class Qos2Ids {
 public:
  struct Added {
    InflightEntry& entry;
    bool first_use;  ///< PUBREL must precede the PUBLISH
  };

  /// As Inflight::add(), but QoS 1 continues with the ids that it had.
  Added add(Inflight& inflight, Outgoing&& outgoing, TimePoint now) {
    const mqtt::PacketId last_id = inflight.last_id();
    // Far from the ids of QoS 1, whose repeated PUBACKs must not meet a QoS 2 message.
    if (released_.empty()) base_ = static_cast<mqtt::PacketId>(last_id + 0x8000);
    inflight.set_last_id(base_);
    InflightEntry& entry = inflight.add(std::move(outgoing), now);
    inflight.set_last_id(last_id);
    const std::size_t offset = static_cast<mqtt::PacketId>(entry.packet_id - base_);
    if (offset >= released_.size()) released_.resize(offset + 1);
    const bool first_use = !released_[offset];
    released_[offset] = true;
    return {entry, first_use};
  }

 private:
  mqtt::PacketId base_ = 0;
  std::vector<bool> released_;  ///< by distance from `base_`
};

}  // namespace meshmq::broker
