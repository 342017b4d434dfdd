#include "server/init/init.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/printable.hpp"
#include "config/anonymous.hpp"
#include "config/installed.hpp"
#include "os/system_entropy.hpp"
#include "server/init/authority.hpp"
#include "server/init/init_directory.hpp"
#include "server/init/next_steps.hpp"
#include "server/init/node_templates.hpp"

namespace meshmq::server {

namespace {

constexpr const char* device_ca_file = "device-ca.pem";

constexpr const char* device_ca_key_file = "device-ca.key";

/// The name becomes a common name, a file name and a topic level.
Result<void> check_device_name(const InitDirectory& directory, const std::string& name) {
  static const RE2 valid(R"([[:alnum:]][\w.:@-]{0,63})");
  if (!RE2::FullMatch(name, valid)) {
    return fail(Errc::invalid_argument, fmt::format("'{}' is not a device name: use up to 64 letters, digits "
                                                    "and _.:@-, and begin with a letter or digit",
                                                    printable(name)));
  }
  if (!directory.has("devices/" + name + ".pem") && !directory.has("devices/" + name + ".key")) return {};
  return fail(Errc::already_exists, fmt::format("{0} has a certificate, so nothing was written. To issue "
                                                "another, move devices/{0}.pem and devices/{0}.key away.",
                                                name));
}

Result<CertificateAuthority> read_device_authority(const InitDirectory& directory) {
  const auto certificate = directory.read(device_ca_file);
  const auto key = directory.read(device_ca_key_file);
  if (!certificate || !key) return tl::unexpected((certificate ? key : certificate).error());
  for (const std::string& host : directory.hosts()) {
    if (directory.read(host + "/certs/ca.pem").value_or("").find(*certificate) != std::string::npos)
      return fail(Errc::invalid_argument,
                  host + "/certs/ca.pem contains device-ca.pem, so a device could pass as a node");
  }
  return CertificateAuthority{*certificate, *key};
}

/// Devices have a CA of their own, because nodes accept the certificates of the cluster's CA on their links.
/// It is created at the first call. Returns the days for which the certificates are valid.
Result<int> issue_device_certificates(const InitDirectory& directory, const std::vector<std::string>& names,
                                      KeyAlgorithm algorithm) {
  const bool is_new = !directory.has(device_ca_file) && !directory.has(device_ca_key_file);
  const auto authority =
      is_new ? CertificateAuthority::create(
                   fmt::format("MeshMQ device CA {:08x}", os::SystemEntropy().next() >> 32), algorithm)
             : read_device_authority(directory);
  if (!authority) return tl::unexpected(authority.error());
  InitDirectory::Files files;
  if (is_new) files = {{device_ca_file, authority->certificate}, {device_ca_key_file, authority->key}};
  for (const std::string& name : names) {
    if (const auto checked = check_device_name(directory, name); !checked)
      return tl::unexpected(checked.error());
    const auto key = generate_private_key(authority->algorithm());
    const auto certificate = key ? authority->issue(*key, {name}, CertificateAuthority::Use::device) : key;
    if (!certificate) return fail(certificate.error().code, "the device CA: " + certificate.error().message);
    files[fmt::format("devices/{}.key", name)] = key;
    files[fmt::format("devices/{}.pem", name)] = certificate;
  }
  return directory.create(files).map([&] { return authority->days_of_validity(); });
}

constexpr const char* init_plan_file = "init.json";

std::string random_hex_secret() {
  os::SystemEntropy entropy;
  return fmt::format("{:016x}{:016x}", entropy.next(), entropy.next());
}

/// Assumes that the nodes have MeshMQ installed where this machine has it, or else as a package.
ClusterPlan plan_new_cluster(const InitOptions& options) {
  ClusterPlan plan{options.hosts, options.names,
                   options.in_place || std::ranges::all_of(options.hosts, config::is_loopback)};
  if (std::error_code error; plan.in_place) {
    plan.root = std::filesystem::absolute(options.out + "/", error).lexically_normal().parent_path();
  } else if (const auto file = config::installed_file()) {
    plan.root = file->substr(0, file->rfind("/etc/meshmq/"));
  }
  return plan;
}

class ClusterFiles {
 public:
  ClusterFiles(const InitOptions& options, ClusterPlan plan, CertificateAuthority authority)
      : options_(options),
        directory_(options.out),
        plan_(std::move(plan)),
        authority_(std::move(authority)) {}

  Result<std::string> create() {
    const ClusterSecrets secrets{random_hex_secret(), random_hex_secret(), random_hex_secret(),
                                 random_hex_secret()};
    files_["ca.pem"] = authority_.certificate;
    files_["ca.key"] = authority_.key;
    files_["passwords.txt"] = render_passwords(secrets);
    files_[init_plan_file] = plan_.to_json();
    for (const std::string& host : plan_.hosts)
      add_node(host, render_node_conf(plan_, host, secrets), render_starter_acl());
    return directory_.create(files_).map([&] { return steps_after_creation(plan_, options_.out); });
  }

