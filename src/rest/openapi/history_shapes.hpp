#pragma once
// The fields of the history of rates.

#include "rest/contract/schema.hpp"

namespace meshmq::rest::history_shapes {

inline constexpr Field all_nodes[] = {
    {"at", "integer", "Start of the last interval, in milliseconds since 1970"},
    {"interval_ms", "integer", ""},
    {"nodes", "[RateSeries]", ""},
};
inline constexpr Field one_node[] = {
    {"node", "string", ""},
    {"connections", "[number|null]", "The last count in each interval"},
    {"subscriptions", "[number|null]", "The last count in each interval"},
    {"topics", "[number|null]", "The last count in each interval"},
    {"received", "[number|null]", "Mean messages per second"},
    {"sent", "[number|null]", "Mean messages per second"},
    {"dropped", "[number|null]", "Mean messages per second"},
    {"forwarded", "[number|null]", "Mean messages per second"},
    {"bytes_received", "[number|null]", "Mean bytes per second"},
    {"bytes_sent", "[number|null]", "Mean bytes per second"},
};

}  // namespace meshmq::rest::history_shapes
