#pragma once
// Applies the bootstrap files when a node starts.

#include <boost/asio/io_context.hpp>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "net/io/clock.hpp"
#include "server/settings/bootstrap_files.hpp"
#include "server/wiring/control_shell.hpp"

namespace meshmq::server {

/// Call after the tables have come from the disk and the cluster, so that existing users are recognized. Runs
/// `io` until the workers have been told, or until `stopping` is set.
inline Result<void> bootstrap(boost::asio::io_context& io, const config::Config& config,
                              admin::Context& context, ControlShell& shell, Logger log,
                              const bool& stopping) {
  std::vector<std::string> warnings;  // logged when the configuration was checked
  auto files = read_bootstrap_files(config, warnings);
  if (!files) return tl::unexpected<Error>(std::move(files.error()));
  if (stopping || files->users.size() + files->api_keys.size() + files->bans.size() == 0) return {};
  const auto report = std::make_shared<std::optional<Result<admin::UserImportReport>>>();
  shell.event([&](node::Control&) {
    admin::apply_bootstrap(context, std::move(*files), net::read_clock(),
                           [report](const auto& done) { report->emplace(done); });
  });
  while (!report->has_value() && !stopping) io.run_one();
  if (stopping) return {};
  const Result<admin::UserImportReport>& users = **report;
  if (!users) return tl::unexpected<Error>(users.error());
  if (users->added > 0) log.info("Added {} users from {}", users->added, config.access.users_file);
  if (!users->remark.empty()) log.warning("{}", users->remark);
  // Workers learn of users and bans at the end of a turn.
  shell.end_turn_soon();
  io.poll();
  return {};
}

}  // namespace meshmq::server
