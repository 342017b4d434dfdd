#pragma once
// Sends and counts all packets other than PUBLISH.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "broker/channel/channel.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/metrics.hpp"
#include "broker/contract/ports.hpp"
#include "mqtt/packet.hpp"

namespace meshmq::broker {

/// Also pauses and resumes reading. A client that does not read its responses is paused, so pending
/// acknowledgements are bounded by Config::output_bytes_max. Thread rule: one owner.
class PacketSender {
 public:
  PacketSender(const Config& config, Output& output, Metrics& metrics)
      : config_(config), output_(output), metrics_(metrics) {}

  /// PUBACK, PUBREC, PUBREL, PUBCOMP.
  void ack(Channel& channel, mqtt::PacketType type, mqtt::PacketId packet_id, mqtt::ReasonCode reason,
           std::string_view text = {});
  void pingresp(Channel& channel);
  void connack(Channel& channel, const mqtt::Connack& packet);
  /// For a CONNECT of protocol `version`. Here and below, `text` is the Reason String; it is omitted if the
  /// client declined it ([MQTT-3.1.2-29]) or the packet would exceed its maximum size ([MQTT-3.2.2-19], ...).
  void connack_refusal(Channel& channel, mqtt::ReasonCode reason, mqtt::Version version,
                       std::string_view text);
  /// False: nothing was sent, because the packet exceeds the client's maximum size.
  bool auth(Channel& channel, const mqtt::Auth& packet);
  void suback(Channel& channel, mqtt::PacketId packet_id, std::span<const mqtt::ReasonCode> codes,
              std::string_view text = {});
  void unsuback(Channel& channel, mqtt::PacketId packet_id, std::span<const mqtt::ReasonCode> codes);
  /// [MQTT-3.14.0-1] Sends nothing to MQTT 3 clients, whose connection is just closed.
  void disconnect(Channel& channel, mqtt::ReasonCode reason, std::string_view text = {});

  /// [MQTT-3.1.2-24] Whether this CONNACK fits the client's maximum packet size.
  static bool fits(const Channel& channel, const mqtt::Connack& packet, mqtt::Version version);
  /// The same for a SUBACK or UNSUBACK with `count` reason codes.
  static bool fits_codes(const Channel& channel, std::size_t count);

  void pause(Channel& channel, PauseReason reason);
  void resume(Channel& channel, PauseReason reason);

 private:
  /// The Server Reference for a redirected client ([MQTT5 4.11]); empty if there is none or it does not fit.
  std::string_view reference(const Channel& channel, mqtt::ReasonCode reason) const;
  /// Sends `packet` with its Reason String, if that is allowed.
  template <class Packet>
  void explained(Channel& channel, Packet packet, mqtt::Version version, std::string_view text);
  static bool defers(const Channel& channel) {
    return channel.session != nullptr && channel.session->defers_packets();
  }
  /// True if the packet must wait for the disk and has been queued.
  bool defer(Channel& channel, std::string_view packet);
  void small(Channel& channel, std::string_view packet);
  void large(Channel& channel, std::string_view packet);
  void sent(Channel& channel, std::size_t bytes, std::size_t bytes_waiting);

  const Config& config_;
  Output& output_;
  Metrics& metrics_;
  std::string scratch_;
};

}  // namespace meshmq::broker
