#pragma once
// Decides when a node has been down long enough, or certainly enough, to promote its replica.

#include <map>
#include <string>
#include <utility>

#include "base/coverage_marks.hpp"
#include "cluster/members/quorum.hpp"
#include "node/contract/peer_event.hpp"
#include "node/replication/replication_context.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class FailoverPolicy {
 public:
  /// How long a client's request for a failover is valid.
  static constexpr Duration request_lifetime = std::chrono::seconds(15);

  explicit FailoverPolicy(ReplicationContext& context) : context_(context) {}

  void peer(const PeerEvent& event, Now now) {
    Node& node = of(event.node, now);
    if (const auto* came = std::get_if<PeerCame>(&event.what)) node = {came->incarnation, now.mono, now.mono};
    if (const auto* went = std::get_if<PeerWent>(&event.what)) {
      node.since = node.seen = now.mono;
      node.lost = went->lost;
      ends_[{event.node, node.incarnation}] = went->lost ? End::lost : End::stopped;
    }
    if (std::holds_alternative<PeerForgotten>(event.what) && !std::exchange(node.forgotten, true))
      node.since = now.mono;
    if (const auto* missed = std::get_if<PeerMissed>(&event.what)) {
      node.closed = node.closed || (node.lost && missed->error == LinkError::closed);
      const bool no_listener =
          missed->error == LinkError::unreachable || missed->error == LinkError::not_registered;
      node.dead = node.closed && no_listener;
    }
  }
  /// A client needs one of the node's sessions. False: a recent request is still valid.
  bool request(const std::string& name, Now now) {
    TimePoint& until = of(name, now).requested_until;
    if (now.mono + request_lifetime - std::chrono::seconds(1) < until) return false;
    until = now.mono + request_lifetime;
    return true;
  }
  /// A stopping node asks for its own failover, unless it has returned after `delay`.
  void defer(const std::string& name, Duration delay, Now now) {
    context_.log.mark(marks::failover_deferred);
    of(name, now).requested_from = now.mono + delay;
  }

  /// A crash alone does not promote a replica that is not `current`: its primary may return soon, with more.
  bool allows_promotion(const std::string& name, bool current, Now now) {
    Node& node = of(name, now);
    if (context_.cluster.running(name) || context_.cluster.seen_by_others(name)) {
      node.seen = now.mono;
      return false;
    }
    if (current && is_fenced(name)) return true;
    const Duration silence = context_.config.dead_node_wills;
    const bool silent = silence > Duration(0) && node.seen + silence <= now.mono && !has_stopped(name);
    return (node.dead && current) || silent || now.mono < node.requested_until ||
           node.requested_from <= now.mono || !context_.cluster.membership().is_member(name);
  }
  /// Under pause_minority: an absent member that has failed or paused. Its current replica is promoted at
  /// once, and an outdated one only when an operator removes it.
  bool is_fenced(const std::string& name) const {
    const cluster::Cluster& cluster = context_.cluster;
    return cluster.quorum().enabled() && cluster.membership().is_member(name) &&
           !cluster.membership().was_stopped(name) && !has_stopped(name);
  }
  /// A member that this process has not met yet, and that may simply be slower to start.
  bool is_expected_back(const std::string& name, Now now) {
    const Duration silence = context_.config.dead_node_wills;
    return incarnation_of(name) == 0 && context_.cluster.membership().is_member(name) &&
           (silence == Duration(0) || age_of(name, now) < silence);
  }
  /// The incarnation that was last met; 0: this process has not met the node.
  std::uint64_t incarnation_of(const std::string& name) const {
    const auto it = nodes_.find(name);
    return it == nodes_.end() ? 0 : it->second.incarnation;
  }
  /// How this process last saw that one go.
  enum class End : std::uint8_t { unseen, stopped, lost };
  End end_of(const std::string& name, std::uint64_t incarnation) const {
    const auto it = ends_.find({name, incarnation});
    return it == ends_.end() ? End::unseen : it->second;
  }
  /// The node has closed its link, and refuses connections.
  bool is_dead(const std::string& name) const {
    const auto it = nodes_.find(name);
    return it != nodes_.end() && it->second.dead;
  }
  /// Time since the node came up, went down, or was removed.
  Duration age_of(const std::string& name, Now now) { return now.mono - of(name, now).since; }

 private:
  struct Node {
    std::uint64_t incarnation = 0;
    TimePoint since{};
    TimePoint seen{};  ///< by any running node
    TimePoint requested_until{};
    TimePoint requested_from = TimePoint::max();
    bool lost = false;
    bool closed = false;
    bool dead = false;
    bool forgotten = false;
  };

  /// The cluster forgets an announced shutdown when a new link opens, which is before the node runs again.
  bool has_stopped(const std::string& name) const {
    return context_.cluster.announced_shutdown(name) || end_of(name, incarnation_of(name)) == End::stopped;
  }
  Node& of(const std::string& name, Now now) {
    return nodes_.try_emplace(name, Node{0, now.mono, now.mono}).first->second;
  }

  ReplicationContext& context_;
  std::map<std::string, Node> nodes_;
  std::map<std::pair<std::string, std::uint64_t>, End> ends_;
};

}  // namespace meshmq::node
