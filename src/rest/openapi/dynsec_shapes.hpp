#pragma once
// The objects of dynsec_routes.cpp, for the table of shapes.cpp.

#include "rest/contract/schema.hpp"

namespace meshmq::rest {

inline constexpr Field dynsec_state[] = {
    {"enabled", "boolean", "auth.dynsec.enable on this node"},
    {"clients", "integer", ""},
    {"groups", "integer", ""},
    {"roles", "integer", ""},
    {"anonymous_group", "string", "Empty if there is none"},
    {"defaults", "DynsecDefaults", "What is allowed if no role decides"},
    {"commands", "integer", "Commands that this node has run since it started"},
    {"failed", "integer", "Those of them that returned an error"},
    {"over_limit", "integer", "Messages, commands and logins that a limit has refused on this node"},
};
inline constexpr Field dynsec_acl[] = {{"acltype", "string", ""},
                                       {"topic", "string", ""},
                                       {"priority", "integer", ""},
                                       {"allow", "boolean", ""}};
inline constexpr Field dynsec_client[] = {
    {"username", "string", ""},        {"clientid", "string", "The only client ID that it may use", true},
    {"textname", "string", "", true},  {"textdescription", "string", "", true},
    {"disabled", "boolean", "", true}, {"roles", "[DynsecLink]", ""},
    {"groups", "[DynsecLink]", ""},
};
inline constexpr Field dynsec_defaults[] = {
    {"publishClientSend", "boolean", ""},
    {"publishClientReceive", "boolean", ""},
    {"subscribe", "boolean", ""},
    {"unsubscribe", "boolean", "Not enforced"},
};
inline constexpr Field dynsec_group[] = {
    {"groupname", "string", ""},   {"textname", "string", "", true}, {"textdescription", "string", "", true},
    {"roles", "[DynsecLink]", ""}, {"members", "integer", ""},
};
inline constexpr Field dynsec_link[] = {
    {"rolename", "string", "", true},
    {"groupname", "string", "", true},
    {"priority", "integer", "Default: -1", true},
};
inline constexpr Field dynsec_role[] = {
    {"rolename", "string", ""},
    {"textname", "string", "", true},
    {"textdescription", "string", "", true},
    {"allowwildcardsubs", "boolean", "Default: true", true},
    {"acls", "[DynsecAcl]", "In the order of their evaluation"},
};

}  // namespace meshmq::rest
