#pragma once
// One session per client id in the whole cluster: who owns it, and how it follows its client.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/contract/settings/paging.hpp"
#include "cluster/replication/client_rows.hpp"
#include "node/sessions/directory/session_directory.hpp"
#include "node/sessions/moves/arrivals.hpp"
#include "node/sessions/moves/incoming_moves.hpp"
#include "node/sessions/moves/merges.hpp"
#include "node/sessions/moves/move_context.hpp"
#include "node/sessions/moves/outgoing_moves.hpp"

namespace meshmq::node {

/// The entry point to five parts:
///
///     SessionDirectory   replicated rows: which node owns which client id
///     IncomingMoves      requests a session for a CONNECT, which proceeds when the session has arrived, does
///                        not exist, or its owner did not answer in time
///     Arrivals           receives what the former owner still relays
///     OutgoingMoves      exports a session and leaves a forwarding entry
///     Merges             merges duplicate sessions after a partition or a failover
///
///     new owner                                former owner
///     SessionClaim -- TakeOver --------------> SessionExport to its worker
///     StageBacklog <-- Backlog ... ----------- only for a long queue, one page at a time
///     committed -- BacklogStored ------------> SessionExport again
///     SessionImport <-- Image ... ------------ the session has left; its forwarding entry relays
///                   <-- Relay ... ------------
///     ClaimDone, routes known -- Adopted ----> waits for a flush barrier, `settle_wait` at most
///     SessionCaughtUp <-- CaughtUp ----------- waits `tail_wait`
///     committed -- Committed ----------------> the entry is erased from the disk
///     SessionArrivalOver <-- Over ------------ the entry ends
///
/// Pure. Thread rule: one owner (the control thread).
class SessionMoves final : public cluster::ClientRows, public MoveTimeouts {
 public:
  /// `key_seed` is secret and the same on all nodes of a cluster.
  SessionMoves(SessionMovesPorts& ports, std::uint64_t key_seed, Logger log,
               std::size_t link_bytes = broker::Paging().link_bytes);
  SessionMoves(const SessionMoves&) = delete;
  SessionMoves& operator=(const SessionMoves&) = delete;

  // --- from the workers
  void handle(SessionClaim& m, Now now) { incoming_.handle(m, now); }
  void handle(SessionUnclaimed& m, Now now) { incoming_.handle(m, now); }
  void handle(SessionRegistered& m, Now now);
  void handle(SessionReleased& m, Now) { directory_.end_session(m.client_id); }
  void handle(SessionExported& m, Now now) { outgoing_.handle(m, now); }
  void handle(BacklogPageRead& m, Now now) { outgoing_.handle(m, now); }
  void handle(SessionMeasured& m, Now now) { outgoing_.handle(m, now); }
  void handle(BacklogStaged& m, Now now) { incoming_.handle(m, now); }
  void handle(SessionImported& m, Now now) { arrivals_.handle(m, now); }
  void handle(SessionRelay& m, Now) { outgoing_.handle(m); }
  void handle(SessionAdopted& m, Now now);
  void handle(SessionCommitted& m, Now) { context_.send(m.node, wire::Committed{m.request}); }
  /// See SessionMovesPorts::request_flush_barrier().
  void flush_barrier_passed(std::uint64_t round) { outgoing_.flush_barrier_passed(round); }

  // --- from other nodes
  void message(const std::string& node, std::string_view bytes, Now now);
  void peer_down(const std::string& node, Now now);
  void tick(Now now);
  /// Before the rows that have arrived are acknowledged.
  void end_of_turn() { directory_.send_corrections(); }

  // --- failover
  /// Installs a session from the replica of `primary`. False: a session of that client id is being exported
  /// here; try again later.
  [[nodiscard]] bool promote(const std::string& primary, const ClientRow& row, SessionPromoted promoted,
                             Now now) {
    return merges_.promote(primary, row, std::move(promoted), now);
  }
  /// The hints that were stored for the primary have been replayed. False: call again for more sessions.
  bool end_promotion(Budget& budget, Now now) { return merges_.end_promotion(budget, now); }
  void replicas_changed(Now now) { incoming_.replicas_changed(now); }
  /// No session leaves or is merged until resume(): those from the disk may have failed over.
  void suspend() { outgoing_.suspend(); }
  void resume(Now now) { outgoing_.resume(now); }
  bool suspended() const { return outgoing_.suspended(); }

