#include "server/settings/address_checks.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <filesystem>

#include "server/settings/component_settings.hpp"

namespace meshmq::server {

namespace {

bool addresses_overlap(const ListenAddress& a, const ListenAddress& b) {
  const auto is_any = [](const std::string& host) {
    return host.empty() || host == "0.0.0.0" || host == "::";
  };
  const bool mixes_families =
      (a.host.find(':') == std::string::npos) != (b.host.find(':') == std::string::npos);
  if (a.port == 0 || a.port != b.port || (mixes_families && a.host != "::" && b.host != "::")) return false;
  return a.host == b.host || is_any(a.host) || is_any(b.host);
}

std::string address_problem(const ListenAddress& address, const std::vector<ListenAddress>& held,
                            const std::vector<ListenAddress>& wanted) {
  bool is_released = false;
  for (const ListenAddress& old : held) {
    if (old.key == address.key && old.host == address.host && old.port == address.port) return {};
    // A management listener keeps its port until the restart.
    if (addresses_overlap(old, address) &&
        (old.key.starts_with("listener.") || !address.key.starts_with("listener.")))
      is_released = true;
  }
  for (const ListenAddress& other : wanted) {
    if (other.key != address.key && addresses_overlap(other, address))
      return other.key + " has the same port";
  }
  const auto error = try_to_bind(address.host, is_released ? std::uint16_t{0} : address.port);
  return error ? error.message() : std::string();
}

}  // namespace

boost::system::error_code try_to_bind(const std::string& host, std::uint16_t port) {
  using boost::asio::ip::tcp;
  boost::asio::io_context io;
  boost::system::error_code error;
  const auto found = tcp::resolver(io).resolve(host.empty() ? "0.0.0.0" : host, "0", error);
  if (error) return error;
  const tcp::endpoint endpoint(found.begin()->endpoint().address(), port);
  tcp::acceptor socket(io);
  socket.open(endpoint.protocol(), error);
  if (!error) socket.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error) socket.bind(endpoint, error);
  return error;
}

std::map<std::string, std::string> unusable_addresses(const config::Config& running,
                                                      const config::Config& wanted) {
  std::map<std::string, std::string> problems;
  const std::vector<ListenAddress> held = listen_addresses(running);
  const std::vector<ListenAddress> addresses = listen_addresses(wanted);
  for (const ListenAddress& address : addresses) {
    if (const std::string why = address_problem(address, held, addresses); !why.empty())
      problems[address.key] = fmt::format("cannot listen on {}:{}: {}", address.host, address.port, why);
  }
  for (const config::Listener& listener : wanted.listeners) {
    const std::string& path = listener.unix_path;
    if (path.empty() || std::ranges::count(running.listeners, path, &config::Listener::unix_path) > 0)
      continue;
    if (::access((std::filesystem::path(path).parent_path() / ".").c_str(), W_OK) != 0)
      problems["listener.unix." + listener.name] = "cannot create " + path;
  }
  return problems;
}

}  // namespace meshmq::server
