#pragma once
// `meshmq init --devices`: docs/secure/mutual-tls.md.

#include "server/init/authority.hpp"
#include "server/init/init_directory.hpp"

namespace meshmq::server {

inline constexpr const char* device_ca_file = "device-ca.pem";

/// Devices have a CA of their own, because nodes accept the certificates of the cluster's CA on their links.
/// It is created at the first call. Returns the days for which the certificates are valid.
Result<int> issue_device_certificates(const InitDirectory& directory, const std::vector<std::string>& names,
                                      KeyAlgorithm algorithm);

}  // namespace meshmq::server
