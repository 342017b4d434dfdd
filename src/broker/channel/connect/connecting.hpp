#pragma once
// CONNECT: authentication, the client's identity, and its session.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "broker/channel/connect/authenticating.hpp"
#include "broker/channel/connect/closing.hpp"
#include "broker/channel/connect/presence.hpp"
#include "broker/channel/connect/session_life.hpp"
#include "broker/channel/connect/timekeeping.hpp"
#include "broker/channel/subscribe/subscribing.hpp"
#include "broker/channel/world.hpp"
#include "mqtt/decoder.hpp"
#include "mqtt/packet.hpp"

namespace meshmq::broker {

/// [MQTT5 3.1] The newest connection of a client id wins, unless auth.bind_sessions refuses it.
/// Thread rule: one owner.
class Connecting {
 public:
  Connecting(World& world, Subscribing& subscribing, SessionLife& life, Closing& closing,
             Authenticating& authenticating, Presence& presence, Timekeeping& timekeeping)
      : world_(world),
        subscribing_(subscribing),
        life_(life),
        closing_(closing),
        authenticating_(authenticating),
        presence_(presence),
        timekeeping_(timekeeping) {}

  /// `bytes` is the packet as received. Leaves the channel connected, closed, moved or waiting.
  void handle(Channel& channel, const mqtt::Connect& packet, std::string_view bytes, Now now);
  /// Response from AdmissionPort.
  void admission_done(AdmissionToken token, Admission admission, Now now);
  /// Response to SessionPort::claim(): continue, or yield to a newer connection elsewhere (`superseded`).
  void claim_done(SessionToken token, bool superseded, bool left_behind, Now now);
  /// Refuses the client.
  void claim_failed(SessionToken token, Now now, ClaimFailure why = ClaimFailure::busy);
  /// Response to SessionPort::add(): from now on the session is found wherever the client connects.
  void session_known(SessionToken token);
  /// The first packet could not be decoded.
  void handle_broken(Channel& channel, const mqtt::DecodeResult& result, Now now);

 private:
  struct Refusal {
    mqtt::ReasonCode reason = mqtt::ReasonCode::success;
    std::string_view text;
    CloseReason close = CloseReason::protocol_error;
    bool told = false;  ///< the reason has been logged already
  };
  static const Refusal node_paused;
  static const Refusal turned_away;
  static const Refusal no_memory;
  static Refusal refusal_for(ClaimFailure failure);

  /// Handles CONNECT again after the control thread has responded.
  void handle_again(Channel& channel, Now now);
  void connect(Channel& channel, mqtt::Connect packet, std::string_view bytes, Now now);
  /// True if the channel waits for a backend to authorize the subscriptions of the session that it resumes.
  bool awaits_session_acl(Channel& channel, const mqtt::Connect& packet, std::string_view client_id);
  /// All checks have passed.
  void enter(Channel& channel, const mqtt::Connect& packet, std::string_view client_id, mqtt::Connack connack,
             Now now);
  /// Sets the client's effective identity, which may override the names in the packet.
  static void identify(const Channel& channel, mqtt::Connect& packet);
  /// The reason is success if the packet is acceptable.
  static Refusal check(const Config& config, const mqtt::Connect& packet);
  static Refusal check_will(const Config& config, const mqtt::Will& will);
  /// False: the channel is waiting or has been closed.
  bool admit(Channel& channel, const mqtt::Connect& packet, std::string_view client_id,
             std::string_view bytes, Now now);
  void refuse(Channel& channel, const Refusal& refusal, mqtt::Version version, Now now);
  /// For rules: an event of a client that has no session yet.
  void raise(mqtt::EventKind kind, const Channel& channel, std::string_view reason, bool superuser = false);
  void raise_connected(const Channel& channel, bool resumed);
  void trace_connected(const Session& session, const mqtt::Connect& packet, bool present) const;
  WorkerIndex home_of(std::string_view client_id) const;
  /// [MQTT-3.1.3-6] An id whose home worker is this one, so that the session can be resumed here.
  std::string assign_client_id();
  static void remember_messages(Session& session);

  struct Found {
    Session& session;
    bool present;  ///< [MQTT-3.2.2-2], [MQTT-3.2.2-3]
  };
  /// Holds back all output until the other nodes know that the session is here.
  void announce_session(Channel& channel, bool clean_start, bool erases);
  /// The session on this worker that auth.bind_sessions reserves for its user; nullptr if there is none.
  const Session* bound_session(std::string_view client_id, Now now) const;
  /// False: the channel is waiting for a response.
  bool claim(Channel& channel, const mqtt::Connect& packet, Now now);
  /// True if the channel waits for a session that is still being installed.
  bool awaits_staging(Channel& channel, std::string_view client_id);
  void wait_for(Channel& channel, SessionToken token);
  Found find_session(std::string_view client_id, bool clean_start, Now now);
  void configure(Session& session, Channel& channel, const mqtt::Connect& packet, Now now);
  void keep_will(Session& session, const Channel& channel, const mqtt::Will& will, Now now);
  /// The final topic of a message published to `topic`, possibly after a delay.
  std::string_view end_of(std::string_view topic) const;
  /// Gives the session the mountpoint and topic aliases of this connection. A Suspension stays.
  void replace_view(Session& session, const Channel& channel, std::uint16_t topic_alias_max);
  /// Everything except Session Present. `assigned_client_id`: empty if the client supplied an id.
  static mqtt::Connack make_connack(const Config& config, const mqtt::Connect& packet,
                                    std::string_view assigned_client_id);

  World& world_;
  Subscribing& subscribing_;
  SessionLife& life_;
  Closing& closing_;
  Authenticating& authenticating_;
  Presence& presence_;
  Timekeeping& timekeeping_;
  const mqtt::Connect* handled_ = nullptr;  ///< the CONNECT being handled, if it could be decoded
  std::string_view handled_id_;             ///< its client id
  /// The channel of a token; nullptr if it is gone.
  Channel* take_waiting(SessionToken token);
  struct Waiting {
    ConnId conn;
    std::uint32_t generation = 0;
    int answers = 1;  ///< responses still outstanding
  };
  std::unordered_map<SessionToken, Waiting> waiting_;  ///< for the control thread
  SessionToken last_token_;
};

}  // namespace meshmq::broker
