#pragma once
// Parsing of lists of TLS versions and ciphers. Includes OpenSSL.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace meshmq::tls {

/// Splits a list at commas, colons or blanks.
std::vector<std::string> split_names(std::string_view text);

struct Versions {
  int min = 0;  ///< TLS1_2_VERSION ...
  int max = 0;
  std::uint64_t holes = 0;  ///< SSL_OP_NO_... for those in between that were not named
};
/// Parses a list such as `tlsv1.3,tlsv1.2`. The error names an unknown version.
Result<Versions> parse_versions(std::string_view text);

struct CipherLists {
  bool given = false;
  std::string tls12;  ///< for TLS 1.2 and older, as OpenSSL wants it
  std::string tls13;
  std::vector<std::string> unknown;
};
/// Splits one cipher list by TLS version. It may contain OpenSSL's keywords (HIGH, !aNULL, @SECLEVEL=1).
CipherLists sort_ciphers(std::string_view text);

}  // namespace meshmq::tls
