#include "node/sessions/moves/frame_dedup.hpp"

#include <algorithm>

#include "node/contract/peer_frames.hpp"

namespace meshmq::node {

namespace {

constexpr std::size_t dedup_chunk_min = 128;
constexpr std::size_t dedup_chunk_max = 2048;
/// Far above the pieces in which snapshots are sent.
constexpr std::size_t dedup_frame_max = 16 * 1024 * 1024;

/// A chunk ends where the hash of its last eight bytes begins with a zero byte.
std::size_t first_chunk_size(std::string_view bytes) {
  const std::size_t limit = std::min(bytes.size(), dedup_chunk_max);
  std::uint64_t window = 0;
  for (std::size_t i = dedup_chunk_min - sizeof(window); i < limit; ++i) {
    window = window << 8 | static_cast<std::uint8_t>(bytes[i]);
    if ((window + 1) * 0x9e3779b97f4a7c15ULL >> 56 == 0 && i >= dedup_chunk_min) return i + 1;
  }
  return limit;
}

}  // namespace

std::string DedupSender::encode(std::string_view frame, std::size_t kept_bytes) {
  for (; bytes_ > kept_bytes; chunks_.pop_front(), ++first_) {
    bytes_ -= chunks_.front().size();
    numbers_.erase(chunks_.front());
  }
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::deduplicated);
  w.varint(first_ + chunks_.size());
  w.varint(chunks_.size());
  for (ByteReader rest(frame); !rest.at_end();) {
    const std::string_view chunk = rest.bytes(first_chunk_size(rest.rest()));
    const std::uint64_t next = first_ + chunks_.size();
    if (const auto known = numbers_.find(chunk); known != numbers_.end()) {
      w.varint(next - known->second);
      continue;
    }
    w.varint(0);
    w.bytes16(chunk);
    numbers_.emplace(chunks_.emplace_back(chunk), next);
    bytes_ += chunk.size();
  }
  return bytes;
}

std::optional<std::string> DedupReceiver::decode(std::string_view bytes) {
  ByteReader r(bytes.substr(1));
  const std::uint64_t next = r.varint();
  const std::uint64_t kept = r.varint();
  if (kept > chunks_.size() || (kept != 0 && next != next_)) return std::nullopt;
  while (chunks_.size() > kept) chunks_.pop_front();
  next_ = next;
  std::string frame;
  while (!r.at_end()) {
    const std::uint64_t back = r.varint();
    if (back > chunks_.size() || frame.size() > dedup_frame_max) return std::nullopt;
    frame += back == 0 ? chunks_.emplace_back(r.bytes16()) : chunks_[chunks_.size() - back];
    next_ += back == 0 ? 1 : 0;
  }
  return r.ok() ? std::optional(std::move(frame)) : std::nullopt;
}

}  // namespace meshmq::node
