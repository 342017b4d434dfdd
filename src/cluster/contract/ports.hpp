#pragma once
// What Cluster needs from its owner. A port never calls back from within a call.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/contract/link_error.hpp"
#include "cluster/contract/membership.hpp"
#include "cluster/contract/operation_id.hpp"
#include "cluster/contract/verify_report.hpp"
#include "cluster/routing/slot.hpp"

namespace meshmq::cluster {

/// What a non-member reported about itself, or why it could not be reached.
struct Meeting {
  std::optional<LinkError> error{};
  ClusterId cluster{};
  std::size_t members = 0;
  bool open = true;         ///< no operator has removed it, so discovery may join it
  bool removed_me = false;  ///< its cluster lists this node as removed
  /// When its cluster got a second member. 0: unknown, because it is alone or its founder has restarted.
  WallMillis formed_at = 0;
  /// Its cluster.static.seeds. Empty with other kinds of discovery, and from versions before 0.6.
  std::vector<std::string> seeds{};
};

class ClusterPorts {
 public:
  virtual ~ClusterPorts() = default;
  /// Opens the control link to a node. Completes with Cluster::link_up() or Cluster::link_down().
  virtual void dial(const std::string& node) = 0;
  /// Flushes and closes the control link. Cluster::link_down() follows.
  virtual void hang_up(const std::string& node) = 0;
  /// Tests whether this node can connect to that one, by opening and closing a link. Completes with
  /// Cluster::called_back().
  virtual void call_back(const std::string& /*node*/) {}
  /// One frame, in order; dropped silently if the link is gone.
  virtual void send(const std::string& node, std::string frame) = 0;
  /// Whether bulk transfers to this node should wait. If so, end_of_turn() is called when they may go on.
  virtual bool is_congested(const std::string& /*node*/) { return false; }
  /// Replaces the saved membership. It is durable when this returns.
  virtual void save(std::string image) = 0;
  virtual void operation_done(OperationId operation, Result<void> result) = 0;
  /// A member became reachable: messages may be forwarded to its slot from now on.
  virtual void peer_up(Slot slot, const std::string& node, std::uint64_t incarnation) = 0;
  virtual void peer_down(Slot slot) = 0;
  /// Delivers the bytes that the node passed to Cluster::send_message().
  virtual void message(const std::string& node, std::string bytes) = 0;
  /// The node is no longer a member.
  virtual void peer_gone(Slot slot) = 0;
  /// Describes a partition as this node sees it, for operators. Empty: the partition has ended.
  virtual void partition_alarm(const std::string&) {}
  /// The number of duplicate sessions merged so far.
  virtual std::uint64_t merged_sessions() const { return 0; }
  /// The result of Cluster::verify().
  virtual void verified(OperationId, const VerifyReport&) {}
  /// Called for every node that links with this one, and for Cluster::probe().
  virtual void met(const std::string&, const Meeting&) {}
};

}  // namespace meshmq::cluster
