#include "server/init/next_steps.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>

namespace meshmq::server {

namespace {

std::string shell_path(const std::string& directory, const std::string& name) {
  const std::string path = std::filesystem::path(directory) / name;
  return path.find_first_of(" $&;()*?<>|`") == std::string::npos ? path : "'" + path + "'";
}

std::string scp_host(const std::string& host) {
  return kind_of_host(host) == HostKind::ipv6 ? "[" + host + "]" : host;
}

std::string ctl_invocation(const ClusterPlan& plan, const std::string& out) {
  if (plan.in_place) return "meshmq_ctl --config " + shell_path(out, plan.hosts.front() + "/meshmq.conf");
  return plan.root.empty() ? "sudo meshmq_ctl" : "meshmq_ctl";
}

std::string installation_commands(const ClusterPlan& plan) {
  if (!plan.root.empty())
    return fmt::format(
        "    cp -r meshmq-node/* {} && rm -r meshmq-node\n"
        "    chmod go= {}\n    meshmq start\n",
        shell_path(plan.root, "etc/meshmq"), shell_path(plan.root, "etc/meshmq/meshmq.conf"));
  // The package has started a node as meshmq@127.0.0.1, whose data only another address inherits by itself.
  return fmt::format(R"(    sudo systemctl stop meshmq
    sudo cp -r meshmq-node/* /etc/meshmq && rm -r meshmq-node
    sudo chgrp -R meshmq /etc/meshmq && sudo chmod -R g+rX /etc/meshmq
{}    sudo systemctl start meshmq
)",
                     plan.has(HostKind::name) ? "    sudo -u meshmq meshmq adopt\n" : "");
}

std::string start_commands(const ClusterPlan& plan, const std::string& out,
                           const std::vector<std::string>& hosts) {
  std::string text = plan.in_place ? "Start each node:\n\n" : "Copy each folder to its host:\n\n";
  for (const std::string& host : hosts) {
    text += plan.in_place
                ? fmt::format("    meshmq start --config {}\n", shell_path(out, host + "/meshmq.conf"))
                : fmt::format("    scp -rp {} {}:meshmq-node\n", shell_path(out, host), scp_host(host));
  }
  return plan.in_place ? text : text + "\nOn each of these hosts:\n\n" + installation_commands(plan);
}

}  // namespace

std::string steps_after_creation(const ClusterPlan& plan, const std::string& out) {
  return fmt::format(R"(Wrote a folder for each node to {0}. Keep this directory private, and back it up.

{1}
On one node, add a device and check the cluster:

    {2} user add sensor-1 PASSWORD
    {2} doctor

Clients connect to port 8883, with {3} as their CA file.
The dashboard is at https://{4}:18084, and the passwords are in {5}.)",
                     out, start_commands(plan, out, plan.hosts), ctl_invocation(plan, out),
                     shell_path(out, "ca.pem"), scp_host(plan.hosts.front()),
                     shell_path(out, "passwords.txt"));
}

std::string steps_after_addition(const ClusterPlan& plan, const std::string& out,
                                 const std::vector<std::string>& added) {
  const bool reaches_three = plan.hosts.size() >= 3 && plan.hosts.size() - added.size() < 3;
  return fmt::format(
      "Added {}, with the settings and ACL in {}.\n\n{}\n"
      "The other nodes need no change. Check the cluster with `{} doctor`.{}",
      fmt::join(added, ", "), shell_path(out, plan.hosts.front()), start_commands(plan, out, added),
      ctl_invocation(plan, out),
      reaches_three
          ? "\nWith three nodes, consider cluster.partition_handling = pause_minority on all of them."
          : "");
}

std::string steps_after_renewal(const ClusterPlan& plan, const std::string& out, int days) {
  std::string text = fmt::format("Renewed the certificates for {} days.\n", days);
  if (!plan.in_place) {
    text += "\nCopy them to each host:\n\n";
    for (const std::string& host : plan.hosts)
      text += fmt::format("    scp {}/{{node,server}}.pem {}:\n", shell_path(out, host + "/certs"),
                          scp_host(host));
    text += fmt::format("\nOn each host:\n\n    {}cp node.pem server.pem {}\n\n",
                        plan.root.empty() ? "sudo " : "", shell_path(plan.config_dir(""), "certs"));
  }
  return text + "The nodes load them within ten seconds, without a restart. Clients need no change.";
}

std::string steps_after_devices(const ClusterPlan& plan, const std::string& out, int days) {
  return fmt::format(R"(Wrote the certificates and keys to {0}. They are valid for {1} days.
Give each device its two files, and {2} as its CA file.

If port 8884 is not open yet, copy {3} to {4} on each node.
Then add these lines to each meshmq.conf, and run `meshmq_ctl conf reload` there:

    listener.ssl.devices = {5}8884
    listener.ssl.devices.certfile = {4}/server.pem
    listener.ssl.devices.keyfile = {4}/server.key
    listener.ssl.devices.cacertfile = {4}/device-ca.pem
    listener.ssl.devices.verify = verify_peer
    listener.ssl.devices.fail_if_no_peer_cert = true
    listener.ssl.devices.peer_cert_as_username = cn
    listener.ssl.devices.zone = certified
    zone.certified.inherits = external
    zone.certified.require_cert_auth = on
    zone.certified.bypass_auth_plugins = true
    zone.certified.allow_anonymous = true)",
                     shell_path(out, "devices"), days, shell_path(out, "ca.pem"),
                     shell_path(out, "device-ca.pem"), plan.config_dir("HOST") + "/certs",
                     plan.has(HostKind::ipv6) ? "[::]:"
                     : plan.in_place          ? "HOST:"
                                              : "");
}

}  // namespace meshmq::server
