#pragma once
// Acknowledged messages that full queues have evicted, for the node's log and alarm.

#include <cstdint>
#include <string>
#include <string_view>

namespace meshmq::broker {

/// Of one worker since its last report.
struct Evictions {
  std::uint64_t count = 0;
  std::string client_id{};  ///< of the first
  std::string_view key{};   ///< of the limit that evicted the first; a literal
};

}  // namespace meshmq::broker
