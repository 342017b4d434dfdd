#include "node/control_parts.hpp"

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/hash.hpp"
#include "node/cluster_settings.hpp"
#include "node/recovery_text.hpp"

namespace meshmq::node {

ControlParts::ControlParts(const Config& node_config, std::string_view image, std::uint64_t incarnation,
                           cluster::RouteWriter& routes, ControlPorts& node_ports, Logger logger,
                           std::uint64_t seed, Now now)
    : config(node_config),
      ports(node_ports),
      log(logger),
      store(ports, log, config.store_commit_delay),
      flush_barriers(config, ports, cluster, log),
      sessions(config, ports, cluster, flush_barriers, store, log),
      events({config, ports, cluster, sessions.moves(), discovery, quarantine, alarms, recovery}),
      cluster(cluster_settings(config, incarnation), image, routes, sessions.moves(), tables, events, log,
              seed, now),
      alarms(config.name, config.alarms, log,
             [this](const mqtt::MessagePtr& message, Now at) { messages.publish_system(message, at); }),
      durable(tables, store, config.retained_durable),
      writer(cluster, durable),
      disk(store, alarms, "store_failing"),
      quarantine(cluster, store, alarms, log),
      memory(config, alarms),
      messages(config, ports, cluster, tables, writer, store, memory, submissions, silence, log, now),
      subscribes(config, ports, routes, cluster, sessions.moves(), messages.retained_store(), jobs, memory,
                 log),
      listing(config, routes, cluster),
      queries(config, ports),
      calls(ports, [this](const std::string& node,
                          std::string bytes) { return cluster.send_message(node, std::move(bytes)); }),
      settings(tables, writer, ports),
      operator_writes(config, ports, cluster, writer, store, disk),
      access(config, tables, writer, ports, alarms, log),
      admissions(config, access, ports, log),
      watches(config, tables, writer, ports),
      wills(config, ports, incarnation, submissions, silence, cluster, sessions.moves(), log),
      stored_wills(config, incarnation, store, for_stored_wills()),
      evacuation(config, ports, cluster, sessions.moves(), log),
      discovery(config, ports, cluster, log, ~seed),
      copies({config, ports, cluster, journal, log, Random(hash_mix(seed, 4))}, incarnation, sessions,
             flush_barriers, recovery, silence, alarms),
      surplus_limit(
          config,
          [this] {
            // Streams give way by themselves, and must not cost a session its messages.
            const std::uint64_t queued =
                journal.message_bytes() -
                std::min<std::uint64_t>(streams.stored_bytes(), journal.message_bytes());
            return SurplusLimit::Usage{queued, journal.disk().free_bytes(), memory.mark(),
                                       std::min<std::uint64_t>(journal.repeated_bytes(), queued)};
          },
          [this](TrimSurplus request) { tell_workers(ports, config.workers, request); }),
      stopped(cluster, routes, hash_mix(seed, 5)),
      restoring(config, ports, cluster, durable, sessions.shutdown_snapshots(), journal, copies, quarantine,
                log),
      opening(config, cluster, restoring, quarantine, discovery, evacuation, alarms, log, now),
      pause({config, ports, cluster, discovery, opening, copies, submissions, wills, alarms, log}, now),
      clean_stop(config, ports, cluster, sessions, journal, store, disk, alarms, log),
      upkeep(cluster, durable, jobs, alarms),
      integration(lane_context()),
      list(std::apply([](auto&... part) { return std::vector<ControlPart*>{&part...}; }, all()), log) {
  MESHMQ_ASSERT(tables.has_all_tables(), "every shared table is owned by a part");
  tables.on_row = [this](std::string_view key, cluster::RowStamp stamp, std::string_view value) {
    cluster.observe(stamp);
    const std::uint64_t change = durable.save(key, stamp, value);
    // The publisher waits only for the disk of its own node.
    if (key.starts_with(static_cast<char>(SharedTable::retained))) store.defer(change);
  };
  store.on_batch = [this] { durable.save_version_vector(cluster.version_vector_snapshot()); };
  events.on_verified = [this](OperationId operation, cluster::VerifyReport report, Now at) {
    report.config_drift = profiles.describe_drift();
    copies.verify(operation, report, at);
  };
  messages.undo_refuted(wills);
  opening.on_ready = [this] { journal.resume_qos2_records(); };
  integration.connect(wills.presence());
  sessions.moves().drain_writes = std::bind_front(&IntegrationPart::drain_lane, &integration);
  clean_stop.drain_sinks = std::bind_front(&IntegrationPart::drain_all, &integration);
  clean_stop.on_clients_gone = [this] { copies.clients_are_gone(); };
  clean_stop.is_needed = [this] { return copies.wind_up(); };
  clean_stop.is_undisputed = [this] { return copies.is_undisputed(); };
  clean_stop.awaits_replicas = [this] { return copies.awaits_disconnections(); };
  copies.on_movable = std::bind_front(&SessionSpread::after_failover, &evacuation.spread());
  leave.awaits_promotion = [this] { return copies.promote_held_replicas(); };
  clean_stop.hand_over_hints = [this](Now at) {
    return messages.delayed().suspend(at) && succession.hand_over();
  };
  leave.hand_over_hints = clean_stop.hand_over_hints;
  leave.on_end = [this] {
    messages.delayed().resume();
    group_drain.reset();
  };
  messages.delayed().is_expected_back = [this](const std::string& node) {
    return cluster.seen_by_others(node) || copies.may_start_later(node);
  };
  connect_recovery();
  store_limit.replica_nodes = [this] { return copies.streams().chosen(); };
  succession.is_needed = [this] { return copies.any_durable(); };
  succession.has_room = [this](const std::string& node) { return copies.has_room(node); };
  events.write_rows(now);
}

StoredWills::Node ControlParts::for_stored_wills() {
  return {
      .serves_clients = [this] { return opening.ready() && !submissions.paused(); },
      .has_all_members =
          [this] {
            return cluster.is_in_sync() &&
                   cluster.available_peers().size() == cluster.membership().others().size();
          },
      .has_session = [this](std::string_view id) { return sessions.moves().newest_running(id).has_value(); },
      .retained = [this](std::string_view topic) { return messages.retained_store().find(topic); },
      .publish = [this](const mqtt::MessagePtr& will, Submissions::Done done,
                        Now now) { submissions.submit(will, broker::Origin::will, std::move(done), now); }};
}

void ControlParts::connect_recovery() {
  recovery.list_own = [this](std::vector<RecoveryTask>& tasks) {
    copies.list_tasks(tasks);
    for (const BacklogCopy& copy : sessions.moves().backlog_copies())
      tasks.push_back({RecoveryTask::Kind::moving, copy.node, copy.bytes_left, 1});
  };
  leave.drain_groups = clean_stop.drain_groups = std::bind_front(&GroupDrain::advance, &group_drain);
  stopped.knows_routes = std::bind_front(&SessionReplication::knows_routes, &copies);
  copies.supplied_incarnation = std::bind_front(&StoppedMembers::supplied_incarnation, &stopped);
  sessions.has_room_for = std::bind_front(&StoreLimit::admits_page, &store_limit);
  journal.hints_may_exist = [this] { return recovery.hints_may_exist(); };
  subscribes.own_routes().defers_removals = [this] { return copies.keeps_routes(); };
}

IntegrationContext ControlParts::lane_context() {
  return {config,
          ports,
          cluster,
          tables,
          writer,
          sessions.moves().directory(),
          store_limit,
          alarms,
          log,
          [this] { return opening.ready() && !pause.paused(); },
          [this] { return clean_stop.begun() || leave.is_active() || evacuation.refuses_clients(); },
          [this] { return !opening.copy_notice().empty(); }};
}

std::string ControlParts::backup_obstacle() const {
  if (clean_stop.begun() || leave.is_active()) return "it is stopping or leaving the cluster";
  if (pause.paused()) return pause.reason();
  if (!opening.ready()) return opening.not_ready_reason();
  if (alarms.is_active("session_store_damaged")) return "its session store is damaged";
  return disk.trouble().empty() ? journal.disk().trouble() : disk.trouble();
}

bool ControlParts::is_undisturbed() const {
  return copies.ready() && cluster.everybody_runs() && cluster.is_in_sync() && recovery.tasks().empty() &&
         journal.disk().trouble().empty();
}

std::string_view ControlParts::check() const {
  const std::string_view violated = copies.check();
  return violated.empty() ? sessions.moves().check() : violated;
}

std::string ControlParts::awaited_failover() const {
  if (copies.ready() || !quarantine.reason().empty()) return {};
  std::string text;
  for (const RecoveryTask& task : recovery.tasks()) {
    // Only the promoting node knows the progress, and one of an older version does not report it.
    if (task.kind == RecoveryTask::Kind::promoting && task.peer == config.name)
      return "waiting for a failover: " + text_of(task);
    if (task.kind == RecoveryTask::Kind::waiting && task.node == config.name)
      text = "waiting for a failover to " + task.peer;
  }
  return text;
}

ControlStats ControlParts::stats() const {
  const RouteCounts counts = listing.counts();
  return {.routes = counts.routes,
          .topics = counts.topics,
          .retained = messages.retained_store().size(),
          .delayed = messages.delayed().size(),
          .durable_sessions = journal.size(),
          .session_copies = copies.streams().replica_nodes().size(),
          .copy_lag = copies.streams().lag(),
          .promoted_sessions = copies.promoted_sessions(),
          .replay_timeouts = flush_barriers.timeouts(),
          .backlogs_refused = store_limit.refused_pages(),
          .stored_ids_overflow = journal.dedup_overflow(),
          .invariant_violations = invariants.violations(),
          .session_store_bytes = journal.message_bytes(),
          .messages_spared = journal.spared_messages(),
          .reads_delayed = journal.delayed_reads(),
          .commit_latency = journal.commit_latency(),
          .store_waiting = store.unwritten() + journal.writer().unwritten(),
          .store_failing = !disk.complaint().empty() || !journal.disk().complaint().empty(),
          .store_refusing = !disk.trouble().empty() || !journal.disk().trouble().empty(),
          .last_backup_at = last_backup.taken_at(),
          .backup_hold_timeouts = write_hold.timeouts(),
          .replicated_bytes_sent = cluster.replicator().bytes_sent(),
          .replicated_bytes_received = cluster.bytes_received()};
}

}  // namespace meshmq::node
