#pragma once
// When clients may come to a node.

#include <functional>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/alarms.hpp"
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
/// longer than Config::start_wait.
///
/// A node that its peers or discovery have refused by then, and that has reached no member, opens its
/// listeners but is not ready: it would be a second broker behind the same load balancer. A node that has
/// been ready stays so and raises alarms. Thread rule: one owner.
class Opening final : public ControlPart {
 public:
  Opening(const Config& config, cluster::Cluster& cluster, const Restoring& restoring,
          const Quarantine& quarantine, const DiscoveryDriver& discovery, const Evacuation& evacuation,
          Alarms& alarms, Logger log, Now now)
      : config_(config),
        cluster_(cluster),
        restoring_(restoring),
        quarantine_(quarantine),
        discovery_(discovery),
        evacuation_(evacuation),
        alarms_(alarms),
        log_(log) {
    if (awaits(now).empty()) open();
  }

  /// Called once, when clients may come.
  std::function<void()> on_ready;

  bool ready() const { return restoring_.settled() && quarantine_.reason().empty() && over_; }
  /// Why no clients are to be sent here although the node runs; empty: they are.
  std::string hindrance() const;
  /// This node's data are a copy of those of `original`, which was running. Holds until an operator says
  /// `cluster join` or `cluster leave`.
  void set_copy_of(std::string original) { copy_of_ = std::move(original); }
  /// Empty: the node is no such copy.
  std::string copy_notice() const;
  void tick(Now now) override;
  /// The routes that have come are committed.
  bool answer_waiting(Now now) override;

 private:
  void advance(Now now);
  std::string awaits(Now now) const;
  void open();
  std::string rejection() const;

  const Config& config_;
  cluster::Cluster& cluster_;
  const Restoring& restoring_;
  const Quarantine& quarantine_;
  const DiscoveryDriver& discovery_;
  const Evacuation& evacuation_;
  Alarms& alarms_;
  Logger log_;
  bool over_ = false;   ///< once and for all
  std::string awaits_;  ///< empty: nothing yet, or any more
  TimePoint deadline_{};
  std::string rejected_;  ///< since the start, without a break
  std::string copy_of_;
};

}  // namespace meshmq::node
