#pragma once
// acl_file in mosquitto's words.

#include <string>
#include <string_view>

#include "access/acl_file.hpp"

namespace meshmq::access {

/// Whether the first line that is not a `#` comment starts with `topic`, `pattern` or `user`. A file of such
/// comments alone is mosquitto's too, and allows nothing.
bool is_mosquitto_acl(std::string_view text);

///     user NAME                                          lines before the first are for anonymous clients
///     topic [read | write | readwrite | deny] FILTER
///     pattern [read | write | readwrite | deny] FILTER   of everybody, with %c and %u
///
/// What no line allows is forbidden. `path` is for errors.
AclFile parse_mosquitto_acl(std::string_view text, const std::string& path);

/// The rules of an acl_file under acl_strict_patterns: `%c` and `%u` allow only one whole level, as in
/// mosquitto 2.1. Whatever was denied stays denied. Rules in EMQ X's format are unchanged.
broker::AclRulesPtr with_strict_patterns(broker::AclRules rules);

}  // namespace meshmq::access
