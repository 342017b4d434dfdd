#pragma once
// Automatic subscriptions (EMQ X's module.subscription.*).

#include <string>

#include "mqtt/types.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::broker {

struct AutoSubscription {
  std::string filter;  ///< with the placeholders of topic::subscription_placeholders
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool no_local = false;
  bool retain_as_published = false;
  mqtt::RetainHandling retain_handling = mqtt::RetainHandling::send;
  bool check_acl = true;  ///< false: the subscription itself is the permission

  /// Nothing if the client lacks the user name, or if a name contains a wildcard.
  std::optional<std::string> filter_for(const topic::ClientNames& names, std::string_view peername) const;
};

}  // namespace meshmq::broker
