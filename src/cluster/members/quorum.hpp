#pragma once
// [cluster.partition_handling = pause_minority] This node's lease from the majority. Why: ADR 26.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <deque>
#include "cluster/members/links.hpp"
#include "cluster/members/members.hpp"
#include "cluster/members/voter.hpp"

namespace meshmq::cluster {

/// The members that have not stopped gracefully; if all have, the one that stopped last. Former names do not
/// vote.
std::set<std::string> voters_of(const MemberRecords& records);

/// A node is *active* while a majority of the voters renews its lease. Only links between active nodes are
/// established, so the rest of the node sees any other member as down. Without the setting, a node is always
/// active and settled. Thread rule: one owner.
class Quorum final : public LinkObserver {
 public:
  using Round = std::uint64_t;

  /// `next` observes the links too, and may keep nodes apart.
  Quorum(World& world, Links& links, Members& members, LinkObserver& next, Now now);

  /// Whether an absent member has durable sessions that have not failed over. It is not autocleaned then.
  std::function<bool(const std::string&)> holds_sessions;

  bool enabled() const { return world_.settings.pause_minority; }
  /// Both this node and that one have the setting.
  bool participates(const std::string& node) const { return exchange_with(node).participates; }
  bool active() const { return active_; }
  /// The lease is valid, and each member is either established or certain not to be active.
  bool settled() const { return settled_; }
  TimePoint lease_end() const { return lease_end_; }
  /// How often this node has stopped being active.
  std::uint64_t pauses() const { return pauses_; }
  /// Starts a round trip to all voters, behind everything that has been sent to them so far.
  Round begin_round();
  /// A majority has answered that round on established links.
  bool is_confirmed(Round round) const;
  bool has_answered(const std::string& node, Round round) const {
    return exchange_with(node).reply.round >= round;
  }
  /// The node has not answered that round, but a third one hears it. Either it or this node is about to
  /// pause.
  bool is_behind_broken_link(const std::string& node, Round round) const;

  // --- for operators
  bool reaches_majority() const;
  /// Why this node is not active.
  std::string explain() const;
  std::vector<std::string> unreachable() const;
  /// Running members that lack the setting, and so never pause.
  std::vector<std::string> nonparticipants() const;
  /// Removes the unreachable members.
  void recover(Now now);

  // --- for Cluster
  void greeted(const std::string& node, bool participates);
  void link_ended(const std::string& node, Now now);
  void handle(const std::string& node, const wire::LeaseRequest& request, Now now);
  void handle(const std::string& node, const wire::LeaseReply& reply, Now now);
  /// Precedes every event, since the process may have been suspended.
  void check_lease(Now now);
  void tick(Now now);
  /// Sends a round if one is due. The owner of the Cluster calls it in every iteration.
  void advance(Now now);
  bool has_work() const { return round_due_ && !world_.shutting_down; }
  /// The voters that keep running have a majority without those that are stopping.
  bool may_resign() const;
  /// Calls `done` with whether this node may remove that one. A minority must not make itself a majority.
  void confirm_removal(const std::string& node, std::function<void(bool, Now)> done, Now now);
  bool may_clean(const std::string& node) const;

  bool may_establish(const std::string& node, const Peer& peer) override;
  void established(const std::string& node, const Peer& peer, Now now) override;
  void lost(const std::string& node, const Peer& peer, LinkError error, Now now) override;

 private:
  /// What has been exchanged on the current link to a node. This node has an entry too.
  struct Exchange {
    Round since = 0;  ///< the first round after the link began or ended
    bool participates = false;
    bool has_view = false;  ///< it has been sent the current records
    std::optional<wire::LeaseRequest> request{};
    TimePoint heard_at{};
    wire::LeaseReply reply{};
    wire::LeaseReply grant{};  ///< the last reply with a vote
    TimePoint grant_end{};
  };

  Duration lease_time() const { return 3 * unit_; }
  /// Outlasts the lease and the pause that follows one unit later.
  Duration hold_time() const { return 9 * unit_ / 2; }
  const Exchange& exchange_with(const std::string& node) const;
  bool talks_to(const std::string& node) const;
  bool is_linked(const std::string& node) const;
  /// The links to a majority are established.
  bool is_connected() const;
  bool is_on_probation(Now now) const;
  bool is_fenced(const std::string& node, TimePoint now) const;
  std::size_t count_voters(const std::function<bool(const std::string&)>& which) const;
  bool is_majority(std::size_t count) const { return 2 * count > voters_.size(); }

  void send(const std::string& node, const wire::Frame& frame);
  void send_round(Now now);
  wire::LeaseReply vote(const std::string& node, const wire::LeaseRequest& request, Now now);
  void take(const std::string& node, const wire::LeaseReply& reply);
  void drop(const std::string& node, Now now);
  void note_records();
  void extend_lease(Now now);
  void review(Now now);
  bool may_change_voters() const;
  void readmit(Now now);
  void decide_removals(Now now);

  World& world_;
  Links& links_;
  Members& members_;
  LinkObserver& next_;
  const std::string& self_ = world_.settings.self;
  const Duration unit_;
  Voter voter_{hold_time()};
  std::map<std::string, Exchange> exchanges_;
  MemberRecords records_;
  std::set<std::string> voters_;
  std::map<Round, TimePoint> sent_at_;
  Round round_ = 0;
  Round records_round_ = 0;  ///< the first round with these records
  Round active_round_ = 0;   ///< later rounds announce this node as active
  TimePoint next_round_{};
  TimePoint lease_end_ = TimePoint::max();
  TimePoint abstains_until_{};
  TimePoint connected_at_{};  ///< the last time that a majority was established
  TimePoint active_since_{};
  TimePoint linked_since_{};  ///< to a majority
  Duration probation_{0};
  std::deque<std::pair<Round, std::function<void(bool, Now)>>> removals_;
  std::uint64_t pauses_ = 0;
  bool round_due_ = false;
  bool active_ = true;
  bool settled_ = true;
};

}  // namespace meshmq::cluster
