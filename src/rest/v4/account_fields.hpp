#pragma once
// Optional fields of requests about accounts, in both versions of the API.

#include <optional>

#include "admin/context/accounts.hpp"
#include "rest/contract/body.hpp"

namespace meshmq::rest {

inline std::optional<node::Role> optional_role(Body& body) {
  return body.has("role") ? std::optional(body.value_of(admin::parse_role(body.text("role")))) : std::nullopt;
}

inline std::optional<ShortString> optional_text(Body& body, std::string_view name) {
  return body.has(name) ? std::optional(body.short_text(name)) : std::nullopt;
}

inline std::optional<bool> optional_flag(Body& body, std::string_view name) {
  return body.has(name) ? std::optional(body.boolean(name, false)) : std::nullopt;
}

}  // namespace meshmq::rest
