#include "node/worker.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/hash.hpp"
#include "node/access/worker_access.hpp"
#include "node/contract/hand_out.hpp"
#include "node/exclusive/worker_exclusive.hpp"
#include "node/hooks/worker_hooks.hpp"
#include "node/integration/worker_integration.hpp"
#include "node/invariant_watch.hpp"
#include "node/quotas/worker_quotas.hpp"
#include "node/retained/worker_retained.hpp"
#include "node/sessions/moves/worker_move_preparation.hpp"
#include "node/sessions/worker_sessions.hpp"
#include "node/wills/worker_wills.hpp"
#include "node/worker_reports.hpp"
#include "node/worker_routing.hpp"

namespace meshmq::node {

namespace {

broker::Config broker_config(const Config& config) {
  broker::Config result = config.broker;
  result.node_name = config.name;
  result.occasional_after = config.occasional_after();
  result.server_reference = config.server_reference;
  // Sessions extend this time while hints may exist: see RecoveryReports.
  const Duration membership = config.autoclean > Duration(0) ? config.autoclean : std::chrono::hours(1);
  result.message_lateness_max = std::max(config.forward_keep, membership);
  return result;
}

}  // namespace

struct Worker::Parts {
  Parts(const Config& node, WorkerIndex self, std::uint64_t incarnation, const cluster::RouteReader& routes,
        WorkerPorts& ports, broker::Output& output, Logger log, std::uint64_t seed)
      : config(node),
        context{self, config, ports, broker, log},
        routing(context, incarnation, routes, hash_mix(seed, 1)),
        integration(context, routing.now(), hash_mix(seed, 2)),
        broker(broker_config(config), self, output,
               {routing, retained, access, sessions, wills, exclusive, ports.entropy()}, log, seed) {}

  void handle(const ConfigChanged& m, Now) {
    config = *m.config;
    broker.reconfigure(broker_config(config));
  }
  void handle(const MemoryChanged& m, Now) { broker.set_memory_use(m.use); }
  void handle(WatchesChanged& m, Now) { broker.observation().watch(std::move(m.traces), *m.topics); }

  void handle(const PublishRequest& m, Now) {
    if (warned_of_sender || m.system || m.origin != broker::Origin::api) return;
    const std::string_view sender = m.message->publisher();
    if (!sender.empty() && (config.api_sender.empty() || sender == config.api_sender)) return;
    warned_of_sender = hooks.intercepts(m.message->topic()) || integration.has_rule_for(m.message->topic());
    if (!warned_of_sender) return;
    context.log.warning(
        "hooks and rules see {}. For the sender of EMQX 5, set management.publish_sender = {}",
        sender.empty() ? "no sender for API messages without a clientid"
                       : "the clientid of an API message as its sender",
        sender.empty() ? "http_api" : "always_http_api");
  }

  /// Disconnecting the clients publishes their wills, and returns their unsent messages to shared groups.
  bool disconnections_are_settled() {
    if (routing.sends_group_hints()) context.log.mark(marks::stop_awaits_group_hints);
    const bool awaits_commit = broker.publishing().has_unsettled_records() || routing.sends_group_hints();
    return routing.links().settled() && hooks.settled() && (!awaits_commit || broker.journal().stuck());
  }