  Result<std::string> extend() {
    const std::string& model = plan_.hosts.front();
    for (const std::string& host : options_.added) {
      const auto adapt = [&](const std::string& text) { return adapt_node_conf(text, plan_, model, host); };
      add_node(host, directory_.read(model + "/meshmq.conf").map(adapt),
               directory_.read(model + "/acl.conf"));
      if (directory_.has(device_ca_file))
        files_[fmt::format("{}/certs/{}", host, device_ca_file)] = directory_.read(device_ca_file);
    }
    return directory_.create(files_).map(
        [&] { return steps_after_addition(plan_, options_.out, options_.added); });
  }

  /// The keys stay, so that a node never reads a certificate and a key that do not match.
  Result<std::string> renew() {
    for (const std::string& host : plan_.hosts)
      certify(host, directory_.read(host + "/certs/node.key"), directory_.read(host + "/certs/server.key"));
    if (!options_.names.empty()) files_[init_plan_file] = plan_.to_json();
    return directory_.supersede(files_).map(
        [&] { return steps_after_renewal(plan_, options_.out, authority_.days_of_validity()); });
  }

 private:
  using Text = Result<std::string>;

  void add_node(const std::string& host, const Text& conf, const Text& acl) {
    files_[host + "/meshmq.conf"] = conf;
    files_[host + "/acl.conf"] = acl;
    files_[host + "/ssl_dist.conf"] = render_link_options(plan_, host);
    files_[host + "/certs/ca.pem"] = authority_.certificate;
    const Text& node_key = files_[host + "/certs/node.key"] = generate_private_key(authority_.algorithm());
    const Text& server_key = files_[host + "/certs/server.key"] =
        generate_private_key(authority_.algorithm());
    certify(host, node_key, server_key);
  }

  void certify(const std::string& host, const Text& node_key, const Text& server_key) {
    using Use = CertificateAuthority::Use;
    std::vector<std::string> names = plan_.names;
    names.insert(names.begin(), host);
    files_[host + "/certs/node.pem"] = node_key ? authority_.issue(*node_key, {host}, Use::links) : node_key;
    files_[host + "/certs/server.pem"] =
        server_key ? authority_.issue(*server_key, names, Use::listeners) : server_key;
  }

  const InitOptions& options_;
  const InitDirectory directory_;
  const ClusterPlan plan_;
  const CertificateAuthority authority_;
  InitDirectory::Files files_;
};

Result<std::string> init_new_cluster(const InitOptions& options) {
  const ClusterPlan plan = plan_new_cluster(options);
  if (const auto valid = plan.check(); !valid) return tl::unexpected(valid.error());
  const auto authority =
      CertificateAuthority::create("MeshMQ CA " + random_hex_secret().substr(0, 8),
                                   options.rsa ? KeyAlgorithm::rsa2048 : KeyAlgorithm::p256);
  if (!authority) return tl::unexpected(authority.error());
  return ClusterFiles(options, plan, *authority).create();
}

std::string expiry_warning(const CertificateAuthority& authority) {
  const int days = authority.days_of_validity();
  if (days == CertificateAuthority::issued_days) return {};
  return fmt::format(
      "\nWarning: the CA expires in {} days, and the certificates with it. Replace it before then.", days);
}

Result<std::string> init_existing_cluster(const InitOptions& options) {
  const InitDirectory directory(options.out);
  auto plan = directory.read(init_plan_file).and_then(ClusterPlan::from_json);
  if (!plan)
    return fail(Errc::io, plan.error().message + ". --out must be a directory that `meshmq init` wrote.");
  plan->hosts = directory.hosts();
  if (plan->hosts.empty()) return fail(Errc::not_found, options.out + " has no folder of a node");
  plan->hosts.insert(plan->hosts.end(), options.added.begin(), options.added.end());
  for (const std::string& name : options.names) {
    if (std::ranges::count(plan->names, name) == 0) plan->names.push_back(name);
  }
  if (const auto valid = plan->check(); !valid) return tl::unexpected(valid.error());
  const auto certificate = directory.read("ca.pem");
  const auto key = directory.read("ca.key");
  if (!certificate || !key) return certificate ? key : certificate;
  for (const std::string& host : directory.hosts()) {
    const auto trusted = directory.read(host + "/certs/ca.pem");
    if (trusted && trusted->find(*certificate) == std::string::npos)
      return fail(
          Errc::invalid_argument,
          host + "/certs/ca.pem does not contain ca.pem, so that node would refuse the new certificates");
  }
  const CertificateAuthority authority{*certificate, *key};
  if (!options.devices.empty()) {
    return issue_device_certificates(directory, options.devices, authority.algorithm()).map([&](int days) {
      return steps_after_devices(*plan, options.out, days);
    });
  }
  ClusterFiles files(options, *plan, authority);
  const auto steps = options.renew ? files.renew() : files.extend();
  return steps.map(
      [&](const std::string& text) { return text + expiry_warning(authority) + directory.warnings(); });
}

}  // namespace

Result<std::string> run_init(const InitOptions& options) {
  if (options.out.empty()) return fail(Errc::invalid_argument, "--out must name a directory");
  const bool exists = options.renew || !options.added.empty() || !options.devices.empty();
  return exists ? init_existing_cluster(options) : init_new_cluster(options);
}

}  // namespace meshmq::server
