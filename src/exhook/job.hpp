#pragma once
// What the other threads exchange with the Dispatcher.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "exhook/hook.hpp"
#include "mqtt/message.hpp"

namespace meshmq::exhook {

/// One occurrence of a hook, for all servers that have it.
struct Job {
  Hook hook = Hook::client_connect;
  std::uint64_t token = 0;  ///< returned in the Outcome; events have none
  /// Jobs with the same key share a connection, and keep their order: see CallQueue. Empty: no order.
  std::string order_key{};
  /// The encoded fields that are the same for all servers. Of message.publish: the message's headers.
  std::string request{};
  std::string v1_fields{};        ///< override those of `request` in version 1
  std::string topic{};            ///< of an event about a message
  mqtt::MessagePtr message{};     ///< of message.publish
  bool result = false;            ///< what the first server is told about access
  bool is_garbled = false;        ///< a credential is not UTF-8, so the request does not have it exactly
  bool allows_anonymous = false;  ///< of client.authenticate: the setting of the client's zone
  bool is_will = false;           ///< it is published even if a server fails
  TimePoint overtakes_at{};       ///< of an access job: when it stops waiting for its client's events

  std::size_t footprint() const { return sizeof(Job) + order_key.size() + request.size(); }
};

struct Outcome {
  enum class Verdict : std::uint8_t {
    undecided,
    allow,
    deny,
    failed,
    provoked,  ///< a failure that the client can cause at will, so it must not bypass a server
  };
  Hook hook = Hook::message_publish;
  std::uint64_t token = 0;
  Verdict verdict = Verdict::undecided;
  bool forbids_anonymous = false;  ///< version 2 refuses a client that nobody accepts
  bool is_provisional = false;     ///< a server was skipped because it failed
  mqtt::MessagePtr message{};      ///< with the changes of all servers
  std::string why{};
};

/// Identifies the sender of a batch, such as a worker.
using Requester = std::uint32_t;

struct Batch {
  Requester from = 0;
  std::vector<Job> jobs{};
  std::map<Hook, std::uint64_t> dropped{};  ///< events for which the sender had no room
};

struct Reply {
  std::vector<Outcome> outcomes{};
  std::size_t event_bytes = 0;  ///< the footprints of the events that have arrived
};

}  // namespace meshmq::exhook
