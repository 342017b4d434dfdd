#pragma once
// The control thread's side of HintedHandoff: the members that this process has not met yet.

#include <string>
#include <vector>

#include <utility>
#include "cluster/cluster.hpp"
#include "cluster/members/quorum.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/ports.hpp"
#include "node/forwarding/stopped_members.hpp"

namespace meshmq::node {

/// A member is met once its routes have arrived. A pause counts as a restart, because routes change without
/// the paused node. Thread rule: one owner.
class FirstMeetings final : public ControlPart {
 public:
  FirstMeetings(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, StoppedMembers& stopped)
      : config_(config), ports_(ports), cluster_(cluster), stopped_(stopped) {
    if (ports.journal_disk() != nullptr) unmet_ = cluster.membership().others();
    tell_changes();
  }

  bool answer_waiting(Now) override {
    const cluster::Quorum& quorum = cluster_.quorum();
    const bool resumes = quorum.settled() && std::exchange(pauses_, quorum.pauses()) != quorum.pauses();
    if (resumes && ports_.journal_disk() != nullptr) unmet_ = cluster_.membership().others();
    const auto is_over = [this](const std::string& node) {
      return cluster_.replicator().in_sync_with(node) || !cluster_.membership().is_member(node);
    };
    std::erase_if(unmet_, is_over);
    tell_changes();
    return false;
  }

 private:
  /// A member that has stopped empty has no routes to miss.
  void tell_changes() {
    UnmetMembers unmet{unmet_};
    std::erase_if(unmet.nodes, [this](const std::string& node) { return cluster_.has_stopped_empty(node); });
    for (const std::string& node : unmet.nodes) {
      if (auto filters = stopped_.fetch(node)) unmet.filters[node] = std::move(filters);
    }
    if (std::exchange(told_, unmet) != unmet) tell_workers(ports_, config_.workers, told_);
  }

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  StoppedMembers& stopped_;
  std::vector<std::string> unmet_;
  UnmetMembers told_;
  std::uint64_t pauses_ = 0;
};

}  // namespace meshmq::node
