#pragma once
// What a node has on its disk, back in its place when it starts.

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
#include "node/sessions/journal_store.hpp"
#include "node/sessions/shutdown_snapshots.hpp"
#include "node/tables/durable_tables.hpp"
#include "node/tables/quarantine.hpp"

namespace meshmq::node {

/// Rows go into their tables at once, sessions to the workers, whose routes are then to be committed. Thread
/// rule: one owner.
class Restoring final : public ControlPart {
 public:
  Restoring(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, DurableTables& tables,
            ShutdownSnapshots& keeper, JournalStore& journal, SessionReplication& copies,
            Quarantine& quarantine, Logger log)
      : config_(config),
        ports_(ports),
        cluster_(cluster),
        tables_(tables),
        keeper_(keeper),
        journal_(journal),
        copies_(copies),
        quarantine_(quarantine),
        log_(log) {}

  /// The journal comes before the other areas.
  void load(StoreArea area, std::string_view key, std::string_view value);
  /// `complete`: the store has all rows that were ever written to it.
  void loaded(bool complete, Now now);
  void handle(const SessionsRestored& m, Now now);
  bool answer_waiting(Now now) override;
  /// Events of links wait until over(): a peer that met this node sooner would drop its sessions' routes.
  void defer(std::function<void(Now)> event) { deferred_.push_back(std::move(event)); }
  bool over() const { return workers_.empty() && !routes_due_; }
  /// The sessions are back, but for those that have woken elsewhere.
  bool settled() const { return over() && copies_.ready(); }

 private:
  Duration grace() const;
  Result<void> load_row(std::string_view key, std::string_view value);
  Result<void> load_session(std::string_view client_id, std::string_view record);

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  DurableTables& tables_;
  ShutdownSnapshots& keeper_;
  JournalStore& journal_;
  SessionReplication& copies_;
  Quarantine& quarantine_;
  Logger log_;
  std::size_t unreadable_ = 0;
  std::set<std::uint16_t> workers_;  ///< those that do not have all sessions yet
  bool routes_due_ = false;          ///< theirs are to be committed
  std::vector<std::function<void(Now)>> deferred_;
};

}  // namespace meshmq::node
