#pragma once
// A certificate's OCSP response, which the server staples to its handshakes.

#include <openssl/x509.h>

#include <ctime>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "tls/files.hpp"

namespace meshmq::tls {

struct OcspStaple {
  std::string der;
  std::time_t until = 0;  ///< clients refuse it afterwards; 0: no limit
};

/// Reads the response; fails if it is not about `certificate`. An outdated or negative response is a warning.
Result<OcspStaple> read_ocsp_staple(const File& file, const X509* certificate,
                                    std::vector<std::string>& warnings);

}  // namespace meshmq::tls
