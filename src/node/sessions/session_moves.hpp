#pragma once
// One session per client id in the whole cluster: who has it, and how it comes to where its client is.

#include <algorithm>
#include <compare>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/hash.hpp"
#include "base/log.hpp"
#include "base/time.hpp"
#include "broker/session/moving.hpp"
#include "broker/transfer/session_transfer.hpp"
#include "cluster/replication/client_rows.hpp"
#include "node/contract/messages.hpp"
#include "node/sessions/client_table.hpp"
#include "node/sessions/own_sessions.hpp"
#include "node/sessions/session_wire.hpp"

namespace meshmq::node {

/// What SessionMoves needs of its node. Never calls back from within a call.
class SessionMovesPorts {
 public:
  virtual ~SessionMovesPorts() = default;
  virtual void to_home(std::string_view client_id, ToWorker message) = 0;
  /// False: the node is not up.
  virtual bool send_to_peer(const std::string& node, std::string bytes) = 0;
  /// Empty for slots of no node.
  virtual std::string_view node_of(Slot slot) const = 0;
  virtual bool running(const std::string& node) const = 0;
  /// How far this node's clock is ahead of that one's.
  virtual WallMillis clock_ahead_of(const std::string&) const { return 0; }
  /// The node knows wire::Committed.
  virtual bool confirms_commits(const std::string&) const { return false; }
  virtual bool supports_former_owners(const std::string&) const { return false; }
  /// Every running node has a link to this one, and so gets its routes.
  virtual bool seen_by_all(const std::string&) const { return true; }
  /// A client needs a session of this node, which does not answer; no name: of any that this process has
  /// not met. True: a copy will wake, and SessionMoves::replicas_changed() follows.
  virtual bool promote_replica(const std::string&) { return false; }
  /// A copy is about to wake whose home has no rows for its sessions, or outdated ones.
  virtual bool rows_are_missing() { return false; }
  /// Durable sessions have left before all had come that was sent here for them.
  virtual void expect_stragglers() {}
  /// No member is out of reach.
  virtual bool everybody_runs() const = 0;
  virtual RowStamp next_stamp(Now now) = 0;
  /// A stamp of another node: later ones of ours must be greater.
  virtual void observe(RowStamp stamp) = 0;
  virtual void publish_row(ClientKey key, const ClientRow& row) = 0;
  virtual void withdraw_row(ClientKey key) = 0;
  /// The client of this session has no CONNACK yet: it waits until all know the session's row.
  virtual bool connack_waits(ClientKey key) const = 0;
  /// ... until they know the row that has been published last.
  virtual void wait_anew(ClientKey key, Now now) = 0;
  /// SessionMoves::flush_barrier_passed() is called with this number, or a later one, when everything has come that
  /// was sent here before now - if nobody hangs.
  virtual std::uint64_t request_flush_barrier() = 0;
};

/// Every node knows by replicated rows who holds which client id. A CONNECT asks the holder for the session
/// (TakeOver) and goes on when it has arrived, or when there is none, or when nobody answered in time. The
/// session is in one place; where it was, a stub points to the next. Stamps decide between connects at the
/// same moment: the newest wins, and a loser gives way at once, so that nobody waits for somebody who waits.
/// Two sessions of one id that could not know of each other (connects at the same moment, a split) become one
/// when their rows meet: the newer one takes the older one in.
/// Stamps are as good as the clocks of nodes that do not hear of each other. Who hears of both helps: a row
/// that comes after a newer one of another node makes its sender stamp it anew (Behind), as long as its
/// client has no CONNACK and may have left that other node.
///
///     here                                     old home
///     SessionClaim -- TakeOver --------------> SessionExport to its worker
///     SessionImport <-- Image ... ------------ (the session has left: a stub relays)
///                   <-- Relay ... ------------
///     ClaimDone, routes known -- Adopted ----> waits for a fence, `settle_wait` at most
///     SessionCaughtUp <-- CaughtUp ----------- waits `tail_wait`
///     on disk -- Committed -----------------------> the stub goes from the disk
///     SessionArrivalOver <-- Over ------------ the stub ends
///
/// A session moves on when its old home has caught up, not before: what is still under way must come before
/// what it holds back (Phase::waiting).
///
/// Code of the new home: session_moves.cpp; of the old one: session_leaving.cpp. Pure. Thread rule: one owner
/// (the control thread).
class SessionMoves final : public cluster::ClientRows {
 public:
  /// For a holder's answer; then the client begins anew.
  static constexpr Duration answer_wait = std::chrono::seconds(5);
  /// A client waits so much longer if the session has a copy.
  static constexpr Duration replica_wait = std::chrono::seconds(7);
  static constexpr Duration adopt_wait = std::chrono::seconds(15);
  /// What has arrived moves on after this time, whatever its old home says.
  static constexpr Duration catch_up_wait = broker::SessionTransfer::buffering_max;
  /// Sessions of other nodes that one tick() takes in.
  static constexpr std::size_t pulls_per_tick = 1000;
  /// What was matched before the new routes were known is on its way for no longer than this...
  static constexpr Duration settle_wait = Duration(200);
  /// ... but for the odd straggler.
  static constexpr Duration tail_wait = std::chrono::seconds(5);
  /// The same at the end of this node: its links are read to their end anyway.
  static constexpr Duration last_tail_wait = std::chrono::seconds(1);
  /// A node that keeps fences from passing is down by then, or only far away.
  static constexpr Duration unflushed_tail_wait = std::chrono::seconds(15);
  static constexpr std::size_t snapshot_part_bytes = 256 * 1024;

