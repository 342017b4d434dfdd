#pragma once
// Restores a node's tables and sessions from its disk at a start.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/ports.hpp"
#include "node/replication/session_replication.hpp"
#include "node/sessions/departure/shutdown_snapshots.hpp"
#include "node/sessions/store/journal_store.hpp"
#include "node/tables/durable_tables.hpp"
#include "node/tables/quarantine.hpp"

namespace meshmq::node {

/// Rows go straight into their tables. Sessions go to the workers, whose routes must then be committed.
/// Thread rule: one owner.
class Restoring final : public ControlPart {
 public:
  Restoring(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, DurableTables& tables,
            ShutdownSnapshots& shutdown_snapshots, JournalStore& journal, SessionReplication& replication,
            Quarantine& quarantine, Logger log)
      : config_(config),
        ports_(ports),
        cluster_(cluster),
        tables_(tables),
        shutdown_snapshots_(shutdown_snapshots),
        journal_(journal),
        replication_(replication),
        quarantine_(quarantine),
        log_(log) {}

  /// The journal must be loaded before the other areas.
  void load(StoreArea area, std::string_view key, std::string_view value);
  /// `complete`: the store has all rows that were ever written to it.
  void loaded(bool complete, Now now);
  void handle(const SessionsRestored& m, Now now);
  bool answer_waiting(Now now) override;
  /// Link events wait until over(): a peer that connected sooner would drop the routes of this node's
  /// sessions.
  void defer(std::function<void(Now)> event) { deferred_.push_back(std::move(event)); }
  bool over() const { return workers_.empty() && !routes_due_; }
  /// The sessions are restored, except for those that have failed over.
  bool settled() const { return over() && replication_.ready(); }
  /// How long expired sessions are kept, so that the peers can report which have continued without this node.
  Duration grace() const;

 private:
  Result<void> load_row(std::string_view key, std::string_view value);
  Result<void> load_session(std::string_view client_id, std::string_view record);

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  DurableTables& tables_;
  ShutdownSnapshots& shutdown_snapshots_;
  JournalStore& journal_;
  SessionReplication& replication_;
  Quarantine& quarantine_;
  Logger log_;
  std::size_t unreadable_ = 0;
  std::set<std::uint16_t> workers_;  ///< workers that are still restoring
  bool routes_due_ = false;          ///< their routes await the commit
  std::vector<std::function<void(Now)>> deferred_;
};

}  // namespace meshmq::node
