#pragma once
// Why a client would or would not receive a message, as a list of checks.

#include <string>
#include <string_view>

#include "mqtt/types.hpp"

namespace meshmq::broker {

/// One check.
struct ExplainStep {
  std::string step;      ///< topic, access, subscription, queue...
  bool ok = true;        ///< false: the message stops here
  std::string text;      ///< readable; names the relevant configuration key
  bool warning = false;  ///< it goes on, but this needs attention; not sent between nodes

  friend bool operator==(const ExplainStep&, const ExplainStep&) = default;
};

struct ExplainQuestion {
  std::string client_id{};  ///< the intended recipient
  std::string topic{};
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  std::string publisher{};  ///< client id; empty: unspecified
};

}  // namespace meshmq::broker
