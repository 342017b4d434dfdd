#include "server/process/restart_checks.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "base/text.hpp"
#include "config/run_file.hpp"
#include "discovery/provider.hpp"
#include "server/disk/former_name.hpp"
#include "server/settings/address_checks.hpp"
#include "server/settings/component_settings.hpp"
#include "server/settings/configuration.hpp"

namespace meshmq::server {

namespace {

/// Of a port that the running node holds, only the address can be tried.
void check_ports(const config::Config& config, const config::RunFile& running,
                 std::vector<std::string>& errors) {
  const std::vector<std::string> held = split_list(running.ports);
  for (const auto& [key, host, port] : listen_addresses(config)) {
    const bool ours = held.empty() || std::find(held.begin(), held.end(), std::to_string(port)) != held.end();
    if (const auto error = try_to_bind(host, ours ? std::uint16_t{0} : port))
      errors.push_back(fmt::format("{}: cannot listen on {}:{}: {}", key, host, port, error.message()));
  }
}

void check_log_directory(const config::Config& config, std::vector<std::string>& errors) {
  const auto directory = std::filesystem::path(config.data_dir) / config.log.dir;
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (!error && ::access(directory.c_str(), W_OK) != 0) error.assign(errno, std::generic_category());
  if (error)
    errors.push_back(fmt::format("log.dir: cannot write to {}: {}", directory.string(), error.message()));
}

void check_discovery(const config::Config& config, std::vector<std::string>& errors) {
  boost::asio::io_context io;
  const auto provider = discovery::make_provider(
      io, discovery_options(config), [](const Result<cluster::Discovered>&) {}, Logger());
  if (!provider) errors.push_back(provider.error().message);
}

}  // namespace

std::vector<std::string> restart_errors(config::Loaded loaded) {
  check_files(loaded);
  const config::Config& config = loaded.config;
  std::vector<std::string> errors = std::move(loaded.errors);
  check_log_directory(config, errors);
  check_discovery(config, errors);
  const auto running = config::RunFile::read(config.data_dir);
  if (!running) return errors;
  check_ports(config, *running, errors);
  if (running->node != config.node.name && !only_address_differs(config.node.name, running->node)) {
    errors.push_back(fmt::format(
        "node.name: the data in {} belong to {}. To rename the node to {}, stop it and run `meshmq adopt`",
        config.data_dir, running->node, config.node.name));
  }
  return errors;
}

}  // namespace meshmq::server
