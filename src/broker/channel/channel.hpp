#pragma once
// The protocol state of one connection.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/time.hpp"
#include "broker/acl/client_acl.hpp"
#include "broker/channel/ack_queue.hpp"
#include "broker/channel/authentication.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/ports/claim_failure.hpp"
#include "broker/contract/ports/peer.hpp"
#include "broker/session/session.hpp"
#include "mqtt/types.hpp"

namespace meshmq::broker {

/// Lives as long as its connection. Limits: Config::topic_alias_max aliases (mqtt.max_topic_alias), checked
/// by the caller, and `bytes_max` bytes of topics.
class TopicAliases {
 public:
  /// Adds or replaces an alias. False if the topics would take more than `bytes_max`.
  [[nodiscard]] bool set(std::uint16_t alias, std::string_view topic, std::size_t bytes_max) {
    std::string& known = topics_[alias];
    const std::size_t bytes = bytes_ - known.size() + topic.size();
    if (bytes > bytes_max) return false;
    bytes_ = bytes;
    known.assign(topic);
    return true;
  }
  /// Empty if the alias is not set.
  std::string_view find(std::uint16_t alias) const {
    const auto it = topics_.find(alias);
    return it == topics_.end() ? std::string_view() : std::string_view(it->second);
  }

 private:
  std::unordered_map<std::uint16_t, std::string> topics_;
  std::size_t bytes_ = 0;
};

///   open() -> connecting --CONNECT--> connected -> closed -> Broker::closed()
///              ^   |--- another worker is the home worker --> moved
///              |---+--- authentication or session claim pending: waiting
///              `---+--- enhanced authentication: authenticating
enum class ChannelState : std::uint8_t {
  connecting,      ///< nothing but CONNECT is accepted
  waiting,         ///< CONNECT stays unread until the control thread responds
  authenticating,  ///< nothing but AUTH and DISCONNECT is accepted ([MQTT-3.1.2-30])
  connected,       ///< has a session
  closed,          ///< the shell was told to close; further input is ignored
  moved,           ///< another worker continues; the shell has forgotten this connection
};

/// Whether its packets are processed.
inline bool is_open(ChannelState state) {
  return state == ChannelState::connecting || state == ChannelState::authenticating ||
         state == ChannelState::connected;
}

/// Why reading from a client is paused. It resumes when no reason is left.
enum class PauseReason : std::uint16_t {
  route = 1,       ///< Router::route() reported congestion
  acks = 2,        ///< Receive Maximum publishes are unsettled, or it is waiting for the disk
  output = 4,      ///< it is not reading the responses to its requests
  subscribes = 8,  ///< `pending_subscribes_max` SUBSCRIBEs wait for the cluster
  connect = 16,    ///< CONNECT is waiting for the control thread
  known = 32,      ///< CONNACK waits until the other nodes know of the session
  group = 64,      ///< a PUBLISH is next, and the groups that the client just joined are not yet routed
  pace = 128,      ///< backpressure from slow subscribers or low memory: see Pacing
  access = 256,    ///< its next packet waits for a backend: see Authorizing
  hook = 512,      ///< its last PUBLISH waits for a hook server: see Hooking
  parts = 4096,    ///< a large SUBSCRIBE or UNSUBSCRIBE is being handled
};
inline constexpr std::uint16_t pending_subscribes_max = 64;

/// Lives from Broker::open() to Broker::closed(). Owned by the ChannelTable; its address is stable.
struct Channel {
  ConnId conn;
  /// Differs for every connection, so that a late response can detect that the ConnId has been reused.
  std::uint32_t generation = 0;
  const Config* zone = nullptr;  ///< the limits that apply to it
  ChannelState state = ChannelState::connecting;
  mqtt::Version version = mqtt::Version::v3_1_1;
  std::uint16_t paused = 0;          ///< PauseReasons
  std::uint32_t acl_generation = 0;  ///< of `acl`
  SessionToken claim;                ///< of SessionPort::claim(), until it is connected
  bool claimed : 1 = false;          ///< no other node has the session
  ClaimFailure claim_failure : 2 = ClaimFailure::none;
  /// [MQTT-3.1.2-29] Whether reason strings may be sent; false until CONNECT allows it.
  bool problem_information : 1 = false;
  bool left_behind = false;              ///< an older session of this client is unreachable
  std::uint16_t published_ms = 0;        ///< the low bits of the time of its last QoS 1 message; 0: none
  std::uint16_t pending_subscribes = 0;  ///< SUBACKs not yet sent
  std::uint16_t listener_port = 0;       ///< 0: none
  std::uint32_t packet_bytes_max = 0;    ///< [MQTT-3.1.2-24] the client's limit, once connected
  std::uint32_t keepalive_ms = 0;        ///< idle time before it is disconnected; 0: unlimited
  std::string_view end = "tcp_closed";   ///< why the connection ends, by EMQ X's name; a literal
  Session* session = nullptr;            ///< set while connected
  TimePoint last_received{};             ///< time of the last complete packet
  AckQueue acks;
  std::unique_ptr<TopicAliases> aliases;
  std::unique_ptr<Authentication> auth;  ///< after an admission request; see Authenticating
  ClientAclPtr acl;                      ///< owned by Access, which builds it on demand
  std::unique_ptr<Peer> peer;            ///< once connected: nullptr unless it presented a certificate
};
// Allocation sizes grow in steps of 16 bytes.
static_assert(sizeof(Channel) <= 136);

/// Identifies a connection also after its ConnId has been reused.
inline std::uint64_t connection_key(ConnId conn, std::uint32_t generation) {
  return std::uint64_t{generation} << 32 | conn.value;
}

inline CachedAuthorization* authorization_of(const Channel& channel) {
  return channel.auth ? channel.auth->cached_auth.get() : nullptr;
}

inline topic::AttributesView attributes_of(const Channel& channel) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  return cached_auth == nullptr ? topic::AttributesView() : cached_auth->rights.attributes;
}

/// Which kind of rights the client has received: see AccessState::has_local_rights().
inline AccessEvent rights_event(const Channel& channel) {
  if (channel.peer && !channel.peer->cn.empty()) return AccessEvent::other_rights_received;
  if (authorization_of(channel) == nullptr) return AccessEvent::local_rights_received;
  const Rights& rights = authorization_of(channel)->rights;
  const bool is_local =
      rights.has_only_tables() && !rights.superuser && !rights.login_failed && rights.attributes.empty();
  return is_local ? AccessEvent::local_rights_received : AccessEvent::other_rights_received;
}

/// Whether a backend must be queried for each topic that the client uses (auth.http.acl_req).
inline bool asks_per_topic(const Channel& channel) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  return cached_auth != nullptr && channel.zone->enable_acl && !cached_auth->rights.superuser &&
         cached_auth->asks_about_topics();
}

}  // namespace meshmq::broker
