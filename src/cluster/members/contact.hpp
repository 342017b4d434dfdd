#pragma once
// Who can be reached from here, and who reaches this node: by links of both kinds.

#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/time.hpp"
#include "cluster/contract/link_error.hpp"
#include "cluster/members/members.hpp"
#include "cluster/members/world.hpp"

namespace meshmq::cluster {

/// A member that this node does not reach, or to which no messages pass.
struct Obstacle {
  std::string node;
  bool messages_only = false;  ///< the nodes see each other
  LinkFailure failure{};
  bool was_stopped = false;  ///< cleanly, as the membership records

  /// As a node that was stopped looks from outside, too.
  bool may_be_stopped() const;
  friend bool operator==(const Obstacle&, const Obstacle&) = default;
};
/// In words, without the node's name.
std::string explain(const Obstacle& obstacle);

/// Members join control links, whoever calls; links for messages are opened by the node that sends them. So a
/// firewall, a name or an address that only one side understands shows in one direction only. Thread rule:
/// one owner.
class Contact {
 public:
  /// A member that does not answer a call at once may be starting as well.
  static constexpr Duration start_settle = std::chrono::seconds(1);
  /// What lasts for less is a restart or a moment's trouble.
  static constexpr Duration obstacle_settle = std::chrono::seconds(3);
  /// A starting node whose name has been taken for so long is a copy, not a quick restart. It stops dialing:
  /// otherwise it would take the original's place as soon as that restarts.
  static constexpr Duration impostor_patience = std::chrono::seconds(15);
  static constexpr Duration look_interval = std::chrono::milliseconds(500);

  Contact(World& world, const Members& members, Now now)
      : world_(world), members_(members), began_(now.mono) {}

  // --- links for messages
  /// A worker of this node has opened one to `node`, or could not.
  void forward_called(const std::string& node, const std::optional<LinkFailure>& failure, Now now);
  /// A worker of `node` has opened one to here.
  void forward_accepted(const std::string& node) { world_.peer(node).calls_here = true; }
  /// Both directions of both kinds of links have been used since the nodes met.
  bool is_proven(const std::string& node) const;

  /// After a start: members that may still be met, or whose tables are not here. Sorted.
  std::vector<std::string> awaited(Now now) const;
  /// By name.
  const std::vector<Obstacle>& obstacles() const { return obstacles_; }
  /// Why `node` is not reached; nullptr: it is, or nobody has called it.
  const Trouble* trouble_with(const std::string& node) const;
  /// Another node has this one's name, and no member talks to this one.
  bool is_impostor() const;
  /// Why one of these nodes, or a member, has refused this one; empty: none has.
  std::string rejection(std::vector<std::string> nodes) const;
  void tick(Now now);

 private:
  bool is_awaited(const std::string& node, bool member, Now now) const;
  std::optional<Obstacle> look_at(const std::string& node, Now now) const;

  World& world_;
  const Members& members_;
  const TimePoint began_;
  TimePoint next_look_{};
  std::optional<TimePoint> impostor_since_;
  std::vector<Obstacle> obstacles_;
  std::set<std::tuple<std::string, bool, LinkError>> told_;  ///< in the log, of obstacles that last
};

}  // namespace meshmq::cluster
