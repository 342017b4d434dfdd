#include "node/worker_reports.hpp"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include <fmt/ranges.h>
#include "broker/channel/throttling.hpp"
#include "broker/clients.hpp"
#include "broker/explaining.hpp"
#include "broker/observe/observation.hpp"

namespace meshmq::node {

void WorkerReports::handle(const Query& query, Now now) {
  QueryReply reply;
  reply.query = query.query;
  reply.worker = worker_.self;
  broker::Clients& clients = worker_.broker.clients();
  broker::Observation& observation = worker_.broker.observation();
  const broker::Selection all;
  const broker::Selection& selection = query.selection ? *query.selection : all;
  if (worker_.self.value < selection.progress.size()) reply.progress = selection.progress[worker_.self.value];
  switch (query.kind) {
    case QueryKind::slow_subscribers:
      reply.slow = observation.slow.list();
      break;
    case QueryKind::clear_slow_subscribers:
      observation.slow.clear();
      break;
    case QueryKind::read_tap:
      reply.tap = std::make_shared<const broker::TapBatch>(observation.taps.read(*query.tap, now));
      break;
    case QueryKind::refusals:
      reply.refusals = observation.refusals.list(query.client_id);
      break;
    case QueryKind::connections:
      reply.connections = observation.connections.list(query.client_id);
      break;
    case QueryKind::client_problems:
      return clients.find_problems(now, [this, reply](const broker::ClientProblems& problems) mutable {
        reply.problems = problems;
        reply.stats = worker_.broker.clients().stats();
        worker_.ports.to_control(std::make_unique<QueryReply>(std::move(reply)));
      });
    case QueryKind::topic_counts:
      reply.topics = observation.topics.report();
      break;
    case QueryKind::explain_publish:
    case QueryKind::explain_link:
    case QueryKind::explain_delivery:
      explain(query, reply, now);
      break;
    case QueryKind::clients:
      reply.clients = clients.list(query.client_id, selection, &reply.progress);
      for (broker::ClientInfo& client : reply.clients) {
        if (client.durable) client.copies_at = fmt::format("{}", fmt::join(replica_nodes_, ", "));
      }
      break;
    case QueryKind::subscriptions:
      reply.subscriptions = clients.subscriptions(query.client_id, selection, &reply.progress);
      break;
    case QueryKind::kick:
      reply.done = clients.kick(query.client_id, now);
      break;
    case QueryKind::subscribe:
    case QueryKind::unsubscribe:
      if (!change_subscriptions(query, reply)) return;
      break;
    case QueryKind::set_rates:
      reply.done = worker_.broker.throttling().set_rates(query.client_id, *query.limits);
      break;
    case QueryKind::set_quota:
      reply.done = worker_.broker.throttling().set_quota(query.client_id, *query.limits);
      break;
    case QueryKind::stats:
      count(reply);
      break;
  }
  worker_.ports.to_control(std::make_unique<QueryReply>(std::move(reply)));
}

void WorkerReports::explain(const Query& query, QueryReply& reply, Now now) {
  const broker::ExplainQuestion question{query.client_id, query.filter, query.qos, query.publisher};
  if (query.kind == QueryKind::explain_link) {
    if (auto link = routing_.links().explain(query.node)) reply.steps.push_back(*std::move(link));
  } else if (query.kind == QueryKind::explain_delivery) {
    reply.steps = worker_.broker.explaining().delivery(question, now);
  } else {
    reply.steps = worker_.broker.explaining().publish(question, now);
    reply.done = worker_.broker.clients().has_session(query.publisher);
  }
}

void WorkerReports::count(QueryReply& reply) {
  const ForwardLinks& links = routing_.links();
  const Histogram* turns = worker_.ports.turn_times();
  reply.stats = worker_.broker.clients().stats();
  reply.metrics = worker_.broker.metrics();
  routing_.count_discards(reply.metrics);
  reply.metrics.client_history_displaced = worker_.broker.observation().connections.displaced();
  reply.metrics.messages_forward = links.counters().sent;
  reply.metrics.messages_forward_received = links.counters().received;
  reply.metrics.replays_deferred = routing_.hint_replay().deferrals();
  reply.times = std::make_shared<const WorkerTimes>(WorkerTimes{worker_.broker.observation().delivery,
                                                                links.acknowledgement_times(),
                                                                turns == nullptr ? Histogram() : *turns});
  reply.forwarded = links.traffic();
}

bool WorkerReports::change_subscriptions(const Query& query, QueryReply& reply) {
  broker::Clients& clients = worker_.broker.clients();
  if (query.kind == QueryKind::unsubscribe) {
    const auto reason = clients.unsubscribe(query.client_id, query.filter);
    reply.done = reason.has_value();
    reply.reason = reason.value_or(mqtt::ReasonCode::success);
    return true;
  }
  const auto tell = [this, id = query.query](mqtt::ReasonCode reason) {
    QueryReply outcome;
    outcome.query = id;
    outcome.worker = worker_.self;
    outcome.done = true;
    outcome.reason = reason;
    worker_.ports.to_control(std::make_unique<QueryReply>(std::move(outcome)));
  };
  return !clients.subscribe(
      query.client_id,
      {query.filter, query.qos, query.no_local, query.retain_as_published, query.retain_handling}, tell);
}

}  // namespace meshmq::node
