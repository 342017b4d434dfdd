#pragma once
// The keys exhook.server.<name>.*, apart from those of the transport.

#include <cstdint>
#include <string>

#include "base/time.hpp"

namespace meshmq::exhook {

struct ServerSettings {
  std::string name{};
  std::string url{};
  Duration timeout = std::chrono::seconds(5);
  bool deny_on_failure = true;     ///< request_failed_action
  bool refuse_on_failure = false;  ///< publish_failed_action
  /// 0: a server whose first load fails is given up.
  Duration auto_reconnect = std::chrono::seconds(1);
  std::uint16_t pool_size = 1;
  bool v1_anonymous_result = false;
};

}  // namespace meshmq::exhook
