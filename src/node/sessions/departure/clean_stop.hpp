#pragma once
// Graceful shutdown without losing what was acknowledged.

#include <cstddef>
#include <set>
#include <string>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/ports.hpp"
#include "node/sessions/departure/session_handover.hpp"
#include "node/sessions/sessions.hpp"
#include "node/sessions/store/journal_store.hpp"
#include "node/tables/disk_watch.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {

/// Disconnects the clients, hands sessions and hints over to running members, closes the links, and writes
/// the remaining sessions to disk. Every stage has a time-out. Thread rule: one owner.
///
///     clients -> sinks -> handover -> hints -> copies -> groups -> links -> sessions -> disk -> over
class CleanStop final : public ControlPart {
 public:
  static constexpr Duration worker_wait = std::chrono::seconds(5);
  /// For hints, if the sessions have used up cluster.handover_wait.
  static constexpr Duration hints_wait = std::chrono::seconds(2);
  static constexpr Duration link_wait = std::chrono::seconds(2);
  /// For a disk that fails writes; a slow one gets longer.
  static constexpr Duration disk_wait = std::chrono::seconds(5);
  static constexpr Duration slow_disk_wait = std::chrono::seconds(30);
  static constexpr std::size_t sessions_per_batch = 1000;

  CleanStop(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, Sessions& sessions,
            JournalStore& journal, StoreWriter& store, const DiskWatch& disk, Alarms& alarms, Logger log)
      : config_(config),
        ports_(ports),
        cluster_(cluster),
        moves_(sessions.moves()),
        shutdown_snapshots_(sessions.shutdown_snapshots()),
        journal_(journal),
        store_(store),
        disk_(disk),
        alarms_(alarms),
        log_(log),
        handover_(config, cluster, moves_, log) {}

  /// See IntegrationPart::drain_all().
  std::function<bool(Now)> drain_sinks = [](Now) { return true; };
  /// See Succession::hand_over().
  std::function<bool(Now)> hand_over_hints = [](Now) { return true; };
  /// See GroupDrain::advance().
  std::function<bool(Now)> drain_groups = [](Now) { return true; };
  /// Whether other nodes still depend on the replicas held here.
  std::function<bool()> is_needed = [] { return false; };
  std::function<void()> on_clients_gone = [] {};
  /// See SessionReplication::awaits_disconnections().
  std::function<bool()> awaits_replicas = [] { return false; };
  /// See SessionReplication::is_undisputed().
  std::function<bool()> is_undisputed = [] { return false; };

  void begin(Now now);
  bool begun() const { return stage_ != Stage::none; }
  bool over() const { return stage_ == Stage::over; }
  /// A worker's clients are gone.
  void handle(const ClientsGone& m, Now now);
  void handle(const SessionsSnapshotted& m, Now now);
  void write_rows(Now now) override;

 private:
  enum class Stage : std::uint8_t {
    none,
    clients,
    sinks,
    handover,
    hints,
    copies,
    groups,
    links,
    sessions,
    disk,
    over
  };

  void advance(Now now);
  void enter(Stage stage, Now now);
  bool links_are_down() const;
  bool may_close_links(Now now) const;
  /// True: all sessions have been handed to the disk, or the disk is unusable.
  bool ask_for_sessions(Now now);
  bool disk_is_done(Now now) const;
  void conclude();
  Duration disk_timeout() const {
    return store_.failing() || journal_.writer().failing() ? disk_wait : slow_disk_wait;
  }

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  SessionMoves& moves_;
  ShutdownSnapshots& shutdown_snapshots_;
  JournalStore& journal_;
  StoreWriter& store_;
  const DiskWatch& disk_;
  Alarms& alarms_;
  Logger log_;
  SessionHandover handover_;
  Stage stage_ = Stage::none;
  TimePoint since_{};                    ///< this stage
  std::set<std::uint16_t> waiting_for_;  ///< workers
  std::uint16_t saving_worker_ = 0;      ///< the worker whose sessions are being saved
  bool asked_ = false;
  std::size_t handed_ = 0;  ///< sessions of the batch that the disk may not have yet
  std::size_t saved_ = 0;
  std::string lost_;  ///< what is not on disk although it should be
};

}  // namespace meshmq::node