  Config config;
  const WorkerContext context;
  WorkerRouting routing;
  WorkerIntegration integration;
  WorkerRetained retained{context, [this](Token token) { routing.wait_for_retained(token); },
                          [this](Token token) { routing.wait_for_delayed(token); }};
  WorkerAccess access{context};
  WorkerHooks hooks{context};
  WorkerSessions sessions{context};
  WorkerMovePreparation preparation{context, routing.links()};
  WorkerWills wills{context};
  WorkerExclusive exclusive{context};
  WorkerQuotas quotas{context};
  WorkerReports reports{context, routing};
  broker::Broker broker;
  bool warned_of_sender = false;
  TimePoint next_check{};
};

Worker::Worker(const Config& config, WorkerIndex self, std::uint64_t incarnation,
               const cluster::RouteReader& routes, WorkerPorts& ports, broker::Output& output, Logger log,
               std::uint64_t seed)
    : parts_(std::make_unique<Parts>(config, self, incarnation, routes, ports, output, log, seed)) {}
Worker::~Worker() = default;

broker::Broker& Worker::broker() {
  return parts_->broker;
}

WorkerHooks& Worker::hooks() {
  return parts_->hooks;
}

void Worker::hooks_replied(exhook::Reply reply, Now now) {
  parts_->routing.set_now(now);
  if (!parts_->sessions.frozen()) parts_->hooks.take(std::move(reply), now);
}

void Worker::begin_turn(Now now) {
  parts_->routing.set_now(now);
}

void Worker::handle(ToWorker message, Now now) {
  Parts& p = *parts_;
  p.routing.set_now(now);
  // Sessions that are being saved take no more messages. The request stays unanswered, as frames do.
  if (p.sessions.frozen() &&
      (holds_alternative<PublishRequest>(message) || holds_alternative<ProcessesChanged>(message) ||
       holds_alternative<ToWorkerIntegration>(message) || holds_alternative<ToWorkerQueues>(message) ||
       holds_alternative<ToWorkerStreams>(message)))
    return;
  message.visit([&](auto& m) {
    hand_out(m, now,
             std::tie(p, p.routing, p.access, p.sessions, p.preparation, p.exclusive, p.quotas, p.reports,
                      p.integration, p.routing.queues(), p.routing.streams(), p.retained));
  });
}

void Worker::deliver(std::span<const Envelope> envelopes, Now now) {
  parts_->routing.set_now(now);
  if (!parts_->sessions.frozen()) parts_->routing.deliver(envelopes);
}

void Worker::uncongested(Now now) {
  parts_->routing.set_now(now);
  parts_->routing.uncongested();
}

// ---------------------------------------------------------------- links

void Worker::link_up(LinkId link, Slot slot, Now now) {
  parts_->routing.links().link_up(link, slot, now);
}

void Worker::dial_failed(Slot slot, Now now) {
  parts_->routing.links().dial_failed(slot, now);
}

void Worker::link_accepted(LinkId link, const std::string& origin, std::uint16_t origin_worker, Now) {
  if (parts_->sessions.restoring()) return parts_->context.ports.link_close(link);
  parts_->routing.links().link_accepted(link, origin, origin_worker);
}

void Worker::link_frame(LinkId link, std::string_view frame, Now now) {
  parts_->routing.set_now(now);
  // While sessions are being saved, the frame is not acknowledged, so its sender keeps it.
  if (!parts_->sessions.frozen()) parts_->routing.link_frame(link, frame);
}

void Worker::link_drained(LinkId link, Now now) {
  parts_->routing.set_now(now);
  parts_->routing.link_drained(link);
}

void Worker::link_down(LinkId link, Now now) {
  parts_->routing.links().link_down(link, now);
}

// ---------------------------------------------------------------- time

void Worker::work(Now now) {
  parts_->routing.set_now(now);
  if (!parts_->sessions.frozen()) parts_->broker.work(now);
}

bool Worker::has_work() const {
  return !parts_->sessions.frozen() && parts_->broker.has_work();
}

void Worker::end_of_turn(Now now) {
  parts_->routing.set_now(now);
  parts_->routing.end_of_turn();
  parts_->quotas.end_of_turn(now);
  if (!parts_->sessions.frozen()) parts_->integration.end_of_turn(now);
  parts_->sessions.end_of_turn(now);
  parts_->preparation.end_of_turn();
  parts_->hooks.end_of_turn();
  if (parts_->sessions.must_report_clients_gone() && parts_->disconnections_are_settled())
    parts_->sessions.report_clients_gone();
}

void Worker::tick(Now now) {
  parts_->routing.set_now(now);
  if (parts_->sessions.frozen() || parts_->sessions.restoring()) return;
  parts_->routing.tick();
  parts_->sessions.tick(now);
  parts_->broker.tick(now);
  parts_->integration.tick(now);
  parts_->routing.queues().tick(now);
  parts_->routing.streams().tick(now);
  if (now.mono < parts_->next_check) return;
  parts_->next_check = now.mono + InvariantWatch::interval;
  if (const std::string_view what = check(); !what.empty())
    parts_->context.ports.to_control(InvariantViolated{what});
}

std::string_view Worker::check() const {
  return parts_->routing.check();
}

}  // namespace meshmq::node
