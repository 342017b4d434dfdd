#pragma once
// The fields of taps.

#include "rest/contract/schema.hpp"

namespace meshmq::rest::tap_shapes {

inline constexpr Field batch[] = {
    {"node", "string", ""},
    {"state", "string",
     "complete; sampled: a limit was reached; opened: by this request; refused: too many taps are open; "
     "unsupported: an older node"},
    {"skipped", "integer", "Matching messages that no sample stands for"},
    {"samples", "[TapSample]", "A topic may appear more than once"},
};
inline constexpr Field sample[] = {
    {"topic", "string", ""},
    {"count", "integer", "The messages that it stands for"},
    {"at", "integer", "Milliseconds since 1970"},
    {"qos", "integer", ""},
    {"retain", "boolean", ""},
    {"from_clientid", "string", ""},
    {"payload_size", "integer", ""},
    for_viewers(
        ForViewers::verbatim,
        {"payload", "string", "Base64 of at most 4096 bytes. Viewers get only retained payloads.", true}),
};

}  // namespace meshmq::rest::tap_shapes
