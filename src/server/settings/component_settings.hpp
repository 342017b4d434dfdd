#pragma once
// Derives each component's settings from the configuration.

#include "admin/context/audit.hpp"
#include "admin/monitor/os_monitor.hpp"
#include "admin/monitor/sys_topics.hpp"
#include "config/contract/config.hpp"
#include "discovery/provider.hpp"
#include "mesh/mesh.hpp"

namespace meshmq::server {

struct ListenAddress {
  std::string key;
  std::string host;
  std::uint16_t port = 0;
};
/// The addresses of all TCP listeners, for clients and for management.
std::vector<ListenAddress> listen_addresses(const config::Config& config);

discovery::Options discovery_options(const config::Config& config);
mesh::MeshOptions mesh_options(const config::Config& config);
admin::SysIntervals sys_intervals(const config::Config& config);
admin::OsMonitorSettings os_monitor_settings(const config::Config& config);
admin::AuditSettings audit_settings(const config::Config& config);

}  // namespace meshmq::server
