#pragma once
// URLs and percent-encoding (RFC 3986), on Boost.URL.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace meshmq::url {

/// `scheme://user:password@host:port/path?query`; a fragment is dropped.
struct Parts {
  std::string scheme{};                   ///< lower case
  std::optional<std::string> user{};      ///< decoded
  std::optional<std::string> password{};  ///< decoded
  std::string host{};                     ///< never empty; an IPv6 address has no brackets
  std::optional<std::uint16_t> port{};    ///< never 0
  std::string path{};                     ///< encoded
  std::string query{};                    ///< encoded, without `?`
};

/// Accepts URLs as people type them: a character that is illegal where it stands counts as if it were
/// encoded, and so does each of `literal`. Returns nothing if scheme, host or port is missing or invalid.
std::optional<Parts> parse(std::string_view text, std::string_view literal = {});

/// `host`, or `[host]` for an IPv6 address.
std::string bracketed(const std::string& host);

/// Encodes all but the unreserved characters and those of `keep`, which must not hold `%`.
std::string encode(std::string_view text, const char* keep = "");
/// A name or value of application/x-www-form-urlencoded.
std::string encode_form(std::string_view text);
/// Returns nothing if a `%` is not followed by two hex digits.
std::optional<std::string> decode(std::string_view text, bool plus_is_space = false);

}  // namespace meshmq::url
