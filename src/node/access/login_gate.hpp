#pragma once
// Keeps clients out while the node's access policy is incomplete.

#include <string>

#include "cluster/cluster.hpp"
#include "node/access/access_admin.hpp"

namespace meshmq::node {

/// A change of the policy has several parts, such as a removed backend and the hook server that replaces it.
/// Logins wait from begin_change() until update() reports that all parts are in place, so each meets either
/// the old policy or the new one. They also wait from a join until the cluster's policy has been adopted.
/// Thread rule: one owner.
class LoginGate {
 public:
  /// How far the shell has got with loading files and starting backends.
  struct Progress {
    std::string refusal{};    ///< why the policy cannot be applied; empty if it can
    bool is_loading = false;  ///< a part of it is still starting
  };

  explicit LoginGate(AccessAdmin& access) : access_(access) {}

  void begin_change(Now now) { access_.suspend(now); }
  /// Connected clients need new rights when the gate opens.
  void acl_sources_changed() { sources_changed_ = true; }
  /// Lets logins pass, wait or fail.
  void update(const Progress& progress, Now now);

  /// Call it after the shell has tried to apply the cluster's settings, and has called update().
  void schedule_retry(Now now);
  /// Whether the shell should try again to apply the settings that have failed.
  bool is_retry_due(Now now) const { return now.mono >= retry_at_; }
  /// Disconnects all clients if the policy still cannot be applied. They survive the first failure, because
  /// the rest of a change may be on its way.
  void retried();

  /// The node has joined a cluster, and still applies its former policy.
  bool has_joined() const { return cluster_ != current_cluster(); }
  /// The settings, users and ACL rules of that cluster have not arrived yet.
  bool awaits_cluster(Now now) const { return has_joined() && !access_.has_cluster_tables(now); }
  void adopt_cluster() { cluster_ = current_cluster(); }

 private:
  cluster::ClusterId current_cluster() const { return access_.cluster_view().membership().id(); }

  AccessAdmin& access_;
  cluster::ClusterId cluster_ = current_cluster();  ///< whose policy applies
  bool sources_changed_ = false;
  bool is_refusing_ = false;
  TimePoint retry_at_{};
};

}  // namespace meshmq::node
