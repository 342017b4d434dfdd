#pragma once
// The new owner's side of a move: requests a session from the nodes that have it, until its snapshot is here.

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "node/sessions/directory/client_table.hpp"
#include "node/sessions/moves/move_context.hpp"

namespace meshmq::node {

/// A *claim* is this node's attempt to get the session of one client id: for CONNECTs that wait, for an offer
/// of a node that shuts down, or for a merge. It ends when every node that was asked has answered or timed
/// out. Among concurrent claims the newest timestamp wins and the loser yields at once, so waits cannot form
/// a cycle. Pure. Thread rule: one owner.
class IncomingMoves {
 public:
  explicit IncomingMoves(MoveContext& context) : context_(context) {}

  // --- from the workers
  void handle(const SessionClaim& m, Now now);
  void handle(const SessionUnclaimed& m, Now now);
  void handle(const SessionRegistered& m, Now now);
  void handle(const SessionAdopted& m, Now now);
  void handle(const BacklogStaged& m, Now now);

  // --- from other nodes
  void handle(const std::string& node, const wire::Answer& f, Now now);
  void handle(const std::string& node, const wire::Image& f, Now now);
  void handle(const std::string& node, const wire::Backlog& f, Now now);
  /// Claims the session as a CONNECT would, but no client waits.
  void handle(const std::string& node, const wire::Offer& f, Now now);
  /// False: the message does not belong to a snapshot that waits for other answers.
  bool buffer_relay(const std::string& node, const wire::Relay& f);
  /// Another node wants a session that is claimed here. False: it is not claimed.
  bool contest(const std::string& node, const wire::TakeOver& f, Now now);

  /// Drops the requests to a lost node. Returns the client ids to pass to continue_without().
  std::set<std::string> cancel_requests_to(const std::string& node);
  void continue_without(const std::string& node, const std::set<std::string>& client_ids, Now now);
  void replicas_changed(Now now);
  void tick(Now now);

  // --- from the other parts
  /// A node's row for a session.
  using Holding = std::pair<std::string, ClientRow>;
  /// Claims older sessions for a merge into ours. Returns how many nodes were asked.
  std::size_t claim_older(const std::string& client_id, const std::vector<Holding>& older, Now now);
  /// An export that was cancelled for a CONNECT has been undone.
  void session_returned(const std::string& client_id, Now now);
  /// See wire::Behind.
  void renew_stamp(const std::string& client_id, Now now);

  /// How often claim_older() has found a session. A row may be withdrawn while it is claimed.
  std::uint64_t merged_count() const { return merged_count_; }
  std::string_view check() const;
  bool contains(const std::string& client_id) const { return claims_.contains(client_id); }
  /// A request is unanswered: a session may be on its way here.
  bool asking() const {
    return std::any_of(claims_.begin(), claims_.end(),
                       [](const auto& claim) { return !claim.second.asked.empty(); });
  }

 private:
  using RequestId = wire::RequestId;
  /// A connecting client, as its worker names it.
  using Claimant = std::pair<WorkerIndex, Token>;

  struct Request {
    std::string node;
    RowStamp stamp;        ///< of the CONNECT
    RowStamp row;          ///< of the session; the greatest possible if unknown
    std::string snapshot;  ///< before it begins: the pieces of a backlog page
    /// After the snapshot: the messages that followed it, and whether the node has been lost since.
    std::vector<std::string> relayed{};
    bool lost = false;
  };
  struct Claim {
    RowStamp stamp;  ///< of the newest CONNECT
    TimePoint deadline{};
    bool clean_start = false;
    bool for_merge = false;
    bool for_client = false;  ///< which may have given up since
    /// A node that may have the session is unreachable, or did not answer.
    bool left_behind = false;
    bool prolonged = false;  ///< the deadline was extended for a failover

    // What the claim waits for; several can hold at once.
    std::map<RequestId, Request> asked;
    /// Answered with a snapshot. Imported together when the last answer is in.
    std::vector<std::pair<RequestId, Request>> received;
    /// The worker was exporting the session and must take it back first.
    bool returning = false;
    /// Not all nodes know the session's new routes yet. CONNACK waits, so that what is published after it
    /// arrives even if the former owner is unreachable.
    bool adopting = false;
    bool awaits_replica = false;

    /// Rows of nodes that have answered that they do not have the session.
    std::set<std::pair<std::string, RowStamp>> without;
    std::vector<Claimant> waiters;
    /// Allowed to proceed, not registered yet.
    std::vector<Claimant> granted;
    /// Newer claims of other nodes; answered when this one ends.
    DeferredTakeOvers deferred;

    /// A client still needs the session.
    bool wanted() const { return !waiters.empty() || !granted.empty(); }
    bool pending() const {
      return returning || ((adopting || awaits_replica) && wanted()) || !asked.empty() || !received.empty();
    }
    bool asks(const std::string& node) const {
      return std::any_of(asked.begin(), asked.end(),
                         [&](const auto& request) { return request.second.node == node; });
    }
  };
  using Claims = std::unordered_map<std::string, Claim>;

  void locate(const std::string& client_id, Claim& claim);
  void ask_holders(const std::string& client_id, Claim& claim);
  /// The time of the oldest row whose session the client may resume.
  std::uint64_t oldest_usable(const std::string& client_id) const;
  /// The holder waits for its failover, and will then discard this session.
  bool is_obsolete(const std::string& client_id, const Claim& claim, const ClientTable::Holder& holder);
  void ask(const std::string& client_id, Claim& claim, const std::string& node, bool clean_start);
  /// Asks with clean start if `row`, which that node has, is void.
  void ask_for_row(const std::string& client_id, Claim& claim, const std::string& node, const ClientRow& row);
  void send_request(Claim& claim, const std::string& node, wire::TakeOver frame);
  /// The claim with this unanswered request.
  Claims::iterator claim_of(const std::string& node, RequestId request);

  /// After an answer, or the news that it will not come.
  void advance(Claims::iterator it, Now now);
  void import_snapshots(const std::string& client_id, Claim& claim, Now now);
  /// Lets the clients proceed, or ends the claim if there are none.
  void complete(Claims::iterator it, Now now);
  void notify_waiters(Claim& claim, const std::string& client_id, bool superseded);
  void remove_claimant(Claims::iterator it, const Claimant& claimant, Now now);
  void end_claim(Claims::iterator it, Now now);
  void discard_unclaimed_backlogs();
  void refuse_backlog(Claims::iterator it, const MoveId& move, Now now);
  /// A node that can be reached has the session, or a replica of it.
  bool is_within_reach(const std::string& client_id, const Claim& claim);
  void refuse_waiters(const std::string& client_id, Claim& claim);
  bool is_unavailable(const std::string& client_id) const;
  void time_out(Claims::iterator it, Now now);

  /// The newest instance of the session is in a replica that will be promoted.
  bool needs_replica(const std::string& client_id, const Claim& claim);
  void refuse_outdated_snapshots(const std::string& client_id, Claim& claim);
  bool prolong(const std::string& client_id, Claim& claim, Now now);

  MoveContext& context_;
  Claims claims_;
  std::uint64_t merged_count_ = 0;
  std::unordered_map<RequestId, std::string> requests_;  ///< client ids
  std::map<RequestId, std::string> backlogs_;            ///< client ids for which a worker has staged pages
  std::map<Claimant, std::string> claimants_;            ///< client ids
};

}  // namespace meshmq::node
