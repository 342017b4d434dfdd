#pragma once
// Translates a mosquitto listener into MeshMQ's keys.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "config/translate/mosquitto_conf.hpp"

namespace meshmq::config {

/// Keys below `listener.<kind>.<name>.` or `zone.<name>.`, and their values.
using MosquittoSettings = std::vector<std::pair<std::string, std::string>>;

/// tcp, ssl, ws, wss, unix
std::string_view kind_of(const MosquittoListener& listener);
/// `access`: the options that control access to it.
MosquittoSettings listener_settings(const MosquittoListener& listener, const MosquittoOptions& access);

/// tls_versions for mosquitto's tls_version, which is a minimum.
std::string_view versions_from(std::string_view oldest);
bool has_tls(const MosquittoOptions& listener);
/// With pre-shared keys instead of a certificate.
bool has_psk(const MosquittoOptions& listener);
/// Whether the certificate or pre-shared key alone authenticates a client.
bool names_by_certificate(const MosquittoOptions& listener);

std::optional<std::uint64_t> mosquitto_number(std::string_view text);

}  // namespace meshmq::config
