#pragma once
// All frames between the features of two nodes. They travel inside Message of the control protocol.
// docs/wire/README.md lists them for people; tools/check_wire_doc.py compares.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/bytes.hpp"

namespace meshmq::node {

/// The first byte of a frame. Numbers are never given to another one.
enum class PeerFrame : std::uint8_t {
  take_over = 0,
  answer = 1,
  image = 2,
  relay = 3,
  adopted = 4,
  caught_up = 5,
  over = 6,
  kick = 7,
  refused = 8,
  offer = 9,
  behind = 10,
  kept = 11,
  question = 32,
  reply = 33,
  heir = 48,
  taken = 49,
  settled = 50,
  rebalance = 56,
  load = 57,
  fence = 64,
  quarantine = 72,
  copy_report = 96,
  copy_rows = 97,
  copied = 98,
  copy_released = 99,
  wake = 100,
  twice = 101,
  full_queues = 104,
  copy_verify = 112,
  copy_verified = 113,
  copy_sums = 114,
  copy_unequal = 115,
};

/// The part of the control thread to which a frame comes.
enum class FrameOwner : std::uint8_t {
  nobody,
  sessions,
  calls,
  wills,
  loads,
  fences,
  quarantine,
  copies,
  store_limit
};

struct FrameRow {
  PeerFrame frame;
  FrameOwner owner;
};

/// Frames are dispatched by this table.
inline constexpr auto peer_frames = std::to_array<FrameRow>({
    {PeerFrame::take_over, FrameOwner::sessions},
    {PeerFrame::answer, FrameOwner::sessions},
    {PeerFrame::image, FrameOwner::sessions},
    {PeerFrame::relay, FrameOwner::sessions},
    {PeerFrame::adopted, FrameOwner::sessions},
    {PeerFrame::caught_up, FrameOwner::sessions},
    {PeerFrame::over, FrameOwner::sessions},
    {PeerFrame::kick, FrameOwner::sessions},
    {PeerFrame::refused, FrameOwner::sessions},
    {PeerFrame::offer, FrameOwner::sessions},
    {PeerFrame::behind, FrameOwner::sessions},
    {PeerFrame::kept, FrameOwner::sessions},
    {PeerFrame::question, FrameOwner::calls},
    {PeerFrame::reply, FrameOwner::calls},
    {PeerFrame::heir, FrameOwner::wills},
    {PeerFrame::taken, FrameOwner::wills},
    {PeerFrame::settled, FrameOwner::wills},
    {PeerFrame::rebalance, FrameOwner::loads},
    {PeerFrame::load, FrameOwner::loads},
    {PeerFrame::fence, FrameOwner::fences},
    {PeerFrame::quarantine, FrameOwner::quarantine},
    {PeerFrame::copy_report, FrameOwner::copies},
    {PeerFrame::copy_rows, FrameOwner::copies},
    {PeerFrame::copied, FrameOwner::copies},
    {PeerFrame::copy_released, FrameOwner::copies},
    {PeerFrame::wake, FrameOwner::copies},
    {PeerFrame::twice, FrameOwner::copies},
    {PeerFrame::full_queues, FrameOwner::store_limit},
    {PeerFrame::copy_verify, FrameOwner::copies},
    {PeerFrame::copy_verified, FrameOwner::copies},
    {PeerFrame::copy_sums, FrameOwner::copies},
    {PeerFrame::copy_unequal, FrameOwner::copies},
});

/// nobody: the frame is empty, or of a later version.
constexpr FrameOwner owner_of(std::string_view bytes) {
  if (bytes.empty()) return FrameOwner::nobody;
  const auto frame = static_cast<PeerFrame>(static_cast<std::uint8_t>(bytes.front()));
  const auto row = std::find_if(peer_frames.begin(), peer_frames.end(),
                                [&](const FrameRow& one) { return one.frame == frame; });
  return row == peer_frames.end() ? FrameOwner::nobody : row->owner;
}

inline void write(ByteWriter& w, PeerFrame frame) {
  w.u8(static_cast<std::uint8_t>(frame));
}
inline PeerFrame read_frame(ByteReader& r) {
  return static_cast<PeerFrame>(r.u8());
}

}  // namespace meshmq::node
