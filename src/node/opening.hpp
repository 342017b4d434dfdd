#pragma once
// Decides when a starting node accepts clients, and whether it is ready.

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
#include "node/sessions/departure/evacuation.hpp"
#include "node/tables/quarantine.hpp"

namespace meshmq::node {

/// A starting node lacks the other nodes' routes, so messages from its clients would not reach their
/// subscribers. It therefore opens once it has the tables of all reachable members and, with automatic
/// discovery, the search has finished. No node waits for another to open, or for longer than
/// Config::start_wait.
///
/// A node that its peers or discovery have refused by then, and that has reached no member, opens its
/// listeners but is not ready: it would be a second broker behind the same load balancer. A node that has
/// been ready stays so and raises alarms, unless it fails to join the cluster that it was added to. Thread
/// rule: one owner.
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

  /// Called once, when clients may connect.
  std::function<void()> on_ready;

  bool ready() const { return restoring_.settled() && has_waited(); }
  /// As ready(), but the node need not know yet which of its sessions have failed over.
  bool has_waited() const { return restoring_.over() && quarantine_.reason().empty() && over_; }
  /// Why the running node should get no clients; empty: it is ready.
  std::string not_ready_reason() const;
  /// This node's data directory is a copy of that of `original`, which was running. Holds until an operator
  /// runs `cluster join` or `cluster leave`.
  void set_copy_of(std::string original) { copy_of_ = std::move(original); }
  /// Empty: the node is no such copy.
  std::string copy_notice() const;
  void tick(Now now) override;
  /// Runs after the received routes are committed.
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
  bool over_ = false;   ///< never reset
  std::string awaits_;  ///< what the node waits for; empty: nothing
  TimePoint deadline_{};
  std::string rejected_;  ///< continuously since the start
  std::string copy_of_;
};

}  // namespace meshmq::node
