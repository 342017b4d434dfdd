#pragma once
// [auth.bind_sessions] Finds out whose a session is, before a CONNECT may claim it.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "node/sessions/moves/session_moves.hpp"

namespace meshmq::node {

/// A claim disconnects the session's client, and with a clean start it voids the session on every node. So
/// the nodes that have a directory row are asked first, newest row first, and the first one that has the
/// session decides. If a node is down, the check waits for its failover.
///
/// A node outside the cluster cannot ask. After it has joined, each of its sessions is therefore checked
/// before it replaces an older one, and ends if that belongs to another user. Pure. Thread rule: one owner.
class BindingChecks {
 public:
  static constexpr Duration timeout = MoveTimeouts::answer_wait + MoveTimeouts::replica_wait;

  BindingChecks(SessionMovesPorts& ports, SessionMoves& moves, Logger log = {});

  /// This node has joined a cluster.
  void joined(Now now);
  std::function<bool()> is_in_sync = [] { return true; };
  /// The session came with this node, and the cluster may have one of another user. No client may claim it.
  bool is_unchecked(const std::string& client_id, Now now);
  /// The clean start of such a session voids others only after its check.
  void postpone_clean_start(const std::string& client_id);
  void handle(BoundClaim& m, Now now);
  void handle(const BindingChecked& m, Now now);
  void cancel(const SessionUnclaimed& m);
  /// False: the frame is of another kind.
  bool frame(const std::string& node, std::string_view bytes, Now now);
  void peer_down(const std::string& node);
  void tick(Now now);

 private:
  /// A node, which is empty for this one, and the timestamp of its directory row.
  using Holder = std::pair<std::string, RowStamp>;
  struct Check {
    BoundClaim request;
    TimePoint deadline{};
    bool awaits_reply = false;
    Holder asked{};
    std::set<Holder> without_session{};
    bool is_for_merge = false;  ///< no client waits, and this node's session supplies the user name
  };
  /// A session that this node had when it joined.
  struct Brought {
    bool is_being_checked = false;
    std::uint64_t void_before = 0;
  };
  /// By request number, and so in the order of arrival.
  using Checks = std::map<std::uint64_t, Check>;

  Checks::iterator add(BoundClaim request, Now now);
  bool knows_all_rows() const;
  bool has_oldest_session(const std::string& client_id) const;
  bool may_merge(const std::string& client_id, Now now);
  void end_merge_check(Checks::iterator it, std::optional<broker::ClaimFailure> failure);
  void forget_uncontested();
  void advance(Checks::iterator it, Now now);
  /// False: no running node is left to ask.
  bool ask_next_holder(std::uint64_t number, Check& check);
  bool awaits_failover(const std::string& client_id, bool is_late);
  void replied(const std::string& node, std::uint64_t number, Binding binding, Now now);
  void pass(Checks::iterator it, Now now);
  void refuse(Checks::iterator it, broker::ClaimFailure why);
  SessionClaim take(Checks::iterator it);

  SessionMovesPorts& ports_;
  SessionMoves& moves_;
  const Logger log_;
  Checks checks_;
  std::map<std::string, Brought> brought_;  ///< by client ID
  TimePoint joined_at_{};
  TimePoint forget_at_{};
  std::map<std::pair<WorkerIndex, Token>, std::uint64_t> numbers_;
  std::uint64_t last_number_ = 0;
};

}  // namespace meshmq::node
