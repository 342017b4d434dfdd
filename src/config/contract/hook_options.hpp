#pragma once
// The keys exhook.*

#include <cstdint>
#include <string>
#include <vector>

#include "exhook/settings.hpp"

namespace meshmq::config {

struct HookServer : exhook::ServerSettings {
  bool enable = true;
  std::int64_t order = 0;
  // --- ssl.*
  std::string cacertfile{};
  std::string certfile{};
  std::string keyfile{};
  std::string verify{};
  std::string server_name{};
  // --- socket_options.*
  bool keepalive = true;
  bool nodelay = true;
  int recbuf = 0;  ///< 0: the system's default
  int sndbuf = 0;
};

struct Hooks {
  HookServer defaults;
  std::int64_t priority = 0;
  std::vector<HookServer> servers;  ///< the enabled ones, in the order in which they are called
};

}  // namespace meshmq::config
