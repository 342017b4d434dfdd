#pragma once
// A node's side of `meshmq_ctl data backup`. Protocol: docs/wire/backup-v1.md.

#include <boost/asio/io_context.hpp>

#include "admin/context/context.hpp"
#include "server/control/control_shell.hpp"
#include "server/disk/data_dir.hpp"
#include "server/disk/node_store.hpp"
#include "server/management/remote_calls.hpp"

namespace meshmq::server {

/// These must outlive the service. The loop and the threads of the store must stop before it is destroyed.
struct BackupWiring {
  boost::asio::io_context& io;
  ControlShell& shell;
  NodeStore& store;
  admin::Context& context;
  const DataDir& data;
};

/// Serves one backup at a time. Thread rule: the control thread.
RemoteCalls::Module make_backup_service(const BackupWiring& wiring);

}  // namespace meshmq::server
