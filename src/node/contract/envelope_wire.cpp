#include "node/contract/envelope_wire.hpp"

#include <cstdint>
#include <utility>
#include <vector>

#include "base/bytes.hpp"

namespace meshmq::node {

using broker::PickList;
using broker::PickListPtr;
using broker::SharedPick;

namespace {

constexpr std::uint8_t list_ordinary = 0x01;
constexpr std::uint8_t pick_sticky = 0x01;
constexpr std::uint8_t pick_last_resort = 0x02;
constexpr std::uint8_t pick_requeued = 0x04;

/// Returns nullptr if the input is truncated.
PickListPtr read_picks(ByteReader& r) {
  const bool ordinary = (r.u8() & list_ordinary) != 0;
  const std::uint64_t count = r.varint();
  std::vector<SharedPick> picks;
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) {
    SharedPick pick;
    pick.group = r.bytes16();
    pick.number = r.u32();
    pick.attempts = r.u8();
    const std::uint8_t flags = r.u8();
    pick.sticky = (flags & pick_sticky) != 0;
    pick.last_resort = (flags & pick_last_resort) != 0;
    pick.requeued = (flags & pick_requeued) != 0;
    picks.push_back(pick);
  }
  return r.ok() ? std::make_shared<const PickList>(ordinary, picks) : nullptr;
}

}  // namespace

std::string encode_picks(const Envelope& envelope) {
  std::string out;
  if (envelope.picks) {
    ByteWriter w(out);
    w.u8(envelope.picks->ordinary() ? list_ordinary : 0);
    w.varint(envelope.picks->picks().size());
    for (const SharedPick& pick : envelope.picks->picks()) {
      w.bytes16(pick.group);
      w.u32(pick.number);
      w.u8(pick.attempts);
      w.u8(static_cast<std::uint8_t>((pick.sticky ? pick_sticky : 0) | (pick.requeued ? pick_requeued : 0) |
                                     (pick.last_resort ? pick_last_resort : 0)));
    }
  }
  return out;
}

PickListPtr decode_picks(std::string_view bytes) {
  ByteReader r(bytes);
  return read_picks(r);
}

Result<Envelope> decode_envelope(std::string_view bytes, bool shared, WallMillis clock_ahead,
                                 std::uint16_t origin) {
  ByteReader r(bytes);
  Envelope envelope;
  if (shared) {
    envelope.picks = read_picks(r);
    if (!envelope.picks)
      return fail(Errc::malformed, "the shared-subscription targets of a forwarded message are truncated");
  }
  auto message = mqtt::Message::decode(r.rest(), clock_ahead, origin);
  if (!message) return fail(message.error().code, message.error().message);
  envelope.message = std::move(*message);
  return envelope;
}

}  // namespace meshmq::node
