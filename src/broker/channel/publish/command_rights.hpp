#pragma once
// Who may send commands to dynamic security.

#include <string_view>

#include "broker/channel/channel.hpp"

namespace meshmq::broker {

/// Why the client may not publish to this reserved topic; empty if it may.
/// Only a role grants this: not acl_nomatch, a superuser, or a user name that another backend has accepted.
std::string_view objection_to_commands(const Channel& channel, std::string_view name);

}  // namespace meshmq::broker
