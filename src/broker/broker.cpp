#include "broker/broker.hpp"

#include <utility>

#include "base/prefetch.hpp"
#include "broker/channel/passes.hpp"
#include "broker/channel/publish/hooking.hpp"
#include "broker/channel/receiving.hpp"
#include "broker/channel/subscribe/session_checks.hpp"
#include "broker/clients.hpp"
#include "broker/explaining.hpp"
#include "broker/lanes.hpp"
#include "broker/queues/queues.hpp"
#include "broker/streams/streams.hpp"
#include "broker/transfer/session_transfer.hpp"
#include "broker/unused_zones.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;

/// Each part may refer to those declared before it.
struct Broker::Parts {
  Parts(const Config& config, WorkerIndex self, Output& output, const NodePorts& node, Logger log,
        std::uint64_t seed)
      : world(config, self, output, node, log, seed) {}

  World world;
  Pacing pacing{world};
  Throttling throttling{world, pacing};
  Publishing publishing{world, pacing};
  Acknowledging acknowledging{world};
  Presence presence{world, publishing};
  SessionLife life{world, publishing, presence};
  Closing closing{world, life};
  Hooking hooking{world, publishing, closing};
  Authenticating authenticating{world, closing};
  Timekeeping timekeeping{world, closing};
  Authorizing authorizing{world, closing, life, timekeeping};
  Subscribing subscribing{world, closing, authorizing};
  SessionChecks checks{world, authorizing, subscribing};
  Connecting connecting{world, subscribing, life, closing, authenticating, presence, timekeeping};
  SessionTransfer transfer{world, life, closing, subscribing};
  UnusedZones unused_zones{world, life, transfer};
  Clients clients{world, life, closing, subscribing, authorizing};
  Lanes lanes{world, life, transfer.arrivals()};
  Queues queues{world, publishing, closing};
  Receiving receiving{
      world,
      {connecting, authenticating, authorizing, publishing, acknowledging, subscribing, closing, throttling}};
  Streams streams{world, closing, authorizing,
                  [this](std::string_view lane) { return transfer.merger().is_merging(lane); }};
};

Broker::Broker(const Config& config, WorkerIndex self, Output& output, const NodePorts& node, Logger log,
               std::uint64_t seed)
    : parts_(std::make_unique<Parts>(config, self, output, node, log, seed)) {}
Broker::~Broker() = default;

// ---------------------------------------------------------------- connections

void Broker::open(ConnId conn, Peer peer, Now now) {
  parts_->receiving.open(conn, std::move(peer), now);
}

/// Each loop prefetches for several clients at once, so that the cache misses overlap.
void Broker::expect_bytes(std::span<const ConnId> conns) const {
  const ChannelTable& channels = parts_->world.channels;
  for (const ConnId conn : conns) {
    if (const Channel* channel = channels.find(conn)) prefetch(channel, sizeof(Channel));
  }
  for (const ConnId conn : conns) {
    const Channel* channel = channels.find(conn);
    if (channel != nullptr && channel->session != nullptr) prefetch(channel->session, sizeof(Session) / 2);
  }
}

std::size_t Broker::handle_bytes(ConnId conn, std::string_view bytes, Now now) {
  return parts_->receiving.handle(conn, bytes, now);
}

void Broker::input_ended(ConnId conn, std::string_view unread) {
  parts_->authenticating.input_ended(conn, unread);
}

void Broker::closed(ConnId conn, Now now) {
  Channel* channel = parts_->world.channels.find(conn);
  if (channel != nullptr) parts_->closing.lost(*channel, now);
  parts_->throttling.closed(conn);
}

void Broker::drained(ConnId conn, Now now) {
  parts_->receiving.drained(conn, now);
}

void Broker::end_connection(ConnId conn, Now now) {
  Channel* channel = parts_->world.channels.find(conn);
  if (channel == nullptr || !is_open(channel->state)) return;
  parts_->closing.close(*channel, CloseReason::kicked, ReasonCode::administrative_action, now, {},
                        "its listener was stopped");
}

// ---------------------------------------------------------------- parts

Dispatcher& Broker::dispatcher() {
  return parts_->world.dispatcher;
}
SharedDispatch& Broker::shared() {
  return parts_->world.shared;
}
Publishing& Broker::publishing() {
  return parts_->publishing;
}
Pacing& Broker::pacing() {
  return parts_->pacing;
}
Throttling& Broker::throttling() {
  return parts_->throttling;
}
Subscribing& Broker::subscribing() {
  return parts_->subscribing;
}
Connecting& Broker::connecting() {
  return parts_->connecting;
}
SessionTransfer& Broker::transfer() {
  return parts_->transfer;
}
SessionJournal& Broker::journal() {
  return parts_->world.journal;
}
SessionLife& Broker::life() {
  return parts_->life;
}
Access& Broker::access() {
  return parts_->world.access;
}
Authorizing& Broker::authorizing() {
  return parts_->authorizing;
}
Hooking& Broker::hooking() {
  return parts_->hooking;
}
Clients& Broker::clients() {
  return parts_->clients;
}
Lanes& Broker::lanes() {
  return parts_->lanes;
}
Queues& Broker::queues() {
  return parts_->queues;
}
Streams& Broker::streams() {
  return parts_->streams;
}
Observation& Broker::observation() {
  return parts_->world.observation;
}
Explaining Broker::explaining() {
  return Explaining(parts_->world, parts_->publishing);
}
PacedJobs& Broker::jobs() {
  return parts_->world.paced;
}
const Metrics& Broker::metrics() const {
  return parts_->world.metrics;
}

