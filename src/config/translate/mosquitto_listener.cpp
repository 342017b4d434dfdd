#include "config/translate/mosquitto_listener.hpp"

#include <fmt/format.h>

#include <charconv>

namespace meshmq::config {

namespace {

void add_tls(const MosquittoOptions& own, const MosquittoOptions& access, MosquittoSettings& settings) {
  const auto same = [&](const MosquittoOptions& from, std::string_view word, std::string_view key) {
    if (from.find(word) != nullptr) settings.emplace_back(key, from.value(word));
  };
  if (has_psk(own)) {
    same(access, "psk_file", "psk_file");
    same(own, "ciphers", "psk_ciphers");
    // A resumed session does not name its identity again.
    if (names_by_certificate(own)) settings.emplace_back("reuse_sessions", "off");
    return;
  }
  same(own, "certfile", "certfile");
  same(own, "keyfile", "keyfile");
  same(own, own.find("cafile") != nullptr ? "cafile" : "capath", "cacertfile");
  same(own, "dhparamfile", "dhfile");
  if (!own.says("require_certificate") && !names_by_certificate(own)) return;
  same(own, "crlfile", "crlfile");
  settings.emplace_back("verify", "verify_peer");
  settings.emplace_back("fail_if_no_peer_cert", "true");
}

/// There the lists of TLS 1.2 and 1.3 are two, and each has its default.
void add_ciphers(const MosquittoOptions& own, MosquittoSettings& settings) {
  const std::string older = own.value("ciphers");
  const std::string newest = own.value("ciphers_tls1.3");
  if (older.empty() && newest.empty()) return;
  constexpr std::string_view all =
      "TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256";
  settings.emplace_back(
      "ciphers", fmt::format("{}:{}", newest.empty() ? all : newest, older.empty() ? "DEFAULT" : older));
}

void add_websocket(const MosquittoOptions& own, MosquittoSettings& settings) {
  settings.emplace_back("mqtt_path", "/[...]");
  settings.emplace_back("fail_if_no_subprotocol", "false");
  if (own.find("websockets_origin") == nullptr) return;
  settings.emplace_back("check_origin_enable", "true");
  settings.emplace_back("allow_origin_absence", "false");
  settings.emplace_back("check_origins", own.value("websockets_origin"));
}

/// The oldest that is spoken.
}  // namespace

std::string_view versions_from(std::string_view oldest) {
  if (oldest == "tlsv1.3") return "tlsv1.3";
  return oldest == "tlsv1.1" ? "tlsv1.3,tlsv1.2,tlsv1.1" : "tlsv1.3,tlsv1.2";
}

bool has_psk(const MosquittoOptions& listener) {
  return listener.find("certfile") == nullptr && listener.find("psk_hint") != nullptr;
}

bool has_tls(const MosquittoOptions& listener) {
  return listener.find("certfile") != nullptr || has_psk(listener);
}

bool names_by_certificate(const MosquittoOptions& listener) {
  return listener.says("use_identity_as_username") || listener.says("use_subject_as_username");
}

std::string_view kind_of(const MosquittoListener& listener) {
  if (!listener.unix_path.empty()) return "unix";
  const bool tls = has_tls(listener.options);
  if (listener.options.value("protocol") == "websockets") return tls ? "wss" : "ws";
  return tls ? "ssl" : "tcp";
}

MosquittoSettings listener_settings(const MosquittoListener& listener, const MosquittoOptions& access) {
  const MosquittoOptions& own = listener.options;
  MosquittoSettings settings;
  if (has_tls(own)) {
    add_tls(own, access, settings);
    if (!has_psk(own)) add_ciphers(own, settings);
    if (own.find("tls_version") != nullptr)
      settings.emplace_back("tls_versions", versions_from(own.value("tls_version")));
    if (names_by_certificate(own)) {
      const bool cn = own.says("use_identity_as_username") || has_psk(own);
      settings.emplace_back("peer_cert_as_username", cn ? "cn" : "dn");
    }
  }
  if (own.value("protocol") == "websockets") add_websocket(own, settings);
  if (mosquitto_number(own.value("max_connections")).value_or(0) > 0)
    settings.emplace_back("max_connections", own.value("max_connections"));
  if (own.find("enable_proxy_protocol") != nullptr) settings.emplace_back("proxy_protocol", "on");
  if (own.find("mount_point") != nullptr) settings.emplace_back("mountpoint", own.value("mount_point"));
  if (own.value("socket_domain") == "ipv6" && listener.host.empty())
    settings.emplace_back("access.1", "deny 0.0.0.0/0");
  return settings;
}

std::optional<std::uint64_t> mosquitto_number(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

}  // namespace meshmq::config
