#pragma once
// The fields of a client's refusal.

#include "rest/contract/schema.hpp"

namespace meshmq::rest::refusal_shapes {

inline constexpr Field refusal[] = {
    {"node", "string", "Node that refused"},
    {"clientid", "string", "Empty if the client has sent none"},
    {"username", "string", ""},
    {"peername", "string", "Address and port"},
    {"kind", "string", "connect, disconnect, publish, subscribe, delivery or throttle"},
    {"topic", "string", "Topic or filter, if known"},
    {"reason", "string", "Human-readable, naming the ACL rule or configuration key"},
    {"count", "integer", "Occurrences; the other fields describe the latest"},
    {"first_at", "integer", "Milliseconds since 1970"},
    {"last_at", "integer", "Milliseconds since 1970"},
};

}  // namespace meshmq::rest::refusal_shapes
