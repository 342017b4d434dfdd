#pragma once
// The groups of settings that have the key `enable` and start as a whole.

#include <algorithm>
#include <string_view>

namespace meshmq::admin {

/// Whether this result of setting_group() is a listener, an external backend or a hook server.
inline bool is_switchable_group(std::string_view group) {
  constexpr std::string_view families[] = {"listener.",  "exhook.server.", "auth.http",  "auth.jwt",
                                           "auth.ldap",  "auth.mongo",     "auth.mysql", "auth.pgsql",
                                           "auth.redis", "auth.files"};
  return std::ranges::any_of(families, [&](auto family) { return group.starts_with(family); });
}

}  // namespace meshmq::admin
