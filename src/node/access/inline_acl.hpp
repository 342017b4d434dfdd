#pragma once
// The text of an ACL file as the value of a setting, which is a single line.

#include <optional>
#include <string>
#include <string_view>

#include "sasl/base64.hpp"

namespace meshmq::node {

inline constexpr std::string_view inline_acl_prefix = "base64:";
inline constexpr std::size_t inline_acl_bytes_max = std::size_t{512} * 1024;

inline std::string to_inline_acl(std::string_view text) {
  return std::string(inline_acl_prefix) + sasl::to_base64(text);
}

inline std::optional<std::string> from_inline_acl(std::string_view value) {
  if (!value.starts_with(inline_acl_prefix)) return std::nullopt;
  return sasl::from_base64(value.substr(inline_acl_prefix.size()));
}

}  // namespace meshmq::node
