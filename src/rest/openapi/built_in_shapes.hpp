#pragma once
// The fields of stored ACL rules and of user imports.

#include "rest/contract/schema.hpp"

namespace meshmq::rest::built_in_shapes {

inline constexpr Field for_clientid = {"clientid", "string", "", true};
inline constexpr Field for_username = {"username", "string", "", true};
inline constexpr Field for_all = {"all", "string", "`$all`; implied without `clientid` and `username`", true};
inline constexpr Field filter = {"topic", "string",
                                 "A topic filter; `eq a/#` matches only the literal filter"};
inline constexpr Field action = {"action", "string", "`pub`, `sub` or `pubsub`"};
inline constexpr Field verdict = {"access", "string", "`allow` or `deny`"};

inline constexpr Field acl_rule[] = {for_clientid, for_username, for_all, filter, action, verdict};
inline constexpr Field acl_rule_added[] = {
    for_clientid, for_username, for_all, filter, action, verdict, {"result", "string", "`ok`"}};
inline constexpr Field acl_list[] = {
    for_clientid, for_username, for_all, {"rules", "[AclListRule]", "The first match applies"}};
inline constexpr Field acl_list_rule[] = {
    {"permission", "string", "`allow` or `deny`"},
    {"action", "string", "`publish`, `subscribe` or `all`"},
    filter,
    {"qos", "[integer]", "Default: every level", true},
    {"retain", "boolean", "Default: either", true},
};
inline constexpr Field user_file[] = {
    holding(Holds::file, {"file", "string", "The bytes of a CSV or JSON file, in base64"}),
    {"type", "string", "`plain` (default) for passwords, or `hash`", true},
    {"hash_format", "string", "With `hash`. Default: `auth.mnesia.import_hash`", true},
    {"overwrite", "boolean", "Replace existing users. Default: false", true},
};
inline constexpr Field user_file_report[] = {
    {"added", "integer", ""},
    {"replaced", "integer", ""},
    {"skipped", "integer", "Users that already exist"},
    {"remark", "string", "Not empty if `auth.mnesia.bulk_threshold` has applied"},
};

}  // namespace meshmq::rest::built_in_shapes
