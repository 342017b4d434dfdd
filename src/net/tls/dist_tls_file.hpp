#pragma once
// The parser of node.ssl_dist_optfile, which has the format of Erlang's `-ssl_dist_optfile`.

#include <string>

#include "base/result.hpp"
#include "tls/options.hpp"

namespace meshmq::net {

/// Both roles that a node plays.
struct DistTlsOptions {
  tls::Options server;
  tls::Options client;
  bool check_host = true;    ///< off: {server_name_indication, disable}
  std::string as_host = {};  ///< {server_name_indication, "host"}: instead of the host of the node's name
};

/// Parses `text`, one term: [{server, Options}, {client, Options}]. Erlang options that mean nothing to
/// OpenSSL are ignored; unknown ones that would change whom a node trusts are refused. With a cacertfile and
/// without `verify`, peers are verified and clients need a certificate, unlike in Erlang, which by default
/// verifies nothing. `path` is for error messages.
Result<DistTlsOptions> parse_dist_tls(std::string_view text, const std::string& path);
Result<DistTlsOptions> read_dist_tls(const std::string& path);

}  // namespace meshmq::net