void Broker::trim_surplus(std::uint64_t bytes_max, Shortage shortage, Now now,
                          std::function<void(Surplus)> done) {
  World& world = parts_->world;
  const auto survey = std::make_shared<Delivery::SurplusSurvey>();
  survey->bytes_max = bytes_max;
  const auto add = [survey](const Session& session) { survey->add(session); };
  const auto trim = [&world, survey, shortage, done = std::move(done)](Now at) {
    done(world.delivery.trim_surplus(*survey, shortage, at));
  };
  world.jobs.run("trimming queues", session_pass(world.sessions, add, trim), now);
}
std::uint64_t Broker::take_surplus_growth() {
  return parts_->world.delivery.take_surplus_growth();
}
Evictions Broker::take_evictions() {
  return parts_->world.delivery.take_evictions();
}

void Broker::subscribe_done(SubscribeToken token, std::vector<std::vector<mqtt::MessagePtr>> retained,
                            Now now, std::span<const std::size_t> refused) {
  if (parts_->world.paced.answered(token) || parts_->transfer.routes_done(token)) return;
  parts_->subscribing.done(token, std::move(retained), refused, now);
}

void Broker::publish_refused(PublishToken token, PublishRefusal why, Now now) {
  Channel* channel = parts_->publishing.refused(token, why);
  if (channel == nullptr) return;
  parts_->closing.fail(*channel, {ReasonCode::quota_exceeded, to_string(why), CloseReason::limit}, now);
}

// ---------------------------------------------------------------- time and settings

void Broker::work(Now now) {
  parts_->world.observation.refusals.set_time(now);
  parts_->world.journal.run_waiters(now);
  parts_->timekeeping.end_slow_clients(now);
  parts_->pacing.work(now);
  if (parts_->world.paced.has_work()) parts_->world.paced.run_slice(now);
  if (!parts_->world.jobs.idle()) parts_->world.jobs.run_slice(now);
  if (parts_->world.queues) parts_->queues.work(now);
  if (parts_->world.streams) parts_->streams.work(now);
  if (parts_->world.observation.events.has_outputs()) parts_->publishing.emit_events(now);
}

bool Broker::has_work() const {
  if (!parts_->world.jobs.idle()) return true;
  return parts_->world.paced.has_work() || parts_->world.delivery.overload().any() ||
         parts_->world.journal.has_due_waiters() || parts_->world.observation.events.has_outputs() ||
         (parts_->world.queues && parts_->queues.has_work()) ||
         (parts_->world.streams && parts_->streams.has_work());
}

void Broker::tick(Now now) {
  parts_->timekeeping.tick(now);
  parts_->authorizing.tick(now);
  parts_->checks.tick(now);
  parts_->world.flapping.tick(now.mono);
  parts_->pacing.tick(now);
  parts_->publishing.release_held(now);
  parts_->hooking.tick(now);
  parts_->life.tick(now);
  if (parts_->world.paced.tick(now)) ++parts_->world.metrics.session_jobs_overdue;
  parts_->world.metrics.session_dedup_overflow += parts_->world.journal.take_dedup_overflow();
  parts_->world.metrics.session_store_unshared = parts_->world.journal.unshared_messages();
  for (const ConnId hung : parts_->world.shared.stranded().tick(now))
    parts_->closing.fail_hung(hung, "no PUBACK within broker.shared_ack_timeout", now);
  parts_->transfer.tick(now);
  if (parts_->world.queues) parts_->queues.tick(now);
  parts_->queues.backlogs().tick(now);
  if (parts_->world.streams) parts_->streams.tick(now);
  parts_->world.journal.tick(now);
  parts_->world.observation.tick(now);
}

void Broker::reconfigure(const Config& config) {
  World& world = parts_->world;
  world.config = config;
  world.zones.add(config);
  world.delivery.reconfigured();
  parts_->throttling.reconfigured();
  world.observation.reconfigure(config.slow_subscribers);
  parts_->unused_zones.collect();
}

void Broker::set_time(const TimeChange& change, Now now) {
  parts_->world.delivery.set_time(change.time);
  if (change.step) parts_->transfer.time_stepped(*change.step, now);
}

const NodeTime& Broker::time() const {
  return parts_->world.delivery.time();
}

void Broker::set_memory_use(MemoryUse use) {
  World& world = parts_->world;
  world.allowance = allowance(use);
  world.delivery.limit_queues(world.allowance.queued_bytes);
  world.journal.set_low_memory(use != MemoryUse::normal);
  parts_->streams.readers().set_low_memory(use != MemoryUse::normal);
}

}  // namespace meshmq::broker
