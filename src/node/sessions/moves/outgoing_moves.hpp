#pragma once
// The former owner's side of a move: exports a session, and relays its messages until the move is complete.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "broker/session/moving.hpp"
#include "node/sessions/moves/copy_forecast.hpp"
#include "node/sessions/moves/export_queue.hpp"
#include "node/sessions/moves/move_context.hpp"

namespace meshmq::node {

/// An exported session leaves a forwarding entry: its subscriptions, whose messages are relayed to the new
/// owner. Until that node has confirmed the move, the session can be taken back from the entry. Pure. Thread
/// rule: one owner.
class OutgoingMoves {
 public:
  static constexpr std::size_t snapshot_part_bytes = 256 * 1024;

  /// `link_bytes`: see broker::Paging.
  OutgoingMoves(MoveContext& context, std::size_t link_bytes) : context_(context), queue_(link_bytes) {}

  // --- from the workers
  void handle(SessionExported& m, Now now);
  void handle(const BacklogPageRead& m, Now now);
  void handle(const SessionMeasured& m, Now now);
  void handle(SessionRelay& m);

  // --- from other nodes
  void handle(const std::string& node, const wire::TakeOver& f, Now now);
  void handle_all(const DeferredTakeOvers& requests, Now now);
  void handle(const std::string& node, const wire::BacklogStored& f, Now now);
  void handle(const std::string& node, const wire::Awaited& f, Now now);
  void handle(const std::string& node, const wire::Adopted& f, Now now);
  void handle(const std::string& node, const wire::Committed& f, Now now);
  void handle(const std::string& node, const wire::Refused& f, Now now);
  void peer_down(const std::string& node);
  void flush_barrier_passed(std::uint64_t round);
  void tick(Now now);

  // --- start and shutdown; see SessionMoves
  void suspend() { suspended_.emplace(); }
  void resume(Now now);
  bool suspended() const { return suspended_.has_value(); }
  void close() { closing_ = true; }
  bool closing() const { return closing_; }
  void offer(const std::string& client_id, const std::string& node);
  void take_back_all();
  /// Ends the copy of an offered session, unless a client waits for it or its worker is about to answer.
  void cancel_offered(const std::string& client_id, Now now);
  std::vector<BacklogCopy> backlog_copies() const;
  CopyProgress progress() const { return progress_; }

  // --- from the other parts
  enum class Recall : std::uint8_t {
    nothing,      ///< to wait for: the session is here, has left, or does not exist
    started,      ///< IncomingMoves::session_returned() follows
    in_progress,  ///< since an earlier call
  };
  /// Cancels the export for a client that has connected here again, unless the snapshot has been sent.
  Recall recall(const std::string& client_id);
  /// Starts an export that was waiting for the session's own arrival to complete.
  void start_if_waiting(const std::string& client_id, Now now);
  /// A snapshot has come back, and the worker will put it in the place of the forwarding entry.
  void session_is_back(const std::string& client_id);
  /// Ends the forwarding entry, if there is one, because another session takes its place.
  void end_forwarding(const std::string& client_id);

  bool contains(const std::string& client_id) const { return exports_.contains(client_id); }
  /// The snapshot has been sent.
  bool has_left(const std::string& client_id) const;
  bool is_streaming(const std::string& client_id) const {
    return contains(client_id) && !has_left(client_id) &&
           (exports_.at(client_id).bytes != 0 || queue_.is_waiting(client_id));
  }
  bool is_saturated(const std::string& node) const { return queue_.has_waiting(node); }
  /// It has left, but only this node's disk is known to have it.
  bool awaits_commit(const std::string& client_id) const {
    return has_left(client_id) && exports_.at(client_id).awaits_commit;
  }
  const std::string& new_owner(const std::string& client_id) const { return exports_.at(client_id).to.node; }
  std::size_t size() const { return exports_.size(); }
  std::string_view check() const;

 private:
  enum class Phase : std::uint8_t {
    waiting,    ///< for messages from the previous owner, which must precede those that the session buffers
    queued,     ///< for its turn in the ExportQueue
    asked,      ///< the worker makes the snapshot
    returning,  ///< the same, but the move has been cancelled
    streaming,  ///< the new owner commits a page of the queue
    sent,
    adopted,
    caught_up,
  };
  struct Export {
    MoveId to;
    broker::Departure departure = broker::Departure::to_client;
    Phase phase = Phase::asked;
    TimePoint since{};
    /// Received before the snapshot was sent, when the session might still stay.
    DeferredTakeOvers deferred{};
    /// The session is taken back if the new owner is lost.
    bool awaits_commit = false;
    std::uint64_t flush_barrier = 0;  ///< the entry of a durable session stays until this one has passed
    bool streams = false;             ///< a page has been sent
    bool replaces_will = false;
    bool awaited = false;        ///< a client has asked for the session since it was offered
    std::size_t bytes = 0;       ///< of a session that has been measured
    std::size_t page_bytes = 0;  ///< of the last page
    std::size_t copied_bytes = 0;

    bool has_left() const { return phase >= Phase::sent; }
  };
  using Exports = std::unordered_map<std::string, Export>;

  void begin_export(const std::string& node, const wire::TakeOver& f, RowStamp own, Now now);
  void enqueue(Exports::iterator it, Now now);
  /// Asks the workers for the pages and snapshots that have room.
  void admit(Now now);
  void prefer(Exports::iterator it, Now now);
  void report_progress(const Export& out);
  void tick_queue(Now now);
  /// The session stays here. The worker must have no SessionExport to answer.
  void cancel_stream(Exports::iterator it, Now now);
  /// `Frame` is wire::Image or wire::Backlog.
  template <class Frame>
  bool send_in_parts(const MoveId& to, std::string_view bytes);
  bool send_snapshot(const MoveId& to, std::string_view snapshot);
  Exports::iterator export_of(const MoveId& move);
  void erase(Exports::iterator it);
  void take_back(const std::string& client_id);
  void end_export(Exports::iterator it, bool tell_new_owner);
  void lost_new_owner(const std::string& node);
  void send_caught_up(Export& out);
  bool forwarder_is_needed(Export& out, Now now);
  void drop_obsolete_barriers();

  MoveContext& context_;
  Exports exports_;
  ExportQueue queue_;
  CopyProgress progress_;
  TimePoint progress_reported_at_{};
  std::map<MoveId, std::string> clients_;
  /// Adopted moves and the flush barriers that they wait for, in order.
  std::deque<std::pair<std::uint64_t, MoveId>> unflushed_;
  std::uint64_t passed_barrier_ = 0;
  std::uint64_t overdue_barrier_ = 0;           ///< the peers know that the rounds up to this one are late
  std::map<std::string, std::string> offered_;  ///< client id -> node
  std::optional<DeferredTakeOvers> suspended_;
  bool closing_ = false;
};

}  // namespace meshmq::node
