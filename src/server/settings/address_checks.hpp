#pragma once
// Whether this machine can listen on configured addresses.

#include <boost/system/error_code.hpp>
#include <map>
#include <string>

#include "config/contract/config.hpp"

namespace meshmq::server {

boost::system::error_code try_to_bind(const std::string& host, std::uint16_t port);

/// By key, why an address of `wanted` that the running node does not have yet cannot be used.
std::map<std::string, std::string> unusable_addresses(const config::Config& running,
                                                      const config::Config& wanted);

}  // namespace meshmq::server
