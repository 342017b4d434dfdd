#pragma once
// Settings that several kinds of destinations have.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "rule/contract/types.hpp"

namespace meshmq::rule {

/// cacertfile, certfile, keyfile, verify and server_name_indication.
void add_tls_params(std::vector<Param>& params, bool verify_by_default);
/// request_timeout and health_check_interval. `timeout_json` is a literal.
void add_timing_params(std::vector<Param>& params, std::string_view timeout_json);
/// Checks the two groups above, connect_timeout and pool_size, as far as `config` has them.
Result<void> check_connection_params(const Value& config);

/// An error that names the setting.
tl::unexpected<Error> bad_param(std::string_view name, std::string_view what);

struct ServerAddress {
  std::string host{};  ///< an IPv6 address has no brackets
  std::uint16_t port = 0;
};
/// A comma-separated list of `host`, `host:port` or `[::1]:port`.
Result<std::vector<ServerAddress>> parse_servers(const Value& config, std::string_view name,
                                                 std::uint16_t default_port);

}  // namespace meshmq::rule
