#pragma once
// The objects of chain_endpoints.cpp, for the table of shapes.cpp.

#include "rest/schema.hpp"

namespace meshmq::rest {

inline constexpr Field access_backend[] = {
    {"name", "string", "`mnesia`: the built-in users and rules"},
    {"server", "string", "With the state of TLS"},
    {"state", "string", "`up` or `down`"},
    {"on_error", "string", "`deny` or `ignore`"},
    {"questions", "[string]", "Of `connect`, `superuser`, `rules`, `topic`"},
    {"allow", "integer", "Clients that it has accepted"},
    {"deny", "integer", "Clients that it has refused"},
    {"unknown", "integer", "Clients that it has passed on"},
    {"failed", "integer", "Clients that got no answer from it"},
    {"queries", "integer", "Questions that were sent to it"},
    {"cache_hits", "integer", "Questions that the cache has answered"},
    {"coalesced", "integer", "Questions that joined a query under way"},
    {"errors", "integer", "Queries that failed, time-outs included"},
    {"timeouts", "integer", ""},
    {"query_ms", "integer", "Time of all queries together"},
    {"pending", "integer", "Queries that run or wait"},
    {"cached", "integer", "Answers in the cache"},
    {"last_error", "string", "Empty: none"},
    {"last_error_at", "integer", "Milliseconds since 1970; 0: no query has failed"},
};
inline constexpr Field access_chain[] = {{"node", "string", ""},
                                         {"zones", "[AccessZone]", "The default zone first"},
                                         {"backends", "[AccessBackend]", ""}};
inline constexpr Field access_client[] = {
    {"username", "string", "", true},
    {"password", "string", "", true},
    {"clientid", "string", "Default: `meshmq-try`", true},
    {"peerhost", "string", "Default: 127.0.0.1", true},
    {"zone", "string", "Default: `external`", true},
};
inline constexpr Field access_forget[] = {
    {"username", "string", "", true}, {"clientid", "string", "", true}, {"all", "boolean", "", true}};
inline constexpr Field access_opinion[] = {
    {"name", "string", ""},       {"says", "string", "`allow`, `deny`, `unknown` or `failed`"},
    {"why", "string", ""},        {"question", "string", "Without secrets"},
    {"superuser", "boolean", ""}, {"rules", "[string]", "The first that fits decides"},
    {"ms", "integer", ""},
};
inline constexpr Field access_trial[] = {
    {"result", "string", "`allow`, `anonymous`, `deny` or `failed`; bans are not looked at"},
    {"reason_code", "integer", "Of CONNACK"},
    {"backend", "string", "The one that has decided; empty: none"},
    {"why", "string", ""},
    {"superuser", "boolean", ""},
    {"backends", "[AccessOpinion]", ""},
};
inline constexpr Field access_zone[] = {
    {"name", "string", ""},
    {"allow_anonymous", "boolean", ""},
    {"acl_nomatch", "string", "`allow` or `deny`"},
    {"auth_order", "[string]", ""},
    {"acl_order", "[string]", ""},
};

}  // namespace meshmq::rest
