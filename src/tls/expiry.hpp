#pragma once
// Expiry dates of certificates and revocation lists.

#include <cstdint>
#include <string>
#include <vector>

namespace meshmq::tls {

/// The first date on which something in a file stops being valid.
struct Expiry {
  std::string setting;  ///< the key that names the file
  std::string path;
  std::int64_t at_s = 0;  ///< seconds since 1970
  bool revocation_list = false;
  std::vector<std::string> names{};  ///< the host names of a certfile
  std::int64_t warn_at_s = 0;        ///< from then on, a revocation list is about to expire
};

}  // namespace meshmq::tls
