#include "node/sessions/moves/session_wire.hpp"

#include <type_traits>
#include <utility>

#include "base/bytes.hpp"

namespace meshmq::node::wire {

namespace {

struct Encoder {
  ByteWriter& w;

  void operator()(const TakeOver& f) const {
    w.u64(f.request);
    w.u64(f.stamp.time);
    w.u64(f.stamp.writer);
    w.u8(f.clean_start ? 1 : 0);
    w.bytes16(f.client_id);
    if (f.void_before != 0 || f.replaces_will) w.u64(f.void_before);
    if (f.replaces_will) w.u8(1);
  }
  void operator()(const Answer& f) const {
    w.u64(f.request);
    w.u8(static_cast<std::uint8_t>(f.outcome));
    w.bytes16(f.node);
  }
  void operator()(const Image& f) const {
    w.u64(f.request);
    w.u8(f.last ? 1 : 0);
    w.bytes(f.bytes);
  }
  void operator()(const Backlog& f) const {
    w.u64(f.request);
    w.u8(f.last ? 1 : 0);
    w.bytes(f.bytes);
  }
  void operator()(const BacklogStored& f) const { w.u64(f.request); }
  void operator()(const Awaited& f) const { w.u64(f.request); }
  void operator()(const Relay& f) const {
    w.u64(f.request);
    w.bytes(f.bytes);
  }
  void operator()(const Adopted& f) const { w.u64(f.request); }
  void operator()(const CaughtUp& f) const { w.u64(f.request); }
  void operator()(const Committed& f) const { w.u64(f.request); }
  void operator()(const Over& f) const { w.u64(f.request); }
  void operator()(const Kick& f) const { w.bytes16(f.client_id); }
  void operator()(const Refused& f) const { w.u64(f.request); }
  void operator()(const Offer& f) const { w.bytes16(f.client_id); }
  void operator()(const Behind& f) const {
    w.u64(f.key);
    w.u64(f.newer.time);
    w.u64(f.newer.writer);
  }
};

void read(ByteReader& r, TakeOver& f) {
  f.request = r.u64();
  f.stamp.time = r.u64();
  f.stamp.writer = r.u64();
  f.clean_start = r.u8() != 0;
  f.client_id = r.bytes16();
  if (!r.at_end()) f.void_before = r.u64();
  if (!r.at_end()) f.replaces_will = r.u8() != 0;
}
void read(ByteReader& r, Answer& f) {
  f.request = r.u64();
  f.outcome = static_cast<Outcome>(r.u8());
  f.node = r.bytes16();
}
void read(ByteReader& r, Image& f) {
  f.request = r.u64();
  f.last = r.u8() != 0;
  f.bytes = r.rest();
}
void read(ByteReader& r, Backlog& f) {
  f.request = r.u64();
  f.last = r.u8() != 0;
  f.bytes = r.rest();
}
void read(ByteReader& r, BacklogStored& f) {
  f.request = r.u64();
}
void read(ByteReader& r, Awaited& f) {
  f.request = r.u64();
}
void read(ByteReader& r, Relay& f) {
  f.request = r.u64();
  f.bytes = r.rest();
}
void read(ByteReader& r, Adopted& f) {
  f.request = r.u64();
}
void read(ByteReader& r, CaughtUp& f) {
  f.request = r.u64();
}
void read(ByteReader& r, Committed& f) {
  f.request = r.u64();
}
void read(ByteReader& r, Over& f) {
  f.request = r.u64();
}
void read(ByteReader& r, Kick& f) {
  f.client_id = r.bytes16();
}
void read(ByteReader& r, Refused& f) {
  f.request = r.u64();
}
void read(ByteReader& r, Offer& f) {
  f.client_id = r.bytes16();
}
void read(ByteReader& r, Behind& f) {
  f.key = r.u64();
  f.newer.time = r.u64();
  f.newer.writer = r.u64();
}

template <std::size_t I = 0>
Result<Frame> decode_kind(std::uint8_t kind, ByteReader& r) {
  if constexpr (I == Frame::alternatives) {
    return fail(Errc::unsupported, "session frame of unknown kind " + std::to_string(kind));
  } else {
    using Kind = Frame::At<I>;
    if (kind != static_cast<std::uint8_t>(Kind::kind)) return decode_kind<I + 1>(kind, r);
    Kind frame;
    read(r, frame);
    if (!r.ok()) {
      return fail(Errc::malformed, "session frame of kind " + std::to_string(kind) + " is truncated");
    }
    return Frame(std::move(frame));
  }
}

}  // namespace

std::string encode(const Frame& frame) {
  std::string out;
  ByteWriter w(out);
  frame.visit([&](const auto& f) { write(w, f.kind); });
  frame.visit(Encoder{w});
  return out;
}

Result<Frame> decode(std::string_view bytes) {
  ByteReader r(bytes);
  const std::uint8_t kind = r.u8();
  if (!r.ok()) return fail(Errc::malformed, "empty session frame");
  return decode_kind(kind, r);
}

}  // namespace meshmq::node::wire
