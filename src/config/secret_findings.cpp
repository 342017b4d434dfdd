#include "config/secret_findings.hpp"

#include <fmt/format.h>

#include "config/anonymous.hpp"

namespace meshmq::config {

namespace {

void check_public_cookie(const std::string& node, std::string_view key, std::string_view cookie,
                         const char* remedy, Findings& found) {
  // The second is the placeholder in packaging/kubernetes/meshmq.yaml.
  const bool is_public = cookie == default_cookie || cookie == "CHANGE-ME" || cookie == "emqxsecretcookie";
  if (!is_public || is_loopback(node.substr(node.find('@') + 1))) return;
  found.push_back({"public_cookie", Severity::serious,
                   fmt::format("{} has its publicly known default value and {} is not a loopback address: "
                               "anyone who can reach this node can join its cluster",
                               key, node),
                   remedy});
}

void check_public_api_secret(const Management& management, Findings& found) {
  const auto open = [](const HttpListener& listener) { return listener.on && !is_loopback(listener.host); };
  if (management.application_secret != default_application_secret || management.application_id.empty() ||
      !management.application_secret_file.empty() ||
      (!open(management.dashboard) && !open(management.api) && !open(management.dashboard_tls) &&
       !open(management.api_tls)))
    return;
  found.push_back({"public_api_secret", Severity::warning,
                   fmt::format("management.default_application.secret has its publicly known default value, "
                               "so {} can use the management API from this host only",
                               management.application_id),
                   "Set it to a secret."});
}

/// An operator who takes names from certificates may assume that every client's name is verified.
void check_unverified_names(const Listener& listener, Findings& found) {
  const tls::Options& options = listener.tls;
  const bool username = options.peer_cert_as_username != tls::PeerCertAs::nothing;
  const bool client_id = options.peer_cert_as_clientid != tls::PeerCertAs::nothing;
  if (!listener.has_tls() || options.verify_peer || (!username && !client_id)) return;
  const std::string key = fmt::format("listener.{}.{}", listener.kind, listener.name);
  found.push_back({"unverified_names", Severity::serious,
                   fmt::format("{}.peer_cert_as_{}: client certificates are not requested, so clients can "
                               "claim any identity",
                               key, username ? "username" : "clientid"),
                   fmt::format("Set {}.verify = verify_peer and fail_if_no_peer_cert = true.", key)});
}

}  // namespace

Findings secret_findings(const Config& config) {
  Findings found;
  const Mesh& mesh = config.mesh;
  check_public_api_secret(config.management, found);
  for (const Listener& listener : config.listeners) check_unverified_names(listener, found);
  if (!mesh.previous_cookie.empty()) {
    found.push_back({"previous_cookie", Severity::warning, "node.previous_cookie is still accepted",
                     "Remove it once all nodes have the new node.cookie."});
  }
  if (mesh.allow_plaintext && !mesh.tls_file().empty()) {
    found.push_back({"plaintext_links", Severity::warning,
                     "cluster.allow_plaintext is on, so nodes without a certificate can link",
                     "Turn it off once all nodes use TLS."});
  }
  check_public_cookie(config.node.name, "node.cookie", mesh.cookie, "Set node.cookie to a secret.", found);
  check_public_cookie(config.node.name, "node.previous_cookie", mesh.previous_cookie,
                      "Remove node.previous_cookie, and restart.", found);
  return found;
}

}  // namespace meshmq::config
