#pragma once
// Refutes the wills that the other side of a partition has published for nodes that never failed.

#include <cstdint>
#include <set>
#include <string_view>

#include "base/hash.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// The upper half of a presumed will's id names the process that had the connection.
inline constexpr std::uint64_t process_tag_mask = 0xFFFFFFFF00000000;

inline std::uint64_t process_tag(std::string_view node, std::uint64_t incarnation) {
  return hash_mix(hash_bytes(node), incarnation) & process_tag_mask;
}

/// This process, and those that it has a link to. Each of them publishes its clients' wills itself.
struct RunningProcesses {
  std::set<std::uint64_t> tags;

  bool refute(const mqtt::Message& message) const {
    return message.will() == mqtt::WillKind::presumed && tags.contains(message.id() & process_tag_mask);
  }
};

}  // namespace meshmq::broker
