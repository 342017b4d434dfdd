#pragma once
// Whether a peer's silence says anything about that peer.

#include <optional>

#include "cluster/cluster.hpp"
#include "cluster/members/quorum.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"

namespace meshmq::node {

/// A node that has fenced itself, has paused or was suspended has lost its links by its own fault, and the
/// others may have done its work meanwhile. Promotions, wills and delayed messages ask here, and wait while
/// the answer is unknown. Thread rule: one owner.
class SilenceJudge final : public ControlPart {
 public:
  /// Turns this far apart mean that the process was suspended, and its peers may have closed their links.
  static constexpr Duration suspension = std::chrono::seconds(4);
  /// By this time after a suspension, the node has noticed which links are closed.
  static constexpr Duration reconnect_wait = std::chrono::seconds(2);

  SilenceJudge(const Config& config, const cluster::Cluster& cluster) : config_(config), cluster_(cluster) {}

  bool can_judge(Now now) const { return cluster_.quorum().settled() && !is_cut_off(now) && !cut_off_at_; }

  void write_rows(Now now) override {
    if (is_cut_off(now)) cut_off_at_ = now.mono;
    last_turn_ = now.mono;
    if (!cut_off_at_ || now.mono < *cut_off_at_ + reconnect_wait) return;
    if (*cut_off_at_ + config_.start_wait <= now.mono || cluster_.contact().awaited(now).empty())
      cut_off_at_.reset();
  }

 private:
  bool is_cut_off(Now now) const {
    const bool was_suspended = last_turn_ && *last_turn_ + suspension <= now.mono;
    return cluster_.is_fenced() || (was_suspended && !cluster_.membership().alone());
  }

  const Config& config_;
  const cluster::Cluster& cluster_;
  std::optional<TimePoint> last_turn_;
  std::optional<TimePoint> cut_off_at_;  ///< until the node has caught up with the members that it can reach
};

}  // namespace meshmq::node
