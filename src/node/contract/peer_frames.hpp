#pragma once
// All frames between the features of two nodes. They travel inside Message of the control protocol.
// docs/wire/README.md documents them, and tools/checks/check_wire_doc.py keeps the two lists equal.

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "base/bytes.hpp"
#include "node/contract/control_part.hpp"

namespace meshmq::node {

/// The first byte of a frame. Numbers are never reused.
enum class PeerFrame : std::uint8_t {
  take_over = 0,
  answer = 1,
  snapshot = 2,
  relay = 3,
  adopted = 4,
  caught_up = 5,
  over = 6,
  kick = 7,
  refused = 8,
  offer = 9,
  behind = 10,
  committed = 11,
  prepare = 12,
  prepared = 13,
  backlog = 16,
  backlog_stored = 17,
  deduplicated = 19,
  binding_query = 24,
  binding_reply = 25,
  recovery = 26,
  barrier_overdue = 27,
  filters_wanted = 28,
  filters = 29,
  group_drain = 30,
  question = 32,
  reply = 33,
  heir = 48,
  taken = 49,
  settled = 50,
  cleared = 51,
  outstanding = 54,
  returned_will = 55,
  rebalance = 56,
  load = 57,
  leaving = 58,
  flush_barrier = 64,
  quarantine = 72,
  replica_report = 96,
  replica_rows = 97,
  replicated = 98,
  replica_released = 99,
  promote = 100,
  duplicates = 101,
  full_queues = 104,
  replica_resume = 105,
  replica_position = 106,
  session_wanted = 107,
  session_absent = 108,
  page_offer = 109,
  page_reused = 110,
  held_back = 111,
  replica_verify = 112,
  replica_verified = 113,
  replica_sums = 114,
  replica_unequal = 115,
  free_space = 116,
  awaited = 117,
  profile = 120,
  backlog_sizes = 124,
};

struct FrameRow {
  PeerFrame frame;
  FrameOwner owner;
};

/// Frames are dispatched by this table.
inline constexpr auto peer_frames = std::to_array<FrameRow>({
    {PeerFrame::take_over, FrameOwner::sessions},
    {PeerFrame::answer, FrameOwner::sessions},
    {PeerFrame::snapshot, FrameOwner::sessions},
    {PeerFrame::relay, FrameOwner::sessions},
    {PeerFrame::adopted, FrameOwner::sessions},
    {PeerFrame::caught_up, FrameOwner::sessions},
    {PeerFrame::over, FrameOwner::sessions},
    {PeerFrame::kick, FrameOwner::sessions},
    {PeerFrame::refused, FrameOwner::sessions},
    {PeerFrame::offer, FrameOwner::sessions},
    {PeerFrame::behind, FrameOwner::sessions},
    {PeerFrame::committed, FrameOwner::sessions},
    {PeerFrame::prepare, FrameOwner::sessions},
    {PeerFrame::prepared, FrameOwner::sessions},
    {PeerFrame::backlog, FrameOwner::sessions},
    {PeerFrame::backlog_stored, FrameOwner::sessions},
    {PeerFrame::deduplicated, FrameOwner::sessions},
    {PeerFrame::awaited, FrameOwner::sessions},
    {PeerFrame::binding_query, FrameOwner::sessions},
    {PeerFrame::binding_reply, FrameOwner::sessions},
    {PeerFrame::recovery, FrameOwner::recovery},
    {PeerFrame::barrier_overdue, FrameOwner::flush_barriers},
    {PeerFrame::filters_wanted, FrameOwner::stopped_members},
    {PeerFrame::filters, FrameOwner::stopped_members},
    {PeerFrame::group_drain, FrameOwner::group_drain},
    {PeerFrame::question, FrameOwner::calls},
    {PeerFrame::reply, FrameOwner::calls},
    {PeerFrame::outstanding, FrameOwner::wills},
    {PeerFrame::returned_will, FrameOwner::wills},
    {PeerFrame::heir, FrameOwner::wills},
    {PeerFrame::taken, FrameOwner::wills},
    {PeerFrame::settled, FrameOwner::wills},
    {PeerFrame::cleared, FrameOwner::wills},
    {PeerFrame::rebalance, FrameOwner::loads},
    {PeerFrame::load, FrameOwner::loads},
    {PeerFrame::leaving, FrameOwner::departures},
    {PeerFrame::flush_barrier, FrameOwner::flush_barriers},
    {PeerFrame::quarantine, FrameOwner::quarantine},
    {PeerFrame::replica_report, FrameOwner::replicas},
    {PeerFrame::replica_rows, FrameOwner::replicas},
    {PeerFrame::replicated, FrameOwner::replicas},
    {PeerFrame::replica_released, FrameOwner::replicas},
    {PeerFrame::promote, FrameOwner::replicas},
    {PeerFrame::duplicates, FrameOwner::replicas},
    {PeerFrame::full_queues, FrameOwner::store_limit},
    {PeerFrame::replica_resume, FrameOwner::replicas},
    {PeerFrame::replica_position, FrameOwner::replicas},
    {PeerFrame::session_wanted, FrameOwner::replicas},
    {PeerFrame::session_absent, FrameOwner::replicas},
    {PeerFrame::page_offer, FrameOwner::replicas},
    {PeerFrame::page_reused, FrameOwner::replicas},
    {PeerFrame::held_back, FrameOwner::replicas},
    {PeerFrame::replica_verify, FrameOwner::replicas},
    {PeerFrame::replica_verified, FrameOwner::replicas},
    {PeerFrame::replica_sums, FrameOwner::replicas},
    {PeerFrame::replica_unequal, FrameOwner::replicas},
    {PeerFrame::free_space, FrameOwner::store_limit},
    {PeerFrame::profile, FrameOwner::profiles},
    {PeerFrame::backlog_sizes, FrameOwner::sinks},
});

/// Returns FrameOwner::nobody if the frame is empty or from a later version.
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
