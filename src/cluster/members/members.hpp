#pragma once
// Cluster membership: merging peers' records, and acting on changes.

#include <cstdint>
#include <functional>
#include <string>

#include "cluster/members/links.hpp"
#include "cluster/members/world.hpp"

namespace meshmq::cluster {

/// Merges membership records and acts on changes. Thread rule: one owner.
class Members {
 public:
  Members(World& world, Links& links) : world_(world), links_(links) {}

  /// Handles the records of a peer in this node's cluster.
  void handle(const std::string& node, const wire::View& frame, Now now);
  void handle(const std::string& node, const wire::Left& frame, Now now);
  /// The peer is in another cluster, and its records list this node as a member or as autocleaned.
  void claimed_by_other(const std::string& node, const wire::Hello& hello, Now now);

  /// Saves and broadcasts the changes, and disconnects nodes that are no longer members.
  void changed(const std::string& learned_from, Now now);
  /// Why this node is no longer in its cluster.
  enum class Parting : std::uint8_t {
    moves,    ///< it joins another one, or looks for one
    leaves,   ///< by its own operator's command
    removed,  ///< by a command on another node
  };
  void become_alone(Stamp when, Parting parting, Now now);
  /// Autocleans the members that no node has reached for cluster.autoclean.
  void clean(const std::function<bool(const std::string&)>& allowed, Now now);
  /// Whether a running peer has a link to `node`.
  bool seen_by_any_peer(const std::string& node) const;

 private:
  void revive(const std::string& node, Now now);
  /// Returns true if this node is still, or again, a member.
  bool stand_up_for_self(Now now);
  void stand_up_for_others(Now now);

  World& world_;
  Links& links_;
};

}  // namespace meshmq::cluster
