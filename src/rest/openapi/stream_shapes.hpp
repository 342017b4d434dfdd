#pragma once
// The types of /api/v5/streams.

#include "rest/contract/schema.hpp"

namespace meshmq::rest {

inline constexpr Field v5_stream_fields[] = {
    {"name", "string", "Required for a new stream, and immutable", true},
    {"topic_filter", "string", "Required for a new stream, and immutable", true},
    {"is_lastvalue", "boolean", "Always false", true},
    {"data_retention_period", "string|integer", "`7d`, `infinity`, or milliseconds", true},
    {"limits", "V5StreamLimits", "", true},
    {"configured", "boolean", "Read only: this node's configuration defines it", true},
    {"stats", "V5StreamStats", "Read only; absent while no running node has the stream", true},
};
inline constexpr Field v5_stream_limits_fields[] = {
    {"max_shard_message_count", "integer|string", "A number or `infinity`", true},
    {"max_shard_message_bytes", "integer|string", "`256MB`, `infinity`, or bytes", true},
};
inline constexpr Field v5_stream_stats_fields[] = {
    {"node", "string", "The node that serves the stream"},
    {"messages", "integer", ""},
    {"bytes", "integer", ""},
    {"readers", "integer", ""},
    {"first_ts", "integer", "Unix microseconds; 0 if it is empty or being indexed"},
    {"last_ts", "integer", ""},
    {"trimmed", "integer", "Messages dropped early for lack of space"},
    {"skipped", "integer", "Messages not appended for lack of space"},
    {"overtaken", "integer", "Times that messages were dropped before a reader reached them"},
};
inline constexpr Field v5_stream_page_fields[] = {
    {"data", "[V5StreamMessage]", "Oldest first"},
    {"next", "integer", "The value of `since` for the next page"},
    {"hasnext", "boolean", "The end was not reached, even if this page is short or empty"},
};
inline constexpr Field v5_stream_message_fields[] = {
    {"ts", "integer", "When it was appended, in Unix microseconds"},
    {"topic", "string", ""},
    {"qos", "integer", ""},
    {"payload", "string", ""},
    {"payload_encoding", "string", "`plain`, or `base64` if it is not text"},
};

}  // namespace meshmq::rest
