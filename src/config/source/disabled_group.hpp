#pragma once
// A listener or backend that an EMQX 5 configuration defines with `enable = false`.

#include <string>
#include <vector>

#include "config/source/source.hpp"

namespace meshmq::config {

/// The Setting::origin of its keys until it is enabled. It counts as a default: see is_default_origin().
inline constexpr const char* disabled_origin = "EMQX 5, disabled by default";

struct DisabledGroup {
  std::string name;                     ///< `listener.tcp.plant` or `auth.http_9`
  std::vector<std::string> backends{};  ///< itself, or the listener's own authenticators
  std::vector<Setting> settings{};      ///< listed even while it is disabled
  std::vector<Setting> when_enabled{};  ///< such as its zone, or its place in auth_order
};

}  // namespace meshmq::config
