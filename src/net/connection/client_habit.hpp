#pragma once
// Whether a client does nothing but acknowledge what it is sent.

#include <cstdint>
#include <string_view>

namespace meshmq::net {

enum class Habit : std::uint8_t {
  unknown,       ///< its CONNECT has not been handled
  listens,       ///< has connected and subscribed, at most
  acknowledges,  ///< sends PUBACKs that nothing waits for
  speaks,        ///< permanent, so that at most one read of a connection is late
};

/// Whole packets of one client, which the broker has just handled.
struct HandledPackets {
  std::string_view bytes;
  bool answered = false;  ///< they caused output for this client
  bool deferred = false;  ///< they may have waited to be read
};

inline Habit habit_after(Habit before, const HandledPackets& packets) {
  enum FirstByte : std::uint8_t { connect = 0x10, puback = 0x40, subscribe = 0x82, pingreq = 0xc0 };
  if (before == Habit::speaks) return before;
  bool acknowledged = false;
  bool pinged = false;
  for (std::size_t at = 0; at + 1 < packets.bytes.size();) {
    const auto first = static_cast<std::uint8_t>(packets.bytes[at]);
    const auto length = static_cast<std::uint8_t>(packets.bytes[at + 1]);
    if (first == connect || first == subscribe) return packets.deferred ? Habit::speaks : Habit::listens;
    if ((first != puback && first != pingreq) || length >= 0x80) return Habit::speaks;
    (first == puback ? acknowledged : pinged) = true;
    at += 2U + length;
  }
  if (!acknowledged || pinged) return before;
  // A PUBACK that lets a message go has found the session's window full.
  return packets.answered ? Habit::speaks : Habit::acknowledges;
}

}  // namespace meshmq::net
