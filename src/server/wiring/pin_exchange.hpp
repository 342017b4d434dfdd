#pragma once
// Passes pins between a node's configuration and its cluster, so that new members behave like upgraded ones.

#include <optional>

#include "admin/context/context.hpp"
#include "server/settings/conf_keeper.hpp"
#include "server/upgrade/release_record.hpp"
#include "server/wiring/control_shell.hpp"
#include "server/wiring/process_host.hpp"

namespace meshmq::server {

/// Thread rule: the control thread.
class PinExchange {
 public:
  PinExchange(const config::Config& config, RuntimeConfig& conf, ControlShell& shell, ProcessHost& host,
              Logger log)
      : config_(config), conf_(conf), shell_(shell), host_(host), log_(log) {}

  /// Takes the cluster's pins and, once the node is ready, adds its own to them.
  void run(admin::Context& context);
  /// Whether the node was started with an implied listener that a pin has removed since.
  bool has_removed(const config::Listener& listener) const;

 private:
  bool concerns_this_node(const std::string& key) const;

  const config::Config& config_;
  RuntimeConfig& conf_;
  ControlShell& shell_;
  ProcessHost& host_;
  const Logger log_;
  const std::optional<Version> upgraded_from_ = ReleaseRecord::read(config_.data_dir).upgraded_from;
};

}  // namespace meshmq::server
