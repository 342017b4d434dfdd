#pragma once
// Decodes packets from clients and dispatches them.

#include <cstddef>
#include <string_view>

#include "broker/channel/authorizing.hpp"
#include "broker/channel/connect/authenticating.hpp"
#include "broker/channel/connect/closing.hpp"
#include "broker/channel/connect/connecting.hpp"
#include "broker/channel/publish/acknowledging.hpp"
#include "broker/channel/publish/publishing.hpp"
#include "broker/channel/subscribe/subscribing.hpp"
#include "broker/channel/throttling.hpp"
#include "broker/channel/world.hpp"
#include "mqtt/decoder.hpp"

namespace meshmq::broker {

/// Splits input into packets and passes them to their handlers. Input after a fatal packet is ignored. Thread
/// rule: one owner.
class Receiving {
 public:
  struct Handlers {
    Connecting& connecting;
    Authenticating& authenticating;
    Authorizing& authorizing;
    Publishing& publishing;
    Acknowledging& acknowledging;
    Subscribing& subscribing;
    Closing& closing;
    Throttling& throttling;
  };

  Receiving(World& world, const Handlers& handlers) : world_(world), to_(handlers) {}

  void open(ConnId conn, Peer&& peer, Now now);
  /// Returns how many bytes the complete packets occupied.
  std::size_t handle(ConnId conn, std::string_view bytes, Now now);
  /// The client has read its output: resumes reading, and sends what is queued.
  void drained(ConnId conn, Now now);

 private:
  /// A large, incomplete packet from a connection without a session.
  struct Unfinished {
    ConnId conn;
    std::uint32_t generation = 0;
    std::size_t bytes = 0;
  };

  void limit_unauthenticated(Channel& channel, std::size_t unfinished_bytes, Now now);
  bool awaits_disk(const Channel& channel, mqtt::PacketType type);
  /// A refused PUBLISH has been acknowledged already.
  Throttling::Decision throttle(Channel& channel, const mqtt::DecodeResult& result, Now now);
  void handle_broken(Channel& channel, const mqtt::DecodeResult& result, std::string_view bytes, Now now);
  Verdict handle_packet(Channel& channel, mqtt::PacketType type, Now now);
  Verdict handle_ack(Channel& channel, const mqtt::Ack& packet, Now now);

  World& world_;
  const Handlers to_;
  mqtt::Decoder decoder_;
  std::vector<Unfinished> unfinished_;
};

}  // namespace meshmq::broker
