#pragma once
// Finds the rule or key behind a refusal, for the RefusalLog.

#include <string_view>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// The ACL has denied a connected client this topic or filter.
void log_acl_denial(World& world, Channel& channel, AclAction action, std::string_view topic, AclFlags flags);
/// The same for a will, also before its client is connected.
void log_denied_will(World& world, const Channel& channel, const RefusalEvent& event, AclFlags flags);

/// For a SUBACK code that has no Reason String.
std::string_view subscription_failure(mqtt::ReasonCode code);
/// Names the protocol that a connection begins with instead of MQTT; empty if it is unknown.
std::string_view foreign_protocol(std::string_view first_bytes);

}  // namespace meshmq::broker
