#include "server/settings/component_settings.hpp"

#include "config/anonymous.hpp"
#include "server/settings/descriptors.hpp"

namespace meshmq::server {

std::vector<ListenAddress> listen_addresses(const config::Config& config) {
  std::vector<ListenAddress> result;
  for (const config::Listener& listener : config.listeners) {
    if (listener.kind != "unix")
      result.push_back({"listener." + listener.kind + "." + listener.name, listener.host, listener.port});
  }
  const auto add = [&result](const char* key, const config::HttpListener& listener) {
    if (listener.on) result.push_back({key, listener.host, listener.port});
  };
  add("dashboard.listener.http", config.management.dashboard);
  add("dashboard.listener.https", config.management.dashboard_tls);
  add("management.listener.http", config.management.api);
  add("management.listener.https", config.management.api_tls);
  return result;
}

discovery::Options discovery_options(const config::Config& config) {
  return {.provider = config.node.discovery.provider,
          .node = config.node.name,
          .cookie = config.mesh.cookie,
          .interval = config.node.discovery.interval,
          .sources = config.discovery,
          .previous_cookie = config.mesh.previous_cookie};
}

mesh::MeshOptions mesh_options(const config::Config& config) {
  mesh::MeshOptions options;
  options.node = config.node.name;
  options.cookie = config.mesh.cookie;
  options.previous_cookie = config.mesh.previous_cookie;
  options.allow_plaintext = config.mesh.allow_plaintext;
  options.loopback_only = config::is_loopback(options.node.substr(options.node.find('@') + 1));
  options.port_min = config.mesh.dist_listen_min;
  options.port_max = config.mesh.dist_listen_max;
  options.ipv6 = config.mesh.ipv6();
  options.epmd = config.mesh.epmd;
  options.epmd_port = config.mesh.epmd_port;
  options.tick_time = config.mesh.net_ticktime;
  options.setup_time = config.mesh.net_setuptime;
  options.scarce_from = descriptor_marks().scarce;
  return options;
}

admin::SysIntervals sys_intervals(const config::Config& config) {
  return {.interval = config.monitoring.sys_interval,
          .heartbeat = config.monitoring.sys_heartbeat,
          .mosquitto_topics = config.monitoring.sys_mosquitto_topics};
}

admin::OsMonitorSettings os_monitor_settings(const config::Config& config) {
  const config::Monitoring& monitoring = config.monitoring;
  return {.cpu_check_interval = monitoring.cpu_check_interval,
          .cpu_high_watermark = monitoring.cpu_high_watermark,
          .cpu_low_watermark = monitoring.cpu_low_watermark,
          .mem_check_interval = monitoring.mem_check_interval,
          .sysmem_high_watermark = monitoring.sysmem_high_watermark,
          .procmem_high_watermark = monitoring.procmem_high_watermark,
          .fd_high_watermark = monitoring.fd_high_watermark,
          .listener_high_watermark = monitoring.listener_high_watermark,
          .certificate_warning = monitoring.certificate_warning};
}

admin::AuditSettings audit_settings(const config::Config& config) {
  return {.on = config.audit.on, .entries_max = config.audit.entries_max};
}

}  // namespace meshmq::server
