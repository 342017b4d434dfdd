#pragma once
// A connected client as its events describe it, in the form that is replicated (docs/wire/wills-v1.md).

#include <optional>
#include <string>
#include <string_view>

#include "mqtt/event.hpp"

namespace meshmq::node {

/// Without the client ID and the attributes.
std::string encode_event_client(const mqtt::EventClient& client);
/// The result borrows from both arguments.
std::optional<mqtt::EventClient> decode_event_client(std::string_view client_id, std::string_view bytes);

}  // namespace meshmq::node
