#include "node/sessions/moves/session_wire.hpp"

#include <utility>

#include "base/fields.hpp"

namespace meshmq::node::wire {

namespace {

template <std::size_t I = 0>
Result<Frame> decode_kind(std::uint8_t kind, ByteReader& r) {
  if constexpr (I == Frame::alternatives) {
    return fail(Errc::unsupported, "session frame of unknown kind " + std::to_string(kind));
  } else {
    using Kind = Frame::At<I>;
    if (kind != static_cast<std::uint8_t>(Kind::kind)) return decode_kind<I + 1>(kind, r);
    Kind frame;
    FieldReader{r}(frame);
    if (!r.ok()) {
      return fail(Errc::malformed, "session frame of kind " + std::to_string(kind) + " is truncated");
    }
    return Frame(std::move(frame));
  }
}

}  // namespace

std::string encode(const Frame& frame) {
  return frame.visit([](const auto& f) { return encode_fields(f.kind, f); });
}

Result<Frame> decode(std::string_view bytes) {
  ByteReader r(bytes);
  const std::uint8_t kind = r.u8();
  if (!r.ok()) return fail(Errc::malformed, "empty session frame");
  return decode_kind(kind, r);
}

}  // namespace meshmq::node::wire