  /// `key_seed` is secret and the same on all nodes of a cluster.
  SessionMoves(SessionMovesPorts& ports, std::uint64_t key_seed, Logger log)
      : ports_(ports), key_seed_(key_seed), log_(log) {}

  // --- from the workers
  void handle(SessionClaim& m, Now now);
  void handle(SessionUnclaimed& m, Now now);
  void handle(SessionRegistered& m, Now now);
  void handle(SessionReleased& m, Now now);
  void handle(SessionExported& m, Now now);
  void handle(SessionImported& m, Now now);
  void handle(SessionRelay& m, Now now);
  void handle(SessionAdopted& m, Now now);
  void handle(SessionCommitted& m, Now now);
  /// See SessionMovesPorts::request_flush_barrier().
  void flush_barrier_passed(std::uint64_t round);

  // --- from other nodes
  void message(const std::string& node, std::string_view bytes, Now now);
  void peer_down(const std::string& node, Now now);
  void tick(Now now);
  /// Before anything that has come is acknowledged.
  void end_of_turn();

  // --- sessions that wake from a copy: session_duplicates.cpp
  /// A session whose namesake here is being exported has to come again later: false.
  [[nodiscard]] bool wake(const std::string& home, const ClientRow& row, SessionPromoted promoted, Now now);
  /// The messages that waited for the home of the woken sessions have come.
  void end_promotion(Now now);
  void replicas_changed(Now now);
  /// No session leaves or is taken in until resume(): those from the disk may have woken elsewhere.
  void suspend() { suspended_.emplace(); }
  void resume(Now now);

  // --- the end of this node and its next beginning
  /// From now on nothing is taken in, and what leaves is not waited for long.
  void close() { closing_ = true; }
  /// Offers of other nodes are declined.
  void decline_offers(bool on) { declines_offers_ = on; }
  /// Asks a running node to take over a session whose client is away.
  void offer(const std::string& client_id, const std::string& node);
  /// Sessions on their way to a node that has not said that it has them are here again; all others that have
  /// left are gone. When no node can be reached any more.
  void take_back_all();
  /// A session that was on disk is here again.
  void restore(const std::string& client_id, const ClientRow& row);
  /// Of a session that is here.
  ClientRow row_of(std::string_view client_id) const;
  /// Client ids of all sessions that are here and not on their way, sorted.
  std::vector<std::string> client_ids() const;
  /// Its image has left.
  bool is_leaving(const std::string& client_id) const;
  std::size_t leaving_count() const { return exports_.size(); }
  /// Another node has been asked for a session and has not answered: it may be on its way here.
  bool asking() const {
    return std::any_of(claims_.begin(), claims_.end(),
                       [](const auto& claim) { return !claim.second.asked.empty(); });
  }
  /// Called with each client id whose client has come, or whose session has ended or left: what was written
  /// down of it is old.
  std::function<void(std::string_view client_id)> on_change;

  /// Called with each key of which a node says that it has the session.
  std::function<void(ClientKey, std::string_view node, RowStamp)> on_row;
  ClientKey key_of(std::string_view client_id) const { return hash_bytes(client_id, key_seed_); }

  // --- cluster::ClientRows
  std::optional<ClientRow> set(ClientKey key, Slot slot, const ClientRow& row) override;
  std::optional<ClientRow> erase(ClientKey key, Slot slot) override;
  void for_each(Slot slot, const Visit& visit) const override { table_.for_each(slot, visit); }
  void for_each_row(const std::function<void(ClientKey, Slot, const ClientRow&)>& visit) const override {
    table_.for_each_row(visit);
  }

  // --- inspection
  /// The running node that has the session; empty: none, or this one.
  std::string holder(std::string_view client_id) const;
  /// The stamp of the newest session that a running node has, this one too.
  std::optional<RowStamp> newest_running(std::string_view client_id) const;
  bool has_session(std::string_view client_id) const {
    const auto own = own_.find(key_of(client_id));
    return own && !own->over;
  }
  void kick(const std::string& node, std::string_view client_id);
  /// Calls visit(client id) for each id that is asked to be kicked here.
  std::function<void(const std::string&)> on_kick;
  /// Older sessions of other nodes that have become one with those here.
  std::uint64_t merged_count() const { return merged_count_; }
  bool idle() const {
    return claims_.empty() && arrivals_.empty() && exports_.empty() && duplicate_sessions_.empty() &&
           absent_duplicates_.empty();
  }

