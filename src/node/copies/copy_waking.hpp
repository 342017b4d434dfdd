#pragma once
// A copy becomes sessions of this node.

#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "node/contract/peer_gate.hpp"
#include "node/copies/copy_census.hpp"
#include "node/copies/held_copies.hpp"

namespace meshmq::node {

/// One copy wakes at a time. It is erased when this node's own journal and copies have all of it. Thread
/// rule: one owner.
///
///     read a slice -> workers keep it -> ... -> all nodes have the routes -> their late messages have come
///       -> the home's unrouted messages are routed -> workers keep that -> woken
class CopyWaking {
 public:
  /// A copy with more is read several times, for a part of its sessions each.
  static constexpr std::size_t slice_bytes_max = 256 * 1024 * 1024;
  /// Sessions of one turn. Workers, the disk and the keeper have one portion while the next is handed over.
  static constexpr std::size_t portion_sessions = 500;
  static constexpr Duration late_wait = std::chrono::seconds(1);

  CopyWaking(CopyContext& context, HeldCopies& held, CopyCensus& census, SessionMoves& moves, Fences& fences)
      : context_(context),
        held_(held),
        census_(census),
        moves_(moves),
        fences_(fences),
        routes_(context.cluster) {}

  /// Called with the ids of messages that are about to be routed a second time.
  std::function<void(const copy_wire::Twice&, Now)> on_twice;

  bool busy() const { return stage_ != Stage::idle; }
  /// Another turn is to follow at once.
  bool has_work() const { return !unoffered_.empty(); }
  void begin(CopyId id);
  void advance(Now now);
  std::uint64_t sessions_woken() const { return sessions_woken_; }

 private:
  enum class Stage : std::uint8_t { idle, waiting, handing, routes, late };

  HeldCopy& copy() { return held_.all().at(id_); }
  void begin_slice();
  void read(StoreQuery query);
  void take_page(const StorePage& page, Now now);
  void end_slice(Now now);
  void inherit_parcels(broker::Replayed& replayed);
  void hand_over(Now now);
  void announce_routes(Now now);
  void route_intakes(Now now);
  void finish();

  CopyContext& context_;
  HeldCopies& held_;
  CopyCensus& census_;
  SessionMoves& moves_;
  Fences& fences_;
  PeerGate<CopyId> routes_;
  Stage stage_ = Stage::idle;
  CopyId id_ = 0;
  std::vector<broker::CopySlice> slices_;  ///< the last one is being read
  std::uint64_t slices_begun_ = 0;         ///< a page that was read ahead for an earlier one does not count
  std::unique_ptr<broker::JournalReplay> replay_;
  std::deque<std::shared_ptr<broker::ReplayedSession>> unoffered_;
  std::vector<std::shared_ptr<broker::ReplayedSession>> sessions_;  ///< not yet taken by SessionMoves
  std::vector<broker::JournalIntake> intakes_;
  bool readable_ = true;
  std::uint64_t fence_ = 0;
  TimePoint late_until_{};
  std::uint64_t woken_before_ = 0;
  std::uint64_t sessions_woken_ = 0;
};

}  // namespace meshmq::node
