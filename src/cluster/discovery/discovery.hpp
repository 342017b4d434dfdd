#pragma once
// Automatic discovery: decides which of the nodes that a provider finds to join.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/random.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/contract/membership.hpp"
#include "cluster/contract/ports.hpp"
#include "cluster/discovery/discovery_sources.hpp"

namespace meshmq::cluster {

/// Whose users and passwords win when this node joins another cluster.
enum class JoinPrecedence : std::uint8_t {
  by_size,  ///< the cluster's if a lone node joins several members, and otherwise the later ones
  cluster,  ///< this node was added to that cluster
  later,    ///< the cluster has formed since this node started, so its size says nothing
};

class DiscoveryPorts {
 public:
  virtual ~DiscoveryPorts() = default;
  /// Completes with Discovery::answer(), which may also be called without a request.
  virtual void ask_provider() = 0;
  /// The first round is over, so the provider can release any lock that it holds.
  virtual void settled() = 0;
  /// Unregisters this node, so that it is no longer discovered. ask_provider() registers it again.
  virtual void withdraw() = 0;
  /// May complete with Discovery::met().
  virtual void probe(const std::string& node) = 0;
  /// Completes with Discovery::joined().
  virtual void join(const std::string& node) = 0;
  /// The discovered cluster has removed this node, and this node has forgotten that.
  virtual void stay_out() = 0;
  /// Whether this node has lost the majority, and so refuses joins.
  virtual bool is_paused() const { return false; }
};

/// Every node joins the best cluster that it has found: the one with the most members, then the lowest id.
/// Nodes that start together may briefly form several clusters, but converge because all rank them alike.
/// Until its first search is over, a node has served no clients. It may then join a cluster that lists it as
/// removed, and joins a lone node that does not join it. A node that an operator has removed
/// (Membership::stays_out()) neither joins nor is joined.
///
/// Fixed lists need not agree: with the seeds A on node A, and A, B, C on two added nodes, A never joins B
/// and C. A seed whose own list names no member of this cluster is therefore an *original*, and is joined
/// whatever its rank. This node then joins no other cluster while the original is a member, so it cannot go
/// back and forth.
///
/// Each round: get the provider's response, probe the non-members in it, wait until all have responded or
/// DiscoverySettings::meet_wait has passed, then join the best or do nothing. Decisions are made only in
/// tick(), so that no port calls back. Thread rule: one owner.
class Discovery {
 public:
  Discovery(DiscoverySettings settings, const Membership& membership, DiscoveryPorts& ports, Logger log,
            std::uint64_t seed);

  void answer(const Result<Discovered>& found, Now now);
  void met(const std::string& node, const Meeting& meeting, Now now);
  void joined(const Result<void>& result, Now now);
  void tick(Now now);

  DiscoveryStatus status() const;
  /// The other nodes in the provider's last response.
  std::vector<std::string> found() const;
  /// Why the provider refused this node; empty if it did not, or has responded successfully since.
  const std::string& rejection() const { return rejection_; }
  /// Why this node has failed to join the cluster that it was added to; empty if it has not.
  const std::string& separation() const { return separation_; }
  /// Of the join that discovery has under way.
  JoinPrecedence precedence() const { return joining_.empty() ? JoinPrecedence::by_size : precedence_; }
  /// What an operator should fix: a failing provider, or discovered nodes that refuse this one or stay in
  /// another cluster. Empty if nothing.
  std::string alarm(Now now) const;
  /// Whether clients need no longer wait for discovery: every discovered node is a member or is not to be
  /// joined.
  bool has_searched() const { return searched_ || !settings_.enabled() || membership_.stays_out(); }

 private:
  struct Candidate {
    std::optional<Meeting> meeting{};
    TimePoint met{};
    TimePoint first_met{};  ///< in the cluster that it is in now
  };

  void ask(Now now);
  void begin_round(Now now);
  void probe_non_members(Now now);
  bool all_met(Now now) const;
  void decide(Now now);
  /// `by_rank`: a node of the best cluster, if that is not this one. Returns whether a join has begun.
  bool join_best(const std::string& by_rank, Now now);
  /// The node of the best cluster among the candidates that pass the test; empty if there is none.
  std::string best_stranger(bool (Discovery::*test)(const Candidate&, Now) const, Now now) const;
  bool is_stranger(const std::string& node, const Candidate& candidate) const;
  bool is_original(const Candidate& candidate, Now now) const;
  bool is_presumed_original(const Candidate& candidate, Now now) const;
  bool may_join(const std::string& node, const Meeting& meeting) const;
  bool is_fresh(const Candidate& candidate, Now now) const;
  void look_for_self(const Discovered& found, Now now);
  std::string second_cluster(Now now) const;
  void settle();
  void acted(std::string what, Now now);
  std::string standing(const std::string& node, const Candidate& candidate) const;

  DiscoverySettings settings_;
  const Membership& membership_;
  DiscoveryPorts& ports_;
  Logger log_;
  Random random_;
  std::map<std::string, Candidate> candidates_;
  const std::vector<std::string> members_at_start_ = membership_.others();
  WallMillis started_ = 0;
  bool fixed_ = false;  ///< see Discovered
  std::string joining_;
  JoinPrecedence precedence_ = JoinPrecedence::by_size;
  std::string original_;  ///< that this node has joined, or tries to
  std::string separation_;
  bool asking_ = false;
  bool in_round_ = false;
  bool out_ = false;
  bool settled_ = false;
  bool searched_ = false;
  TimePoint join_deadline_ = TimePoint::max();
  bool told_error_ = false;
  bool told_self_ = false;
  TimePoint next_ask_{};
  TimePoint next_round_ = TimePoint::max();
  TimePoint round_end_{};
  TimePoint first_answer_ = TimePoint::max();
  WallMillis asked_ = 0;
  WallMillis answered_ = 0;
  std::string error_;
  std::string rejection_;
  TimePoint failing_since_{};
  WallMillis acted_ = 0;
  std::string action_;
};

}  // namespace meshmq::cluster
