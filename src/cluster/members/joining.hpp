#pragma once
// Operator commands that change the membership: join, leave, force-leave.

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "cluster/members/contact.hpp"
#include "cluster/members/links.hpp"
#include "cluster/members/members.hpp"
#include "cluster/members/world.hpp"

namespace meshmq::cluster {

/// Every command ends in ClusterPorts::operation_done(). Thread rule: one owner.
class Joining {
 public:
  /// Whether a join requires links to work in both directions.
  enum class Proof : std::uint8_t { none, demanded };

  Joining(World& world, Links& links, Members& members, const Contact& contact)
      : world_(world), links_(links), members_(members), contact_(contact) {}

  /// Why a node with these features must not join; empty: it may.
  using Objection = std::function<std::string(std::uint64_t features)>;
  Objection objection = [](std::uint64_t) { return std::string(); };

  void join(OperationId operation, const std::string& node, Proof proof, Now now);
  void leave(OperationId operation, Now now);
  void force_leave(OperationId operation, const std::string& node, Now now);

  /// The join target is already in this node's cluster.
  void met_same_cluster(const std::string& node);
  /// Returns true if the node is the join target; the request has then been sent.
  bool met_other_cluster(const std::string& node);
  void refused_version(const std::string& node, const std::string& reason);
  void link_down(const std::string& node, LinkError error, std::string_view detail, Now now);
  bool is_joining(const std::string& node) const { return join_ && join_->node == node; }
  bool undecided() const { return join_ && !join_->accepted; }
  /// Whether that node has asked to join this cluster and is being called back.
  bool is_asked_by(const std::string& node) const { return asked_by_.contains(node); }
  /// The result of ClusterPorts::call_back().
  void called_back(const std::string& node, const std::optional<LinkFailure>& failure, Now now);

  void handle(const std::string& node, const wire::JoinRequest& frame, Now now);
  void handle(const std::string& node, const wire::JoinAccept& frame, Now now);
  void handle(const std::string& node, const wire::JoinRefuse& frame, Now now);
  void tick(Now now);
  void check_join(Now now);

 private:
  /// A `cluster join` in progress.
  struct Join {
    OperationId operation;
    std::string node;
    Proof proof = Proof::none;
    TimePoint deadline;
    bool reuses_link = false;  ///< an earlier link, which may be about to end, as after `force-leave`
    bool requested = false;
    bool accepted = false;
    std::vector<std::string> running{};
  };
  /// `cluster leave` / `force-leave`: done when these links are down, or at the deadline.
  struct Departure {
    OperationId operation;
    std::vector<std::string> nodes;
    TimePoint deadline;
  };

  void request(const std::string& node);
  bool in_sync_with(const std::string& node) const;
  void accept(const std::string& node, Now now);
  /// The links that have not been seen to work, by node; empty if all work.
  std::string unproven() const;
  void fail_join(Error error);
  void check_farewells(Now now);

  World& world_;
  Links& links_;
  Members& members_;
  const Contact& contact_;
  std::set<std::string> asked_by_;
  std::optional<Join> join_;
  std::vector<Departure> farewells_;
};

}  // namespace meshmq::cluster
