#include "node/integration/worker_lanes.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/json.hpp"
#include "broker/channel/publishing.hpp"
#include "broker/contract/lane_name.hpp"
#include "broker/lanes.hpp"
#include "broker/session/older_nodes.hpp"
#include "rule/actions/field_template.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::node {

namespace {

constexpr std::size_t batch_bytes_max = 2 * 1024 * 1024;

}  // namespace

void report(WorkerPorts& ports, IntegrationReport what) {
  ports.to_control(ToControlIntegration{std::make_shared<IntegrationReport>(std::move(what))});
}

const SinkPlan* WorkerLanes::plan_of(const std::string& name) const {
  const auto it = sinks_.plans.find(broker::resource_of_lane(name));
  return it == sinks_.plans.end() ? nullptr : &it->second;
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
  const bool fed = worker_.broker.lanes().take_changed();
  if (!fed && !changed_ && now.mono < wake_at_) return;
  changed_ = false;
  if (wake_at_ <= now.mono) wake_at_ = TimePoint::max();
  const TimePoint ordered = wake_at_;
  for (const std::string& name : worker_.broker.lanes().names()) send_batch(name, lanes_[name], now);
  if (wake_at_ < ordered) worker_.ports.turn_at(wake_at_);
}

void WorkerLanes::send_batch(const std::string& name, Lane& lane, Now now) {
  const SinkPlan* plan = plan_of(name);
  if (plan == nullptr) return;
  broker::Lanes& lanes = worker_.broker.lanes();
  lanes.set_down(name, plan->down);
  if (!plan->running || stopped_ || !lane.batch.empty()) return;
  const std::size_t waiting = lanes.backlog(name)->records;
  if (waiting == 0) return;
  if (waiting < plan->options.batch_size && now.mono < lane.next_batch_at) {
    wake_at_ = std::min(wake_at_, lane.next_batch_at);
    return;
  }
  lane.batch = lanes.take(name, {plan->options.batch_size, batch_bytes_max}, now);
  if (lane.batch.empty()) return;
  // What remains of a backlog is no reason to wait.
  lane.next_batch_at = lane.batch.size() < waiting ? now.mono : now.mono + plan->options.batch_time;
  report(worker_.ports, {LaneBatch{name, lane.batch}});
}

void WorkerLanes::handle(const LaneBatchDone& m, Now now) {
  Lane& lane = lanes_[m.lane];
  changed_ = true;
  if (!m.written) return lane.batch.clear();
  if (m.rejections.empty()) return finish(m.lane);
  broker::RuleOutputs& outputs = lane.dead_letters.emplace();
  for (const rule::BatchResult::Rejection& rejection : m.rejections)
    add_dead_letter(*lane.batch.at(rejection.index), rejection, outputs, now);
  publish_dead_letters(m.lane, lane, now);
}

void WorkerLanes::finish(const std::string& name) {
  worker_.broker.lanes().finish(name, std::exchange(lanes_[name].batch, {}));
  changed_ = true;
}

// ---------------------------------------------------------------- rejected records

void WorkerLanes::add_dead_letter(const mqtt::Message& message, const rule::BatchResult::Rejection& rejection,
                                  broker::RuleOutputs& outputs, Now now) {
  const std::string resource(broker::resource_of_lane(message.topic()));
  rule::Record record;
  if (record.decode(message) && rules_.run_fallbacks(record, resource, outputs)) return;
  const SinkPlan* plan = plan_of(std::string(message.topic()));
  const std::string topic = plan != nullptr && !plan->options.dead_letter_topic.empty()
                                ? plan->options.dead_letter_topic
                                : std::string(topic::sinks_prefix) + resource + "/dead_letter";
  const Json letter = Json::object({{"id", rule::record_id_text(message.id())},
                                    {"resource", resource},
                                    {"rule_id", record.rule_id},
                                    {"action_id", record.action_id},
                                    {"clientid", message.publisher()},
                                    {"timestamp", message.created_at()},
                                    {"error", rejection.error},
                                    {"record", Json::raw(rejection.record)}});
  const std::string publisher = "$sink/" + resource;
  const mqtt::MessagePtr made = mqtt::Message::make({.topic = topic,
                                                     .payload = letter.text(),
                                                     .publisher = publisher,
                                                     .qos = mqtt::QoS::at_least_once,
                                                     .created_at = now.wall,
                                                     .id = worker_.broker.publishing().next_message_id()});
  outputs.push_back(made);
  (void)rules_.evaluate({.client = {.client_id = publisher}, .message = made.get(), .qos = made->qos()},
                        resource, outputs);
}

/// The batch stays in the lane until its dead letters are committed. A refusal is retried with the next tick.
void WorkerLanes::publish_dead_letters(const std::string& name, Lane& lane, Now now) {
  broker::RuleOutputs outputs = *std::exchange(lane.dead_letters, std::nullopt);
  for (mqtt::MessagePtr& output : outputs)
    output = mqtt::Message::make(broker::older_nodes::redated(*output, now));
  const auto done = [this, name, outputs](broker::PublishRefusal refusal) {
    if (refusal == broker::PublishRefusal::none) return finish(name);
    lanes_[name].dead_letters = outputs;
  };
  worker_.broker.publishing().submit(outputs, true, done, now);
}

// ---------------------------------------------------------------- time

void WorkerLanes::tick(Now now) {
  changed_ = true;
  for (auto& [name, lane] : lanes_) {
    if (lane.dead_letters) publish_dead_letters(name, lane, now);
  }
  std::erase_if(lanes_, [&](const auto& item) {
    return item.second.batch.empty() && !worker_.broker.lanes().backlog(item.first);
  });
  list_lanes();
}

void WorkerLanes::list_lanes() {
  std::vector<LaneState> states;
  for (const std::string& name : worker_.broker.lanes().names()) {
    const broker::Lanes::Backlog backlog = *worker_.broker.lanes().backlog(name);
    LaneState& state = states.emplace_back(LaneState{name, backlog.records, backlog.bytes, backlog.next_at});
    // A disabled sink has no batch, but the records of its last one are still in flight.
    std::vector<mqtt::MessagePtr> batch = lanes_[name].batch;
    if (batch.empty()) batch = worker_.broker.lanes().in_flight(name);
    if (batch.empty() || backlog.records == 0) continue;
    state.oldest_at = batch.front()->created_at();
    for (const mqtt::MessagePtr& record : batch) state.bytes += record->footprint();
  }
  if (states == listed_) return;
  listed_ = states;
  report(worker_.ports, {LanesListed{worker_.self, std::move(states)}});
}

}  // namespace meshmq::node
