#pragma once
// Who a client is: asked of the node, with as many AUTH packets as it takes.

#include <span>
#include <string>
#include <string_view>

#include "broker/channel/closing.hpp"
#include "broker/channel/world.hpp"
#include "broker/contract/admission.hpp"
#include "mqtt/packet.hpp"

namespace meshmq::broker {

/// Where nothing is to be asked (no users, no bans, no method) CONNECT does not wait. Thread rule: one owner.
class Authenticating {
 public:
  Authenticating(World& world, Closing& closing) : world_(world), closing_(closing) {}

  /// What is known about the client of this CONNECT. nullptr: the channel waits, or has been closed; `bytes`
  /// are the packet as it came.
  const Admission* admission(Channel& channel, const mqtt::Connect& packet, std::string_view client_id,
                             std::string_view bytes);
  /// Asks the backends whether an admitted client may have these subscriptions. The channel waits, and the
  /// verdicts are added to its admission.
  void ask_about_session(Channel& channel, const mqtt::Connect& packet, std::string_view client_id,
                         std::string_view mountpoint, std::span<const std::string> filters);
  /// The client is connected.
  static void admitted(Channel& channel);
  /// [MQTT5 3.15]
  Verdict handle(Channel& channel, const mqtt::Auth& packet);
  /// Answer of AdmissionPort. Returns the channel if its CONNECT is to be handled again,
  /// otherwise nullptr.
  Channel* answered(AdmissionToken token, Admission admission, Now now);
  /// A refusal, for counters and the log.
  void refused(const Channel& channel, std::string_view client_id, std::string_view username,
               const Admission& admission);

 private:
  AdmissionRequest request_of(const Channel& channel, const mqtt::Connect& packet,
                              std::string_view client_id) const;
  std::string will_topic(const mqtt::Will& will) const;
  /// What the channel's Standing needs of CONNECT.
  void complete_authorization(Channel& channel, const mqtt::Connect& packet,
                              std::string_view client_id) const;
  void ask(Channel& channel, AdmissionRequest request);
  Verdict begin_again(Channel& channel, const mqtt::Auth& packet);
  Verdict go_on(Channel& channel, const mqtt::Auth& packet);
  void answer_connected(Channel& channel, const Admission& admission, Now now);
  void send(Channel& channel, mqtt::ReasonCode reason, std::string_view data, Now now);
  void count(const Admission& admission);

  World& world_;
  Closing& closing_;
};

}  // namespace meshmq::broker
