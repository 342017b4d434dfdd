#pragma once
// Acknowledged messages that full queues have evicted, for the node's log and alarm.

#include <algorithm>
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

/// What offline queues hold beyond their default length: see Config::keeps_surplus().
struct Surplus {
  std::uint64_t queues = 0;
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  std::uint64_t largest_bytes = 0;  ///< of one queue

  void add(const Surplus& other) {
    queues += other.queues;
    messages += other.messages;
    bytes += other.bytes;
    largest_bytes = std::max(largest_bytes, other.largest_bytes);
  }
};

/// The resource for which surplus is evicted.
enum class Shortage : std::uint8_t { store, disk, memory };

}  // namespace meshmq::broker