 private:
  using RequestId = wire::RequestId;

  /// A client that connects: the worker's name for it.
  using Claimant = std::pair<WorkerIndex, Token>;
  struct Ask {
    std::string node;
    RowStamp stamp;  ///< of the CONNECT
    RowStamp row;    ///< of the session; the greatest if it is not known
    std::string snapshot;
    /// Once the image has come: what followed it, and whether the node is lost since then.
    std::vector<std::string> relayed{};
    bool lost = false;
  };
  /// CONNECTs of one client id that wait for the session; none of them: we take in an older session.
  struct Claim {
    RowStamp stamp;  ///< of the newest CONNECT
    bool clean_start = false;
    /// The worker was about to export the session: it comes back first.
    bool returning = false;
    /// The session has come, but not everybody knows yet that it is here: what is published after CONNACK
    /// reaches it, whoever can still reach its old home.
    bool adopting = false;
    /// A node that may have the session cannot be asked, or did not answer.
    bool left_behind = false;
    bool for_client = false;  ///< which may have given up since
    bool awaits_replica = false;
    bool prolonged = false;  ///< until a holder that hangs is down
    /// Rows of nodes that have answered that they do not have it.
    std::set<std::pair<std::string, RowStamp>> without;
    std::vector<Claimant> waiters;
    /// Let go on, not registered yet.
    std::vector<Claimant> granted;
    std::map<RequestId, Ask> asked;
    /// Answered with an image. Taken in together, the newest first.
    std::vector<std::pair<RequestId, Ask>> came;
    TimePoint deadline{};
    /// Asked for by newer connects of other nodes; answered when this one is through.
    std::vector<std::pair<std::string, wire::TakeOver>> queue;

    /// False: nobody waits (any more); a session that has moved on is the business of its new home.
    bool wanted() const { return !waiters.empty() || !granted.empty(); }
    bool pending() const {
      return returning || ((adopting || awaits_replica) && wanted()) || !asked.empty() || !came.empty();
    }
    bool asks(const std::string& node) const {
      return std::any_of(asked.begin(), asked.end(),
                         [&](const auto& ask) { return ask.second.node == node; });
    }
  };
  /// Where a session came from and what is still relayed comes from. Several if it moved quickly.
  struct Source {
    std::string node;
    RequestId request = 0;

    auto operator<=>(const Source&) const = default;
  };
  struct Arrival {
    RowStamp stamp;
    std::vector<Source> sources;    ///< the newest last
    std::vector<Source> caught_up;  ///< of those: what is older than what comes directly has come from them
    TimePoint since{};              ///< of the newest

    bool has_caught_up(const Source& source) const {
      return std::find(caught_up.begin(), caught_up.end(), source) != caught_up.end();
    }
  };
  enum class Phase : std::uint8_t { waiting, asked, returning, sent, adopted, caught_up };
  struct Export {
    std::string node;
    RequestId request = 0;
    broker::Departure departure = broker::Departure::to_client;
    Phase phase = Phase::asked;
    TimePoint since{};
    /// Came while the worker was asked; it may have to come back.
    std::vector<std::pair<std::string, wire::TakeOver>> queue{};
    /// Only this node's disk has it for certain: it comes back if its new home is lost.
    bool awaits_commit = false;
    std::uint64_t flush_barrier = 0;  ///< the stub of a durable session stays until this one has passed

    bool has_left() const { return phase >= Phase::sent; }
  };
  using Claims = std::unordered_map<std::string, Claim>;
  using Arrivals = std::unordered_map<std::string, Arrival>;
  using Exports = std::unordered_map<std::string, Export>;

  /// Returns the stamp that it has now.
  RowStamp register_session(const std::string& client_id, RowStamp stamp, bool clean_start = false);
  void unregister_session(std::string_view client_id);
  /// The session has ended here, not moved.
  void end_own(std::string_view client_id);
  /// Another node has a session that this one made void.
  bool voids_others(ClientKey key, const OwnSession& own) const;
  void forget_if_needless(ClientKey key);
  /// Sessions of before then are over, as far as the rows tell.
  std::uint64_t void_before(ClientKey key) const;
  /// Those that are older than this one: of two clean starts at the same time one is.
  std::uint64_t void_before(ClientKey key, RowStamp older) const;