  // --- shutdown and start
  /// From now on offers are declined, and forwarding entries end sooner.
  void close() { outgoing_.close(); }
  void decline_offers(bool on) { declines_offers_ = on; }
  bool accepts_offers() const { return !declines_offers_ && !outgoing_.closing() && !outgoing_.suspended(); }
  /// Asks a running node to take over an offline session.
  void offer(const std::string& client_id, const std::string& node) { outgoing_.offer(client_id, node); }
  void cancel_offered(const std::string& client_id, Now now) { outgoing_.cancel_offered(client_id, now); }
  /// For when no node can be reached any more: takes back the sessions whose move is unconfirmed, and ends
  /// all other forwarding entries.
  void take_back_all() { outgoing_.take_back_all(); }
  /// Registers a session that was read from disk.
  void restore(const std::string& client_id, const ClientRow& row) { directory_.restore(client_id, row); }

  // --- cluster::ClientRows
  std::optional<ClientRow> set(ClientKey key, Slot slot, const ClientRow& row) override {
    return directory_.set(key, slot, row);
  }
  std::optional<ClientRow> erase(ClientKey key, Slot slot) override { return directory_.erase(key, slot); }
  void set_hidden(Slot slot, bool hidden) override { directory_.set_hidden(slot, hidden); }
  void prefetch_rows(std::span<const ClientKey> keys) const override {
    directory_.table().prefetch_rows(keys);
  }
  Cursor<Entry> scan() const override { return directory_.table().scan(); }

  // --- inspection
  /// For its callbacks.
  SessionDirectory& directory() { return directory_; }
  Merges& merges() { return merges_; }
  ClientKey key_of(std::string_view client_id) const { return directory_.key_of(client_id); }
  /// Includes forwarding entries.
  bool has_session(std::string_view client_id) const { return directory_.has_session(client_id); }
  /// Of a session that is here.
  ClientRow row_of(std::string_view client_id) const { return directory_.row_of(client_id); }
  /// The other running node that has the session; empty: none.
  std::string holder(std::string_view client_id) const { return directory_.running_holder(client_id); }
  std::optional<RowStamp> newest_running(std::string_view client_id) const {
    return directory_.newest_running(client_id);
  }
  /// Of all sessions that are here and have not left, sorted.
  std::vector<std::string> client_ids() const;
  bool is_leaving(const std::string& client_id) const { return outgoing_.has_left(client_id); }
  /// Moves to that node are waiting for their turn, so a further offer would only wait too.
  bool is_saturated(const std::string& node) const { return outgoing_.is_saturated(node); }
  /// Its queue is being copied to its new owner, or waits for its turn.
  bool is_streaming(const std::string& client_id) const { return outgoing_.is_streaming(client_id); }
  std::vector<BacklogCopy> backlog_copies() const { return outgoing_.backlog_copies(); }
  CopyProgress copy_progress() const { return outgoing_.progress(); }
  /// Including those that are leaving.
  std::size_t session_count() const { return directory_.own_sessions().size(); }
  std::size_t leaving_count() const { return outgoing_.size(); }
  bool asking() const { return incoming_.asking(); }
  std::uint64_t merged_count() const { return incoming_.merged_count(); }
  /// The first invariant that is violated, as a literal; empty: none.
  std::string_view check() const {
    const std::string_view violated = incoming_.check();
    return violated.empty() ? outgoing_.check() : violated;
  }

  void kick(const std::string& node, std::string_view client_id) {
    context_.send(node, wire::Kick{std::string(client_id)});
  }
  /// Called with each client id that another node wants kicked here.
  std::function<void(const std::string&)> on_kick;
  /// To be polled before and during an offer: see IntegrationPart::drain_lane().
  std::function<bool(const std::string&, Now)> drain_writes = [](const std::string&, Now) { return true; };

 private:
  void dispatch(const std::string& node, const wire::Frame& frame, Now now);

  MoveContext context_;
  SessionDirectory directory_;
  IncomingMoves incoming_{context_};
  Arrivals arrivals_{context_};
  OutgoingMoves outgoing_;
  Merges merges_{context_};
  bool declines_offers_ = false;
};

}  // namespace meshmq::node
