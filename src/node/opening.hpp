#pragma once
// When clients may come to a node.

#include <functional>
#include <string>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/discovery_driver.hpp"
#include "node/restoring.hpp"
#include "node/sessions/evacuation.hpp"
#include "node/tables/quarantine.hpp"

namespace meshmq::node {

/// A node that starts has no routes of the others yet: what it took from clients would reach nobody there. So
/// it opens when all members that can be reached have been met, and their tables are here; with automatic
/// discovery also when the search is over. Nobody waits for the opening of another node, and no node waits
/// longer than Config::start_wait. Thread rule: one owner.
class Opening final : public ControlPart {
 public:
  Opening(const Config& config, cluster::Cluster& cluster, const Restoring& restoring,
          const Quarantine& quarantine, const DiscoveryDriver& discovery, const Evacuation& evacuation,
          Logger log, Now now)
      : config_(config),
        cluster_(cluster),
        restoring_(restoring),
        quarantine_(quarantine),
        discovery_(discovery),
        evacuation_(evacuation),
        log_(log) {
    if (awaits(now).empty()) open();
  }

  /// Called once, when clients may come.
  std::function<void()> on_ready;

  bool ready() const { return restoring_.settled() && quarantine_.reason().empty() && over_; }
  /// Why no clients are to be sent here although the node runs; empty: they are.
  std::string hindrance() const;
  /// The routes that have come are committed.
  bool answer_waiting(Now now) override;

 private:
  void advance(Now now);
  std::string awaits(Now now) const;
  void open();

  const Config& config_;
  cluster::Cluster& cluster_;
  const Restoring& restoring_;
  const Quarantine& quarantine_;
  const DiscoveryDriver& discovery_;
  const Evacuation& evacuation_;
  Logger log_;
  bool over_ = false;   ///< once and for all
  std::string awaits_;  ///< empty: nothing yet, or any more
  TimePoint deadline_{};
};

}  // namespace meshmq::node
