#pragma once
// Tracks which nodes this one can reach, and which can reach it, over control and forwarding links.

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

/// Either side can open a control link, but only the sender opens a forwarding link. A firewall, name or
/// address that works for only one side therefore shows in only one direction. Thread rule: one owner.
class Contact {
 public:
  /// A member that does not respond immediately may also be starting.
  static constexpr Duration start_settle = std::chrono::seconds(1);
  /// A shorter failure is a restart or a transient problem.
  static constexpr Duration obstacle_settle = std::chrono::seconds(3);
  /// A starting node whose name has been taken for so long is a copy, not a quick restart. It stops dialing:
  /// otherwise it would take the original's place as soon as that restarts.
  static constexpr Duration impostor_timeout = std::chrono::seconds(15);
  static constexpr Duration look_interval = std::chrono::milliseconds(500);

  Contact(World& world, const Members& members, Now now)
      : world_(world), members_(members), began_(now.mono) {}
  /// Restarts `start_settle`: no link is served while the disk is read or its sessions are restored.
  void loaded(Now now) { began_ = now.mono; }

  // --- forwarding links
  /// A worker of this node opened a forwarding link to `node`, or failed to.
  void forward_called(const std::string& node, const std::optional<LinkFailure>& failure, Now now);
  /// A worker of `node` opened a forwarding link to this node.
  void forward_accepted(const std::string& node) { world_.peer(node).calls_here = true; }
  /// Whether both kinds of link have worked in both directions since the nodes connected.
  bool is_proven(const std::string& node) const;

  /// During startup: the members that may still connect, or whose tables have not arrived. Sorted.
  std::vector<std::string> awaited(Now now) const;
  /// The current obstacles, sorted by node name.
  const std::vector<Obstacle>& obstacles() const { return obstacles_; }
  /// Why `node` is unreachable; nullptr if it is reachable or has not been dialed.
  const Trouble* trouble_with(const std::string& node) const;
  /// Whether another node has this one's name, and no member accepts this one.
  bool is_impostor() const;
  /// Why one of these nodes, or a member, refused this one; empty if none did.
  std::string rejection(std::vector<std::string> nodes) const;
  void tick(Now now);

 private:
  bool is_awaited(const std::string& node, bool member, Now now) const;
  std::optional<Obstacle> look_at(const std::string& node, Now now) const;

  World& world_;
  const Members& members_;
  TimePoint began_;
  TimePoint next_look_{};
  std::optional<TimePoint> impostor_since_;
  std::vector<Obstacle> obstacles_;
  std::set<std::tuple<std::string, bool, LinkError>> told_;  ///< persistent obstacles already logged
};

}  // namespace meshmq::cluster
