#pragma once
// Encodes the requests of the HookProvider service. One encoding serves all versions, because readers skip
// the fields that they do not know.

#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "exhook/job.hpp"
#include "mqtt/event.hpp"

namespace meshmq::exhook {

struct BrokerInfo {
  std::string node{};
  std::string version{};
  std::string cluster{};
  TimePoint started{};
};

/// The hook that reports this kind of event, if any.
std::optional<Hook> hook_of(mqtt::EventKind kind);

class Requests {
 public:
  explicit Requests(BrokerInfo broker);

  std::string provider_loaded(Version version, Now now) const;
  std::string provider_unloaded() const;

  Job event(Hook hook, const mqtt::Event& event) const;
  Job authenticate(const mqtt::EventClient& client, std::string_view password) const;
  Job authorize(const mqtt::EventClient& client, bool subscribes, std::string_view topic) const;
  static Job publish(const mqtt::EventClient& client, mqtt::MessagePtr message);
  /// The request for a job that is no event, with its current `result` or `message`.
  std::string complete(const Job& job) const;

 private:
  std::string event_request(Hook hook, const mqtt::Event& event) const;
  std::string connection_request(Hook hook, const mqtt::Event& event) const;
  std::string filters_request(const mqtt::Event& event) const;
  std::string client_info(const mqtt::EventClient& client, bool superuser,
                          std::string_view password = {}) const;
  std::string message_info(const mqtt::Message& message, mqtt::QoS qos, std::string headers) const;

  BrokerInfo broker_;
  std::string meta_;
};

}  // namespace meshmq::exhook
