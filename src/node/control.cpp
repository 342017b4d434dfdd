#include "node/control.hpp"

#include <utility>

#include "node/cluster_settings.hpp"
#include "node/contract/hand_out.hpp"
#include "node/control_parts.hpp"
#include "node/tables/quarantine_notes.hpp"

namespace meshmq::node {

Control::Control(const Config& config, std::string_view image, std::uint64_t incarnation,
                 cluster::RouteWriter& routes, ControlPorts& ports, Logger log, std::uint64_t seed, Now now)
    : parts_(std::make_unique<ControlParts>(config, image, incarnation, routes, ports, log, seed, now)),
      managed_(parts_->managed()) {}
Control::~Control() = default;

// ---------------------------------------------------------------- events

void Control::pass_on(Now now) {
  parts_->pause.follow_lease(now);
  parts_->events.pass_on(parts_->list, now);
}
void Control::load(StoreArea area, std::string_view key, std::string_view value) {
  if (area == about_store) parts_->stored_wills.load(key, value);
  parts_->restoring.load(area, key, value);
}
void Control::loaded(bool complete, Now now) {
  parts_->restoring.loaded(complete, now);
  (void)parts_->access.tables().take_revoked(now);  // no client is connected yet
}
void Control::handle(ToControl message, Now now) {
  message.visit([&](auto& m) { hand_out(unboxed(m), now, parts_->all()); });
  pass_on(now);
}
void Control::stored(StoreOutcome outcome, Now now) {
  parts_->disk.stored(outcome, now);
  parts_->store.stored(std::move(outcome), now);
  parts_->messages.stored(now);
}
void Control::link_up(const std::string& node, Now now) {
  if (!parts_->restoring.over()) return parts_->restoring.defer([=, this](Now at) { link_up(node, at); });
  parts_->cluster.link_up(node, now);
  pass_on(now);
}
void Control::link_frame(const std::string& node, std::string_view frame, Now now) {
  if (!parts_->restoring.over())
    return parts_->restoring.defer(
        [=, this, bytes = std::string(frame)](Now at) { link_frame(node, bytes, at); });
  parts_->cluster.link_frame(node, frame, now);
  pass_on(now);
}
void Control::link_down(const std::string& node, LinkError error, std::string_view detail, Now now) {
  if (!parts_->restoring.over())
    return parts_->restoring.defer(
        [=, this, why = std::string(detail)](Now at) { link_down(node, error, why, at); });
  parts_->cluster.link_down(node, error, detail, now);
  parts_->events.missed(node, error);
  pass_on(now);
}
void Control::forward_called(const std::string& node, const std::optional<cluster::LinkFailure>& failure,
                             Now now) {
  parts_->cluster.forward_called(node, failure, now);
}
void Control::forward_accepted(const std::string& node) {
  parts_->cluster.forward_accepted(node);
}
void Control::called_back(const std::string& node, const std::optional<cluster::LinkFailure>& failure,
                          Now now) {
  parts_->cluster.called_back(node, failure, now);
  pass_on(now);
}
void Control::memory(MemoryReading reading, Now now) {
  if (!parts_->memory.look(reading, now)) return;
  tell_workers(parts_->ports, parts_->config.workers, MemoryChanged{parts_->memory.use()});
}
std::optional<TimeChange> Control::review_time(TrustedClock& clock, Now system) {
  return parts_->clock_watch.review(clock, parts_->opening.has_waited() && !paused(), system);
}
bool Control::time_needs_review(const TrustedClock& clock) const {
  return parts_->clock_watch.is_urgent(clock);
}
void Control::tick(Now now) {
  parts_->cluster.tick(now);
  if (parts_->cluster.quorum().enabled()) pass_on(now);
  parts_->list.tick(now);
  pass_on(now);
}

/// The order is that described at ControlPart; the guarantee of SUBACK depends on it.
bool Control::end_of_turn(Now now) {
  if (cluster::Quorum& quorum = parts_->cluster.quorum(); quorum.enabled()) {
    quorum.advance(now);
    pass_on(now);
  }
  parts_->jobs.run_slice(now);
  parts_->list.write_rows(now);
  const bool acknowledges = parts_->cluster.end_of_turn(now);
  parts_->store.end_of_turn(now);
  return parts_->list.answer_waiting(now) || acknowledges || !parts_->jobs.idle();
}

std::optional<TimePoint> Control::next_turn() const {
  const auto tables = parts_->store.deferred_until();
  const auto journal = parts_->journal.writer().deferred_until();
  if (tables && journal) return std::min(tables, journal);
  return tables ? tables : journal;
}

// ---------------------------------------------------------------- operators

void Control::join(OperationId operation, const std::string& node, Now now) {
  parts_->cluster.join(operation, node, now);
  pass_on(now);
}
std::vector<std::string> Control::join_warnings() const {
  return parts_->join_conflicts.warnings();
}
void Control::leave(OperationId operation, Now now) {
  parts_->leave.begin(operation, now);
  pass_on(now);
}
std::string Control::leave_notice() const {
  return parts_->leave.notice();
}
void Control::force_leave(OperationId operation, const std::string& node, Now now) {
  parts_->cluster.force_leave(operation, node, now);
  pass_on(now);
}
std::vector<std::string> Control::heal(Now now) {
  auto nodes = parts_->cluster.heal(now);
  pass_on(now);
  return nodes;
}
void Control::verify(OperationId operation, Now now) {
  parts_->cluster.verify(operation, now);
  pass_on(now);
}
void Control::query(OperationId operation, Query query, Now now) {
  if (query.kind != QueryKind::kick || !parts_->sessions.kick_elsewhere(query.client_id)) {
    return parts_->queries.ask(operation, std::move(query), now);
  }
  parts_->ports.query_done(operation, {QueryReply{.query = {}, .worker = {}, .done = true}});
}
void Control::retain(mqtt::MessagePtr message, Now now) {
  handle(RetainRequest{.message = std::move(message)}, now);
}
bool Control::record_kick(const std::string& client_id, Now now) {
  return parts_->kicks.record(client_id, now);
}
std::string Control::session_holder(std::string_view client_id) const {
  return parts_->sessions.moves().holder(client_id);
}
void Control::discovered(const Result<cluster::Discovered>& found, Now now) {
  parts_->discovery.answer(found, now);
}
void Control::password_checked(PasswordCheckId id, bool fits) {
  parts_->admissions.password_checked(id, fits);
}
void Control::shut_down(Now now) {
  parts_->wills.shut_down(now);
  parts_->clean_stop.begin(now);
}
bool Control::stopped() const {
  return parts_->clean_stop.over();
}
bool Control::ready() const {
  // A node without a majority completes its start, and refuses its clients.
  if (paused()) return parts_->opening.has_waited() && parts_->pause.is_stalled();
  return parts_->opening.ready() && !parts_->queues.delays_start() && !parts_->streams.delays_start();
}
bool Control::paused() const {
  return parts_->pause.paused();
}
Result<std::vector<std::string>> Control::recover(bool confirmed, Now now) {
  auto nodes = parts_->pause.recover(confirmed, now);
  pass_on(now);
  return nodes;
}
std::string Control::not_ready_reason() const {
  if (parts_->disk_fence.refuses_clients()) return "a disk write is stalled";
  if (std::string failover = parts_->awaited_failover(); !failover.empty()) return failover;
  if (paused() && parts_->opening.has_waited()) return parts_->pause.reason();
  if (parts_->opening.ready() && parts_->queues.delays_start()) return "queues are being created";
  if (parts_->opening.ready() && parts_->streams.delays_start()) return "streams are being created";
  return parts_->opening.not_ready_reason();
}
void Control::set_copy_of(std::string original) {
  parts_->opening.set_copy_of(std::move(original));
}
bool Control::is_copy() const {
  return !parts_->opening.copy_notice().empty();
}
backup::WriteHold& Control::write_hold() {
  return parts_->write_hold;
}
backup::LastBackup& Control::last_backup() {
  return parts_->last_backup;
}
void Control::refuse_older_nodes(std::function<std::string()> reason) {
  parts_->cluster.check_joining_nodes([this, why = std::move(reason)](std::uint64_t features) {
    std::string objection = (features & cluster::wire::feature_free_space) == 0 ? why() : std::string();
    if ((features & cluster::wire::feature_streams) == 0 && !streams().catalog().all().empty())
      objection = "the cluster has streams, which that version does not support";
    if (objection.empty()) parts_->dynsec.node_is_joining();
    return objection;
  });
}
void Control::reconfigure(const Config& config) {
  parts_->config = config;
  parts_->cluster.reconfigure(cluster_settings(config, 0));
  parts_->alarms.reconfigure(config.alarms);
  tell_workers(parts_->ports, config.workers, ConfigChanged{std::make_shared<const Config>(config)});
}

// ---------------------------------------------------------------- inspection

ClusterStatus Control::status() const {
  ClusterStatus found = cluster_status(parts_->config.name, parts_->cluster);
  found.recovery = parts_->recovery.tasks();
  return found;
}
bool Control::alone() const {
  return parts_->cluster.membership().alone();
}
bool Control::is_late(const std::string& member) const {
  return parts_->cluster.replicator().is_late(member);
}
WallMillis Control::now_for_credentials(Now now) const {
  return parts_->cluster.clocks().now_for_credentials(now.wall);
}
cluster::DiscoveryStatus Control::discovery() const {
  return parts_->discovery.status();
}
const std::deque<cluster::HealRecord>& Control::heal_log() const {
  return parts_->cluster.heal_log();
}
std::string_view Control::check() const {
  return parts_->check();
}

ControlStats Control::stats() const {
  return parts_->stats();
}
bool Control::lacks_memory() const {
  return parts_->memory.use() != broker::MemoryUse::normal;
}
const Histogram& Control::route_lag() const {
  return parts_->subscribes.lag();
}

}  // namespace meshmq::node
