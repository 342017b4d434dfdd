#include "server/init/node_templates.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sstream>

#include "base/text.hpp"
#include "config/anonymous.hpp"
#include "server/upgrade/advice.hpp"

namespace meshmq::server {

namespace {

constexpr std::string_view node_conf_template =
    R"(# Written by `meshmq init`. This file contains secrets. `man meshmq.conf` describes all keys.

node.name = meshmq@{host}
node.data_dir = {data}
log.dir = {log}
# Replicas go to another rack or availability zone, if you name them.
#node.rack = zone-a

# Nodes find each other from this list, and link over TLS on port 6369.
node.cookie = {cookie}
cluster.discovery = static
cluster.static.seeds = {seeds}
cluster.proto_dist = {protocol}
node.ssl_dist_optfile = {etc}/ssl_dist.conf
node.epmd = off
node.dist_listen_min = 6369
node.dist_listen_max = 6369
{partitions}
# Clients need TLS and a password. Add devices with `meshmq_ctl user add NAME PASSWORD`.
listener.ssl.external = {bind}:8883
listener.ssl.external.certfile = {etc}/certs/server.pem
listener.ssl.external.keyfile = {etc}/certs/server.key
allow_anonymous = false
acl_file = {etc}/acl.conf
acl_nomatch = deny
auth.user.1.username = backend
auth.user.1.password = {backend}

# Dashboard, API, metrics and health checks. The user and the API key are both named admin.
dashboard.listener.http = {local}:18083
dashboard.listener.https = {bind}:18084
dashboard.listener.https.certfile = {etc}/certs/server.pem
dashboard.listener.https.keyfile = {etc}/certs/server.key
{names}dashboard.default_user.password = {dashboard}
management.default_application.secret = {api}

# How long the messages for an offline MQTT 3 client are kept.
zone.external.session_expiry_interval = 7d
# Every node holds all retained messages in memory.
retainer.max_retained_messages = 1000000
# Set this if other programs need space on the same disk.
#node.session_store_max = 20GB

# Recommended settings. `meshmq_ctl doctor` suggests more when you add queues and sinks.
{recommended})";

std::string partition_settings(std::size_t nodes) {
  if (nodes < 2) return {};
  if (nodes == 2)
    return "# After both nodes have stopped, clients wait for the node that has their sessions.\n"
           "cluster.restart_wait = 1m\n";
  std::string text =
      "# During a network partition, only the majority serves clients.\n"
      "cluster.partition_handling = pause_minority\n";
  if (nodes >= 5) text += "# Two nodes can be cut off together.\ncluster.session_copies = 2\n";
  return text;
}

std::string recommended_settings() {
  std::string text;
  for (const Advice& row : advice_table()) {
    if (row.recommended && row.key.find('*') == std::string_view::npos)
      text += fmt::format("# Without this, {}.\n{} = {}\n", row.otherwise, row.key, row.value);
  }
  return text;
}

std::string seeds_of(const ClusterPlan& plan) {
  return fmt::format("meshmq@{}", fmt::join(plan.hosts, ",meshmq@"));
}

/// The key has no wildcards, and HTTPS does not need it.
std::string allowed_hosts_line(std::vector<std::string> names) {
  std::erase_if(names, is_wildcard_name);
  return names.empty() ? "" : fmt::format("dashboard.hosts = {}\n", fmt::join(names, ","));
}

/// Several nodes can share a machine if each has its own loopback address.
std::string bind_address(const ClusterPlan& plan, const std::string& host) {
  if (plan.has(HostKind::ipv6)) return config::is_loopback(host) ? "[::1]" : "[::]";
  if (!config::is_loopback(host)) return "0.0.0.0";
  return host == "localhost" ? "127.0.0.1" : host;
}

}  // namespace

std::string render_node_conf(const ClusterPlan& plan, const std::string& host,
                             const ClusterSecrets& secrets) {
  using fmt::arg;
  const std::string bind = bind_address(plan, host);
  return fmt::format(fmt::runtime(node_conf_template), arg("host", host), arg("data", plan.data_dir(host)),
                     arg("log", plan.root.empty() ? "/var/log/meshmq" : "log"),
                     arg("etc", plan.config_dir(host)), arg("cookie", secrets.cookie),
                     arg("seeds", seeds_of(plan)),
                     arg("protocol", plan.has(HostKind::ipv6) ? "inet6_tls" : "inet_tls"),
                     arg("partitions", partition_settings(plan.hosts.size())), arg("bind", bind),
                     arg("local", config::is_loopback(host) ? bind : "127.0.0.1"),
                     arg("names", allowed_hosts_line(plan.names)), arg("backend", secrets.backend_password),
                     arg("dashboard", secrets.dashboard_password), arg("api", secrets.api_secret),
                     arg("recommended", recommended_settings()));
}

std::string adapt_node_conf(const std::string& text, const ClusterPlan& plan, const std::string& model,
                            const std::string& host) {
  const std::pair<std::string, std::string> prefixes[] = {
      {plan.config_dir(model) + "/", plan.config_dir(host) + "/"},
      {bind_address(plan, model) + ":", bind_address(plan, host) + ":"},
      {model + ":", host + ":"}};
  std::string adapted;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line); adapted += line + "\n") {
    const std::size_t equals = line.find('=');
    if (equals == std::string::npos) continue;
    const std::string key(trim(std::string_view(line).substr(0, equals)));
    const std::string value(trim(std::string_view(line).substr(equals + 1)));
    for (const auto& [from, to] : prefixes) {
      // A database may well run on the model's host.
      const bool is_own = from.ends_with('/') || key.find("listener.") != std::string::npos;
      if (is_own && value.starts_with(from))
        line = fmt::format("{} = {}{}", key, to, value.substr(from.size()));
    }
    if (key == "node.name") line = "node.name = meshmq@" + host;
    if (key == "cluster.static.seeds") line = "cluster.static.seeds = " + seeds_of(plan);
    if (key == "node.rack") line = fmt::format("#{}", line);
  }
  return adapted;
}

std::string render_link_options(const ClusterPlan& plan, const std::string& host) {
  const std::string files = fmt::format(R"([{{certfile, "{0}/certs/node.pem"}},
           {{keyfile, "{0}/certs/node.key"}},
           {{cacertfile, "{0}/certs/ca.pem"}}])",
                                        plan.config_dir(host));
  return fmt::format(
      "%% TLS between nodes. Both sides need a certificate from this CA.\n"
      "[{{server, {0}}},\n {{client, {0}}}].\n",
      files);
}

std::string render_starter_acl() {
  return R"(%% The first matching rule decides.
%% Keep this file the same on all nodes, and run `meshmq_ctl acl reload` after a change.

%% Your application may use the topics of all devices.
{allow, {user, "backend"}, pubsub, ["devices/#"]}.

%% A device may use the topics below its own username.
{allow, all, pubsub, ["devices/${username}/#"]}.

{deny, all}.
)";
}

std::string render_passwords(const ClusterSecrets& secrets) {
  return fmt::format(R"(# The dashboard user admin
DASHBOARD_PASSWORD={}
# The API key admin
API_SECRET={}
# The MQTT user backend
BACKEND_PASSWORD={}
)",
                     secrets.dashboard_password, secrets.api_secret, secrets.backend_password);
}

}  // namespace meshmq::server
