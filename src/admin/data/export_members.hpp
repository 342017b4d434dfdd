#pragma once
// The members of a JSON export of MeshMQ or EMQ X 4.

#include <algorithm>
#include <string_view>

namespace meshmq::admin {

/// In the order of their import. Restrictions come before users, because clients connect meanwhile.
inline constexpr const char* import_sections[] = {
    "blacklist",      "apps",       "users",     "viewer_apps", "viewer_users",
    "publisher_apps", "acl_mnesia", "acl_lists", "auth_mnesia", "auth_clientid",
    "auth_username",  "auth_scram", "retained",  "resources",   "shared_actions",
    "rules",          "queues",     "dynsec",    "streams"};
/// An import only reports their rows as skipped.
inline constexpr const char* unsupported_sections[] = {"schemas", "modules", "configs", "confs"};
/// `filename` belongs to the object around an uploaded export, `defaultACLAccess` to a file of mosquitto.
inline constexpr const char* export_attributes[] = {"product",        "version",  "settings",
                                                    "auth.mnesia.as", "filename", "defaultACLAccess"};

inline bool is_export_member(std::string_view name) {
  const auto is_in = [name](const auto& names) { return std::ranges::count(names, name) != 0; };
  return is_in(import_sections) || is_in(unsupported_sections) || is_in(export_attributes);
}

}  // namespace meshmq::admin
