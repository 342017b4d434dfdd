#include "node/integration/worker_lanes.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/lanes.hpp"
#include "node/integration/dead_letter.hpp"
#include "node/integration/lane_triage.hpp"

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
  if (!plan->running || stopped_ || !lane.wanted || transfers_.is_busy(name)) return;
  const std::size_t records = lanes.backlog(name)->records;
  const std::size_t waiting = records - std::min(records, lane.lent);
  if (waiting == 0) return;
  if (waiting < plan->options.batch_size && now.mono < lane.next_batch_at) {
    wake_at_ = std::min(wake_at_, lane.next_batch_at);
    return;
  }
  const broker::PageSize size{plan->options.batch_size, LaneTriage::batch_bytes_max};
  std::vector<mqtt::MessagePtr> batch =
      lane.lent == 0 ? lanes.take(name, size, now) : lanes.take_more(name, size, now);
  if (batch.empty()) return;
  // What remains of a backlog is no reason to wait.
  lane.next_batch_at = batch.size() < waiting ? now.mono : now.mono + plan->options.batch_time;
  if (lane.lease == 0) lane.lease = ++last_lease_;
  lane.lent += batch.size();
  lane.wanted = false;
  report(worker_.ports, {LaneBatch{name, lane.lease, std::move(batch)}});
}

void WorkerLanes::handle(const LaneProgress& m, Now now) {
  changed_ = true;
  worker_.broker.lanes().finish(m.lane, m.finished);
  if (!m.set_aside.empty()) dead_letters_.store(m.lane, m.set_aside, options_of(m.lane), now);
  Lane& lane = lanes_[m.lane];
  if (m.lease != lane.lease) return;
  lane.lent -= m.finished.size() + m.set_aside.size();
  lane.wanted = lane.wanted || m.wants_more;
  if (m.released) lane = {};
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
    if (batch.empty() || backlog.records == 0) continue;
    state.oldest_at = batch.front()->created_at();
    for (const mqtt::MessagePtr& record : batch) state.bytes += record->footprint();
  }
  if (states == listed_) return;
  listed_ = states;
  report(worker_.ports, {LanesListed{worker_.self, std::move(states)}});
}

}  // namespace meshmq::node
