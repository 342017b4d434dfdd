#pragma once
// Formatting and parsing of socket addresses.

#include <sys/socket.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::net {

/// Formats as `127.0.0.1:1883`, `[::1]:1883` or `/path`. An IPv4-mapped IPv6 address is shown as IPv4.
std::string format_address(const sockaddr_storage& address);
/// Clients of a Unix domain socket have no address: `unix:` and the listener's path.
std::string peer_name(int fd);
/// The 4 or 16 bytes of an IP address; empty for others.
std::string_view raw_address(const sockaddr_storage& address);

struct SocketAddress {
  sockaddr_storage storage{};
  socklen_t size = 0;

  std::uint16_t port() const;
};
/// Makes the address of a Unix socket; fails if the path is too long.
Result<SocketAddress> unix_address(const std::string& path);
/// A literal address, or the first one of a host name. Blocks for a name.
Result<SocketAddress> resolve_address(const std::string& host, std::uint16_t port);
SocketAddress local_address(int fd);

}  // namespace meshmq::net
