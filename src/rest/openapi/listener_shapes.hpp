#pragma once
// The types of the listeners of /api/v4.

#include "rest/contract/schema.hpp"

namespace meshmq::rest::listener_shapes {

inline constexpr Field listener[] = {
    {"protocol", "string", "mqtt:tcp, http:dashboard, ..."},
    {"listen_on", "string", "Address and port; only the port for HTTP listeners"},
    {"identifier", "string", "Absent for HTTP listeners", true},
    {"acceptors", "integer", ""},
    {"max_conns", "integer", ""},
    {"current_conns", "integer", ""},
    {"shutdown_count", "counters|[any]", "Closed connections by reason; an empty list if there are none"},
    {"running", "boolean", "false if the listener is stopped; absent while it runs", true},
    {"certificates", "[ListenerCertificate]", "On request, for TLS listeners", true},
};
inline constexpr Field certificate[] = {
    {"key", "string", "The listener's key that names the file, such as certfile"},
    {"path", "string", ""},
    {"names", "[string]", "The host names of a certfile"},
    {"expires_at", "integer", "The earliest expiry in the file, in seconds since 1970"},
};

}  // namespace meshmq::rest::listener_shapes
