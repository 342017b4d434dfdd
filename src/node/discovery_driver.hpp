#pragma once
// Connects automatic discovery to cluster::Cluster, which carries out its decisions.

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "cluster/discovery/discovery.hpp"
#include "cluster/members/quorum.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// All work is done in tick(): events from cluster::Cluster are queued until the next one. Thread rule: one
/// owner.
class DiscoveryDriver final : public ControlPart, public cluster::DiscoveryPorts {
 public:
  /// Identifies automatic joins; operators' commands are numbered from 1.
  static constexpr OperationId operation{UINT64_MAX};

  DiscoveryDriver(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, Logger log,
                  std::uint64_t seed)
      : ports_(ports),
        cluster_(cluster),
        discovery_(config.discovery, cluster.membership(), *this, log, seed) {}

  /// The result of `operation`.
  void joined(Result<void> result) { join_result_ = std::move(result); }
  void met(const std::string& node, const cluster::Meeting& meeting) {
    meetings_.emplace_back(node, meeting);
  }
  void answer(const Result<cluster::Discovered>& found, Now now) {
    if (found && found->fixed) cluster_.announce_seeds(found->nodes);
    discovery_.answer(found, now);
  }
  cluster::DiscoveryStatus status() const { return discovery_.status(); }
  const cluster::Discovery& machine() const { return discovery_; }
  bool has_searched() const { return discovery_.has_searched(); }
  void tick(Now now) override {
    tick_ = now;
    for (const auto& [node, meeting] : std::exchange(meetings_, {})) discovery_.met(node, meeting, now);
    if (const auto result = std::exchange(join_result_, std::nullopt)) discovery_.joined(*result, now);
    discovery_.tick(now);
  }

 private:
  void ask_provider() override { ports_.ask_provider(); }
  void settled() override { ports_.discovery_settled(); }
  void withdraw() override { ports_.discovery_withdraw(); }
  void probe(const std::string& node) override { cluster_.probe(node, tick_); }
  void join(const std::string& node) override { cluster_.join_found(operation, node, tick_); }
  void stay_out() override { cluster_.stay_out(); }
  bool is_paused() const override { return !cluster_.quorum().active(); }

  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  cluster::Discovery discovery_;
  std::vector<std::pair<std::string, cluster::Meeting>> meetings_;
  std::optional<Result<void>> join_result_;
  Now tick_{};  ///< the time of the current tick
};

}  // namespace meshmq::node
