#pragma once
// Whether a client may come in, where the node decides it: what it is asked and what it says.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mqtt/reason_code.hpp"

namespace meshmq::broker {

struct Rights;

enum class AdmissionPurpose : std::uint8_t {
  connect,
  review,  ///< everything again, for a client that is connected
  rules,   ///< only its rules, and AdmissionRequest::topics
  topics,  ///< only AdmissionRequest::topics
};

struct TopicUse {
  bool subscribe = false;
  std::string topic;
};

/// Who wants to come in, with what. Owns its texts: it goes to another thread.
struct AdmissionRequest {
  std::string client_id{};  ///< its own, or the one that it will be assigned
  std::string username{};   ///< empty: none
  std::optional<std::string> password{};
  std::string peername{};
  std::uint16_t zone = 0;
  // --- enhanced authentication ([MQTT5 4.12])
  std::string method{};  ///< empty: none
  std::string data{};
  bool again = false;  ///< it is connected, as `username`, and proves it anew
  // --- for backends
  AdmissionPurpose purpose = AdmissionPurpose::connect;
  std::uint16_t port = 0;  ///< of the listener
  std::string cn{};
  std::string dn{};
  std::string mountpoint{};
  std::vector<TopicUse> topics{};  ///< at CONNECT: the will and automatic subscriptions
};

struct Admission {
  /// success; continue_authentication: `data` goes to the client, and what it answers to
  /// AdmissionPort::ask_more(); anything else is a refusal.
  mqtt::ReasonCode reason = mqtt::ReasonCode::success;
  bool anonymous = false;  ///< nobody knows it, and it need not be known
  std::string data{};      ///< of enhanced authentication
  std::string username{};  ///< who the client has proven to be; empty: as it said
  std::string why{};       ///< of a refusal, for the log: the client is not told
  /// nullptr: a refusal, or a CONNECT of which no backend speaks.
  std::shared_ptr<const Rights> rights{};
};

/// Clients about whom backends are to be asked again.
struct Forgetting {
  std::string client_id{};  ///< empty: any
  std::string username{};   ///< empty: any
  bool acl_only = false;

  bool means(std::string_view id, std::string_view user) const {
    return (client_id.empty() || client_id == id) && (username.empty() || username == user);
  }
};

/// Who is here. Borrowed texts.
struct ConnectedClient {
  std::string_view client_id;
  std::string_view username;
  std::string_view peername;
  std::uint16_t zone = 0;
};

}  // namespace meshmq::broker
