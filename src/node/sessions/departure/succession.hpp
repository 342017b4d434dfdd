#pragma once
// Chooses the node that takes over this node's hints, and waits until it has them.

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// The control thread's side of HintHandover. If the successor fails or departs too, the next one is chosen.
/// Thread rule: one owner.
class Succession final : public ControlPart {
 public:
  Succession(const Config& config, ControlPorts& ports, cluster::Cluster& cluster)
      : config_(config), ports_(ports), cluster_(cluster) {}

  /// Whether the cluster has durable sessions. Without them, no other node could deliver a hint.
  std::function<bool()> is_needed;
  /// Whether that node has reported a working disk.
  std::function<bool(const std::string&)> has_room;

  /// Tells the other nodes whether this one is about to leave, so that they choose another.
  void announce_leaving(bool leaving);
  std::vector<std::string> candidates() const;
  /// To be polled. True: a successor has committed the hints, or there is no candidate.
  [[nodiscard]] bool hand_over();
  /// The next hand_over() starts anew.
  void reset() { successor_.clear(); }

  void handle(const HintsHandedOver& m, Now) { unanswered_ -= m.round == round_ ? 1 : 0; }
  FrameOwner frames() const override { return FrameOwner::departures; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;

 private:
  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  std::set<std::string> leaving_;
  std::string successor_;
  std::uint64_t round_ = 0;
  std::size_t unanswered_ = 0;
};

}  // namespace meshmq::node
