#pragma once
// Authentication of clients by the control thread, with as many AUTH packets as needed.

#include <string>
#include <string_view>
#include <vector>

#include "broker/channel/connect/closing.hpp"
#include "broker/channel/world.hpp"
#include "broker/contract/ports/admission.hpp"
#include "mqtt/packet.hpp"

namespace meshmq::broker {

/// CONNECT does not wait if there is nothing to check (no users, bans or authentication method). Thread rule:
/// one owner.
class Authenticating {
 public:
  Authenticating(World& world, Closing& closing) : world_(world), closing_(closing) {}

  /// The authentication result for this CONNECT. nullptr: the channel is waiting or has been closed. `bytes`
  /// is the packet as received.
  const Admission* admission(Channel& channel, const mqtt::Connect& packet, std::string_view client_id,
                             std::string_view bytes);
  /// Asks the backends whether an authenticated client may have these subscriptions. The channel waits, and
  /// the verdicts are added to its admission.
  void ask_about_session(Channel& channel, const mqtt::Connect& packet, std::string_view client_id,
                         std::string_view mountpoint, std::vector<TopicUse> filters);
  /// Called once the client is connected.
  static void admitted(Channel& channel);
  /// [MQTT5 3.15]
  Verdict handle(Channel& channel, const mqtt::Auth& packet);
  /// Response from AdmissionPort. Returns the channel if its CONNECT must be handled again, otherwise
  /// nullptr.
  Channel* answered(AdmissionToken token, Admission admission, Now now);
  /// Counts and logs a refusal.
  void refused(const Channel& channel, std::string_view client_id, std::string_view username,
               const Admission& admission);
  /// See Broker::input_ended().
  void input_ended(ConnId conn, std::string_view unread);

 private:
  AdmissionRequest request_of(const Channel& channel, const mqtt::Connect& packet,
                              std::string_view client_id) const;
  std::string will_topic(const mqtt::Will& will) const;
  /// Copies what the channel's CachedAuthorization needs from CONNECT.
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
