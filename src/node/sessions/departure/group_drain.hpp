#pragma once
// Ends the traffic of shared subscriptions before a node stops or leaves.

#include <map>
#include <set>
#include <string>

#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// A message for a group that is unconfirmed when its link closes goes to another member, although the first
/// may have it. The departing node therefore asks its peers to pick it no more, and waits until they have all
/// confirmations. It then does the same for the messages that it has passed on itself. The workers' side is
/// DrainingLinks. Wire form: docs/wire/recovery-v1.md. Thread rule: one owner.
class GroupDrain final : public ControlPart {
 public:
  /// A peer that takes longer counts as failed.
  static constexpr Duration timeout = std::chrono::seconds(5);

  GroupDrain(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, Logger log)
      : config_(config), ports_(ports), cluster_(cluster), log_(log) {}

  /// To be polled. True: the links may close.
  [[nodiscard]] bool advance(Now now);
  /// The next advance() starts anew.
  void reset() { stage_ = Stage::idle; }

  void handle(const GroupsDrained& m, Now now);
  FrameOwner frames() const override { return FrameOwner::group_drain; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;

 private:
  enum class Stage : std::uint8_t { idle, inbound, outbound };
  enum class Step : std::uint8_t { request, done };
  struct Ticket {
    std::string node;         ///< that has asked; it may be this one
    std::size_t workers = 0;  ///< that have not answered
  };

  bool any_groups() const;
  bool send(const std::string& node, Step step);
  void drain_outbound();
  void ask_workers(const std::string& node, std::vector<Slot> slots);

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  const Logger log_;
  Stage stage_ = Stage::idle;
  TimePoint deadline_{};
  std::set<std::string> awaited_;
  std::map<std::uint64_t, Ticket> tickets_;
  std::uint64_t last_ticket_ = 0;
};

}  // namespace meshmq::node
