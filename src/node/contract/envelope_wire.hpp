#pragma once
// The wire form of an Envelope between nodes: docs/wire/forward-v1.md. Frozen once released.

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/time.hpp"
#include "node/contract/envelope.hpp"

namespace meshmq::node {

/// Encodes the picks that precede the message; empty if there are none.
std::string encode_picks(const Envelope& envelope);
/// Undoes encode_picks().
broker::PickListPtr decode_picks(std::string_view bytes);
/// `shared`: picks precede the message. `clock_ahead`: how far our clock is ahead of the sender's. `origin`:
/// the sender's slot.
Result<Envelope> decode_envelope(std::string_view bytes, bool shared, WallMillis clock_ahead = 0,
                                 std::uint16_t origin = 0);

}  // namespace meshmq::node
