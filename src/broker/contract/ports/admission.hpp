#pragma once
// Authentication requests to the control thread, and their results.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mqtt/reason_code.hpp"
#include "mqtt/types.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::broker {

struct Rights;

enum class AdmissionPurpose : std::uint8_t {
  connect,
  review,  ///< everything again, for a connected client
  rules,   ///< only its ACL rules, and AdmissionRequest::topics
  topics,  ///< only AdmissionRequest::topics
};

struct TopicUse {
  bool subscribe = false;
  std::string topic;
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool retain = false;
};

/// A client's identity and credentials. Owns its strings, because it is sent to another thread.
struct AdmissionRequest {
  std::string client_id{};  ///< its own, or the one that it will be assigned
  std::string username{};   ///< empty: none
  std::optional<std::string> password{};
  std::string peername{};
  std::uint16_t zone = 0;
  // --- enhanced authentication ([MQTT5 4.12])
  std::string method{};  ///< empty: none
  std::string data{};
  bool again = false;  ///< re-authentication of a client connected as `username`
  // --- for backends
  AdmissionPurpose purpose = AdmissionPurpose::connect;
  std::uint16_t port = 0;  ///< of the listener
  std::string cn{};
  std::string dn{};
  std::string certificate{};
  std::string mountpoint{};
  std::vector<TopicUse> topics{};  ///< at CONNECT: the will and automatic subscriptions
  topic::Attributes attributes{};  ///< of a client that has been accepted; for a review, the initial ones
  std::string user_properties{};   ///< of CONNECT, encoded
  bool uncached = false;           ///< the node's cached ACL rules do not count
};

/// What a login has proved. A connection keeps this instead of its password, so that the login can be judged
/// again (node::LoginJudge).
struct LoginProof {
  /// Fingerprints of the built-in passwords, one of which it has matched; 0: none of that kind.
  std::uint32_t of_client_id = 0;
  std::uint32_t of_username = 0;
  std::uint32_t key_epoch = 0;  ///< of the backend that accepted it

  friend bool operator==(const LoginProof&, const LoginProof&) = default;
};

struct Admission {
  /// success; or continue_authentication: `data` goes to the client, and its reply to
  /// AdmissionPort::ask_more(). Anything else is a refusal.
  mqtt::ReasonCode reason = mqtt::ReasonCode::success;
  bool anonymous = false;  ///< the client is unknown, and anonymous access is allowed
  std::string data{};      ///< for enhanced authentication
  std::string username{};  ///< the verified user name; empty: the one in CONNECT
  std::string why{};       ///< reason for a refusal; logged, not sent to the client
  /// nullptr: a refusal, or a CONNECT without backend data.
  std::shared_ptr<const Rights> rights{};
  /// A refusal that may also mean a wrong setting, such as HTTP 404.
  bool is_ambiguous = false;
  LoginProof proof{};
};

/// Selects the clients for which backends must be queried again.
struct Forgetting {
  std::string client_id{};  ///< empty: any
  std::string username{};   ///< empty: any
  bool acl_only = false;
  bool connecting_only = false;  ///< only clients that are accepted, but have no session yet

  bool means(std::string_view id, std::string_view user) const {
    return !connecting_only && (client_id.empty() || client_id == id) &&
           (username.empty() || username == user);
  }
};

/// The name of dynamic security in the chain.
inline constexpr std::string_view dynsec_member = "dynsec";
/// EMQ X's name for the built-in users and stored ACL rules.
inline constexpr std::string_view built_in_member = "mnesia";
/// All hook servers together.
inline constexpr std::string_view hook_member = "exhook";

/// Whether an auth_order or acl_order leaves out this member of the chain.
inline bool excludes(const std::vector<std::string>& order, std::string_view member) {
  return std::find(order.begin(), order.end(), std::string("-").append(member)) != order.end();
}

/// An authorized PUBLISH to topic::command_topic.
struct SecurityCommands {
  std::string client_id{};
  std::string username{};
  std::string peername{};
  std::string payload{};
};

/// A connected client. The strings are borrowed.
struct ConnectedClient {
  std::string_view client_id;
  std::string_view username;
  std::string_view peername;
  std::uint16_t zone = 0;
};

}  // namespace meshmq::broker
