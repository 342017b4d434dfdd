#pragma once
// What viewers must not read. A URL, a statement or a backend's error may hold a secret, whatever its key is
// called. ApiServer passes every response to a viewer through redaction_of().

#include <string_view>

#include <functional>
#include "admin/context/configuration.hpp"
#include "http/message.hpp"

namespace meshmq::rest {

inline constexpr std::string_view redacted = "******";

/// Whether viewers see `redacted` in the place of `value`, a present or pending value of the setting.
bool is_hidden_from_viewers(const admin::ConfigEntry& entry, std::string_view value);

/// Removes the servers, queries and errors of backends, also those that other nodes report, and the URLs of
/// `configuration` (may be nullptr). Payloads are left alone.
/// Reads the settings now, and returns the work on `response`, which any thread may do.
std::function<void()> redaction_of(http::Response& response, const admin::Configuration* configuration);

}  // namespace meshmq::rest
