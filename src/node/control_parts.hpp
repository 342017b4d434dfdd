#pragma once
// The parts of the control thread, and the order in which they are called.

#include <cstdint>
#include <string_view>
#include <tuple>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "cluster/routing/routes.hpp"
#include "node/access/access_admin.hpp"
#include "node/access/access_reviews.hpp"
#include "node/access/admissions.hpp"
#include "node/access/join_conflicts.hpp"
#include "node/backup/last_backup.hpp"
#include "node/backup/write_hold.hpp"
#include "node/calls/peer_calls.hpp"
#include "node/calls/worker_queries.hpp"
#include "node/clock_watch.hpp"
#include "node/cluster_leave.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/config.hpp"
#include "node/contract/ports.hpp"
#include "node/control_stats.hpp"
#include "node/discovery_driver.hpp"
#include "node/dynsec/dynamic_security.hpp"
#include "node/eviction_alarm.hpp"
#include "node/forwarding/first_meetings.hpp"
#include "node/forwarding/recovery_reports.hpp"
#include "node/integration/integration_part.hpp"
#include "node/invariant_watch.hpp"
#include "node/managed_parts.hpp"
#include "node/memory_guard.hpp"
#include "node/minority_pause.hpp"
#include "node/opening.hpp"
#include "node/part_list.hpp"
#include "node/peer_alarms.hpp"
#include "node/peer_events.hpp"
#include "node/profiles.hpp"
#include "node/queues/queue_control.hpp"
#include "node/quotas/quota_relay.hpp"
#include "node/replication/disk_fence.hpp"
#include "node/replication/session_replication.hpp"
#include "node/restoring.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/route_listing.hpp"
#include "node/sessions/departure/clean_stop.hpp"
#include "node/sessions/departure/evacuation.hpp"
#include "node/sessions/departure/group_drain.hpp"
#include "node/sessions/kicks.hpp"
#include "node/sessions/moves/flush_barriers.hpp"
#include "node/sessions/sessions.hpp"
#include "node/sessions/store/journal_store.hpp"
#include "node/sessions/store/store_limit.hpp"
#include "node/streams/stream_control.hpp"
#include "node/subscribe_control.hpp"
#include "node/tables/disk_watch.hpp"
#include "node/tables/durable_tables.hpp"
#include "node/tables/operator_writes.hpp"
#include "node/tables/quarantine.hpp"
#include "node/tables/shared_settings.hpp"
#include "node/tables/shared_tables.hpp"
#include "node/tables/shared_writer.hpp"
#include "node/tables/store_writer.hpp"
#include "node/upkeep.hpp"
#include "node/watches/watches.hpp"
#include "node/wills/stored_wills.hpp"
#include "node/wills/wills.hpp"

namespace meshmq::node {

/// A new feature is a member here and an entry in all(). Thread rule: one owner.
struct ControlParts {
  ControlParts(const Config& node_config, std::string_view image, std::uint64_t incarnation,
               cluster::RouteWriter& routes, ControlPorts& node_ports, Logger logger, std::uint64_t seed,
               Now now);

  /// In the order of the calls. Also used to dispatch the workers' messages.
  auto all() {
    return std::tie(silence, clean_stop, events, profiles, restoring, stopped, meetings, recovery, journal,
                    copies, surplus_limit, store_limit, integration, opening, access, dynsec, admissions,
                    reviews, settings, watches, sessions, subscribes, flush_barriers, calls, queries, wills,
                    evacuation, discovery, disk, quarantine, submissions, messages, operator_writes, quotas,
                    evictions, peer_alarms, upkeep, succession, group_drain, leave, disk_fence, pause, queues,
                    streams, join_conflicts, stored_wills, kicks, write_hold, invariants);
  }

  ManagedParts managed() {
    return {access,      alarms,   calls,           evacuation,
            listing,     messages, operator_writes, settings,
            submissions, watches,  profiles,        integration.managed(),
            jobs,        queues,   dynsec,          reviews,
            streams};
  }
  ControlStats stats() const;
  std::string_view check() const;
  /// Describes the lasting failover of this node's sessions that keeps it from serving; empty: there is none.
  std::string awaited_failover() const;
  /// All members run, and none recovers from a fault.
  bool is_undisturbed() const;
  /// For the parts that own lanes.
  IntegrationContext lane_context();
  StoredWills::Node for_stored_wills();
  /// Sets the callbacks between the parts that recover from faults.
  void connect_recovery();
  /// Why this node cannot take part in a backup; empty if it can.
  std::string backup_obstacle() const;

  Config config;
  ControlPorts& ports;
  const Logger log;

  // --- shared by the parts
  Jobs jobs;
  SharedTables tables;
  StoreWriter store;
  FlushBarriers flush_barriers;
  Sessions sessions;
  PeerEvents events;
  cluster::Cluster cluster;
  Alarms alarms;
  DurableTables durable;
  SharedWriter writer;
  DiskWatch disk;
  Quarantine quarantine;
  MemoryGuard memory;
  Submissions submissions{ports};
  RecoveryReports recovery{cluster};
  SilenceJudge silence{config, cluster};

  // --- features
  RetainedAndDelayed messages;
  SubscribeControl subscribes;
  RouteListing listing;
  WorkerQueries queries;
  PeerCalls calls;
  SharedSettings settings;
  OperatorWrites operator_writes;
  AccessAdmin access;
  DynamicSecurity dynsec{access, tables, writer, ports, log};
  Admissions admissions;
  Watches watches;
  Wills wills;
  StoredWills stored_wills;
  Evacuation evacuation;
  DiscoveryDriver discovery;
  JoinConflicts join_conflicts{cluster, discovery.machine(), tables, durable, access, log};
  QuotaRelay quotas{config, ports};
  EvictionAlarm evictions{alarms, log};
  PeerAlarms peer_alarms{cluster, alarms, log};
  InvariantWatch invariants{[this] { return check(); }, log};
  JournalStore journal{config, ports, cluster, sessions, alarms, log};
  SessionReplication copies;
  DiskFence disk_fence{config, ports, cluster, journal, copies, log};
  backup::WriteHold write_hold{
      {cluster, copies, store, journal.writer(), [this] { return backup_obstacle(); }}};
  backup::LastBackup last_backup{tables, writer};
  Kicks kicks{{config, ports, tables, writer, sessions.moves(), [this] { return copies.ready(); },
               [this] { return is_undisturbed(); }}};
  SurplusLimit surplus_limit;
  StoreLimit store_limit{config, ports, cluster, journal, surplus_limit};
  StoppedMembers stopped;
  FirstMeetings meetings{config, ports, cluster, stopped};
  Profiles profiles{config, cluster, sessions.moves().directory(), alarms};

  // --- start and shutdown
  Restoring restoring;
  Opening opening;
  MinorityPause pause;
  CleanStop clean_stop;
  Upkeep upkeep;
  ClockWatch clock_watch{cluster, restoring, durable, messages.delayed(), jobs, alarms};
  IntegrationPart integration;
  QueueControl queues{lane_context(), [this](std::string_view lane) { return listing.has_route(lane); }};
  StreamControl streams{lane_context(), [this](std::string_view lane) { return listing.has_route(lane); }};
  AccessReviews reviews{access, ports, jobs, [this] { return opening.ready(); }, log};
  Succession succession{config, ports, cluster};
  GroupDrain group_drain{config, ports, cluster, log};
  ClusterLeave leave{
      {config, ports, cluster, sessions.moves(), succession, evacuation, integration.managed(), log}};

  PartList list;
};

}  // namespace meshmq::node
