#pragma once
// What the parts of SessionMoves share: the node's ports, the time-outs, and each other.

#include <chrono>
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "broker/transfer/session_transfer.hpp"
#include "node/contract/messages.hpp"
#include "node/sessions/directory/client_table.hpp"
#include "node/sessions/moves/session_wire.hpp"

namespace meshmq::node {

/// What SessionMoves needs of its node. Never calls back from within a call.
class SessionMovesPorts {
 public:
  virtual ~SessionMovesPorts() = default;
  /// To the worker that owns this client id.
  virtual void to_home(std::string_view client_id, ToWorker message) = 0;
  /// False: the node is not up.
  virtual bool send_to_peer(const std::string& node, std::string bytes) = 0;
  /// Empty for this node's own slot and for unused ones.
  virtual std::string_view node_of(Slot slot) const = 0;
  virtual bool running(const std::string& node) const = 0;
  /// How far this node's clock is ahead of that one's.
  virtual WallMillis clock_ahead_of(const std::string&) const { return 0; }
  /// The node understands wire::Committed.
  virtual bool confirms_commits(const std::string&) const { return false; }
  virtual bool supports_former_owners(const std::string&) const { return false; }
  virtual bool supports_attributes(const std::string&) const { return false; }
  /// The node understands wire::Backlog.
  virtual bool supports_backlogs(const std::string&) const { return false; }
  /// The node understands wire::Awaited.
  virtual bool has_byte_budget(const std::string&) const { return false; }
  /// The node answers the queries of BindingChecks.
  virtual bool supports_binding(const std::string&) const { return false; }
  /// Every running node has a link to this one, and so gets its routes.
  virtual bool seen_by_all(const std::string&) const { return true; }
  /// Requests a failover for a node that does not answer; without a name, for any node that this process has
  /// never reached. True: a replica will be promoted, and SessionMoves::replicas_changed() follows.
  /// A replica that is known to have nothing for the client does not count.
  virtual bool promote_replica(const std::string& /*node*/, const std::string& /*client_id*/) {
    return false;
  }
  /// A replica that may have the client's session is being promoted.
  virtual bool is_in_promotion(const std::string& /*client_id*/) { return false; }
  /// The node has returned during the failover of its sessions, and hands none over until that ends.
  virtual bool awaits_own_failover(const std::string&) const { return false; }
  /// A replica with all durable sessions of that node is being promoted.
  virtual bool fails_over_completely(const std::string&) const { return false; }
  /// See Config::clients_await_replay().
  virtual bool clients_await_replay() const { return false; }
  /// The node has been heard just now.
  virtual bool responds(const std::string&) const { return false; }
  /// A replica is about to be promoted whose primary has no directory rows, or outdated ones.
  virtual bool rows_are_missing() { return false; }
  /// Durable sessions have left while messages for them may still be in transit to this node, ahead of
  /// this round of flush barriers.
  virtual void expect_stragglers(std::uint64_t) {}
  /// Forwarding entries will end before their flush barrier has passed: see HintReplay::repeat_beside().
  virtual void barrier_is_overdue() {}
  /// A client whose session is unavailable is refused, and gets no new one to be merged later.
  virtual bool refuses_second_session() const { return false; }
  /// The node is absent, and its durable sessions have not failed over.
  virtual bool sessions_are_missing(const std::string&) const { return false; }
  /// The disks of this node and its replicas have room for one more page of a backlog.
  virtual bool admits_page(std::size_t /*bytes*/) { return true; }
  /// No member is unreachable.
  virtual bool everybody_runs() const = 0;
  virtual RowStamp next_stamp(Now now) = 0;
  /// A timestamp of another node: our later ones must be greater.
  virtual void observe(RowStamp stamp) = 0;
  virtual void publish_row(ClientKey key, const ClientRow& row) = 0;
  virtual void withdraw_row(ClientKey key) = 0;
  /// The client's CONNACK is held until all peers have acknowledged the session's row.
  virtual bool connack_waits(ClientKey key) const = 0;
  /// Holds it until they have acknowledged the latest row instead.
  virtual void wait_anew(ClientKey key, Now now) = 0;
  /// SessionMoves::flush_barrier_passed() is called with this number, or a later one, once everything that
  /// was sent here before now has arrived. A hung peer keeps that from happening.
  virtual std::uint64_t request_flush_barrier() = 0;
};

struct MoveTimeouts {
  /// For the owner's answer; then the client is refused or, if the owner is silent, gets a new session.
  static constexpr Duration answer_wait = std::chrono::seconds(5);
  /// A client waits this much longer if its session has a replica.
  static constexpr Duration replica_wait = std::chrono::seconds(7);
  /// For wire::BacklogStored; the new owner has given up by then.
  static constexpr Duration page_wait = std::chrono::seconds(15);
  /// For wire::Adopted after the snapshot was sent.
  static constexpr Duration adopt_wait = std::chrono::seconds(15);
  /// A session that has arrived may move on after this time, even without wire::CaughtUp.
  static constexpr Duration catch_up_wait = broker::ArrivalBuffer::buffering_max;
  /// Messages that were matched with the old routes are in transit for no longer than this...
  static constexpr Duration settle_wait = Duration(200);
  /// ... except for stragglers, for which the forwarding entry stays this long.
  static constexpr Duration tail_wait = std::chrono::seconds(5);
  /// The same during shutdown, when the links are drained anyway.
  static constexpr Duration last_tail_wait = std::chrono::seconds(1);
  /// The same while a flush barrier is pending: by then the node that blocks it is down, or merely slow.
  static constexpr Duration unflushed_tail_wait = std::chrono::seconds(15);
};

/// Identifies a move: the node at its other end, and the new owner's request number.
struct MoveId {
  std::string node;
  wire::RequestId request = 0;

  auto operator<=>(const MoveId&) const = default;
};

/// Requests that are answered later, each with the node that sent it.
using DeferredTakeOvers = std::vector<std::pair<std::string, wire::TakeOver>>;

class Arrivals;
class IncomingMoves;
class Merges;
class OutgoingMoves;
class SessionDirectory;

/// Owned by SessionMoves, like everything that it refers to.
struct MoveContext {
  SessionMovesPorts& ports;
  Logger log;
  SessionDirectory& directory;
  IncomingMoves& incoming;
  Arrivals& arrivals;
  OutgoingMoves& outgoing;
  Merges& merges;
  wire::RequestId last_request = 0;

  /// A lost frame needs no handling: SessionMoves::peer_down() follows.
  void send(const std::string& node, const wire::Frame& frame) {
    (void)ports.send_to_peer(node, wire::encode(frame));
  }
  void answer(const std::string& node, wire::RequestId request, wire::Outcome outcome,
              std::string other = {}) {
    send(node, wire::Answer{request, outcome, std::move(other)});
  }
  /// Tells the senders that a newer CONNECT has won.
  void supersede(const DeferredTakeOvers& requests) {
    for (const auto& [node, take_over] : requests) answer(node, take_over.request, wire::Outcome::superseded);
  }
};

}  // namespace meshmq::node
