#include "cluster/forwarding/forward_wire.hpp"

#include "base/bytes.hpp"

namespace meshmq::cluster {

namespace {

constexpr std::uint8_t message_numbered = 0x01;
constexpr std::uint8_t message_shared = 0x02;
/// A frame has no flags of its own, so this flag of its first message applies to the whole frame.

/// A message in a batch: u8 flags, u32 length, bytes.
constexpr std::size_t message_header = 5;
/// A batch begins with u8 kind, u64 first number, u64 time.
constexpr std::size_t batch_header = 17;

std::string frame_head(ForwardFrame::Kind kind) {
  return std::string(1, static_cast<char>(kind));
}

}  // namespace

Result<ForwardFrame> decode_forward_frame(std::string_view bytes) {
  ByteReader r(bytes);
  ForwardFrame frame{};
  frame.kind = static_cast<ForwardFrame::Kind>(r.u8());
  switch (frame.kind) {
    case ForwardFrame::Kind::hello:
      frame.hello.version = r.u16();
      frame.hello.incarnation = r.u64();
      frame.hello.node = r.bytes16();
      frame.hello.worker = r.u16();
      frame.sent_at = r.time();
      break;
    case ForwardFrame::Kind::welcome:
    case ForwardFrame::Kind::acknowledge:
      frame.seq = r.u64();
      break;
    case ForwardFrame::Kind::messages:
      frame.seq = r.u64();
      frame.sent_at = r.time();
      while (r.ok() && !r.at_end()) {
        const std::uint8_t flags = r.u8();
        const std::string_view message = r.bytes32();
        if (!r.ok()) break;
        frame.messages.push_back({(flags & message_numbered) != 0, (flags & message_shared) != 0, message});
      }
      break;
    default:
      return fail(Errc::unsupported, "forwarding frame of unknown kind");
  }
  if (!r.ok()) return fail(Errc::malformed, "forwarding frame is truncated");
  return frame;
}

std::string encode_forward_hello(const ForwardHello& hello, WallMillis sent_at) {
  std::string frame = frame_head(ForwardFrame::Kind::hello);
  ByteWriter w(frame);
  w.u16(hello.version);
  w.u64(hello.incarnation);
  w.bytes16(hello.node);
  w.u16(hello.worker);
  w.u64(static_cast<std::uint64_t>(sent_at));
  return frame;
}

std::string encode_forward_welcome(std::uint64_t last_received) {
  std::string frame = frame_head(ForwardFrame::Kind::welcome);
  ByteWriter(frame).u64(last_received);
  return frame;
}

std::string encode_forward_acknowledge(std::uint64_t seq) {
  std::string frame = frame_head(ForwardFrame::Kind::acknowledge);
  ByteWriter(frame).u64(seq);
  return frame;
}

// ---------------------------------------------------------------- messages

std::size_t ForwardBatch::size_of(const mqtt::Message* message, std::string_view picks) {
  return message_header + picks.size() + (message != nullptr ? message->encoded_size() : 0);
}

void ForwardBatch::add(bool numbered, const mqtt::Message* message, std::string_view picks, bool marks) {
  const std::size_t size = size_of(message, picks);
  const bool large = message != nullptr && message->payload().size() >= mqtt::Message::large_payload_bytes;
  const std::size_t skipped = size_ == 0 ? batch_header : 0;
  const std::size_t room = skipped + size - (large ? message->payload().size() : 0);
  char* to = encoded_.prepare(room) + skipped;
  encoded_.commit(room);
  size_ += size;
  numbered_ += numbered ? 1 : 0;
  *to++ = static_cast<char>((numbered ? message_numbered : 0) | (picks.empty() ? 0 : message_shared));
  to = put_bytes(put_integer<4>(to, size - message_header), picks);
  if (message == nullptr) return;
  to = message->encode_head(to, marks);
  if (large) {
    large_.push_back({encoded_.bytes().size(), mqtt::MessagePtr(message)});
  } else {
    put_bytes(to, message->payload());
  }
}

Gathered ForwardBatch::finish(std::uint64_t first_seq, WallMillis sent_at) {
  char* to = encoded_.data();
  *to++ = static_cast<char>(ForwardFrame::Kind::messages);
  to = put_integer<8>(put_integer<8>(to, first_seq), static_cast<std::uint64_t>(sent_at));
  std::size_t done = 0;
  for (const auto& [at, message] : large_) {
    parts_.push_back(encoded_.bytes().substr(done, at - done));
    parts_.push_back(message->payload());
    done = at;
  }
  parts_.push_back(encoded_.bytes().substr(done));
  return parts_;
}

void ForwardBatch::clear() {
  // A buffer larger than this is released after a burst.
  constexpr std::size_t kept_bytes_max = 512 * 1024;
  if (encoded_.capacity() > kept_bytes_max) encoded_ = {};
  encoded_.clear();
  large_.clear();
  parts_.clear();
  size_ = numbered_ = 0;
}

}  // namespace meshmq::cluster
