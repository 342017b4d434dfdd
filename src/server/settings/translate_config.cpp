#include "server/settings/translate_config.hpp"

#include <fmt/format.h>
#include <netdb.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/read_all.hpp"
#include "base/text.hpp"
#include "config/emqx5_layer.hpp"
#include "config/load.hpp"
#include "config/source/source.hpp"
#include "config/translate/translation.hpp"
#include "hocon/reader.hpp"
#include "net/io/socket_address.hpp"
#include "net/io/unique_fd.hpp"
#include "server/settings/configuration.hpp"

namespace meshmq::server {

namespace {

Result<std::string> read_text(const std::string& path, std::size_t megabytes_max) {
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  auto bytes = read_at_most(file, megabytes_max, path);
  if (!bytes) return bytes;
  if (file.is_open() && !file.bad()) return checked_text(*bytes, path, '#');
  return fail(Errc::io, fmt::format("cannot read {}: {}", path, std::strerror(errno != 0 ? errno : EIO)));
}

bool has_ipv6() {
  const auto loopback = net::resolve_address("::1", 0);
  const net::UniqueFd socket(::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
  return loopback && socket &&
         ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&loopback->storage), loopback->size) == 0;
}

/// A line of /etc/hosts decides it.
bool localhost_has_ipv6() {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo("localhost", nullptr, &hints, &found) != 0) return false;
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> release(found, &::freeaddrinfo);
  const addrinfo* one = found;
  while (one != nullptr && one->ai_family != AF_INET6) one = one->ai_next;
  return one != nullptr;
}

/// Why no node would start with it.
std::vector<std::string> problems_of(const std::string& text) {
  const config::Layers layers{
      .file = config::parse_file(text, "the translation"), .saved = {}, .environment = {}, .arguments = {}};
  config::Loaded loaded = config::load(config::merge(layers), {});
  if (!loaded.errors.empty()) return std::move(loaded.errors);
  check_files(loaded);
  for (const config::Listener& listener : loaded.config.listeners) {
    if (listener.kind == "unix") continue;
    if (const auto found = net::resolve_address(listener.host, listener.port); !found)
      loaded.errors.push_back(
          fmt::format("listener.{}.{}: {}", listener.kind, listener.name, found.error().message));
  }
  return std::move(loaded.errors);
}

config::Translation translation_of(const Options& options) {
  // mosquitto's password and ACL files can be large.
  const std::size_t megabytes_max = options.from_emqx ? hocon::megabytes_max : 1024;
  const auto read = [megabytes_max](const std::string& path) { return read_text(path, megabytes_max); };
  if (!options.from_emqx)
    return config::translate_mosquitto(*options.from_mosquitto, read, {has_ipv6(), localhost_has_ipv6()});
  return config::is_emqx5_file(*options.from_emqx)
             ? config::translate_emqx5(*options.from_emqx, config::environment())
             : config::translate_emqx(*options.from_emqx, read);
}

void complain(const std::vector<std::string>& lines, std::string_view before = {}) {
  for (const std::string& line : lines) fmt::print(stderr, "{}{}\n", before, line);
}

}  // namespace

int translate_config(const Options& options) {
  const config::Translation translation = translation_of(options);
  const std::vector<std::string> problems = problems_of(translation.text);
  fmt::print("{}", translation.text);
  complain(translation.dangers, "!!!! ");
  complain(translation.errors);
  complain(problems, "the translated configuration is invalid: ");
  complain(translation.notes);
  return translation.dangers.empty() && translation.errors.empty() && problems.empty() ? 0 : 1;
}

}  // namespace meshmq::server
