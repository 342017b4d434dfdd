#pragma once
// The fields of findings and of a client's recent connections.

#include "rest/contract/schema.hpp"

namespace meshmq::rest::diagnosis_shapes {

inline constexpr Field checkup[] = {
    {"checked", "[string]", "The nodes that were checked"},
    {"findings", "[Finding]", "The most severe first"},
    {"last_backup_age", "integer", "Seconds since the last backup; absent if there was none", true},
};

inline constexpr Field finding[] = {
    {"id", "string", "Name of the check or alarm"}, {"severity", "string", "serious, warning or advice"},
    {"nodes", "[string]", "The affected nodes"},    {"message", "string", "Human-readable"},
    {"remedy", "string", "Human-readable"},
};

inline constexpr Field history[] = {
    {"connections", "[EndedConnection]", "The latest first"},
    {"unanswered", "[string]", "Nodes that did not respond, or run an older version"},
};

inline constexpr Field connection[] = {
    {"node", "string", ""},
    {"peername", "string", "Address and port"},
    {"connected_at", "integer", "Milliseconds since 1970"},
    {"disconnected_at", "integer", "Milliseconds since 1970"},
    {"reason", "string", "As in the event client.disconnected, such as keepalive_timeout"},
    {"detail", "string", "Human-readable; may be empty"},
};

}  // namespace meshmq::rest::diagnosis_shapes
