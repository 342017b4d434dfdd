#include "node/queues/queue_control.hpp"

#include <fmt/format.h>

#include "broker/contract/ports/home_worker.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "node/sessions/store/store_limit.hpp"

namespace meshmq::node {

namespace {

/// A request needs a deadline, because a worker that is shutting down does not respond.
constexpr Duration backlog_answer_wait = std::chrono::seconds(5);

std::string_view overflow_effect(const broker::DeclaredQueue& queue) {
  const bool refuses = queue.overflow == broker::QueueOverflow::refuse;
  if (!queue.holds_dead_letters)
    return refuses ? "publishers are refused" : "its oldest messages are dropped";
  return refuses ? "failed messages stay in their queue"
                 : "its oldest messages are dropped; to keep them, set dead_letter_overflow = refuse";
}

ToWorkerQueues to_worker_queues(QueueCommand command) {
  return {std::make_shared<const QueueCommand>(std::move(command))};
}

}  // namespace

/// Calls visit(lane, its queue or nullptr, stats).
template <class Visit>
void QueueControl::for_each_notable_lane(Visit&& visit) const {
  for (const std::string& lane : notable_) visit(lane, catalog().of_lane(lane), lanes_.at(lane));
}

void QueueControl::note_lane(const std::string& lane) {
  const auto it = lanes_.find(lane);
  const broker::DeclaredQueue* queue = catalog().of_lane(lane);
  const bool is_notable = it != lanes_.end() && (queue == nullptr || it->second.full ||
                                                 (queue->holds_dead_letters && it->second.messages != 0));
  is_notable ? (void)notable_.insert(lane) : (void)notable_.erase(lane);
}

// ---------------------------------------------------------------- workers

void QueueControl::tell_home_of(std::string_view session, QueueCommand command) {
  context_.ports.to_worker(broker::home_worker(session, context_.config.workers),
                           to_worker_queues(std::move(command)));
}

void QueueControl::write_rows(Now now) {
  const QueueTable& table = declarations_.table();
  if (!table.was_used() || (told_.catalog == table.catalog() && told_.serving == context_.is_ready())) return;
  const std::vector<std::string> changed =
      catalog().changes_since(told_.catalog ? *told_.catalog : broker::QueueCatalog());
  const bool was_serving = told_.serving;
  told_ = {table.catalog(), context_.is_ready()};
  tell_workers(context_.ports, context_.config.workers, to_worker_queues({told_}));
  for (const std::string& lane : changed) note_lane(lane);
  for (const std::string& lane : was_serving ? changed : catalog().changes_since({}))
    create_if_missing(lane, now);
  announce_full_queues();
}

void QueueControl::ask(OperationId operation, QueueRequest request,
                       std::shared_ptr<broker::BacklogReply> reply, Now now) {
  std::string session;
  if (const auto* wanted = std::get_if<broker::BacklogRequest>(&request)) {
    session = wanted->backlog.session;
  } else if (const broker::DeclaredQueue* queue = catalog().find(std::get_if<AwaitRoutes>(&request)->queue)) {
    session = queue->lane;
  }
  asked_[operation] = {std::move(reply), now.mono + backlog_answer_wait};
  tell_home_of(session, {AskBacklog{operation, std::move(request)}});
}

void QueueControl::handle(ToControlQueues& m, Now) {
  if (auto* listed = std::get_if<QueueLanesListed>(&m.report->what)) {
    for (auto& [lane, figures] : listed->lanes) {
      figures ? (void)lanes_.insert_or_assign(lane, *std::move(figures)) : (void)lanes_.erase(lane);
      note_lane(lane);
    }
    return announce_full_queues();
  }
  if (auto* stalled = std::get_if<MemberStalled>(&m.report->what)) {
    stalled_members_[stalled->worker] = std::move(stalled->description);
    return;
  }
  BacklogAnswered& answered = *std::get_if<BacklogAnswered>(&m.report->what);
  if (const auto asked = asked_.extract(answered.operation)) {
    *asked.mapped().reply = std::move(answered.reply);
    context_.ports.operation_done(answered.operation, {});
  }
}

std::map<std::string, broker::QueueStats> QueueControl::stats() const {
  std::map<std::string, broker::QueueStats> all;
  for (const auto& [lane, figures] : lanes_) {
    const broker::DeclaredQueue* queue = catalog().of_lane(lane);
    if (queue != nullptr && queue->successor_lane.empty()) all[queue->name] = figures;
  }
  return all;
}

std::map<std::string, broker::QueueStats> QueueControl::stats(std::string_view name) const {
  std::map<std::string, broker::QueueStats> both;
  const broker::DeclaredQueue* queue = catalog().find(name);
  if (queue == nullptr) return both;
  for (const std::string& lane : {queue->lane, queue->partner_lane}) {
    if (const auto it = lanes_.find(lane); it != lanes_.end())
      both[catalog().of_lane(lane)->name] = it->second;
  }
  return both;
}

void QueueControl::tick(Now now) {
  while (!asked_.empty() && asked_.begin()->second.deadline <= now.mono)
    context_.ports.operation_done(asked_.extract(asked_.begin()).key(),
                                  fail(Errc::timed_out, "a worker did not respond"));
  if (!context_.is_ready()) return;
  if (is_review_due(now)) review_all_queues(now);
  declarations_.set_alarms(backlog_alarms(), now);
  for (const std::string& lane : creation_.missing()) create_if_missing(lane, now);
  discard_deleted_lanes();
  declarations_.advance_start([this](const broker::DeclaredQueue& queue) { return has_route_(queue.lane); },
                              now);
}

// ---------------------------------------------------------------- lanes

/// Many queues are reviewed less often, unless the members or the configuration have just changed.
bool QueueControl::is_review_due(Now now) {
  constexpr std::size_t queues_per_tick = 50;
  const std::size_t queues = declarations_.table().size();
  if (queues < queues_per_tick) return true;
  const std::vector<std::size_t> current{context_.cluster.membership().others().size(),
                                         context_.cluster.available_peers().size(),
                                         context_.config.queues.size()};
  if (std::exchange(circumstances_, current) != current) unsettled_until_ = now.mono + LaneCreation::wait;
  return now.mono < unsettled_until_ || ++ticks_ % (queues / queues_per_tick) == 0;
}

void QueueControl::review_all_queues(Now now) {
  declarations_.apply_configuration(now);
  if (!told_.serving) return;
  for (const std::string& lane : told_.catalog->changes_since({})) creation_.check_missing(lane, now);
}

void QueueControl::create_if_missing(const std::string& lane, Now now) {
  const broker::DeclaredQueue* queue =
      told_.serving && !context_.is_leaving() ? told_.catalog->of_lane(lane) : nullptr;
  if (queue == nullptr || !queue->successor_lane.empty()) return creation_.forget(lane);
  // A queue's dead letters go to the same node as the queue.
  if (creation_.is_due(lane, queue->holds_dead_letters ? queue->partner_lane : queue->lane, 0, now))
    tell_home_of(lane, {OpenQueueLane{lane}});
}

void QueueControl::discard_deleted_lanes() {
  for_each_notable_lane(
      [&](const std::string& lane, const broker::DeclaredQueue*, const broker::QueueStats&) {
        if (declarations_.table().is_deleted(lane)) tell_home_of(lane, {DiscardQueueLane{lane}});
      });
}

void QueueControl::announce_full_queues() {
  const auto refuses = [this](const std::string& lane) {
    const broker::DeclaredQueue* queue = catalog().of_lane(lane);
    const auto figures = lanes_.find(lane);
    return queue != nullptr && queue->overflow == broker::QueueOverflow::refuse && figures != lanes_.end() &&
           figures->second.full;
  };
  std::vector<std::string> full;
  for (const std::string& lane : notable_) {
    if (!refuses(lane)) continue;
    const broker::DeclaredQueue& queue = *catalog().of_lane(lane);
    // If both are full, requeues may pass the limit, or each lane would wait for room in the other.
    if (queue.holds_dead_letters || !refuses(queue.partner_lane)) full.push_back(lane);
    if (!queue.holds_dead_letters) full.push_back(std::string(broker::full_queue_prefix) + queue.filter);
  }
  if (full == full_) return;
  full_ = full;
  context_.store_limit.set_full_queues(std::move(full));
}

// ---------------------------------------------------------------- alarms

Declarations::AlarmTexts QueueControl::backlog_alarms() const {
  Declarations::AlarmTexts alarms;
  for_each_notable_lane(
      [&](const std::string&, const broker::DeclaredQueue* queue, const broker::QueueStats& figures) {
        if (queue == nullptr) return;
        if (figures.full) {
          alarms[fmt::format("queue/{}/full", queue->name)] =
              fmt::format("queue {} has reached its limits.max_shard_message_count or _bytes: {}",
                          queue->name, overflow_effect(*queue));
        }
        if (!queue->holds_dead_letters || figures.messages == 0) return;
        const std::string& parent = catalog().of_lane(queue->partner_lane)->name;
        alarms[fmt::format("queue/{}/dead_letters", parent)] =
            fmt::format("{} dead letters wait in queue {}", figures.messages, queue->name);
      });
  for (const auto& [worker, member] : stalled_members_) {
    if (!member.empty())
      alarms["shared_subscription_stalled"] = fmt::format(
          "member {} is connected but does not acknowledge its messages; see broker.shared_ack_timeout",
          member);
  }
  return alarms;
}

}  // namespace meshmq::node
