#include "node/integration/worker_lanes.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/lanes.hpp"
#include "node/integration/dead_letter.hpp"
#include "node/integration/write_planner.hpp"

namespace meshmq::node {

void report(WorkerPorts& ports, IntegrationReport what) {
  ports.to_control(ToControlIntegration{std::make_shared<IntegrationReport>(std::move(what))});
}

const SinkPlan* WorkerLanes::plan_of(const std::string& name) const {
  const auto it = sinks_.plans.find(sink_of_lane(name));
  return it == sinks_.plans.end() ? nullptr : &it->second;
}

const rule::SinkOptions* WorkerLanes::options_of(const std::string& name) const {
  const SinkPlan* plan = plan_of(name);
  return plan == nullptr ? nullptr : &plan->options;
}

void WorkerLanes::handle(const SinksChanged& m, Now) {
  sinks_ = m;
  worker_.broker.lanes().set_ordering(rule::order_of);
  worker_.broker.lanes().set_in_use(!m.plans.empty());
  changed_ = true;
}

void WorkerLanes::handle(const OpenLane& m, Now now) {
  if (!stopped_) worker_.broker.lanes().open(m.lane, now);
}

void WorkerLanes::handle(const DiscardLane& m, Now now) {
  const auto backlog = worker_.broker.lanes().backlog(m.lane);
  if (backlog && (!m.if_empty || backlog->records == 0)) worker_.broker.lanes().discard(m.lane, now);
}

// ---------------------------------------------------------------- batches

void WorkerLanes::end_of_turn(Now now) {
  if (transfers_.advance(now)) changed_ = true;
  // The sink must stop setting records aside before it gets more of them.
  if (transfers_.take_refused()) list_lanes();
  const bool fed = worker_.broker.lanes().take_changed();
  if (!fed && !changed_ && now.mono < wake_at_) return;
  changed_ = false;
  if (wake_at_ <= now.mono) wake_at_ = TimePoint::max();
  const TimePoint ordered = wake_at_;
  for (const std::string& name : worker_.broker.lanes().names()) {
    if (!is_dead_letter_lane(name)) {
      send_batch(name, lanes_[name], now);
    } else if (!stopped_ && dead_letters_.advance(name, options_of(name), now)) {
      wake_at_ = std::min(wake_at_, now.mono + Duration(1));
    }
  }
  if (wake_at_ < ordered) worker_.ports.turn_at(wake_at_);
}

void WorkerLanes::send_batch(const std::string& name, Lane& lane, Now now) {
  const SinkPlan* plan = plan_of(name);
  if (plan == nullptr) return;
  broker::Lanes& lanes = worker_.broker.lanes();
  lanes.set_down(name, plan->down);
  if (!plan->running || stopped_ || !lane.wanted || transfers_.is_committing(name)) return;
  const broker::Lanes::Backlog backlog = *lanes.backlog(name);
  const std::size_t waiting = backlog.records - std::min(backlog.records, lane.lent + backlog.parked);
  if (waiting == 0 && backlog.parked == 0) return;
  if (waiting < plan->options.batch_size && now.mono < lane.next_batch_at) {
    wake_at_ = std::min(wake_at_, lane.next_batch_at);
    return;
  }
  const broker::PageSize size{plan->options.batch_size, WritePlanner::batch_bytes_max};
  broker::LentRecords lent =
      lane.lent == 0 ? lanes.take(name, size, lane.wants_retries, now, transfers_.records_of(name))
                     : lanes.take_more(name, size, lane.wants_retries, now);
  const std::vector<mqtt::MessagePtr>& batch = lent.records;
  if (batch.empty()) return;
  // What remains of a backlog is no reason to wait.
  const bool has_more = batch.size() + transfers_.records_of(name).size() < waiting ||
                        (batch.size() > waiting && lent.attempts.empty());
  lane.next_batch_at = has_more ? now.mono : now.mono + plan->options.batch_time;
  if (lane.lease == 0) lane.lease = ++last_lease_;
  lane.lent == 0 && backlog.parked == 0 ? lane.in_transit.clear() : (void)(lane.in_transit = batch);
  ++lane.batches;
  lane.lent += batch.size();
  lane.wanted = false;
  report(worker_.ports, {LaneBatch{name, lane.lease, std::move(lent), lane.parks}});
}

void WorkerLanes::handle(const LaneProgress& m, Now now) {
  changed_ = true;
  worker_.broker.lanes().finish(m.lane, m.finished);
  if (!m.set_aside.empty()) dead_letters_.store(m.lane, m.set_aside, options_of(m.lane), now);
  worker_.broker.lanes().resume(m.lane, m.finished);
  for (const SetAside& one : m.set_aside) worker_.broker.lanes().resume(m.lane, {&one.record, 1});
  Lane& lane = lanes_[m.lane];
  if (m.lease != lane.lease) return;
  lane.lent -= m.finished.size() + m.set_aside.size();
  lane.wanted = lane.wanted || m.wants_more;
  lane.wants_retries = m.wants_retries;
  if (m.batches_seen == lane.batches) lane.in_transit.clear();
  if (!m.parked.empty()) park(m, lane, now);
  if (!m.released) return;
  lane = {};
  worker_.broker.lanes().resume_all(m.lane);
}

/// See KeyRetries::receive() for the other half.
void WorkerLanes::park(const LaneProgress& m, Lane& lane, Now now) {
  std::vector<broker::ParkRequest> requests = m.parked;
  std::map<broker::OrderingKey, broker::ParkRequest*> delayed;
  for (broker::ParkRequest& request : requests) {
    if (request.delay) delayed[request.key] = &request;
  }
  for (mqtt::MessagePtr& record : std::exchange(lane.in_transit, {})) {
    const auto found = delayed.find(rule::order_of(*record));
    const bool follows = found != delayed.end() && record->qos() != mqtt::QoS::at_most_once;
    (follows ? found->second->records : lane.in_transit).push_back(std::move(record));
  }
  for (const broker::ParkRequest& request : requests) lane.lent -= request.records.size();
  lane.parks += requests.size();
  worker_.broker.lanes().park(m.lane, requests, now);
}

// ---------------------------------------------------------------- time

void WorkerLanes::tick(Now now) {
  changed_ = true;
  transfers_.tick(now);
  std::erase_if(lanes_, [&](const auto& item) {
    return item.second.lent == 0 && !worker_.broker.lanes().backlog(item.first);
  });
  list_lanes();
}

void WorkerLanes::list_lanes() {
  std::vector<LaneState> states;
  for (const std::string& name : worker_.broker.lanes().names()) {
    const broker::Lanes::Backlog backlog = *worker_.broker.lanes().backlog(name);
    LaneState& state = states.emplace_back(LaneState{name, backlog.records, backlog.bytes, backlog.next_at});
    const std::vector<mqtt::MessagePtr> batch = worker_.broker.lanes().in_flight(name);
    state.storing_dead_letters = dead_letters_.is_storing(name);
    state.refused_actions = transfers_.refused_actions(name);
    state.parked = worker_.broker.lanes().parked(name);
    if (batch.empty() || backlog.records == 0) continue;
    if (state.oldest_at == 0 || batch.front()->created_at() < state.oldest_at)
      state.oldest_at = batch.front()->created_at();
    for (const mqtt::MessagePtr& record : batch) state.bytes += record->footprint();
  }
  if (states == listed_) return;
  listed_ = states;
  report(worker_.ports, {LanesListed{worker_.self, std::move(states)}});
}

}  // namespace meshmq::node
