#pragma once
// One object for the copies of a message that sessions read from disk or bring from another node.

#include <cstddef>
#include <cstdint>
#include <unordered_map>

#include "base/time.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// An id does not prove equality: a copy with another topic or QoS keeps it.
bool have_equal_content(const mqtt::Message& a, const mqtt::Message& b);

/// A message stays listed while anyone else holds it. Thread rule: one owner.
class SharedMessages {
 public:
  /// Keeps a sweep short. Beyond it, only large messages are listed.
  static constexpr std::size_t messages_max = 65'536;
  /// Since the last use. Otherwise, the tables of two workers would keep each other's entries.
  static constexpr Duration lifetime = std::chrono::seconds(60);

  static bool is_large(const mqtt::Message& message) {
    return message.footprint() >= mqtt::Message::large_payload_bytes;
  }

  std::size_t size() const { return entries_.size(); }
  /// An equal message that is in memory already, or else the argument.
  mqtt::MessagePtr intern(mqtt::MessagePtr message);
  /// How often a message was not listed because of `messages_max`.
  std::uint64_t overflow() const { return overflow_; }
  void tick(TimePoint now);

 private:
  struct Entry {
    mqtt::MessagePtr message;
    TimePoint used_at{};
  };

  void sweep();

  std::unordered_map<std::uint64_t, Entry> entries_;  ///< by a hash of id and size
  std::size_t added_bytes_ = 0;                       ///< since the last sweep
  std::uint64_t overflow_ = 0;
  TimePoint now_{};  ///< to the second
};

}  // namespace meshmq::broker
