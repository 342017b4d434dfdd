#pragma once
// Clients' acknowledgements of the PUBLISH packets that the broker sends.

#include "broker/channel/world.hpp"
#include "mqtt/packet.hpp"

namespace meshmq::broker {

/// PUBACK, PUBREC and PUBCOMP: each frees or advances a slot of the inflight window, so that queued messages
/// can follow. An unknown packet id is not an error: it acknowledges a packet from before. Thread rule: one
/// owner.
class Acknowledging {
 public:
  explicit Acknowledging(World& world) : world_(world) {}

  Verdict handle_puback(Channel& channel, const mqtt::Ack& packet, Now now);
  Verdict handle_pubrec(Channel& channel, const mqtt::Ack& packet, Now now);
  Verdict handle_pubcomp(Channel& channel, const mqtt::Ack& packet, Now now);

 private:
  Verdict settle_lease(Session& session, InflightEntry& entry, const mqtt::Ack& packet, Now now);
  void note_acknowledged(const Session& session, const InflightEntry& entry, Now now);
  void done(Session& session, InflightEntry& entry, Now now);

  World& world_;
};

}  // namespace meshmq::broker