  // --- new home
  void ask_around(const std::string& client_id, Claim& claim);
  /// The newest instance of the session is in a copy that will wake.
  bool needs_replica(const std::string& client_id, const Claim& claim);
  void refuse_outdated_snapshots(const std::string& client_id, Claim& claim);
  void ask_holders(const std::string& client_id, Claim& claim);
  void ask(const std::string& client_id, Claim& claim, const std::string& node, bool clean_start);
  /// `row`: what that node has.
  void ask_for_row(const std::string& client_id, Claim& claim, const std::string& node, const ClientRow& row);
  void send_ask(Claim& claim, const std::string& node, wire::TakeOver frame);
  void go_on(Claims::iterator it, Now now);
  void end_claim(Claims::iterator it, Now now);
  void tell(Claim& claim, const std::string& client_id, bool superseded);
  /// This one waits no more, and has not been registered.
  void forget(Claims::iterator it, const Claimant& claimant, Now now);
  Claims::iterator claim_of(const std::string& node, RequestId request);
  /// Of an image that waits for others; nullptr: there is none.
  Ask* came_from(const std::string& node, RequestId request);
  /// Another answer has come, or will not come.
  void advance(Claims::iterator it, Now now);
  void merge_snapshots(const std::string& client_id, Claim& claim, Now now);
  bool merge_duplicates(const std::string& client_id, Now now);
  void tick_duplicates(Now now);
  bool prolong(const std::string& client_id, Claim& claim, Now now);
  void tick_claims(Now now);
  /// The client id; empty: none.
  std::string arrival_of(const std::string& node, RequestId request) const;
  void end_source(const std::string& client_id, const Source& source, Now now);
  /// What is older than what it holds back may still come.
  bool is_behind(const std::string& client_id, Now now) const;
  std::optional<RowStamp> row_at(const std::string& node, ClientKey key) const;

  // --- old home
  void answer(const std::string& node, RequestId request, wire::Outcome outcome, std::string other = {});
  /// A client is here again before the worker was asked.
  void call_off(Exports::iterator it);
  /// It need not wait any more, if it did.
  void move_on(const std::string& client_id, Now now);
  bool send_snapshot(const Export& out, std::string_view snapshot);
  Exports::iterator export_of(const std::string& node, RequestId request);
  void take_back(const std::string& client_id);
  void end_export(Exports::iterator it, bool tell_new_owner);
  bool newer_elsewhere(const std::string& client_id) const;
  void lost_new_owner(const std::string& node);
  void settle(Export& out);
  bool forwarder_is_needed(Export& out, Now now);
  void tick_exports(Now now);

  void handle(const std::string& node, const wire::TakeOver& f, Now now);
  void handle(const std::string& node, const wire::Answer& f, Now now);
  void handle(const std::string& node, const wire::Image& f, Now now);
  void handle(const std::string& node, const wire::Relay& f, Now now);
  void handle(const std::string& node, const wire::Adopted& f, Now now);
  void handle(const std::string& node, const wire::CaughtUp& f, Now now);
  void handle(const std::string& node, const wire::Over& f, Now now);
  void handle(const std::string& node, const wire::Kick& f, Now now);
  void handle(const std::string& node, const wire::Refused& f, Now now);
  void handle(const std::string& node, const wire::Offer& f, Now now);
  void handle(const std::string& node, const wire::Behind& f, Now now);
  void handle(const std::string& node, const wire::Committed& f, Now now);

  SessionMovesPorts& ports_;
  std::uint64_t key_seed_;
  Logger log_;
  ClientTable table_;
  OwnSessions own_;
  Claims claims_;
  std::unordered_map<RequestId, std::string> claimed_by_;  ///< request -> client id
  Arrivals arrivals_;
  std::map<Source, std::string> arrived_from_;
  Exports exports_;
  std::map<Source, std::string> exported_to_;  ///< new home and its request
  /// The fences that adopted ones wait for, in order.
  std::deque<std::pair<std::uint64_t, Source>> unsettled_;
  std::uint64_t passed_barrier_ = 0;
  std::map<Claimant, std::string> claimants_;  ///< those in claims_
  /// Client ids of which an older session may be elsewhere.
  std::set<std::string> duplicate_sessions_;
  std::map<std::string, std::set<std::string>> absent_duplicates_;  ///< by node, until it is back
  /// Keys of which another node has given up a row.
  std::set<ClientKey> over_;
  std::vector<std::pair<std::string, wire::Behind>> behind_;  ///< to be told to these nodes
  std::map<std::string, std::string> offered_;                ///< client id -> to which node
  std::vector<Source> promotion_;
  std::optional<std::vector<std::pair<std::string, wire::TakeOver>>>
      suspended_;  ///< what was asked meanwhile
  bool closing_ = false;
  bool declines_offers_ = false;
  RequestId last_request_ = 0;
  std::uint64_t merged_count_ = 0;
};

}  // namespace meshmq::node
