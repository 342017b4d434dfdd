#include "net/io/socket_address.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/un.h>

#include <charconv>
#include <cstring>
#include <memory>

namespace meshmq::net {

namespace {

/// inet_ntop() and fmt read a format each time, which a storm of clients feels.
std::string format_ipv4(const std::uint8_t* bytes, in_port_t port) {
  char text[sizeof "255.255.255.255:65535"];
  char* end = text;
  for (int i = 0; i < 4; ++i) {
    end = std::to_chars(end, end + 3, bytes[i]).ptr;
    *end++ = i < 3 ? '.' : ':';
  }
  return {text, std::to_chars(end, end + 5, ntohs(port)).ptr};
}

}  // namespace

std::string format_address(const sockaddr_storage& address) {
  if (address.ss_family == AF_INET) {
    const auto& v4 = reinterpret_cast<const sockaddr_in&>(address);
    return format_ipv4(reinterpret_cast<const std::uint8_t*>(&v4.sin_addr), v4.sin_port);
  }
  if (address.ss_family == AF_UNIX) return reinterpret_cast<const sockaddr_un&>(address).sun_path;
  if (address.ss_family != AF_INET6) return "unknown";
  const auto& v6 = reinterpret_cast<const sockaddr_in6&>(address);
  if (IN6_IS_ADDR_V4MAPPED(&v6.sin6_addr)) return format_ipv4(v6.sin6_addr.s6_addr + 12, v6.sin6_port);
  char text[INET6_ADDRSTRLEN] = "";
  inet_ntop(AF_INET6, &v6.sin6_addr, text, sizeof text);
  return fmt::format("[{}]:{}", text, ntohs(v6.sin6_port));
}

std::string peer_name(int fd) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  if (getpeername(fd, reinterpret_cast<sockaddr*>(&address), &size) != 0) return "unknown";
  if (address.ss_family == AF_UNIX) return "unix:" + format_address(local_address(fd).storage);
  return format_address(address);
}

std::string_view raw_address(const sockaddr_storage& address) {
  if (address.ss_family == AF_INET)
    return {reinterpret_cast<const char*>(&reinterpret_cast<const sockaddr_in&>(address).sin_addr), 4};
  if (address.ss_family == AF_INET6)
    return {reinterpret_cast<const char*>(&reinterpret_cast<const sockaddr_in6&>(address).sin6_addr), 16};
  return {};
}

std::uint16_t SocketAddress::port() const {
  if (storage.ss_family == AF_UNIX) return 0;
  if (storage.ss_family == AF_INET6) return ntohs(reinterpret_cast<const sockaddr_in6&>(storage).sin6_port);
  return ntohs(reinterpret_cast<const sockaddr_in&>(storage).sin_port);
}

SocketAddress local_address(int fd) {
  SocketAddress result;
  result.size = sizeof result.storage;
  getsockname(fd, reinterpret_cast<sockaddr*>(&result.storage), &result.size);
  return result;
}

Result<SocketAddress> unix_address(const std::string& path) {
  SocketAddress result;
  auto& local = reinterpret_cast<sockaddr_un&>(result.storage);
  // A NUL ends it.
  if (path.size() >= sizeof local.sun_path) {
    return fail(Errc::invalid_argument, fmt::format("{}: a socket path must be at most {} bytes long", path,
                                                    sizeof local.sun_path - 1));
  }
  local.sun_family = AF_UNIX;
  std::memcpy(local.sun_path, path.c_str(), path.size());
  result.size = sizeof local;
  return result;
}

Result<SocketAddress> resolve_address(const std::string& host, std::uint16_t port) {
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_PASSIVE | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  const int error = getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found);
  if (error != 0) {
    return fail(Errc::invalid_argument,
                fmt::format("{} is not a valid address: {}", host, gai_strerror(error)));
  }
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(found, freeaddrinfo);
  SocketAddress result;
  std::memcpy(&result.storage, found->ai_addr, found->ai_addrlen);
  result.size = found->ai_addrlen;
  return result;
}

}  // namespace meshmq::net
