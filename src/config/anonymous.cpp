#include "config/anonymous.hpp"

#include <fmt/format.h>

namespace meshmq::config {

namespace {

/// Whether every client must present a certificate or a pre-shared key.
bool knows_everybody(const Listener& listener) {
  if (!listener.has_tls()) return false;
  const tls::Options& tls = listener.tls;
  return tls.certificate.certfile.empty() ? !tls.psk_file.empty() : tls.fail_if_no_peer_cert;
}

bool is_open(const Config& config, const Listener& listener) {
  return listener.kind != "unix" && !is_loopback(listener.host) && !knows_everybody(listener) &&
         config.node.broker.zone(listener.zone_index).allow_anonymous;
}

}  // namespace

bool is_loopback(std::string_view host) {
  const bool numeric = host.find_first_not_of("0123456789.") == std::string_view::npos;
  return (numeric && host.starts_with("127.")) || host == "::1" || host == "localhost";
}

std::optional<Finding> anonymous_access(const Config& config) {
  std::string listeners;
  for (const Listener& listener : config.listeners) {
    if (!is_open(config, listener)) continue;
    listeners += fmt::format("{}listener.{}.{}", listeners.empty() ? "" : ", ", listener.kind, listener.name);
  }
  if (listeners.empty()) return std::nullopt;
  const std::string message = fmt::format(
      "anonymous clients can connect from other hosts ({}): anyone who can reach this node can publish and "
      "subscribe",
      listeners);
  return Finding{"anonymous_access", Severity::serious, message,
                 "Set allow_anonymous = false, or listen on 127.0.0.1 only."};
}

}  // namespace meshmq::config
