#include "node/integration/worker_dead_letters.hpp"

#include <algorithm>

#include "broker/channel/publish/publishing.hpp"
#include "broker/lanes.hpp"
#include "node/integration/dead_letter.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::node {

namespace {

constexpr broker::PageSize dead_letter_page{500, std::size_t{2} << 20};

std::size_t footprint_of_letters(const std::vector<mqtt::MessagePtr>& letters) {
  std::size_t bytes = 0;
  for (const mqtt::MessagePtr& letter : letters) bytes += letter->footprint();
  return bytes;
}

std::uint8_t next_generation(const SetAside& rejected) {
  return static_cast<std::uint8_t>(rule::RecordNotes::of(*rejected.record).generation + 1);
}

}  // namespace

void WorkerDeadLetters::store(const std::string& lane, const std::vector<SetAside>& rejected,
                              const rule::SinkOptions* options, Now now) {
  // Each action has its own fallbacks, which may be full while the others are not.
  std::map<std::uint64_t, std::pair<std::vector<mqtt::MessagePtr>, broker::RuleOutputs>> by_action;
  rule::Record record;
  for (const SetAside& one : rejected) {
    auto& [records, outputs] = by_action[rule::action_key(*one.record)];
    records.push_back(one.record);
    if (record.decode(*one.record) &&
        rules_.run_fallbacks(record, sink_of_lane(lane), outputs, next_generation(one)))
      continue;
    outputs.push_back(make_dead_letter(one, worker_.broker.publishing().next_message_id(), now));
    announce(one, options, outputs, now);
    wanted_.insert(lane);
  }
  for (auto& [action, one] : by_action)
    transfers_.start(lane, std::move(one.first), std::move(one.second), now);
}

bool WorkerDeadLetters::is_storing(const std::string& lane) {
  if (!transfers_.is_busy(lane)) wanted_.erase(lane);
  return wanted_.contains(lane);
}

void WorkerDeadLetters::announce(const SetAside& rejected, const rule::SinkOptions* options,
                                 broker::RuleOutputs& outputs, Now now) {
  const std::string resource(sink_of_lane(rejected.record->topic()));
  const std::string topic = options != nullptr && !options->dead_letter_topic.empty()
                                ? options->dead_letter_topic
                                : std::string(topic::sinks_prefix) + resource + "/dead_letter";
  const std::string publisher = "$sink/" + resource;
  const mqtt::MessagePtr made = mqtt::Message::make({.topic = topic,
                                                     .payload = describe_dead_letter(rejected),
                                                     .publisher = publisher,
                                                     .qos = mqtt::QoS::at_least_once,
                                                     .created_at = now.wall,
                                                     .id = worker_.broker.publishing().next_message_id()});
  outputs.push_back(made);
  (void)rules_.evaluate({.client = {.client_id = publisher}, .message = made.get(), .qos = made->qos()},
                        resource, outputs, next_generation(rejected));
}

bool WorkerDeadLetters::advance(const std::string& lane, const rule::SinkOptions* options, Now now) {
  return options != nullptr && enforce_limit(lane, *options, now);
}

bool WorkerDeadLetters::enforce_limit(const std::string& lane, const rule::SinkOptions& options, Now now) {
  if (!options.drops_dead_letters) return false;
  broker::Lanes& lanes = worker_.broker.lanes();
  const std::size_t queued = lanes.backlog(lane)->bytes;
  if (queued + dead_letter_page.bytes <= options.dead_letter_bytes_max) return false;
  std::size_t bytes = queued + footprint_of_letters(lanes.in_flight(lane));
  if (bytes <= options.dead_letter_bytes_max) return false;
  std::vector<mqtt::MessagePtr> dropped;
  for (const mqtt::MessagePtr& letter : lanes.take(lane, dead_letter_page, false, now).records) {
    if (bytes <= options.dead_letter_bytes_max) break;
    bytes -= std::min(bytes, letter->footprint());
    rules_.dropped(*letter);
    dropped.push_back(letter);
  }
  lanes.finish(lane, dropped);
  if (now.mono >= log_at_) {
    log_at_ = now.mono + std::chrono::minutes(1);
    worker_.log.warning("sink '{}' drops its oldest dead letters: they exceed max_dead_letter_bytes",
                        sink_of_lane(lane));
  }
  return !dropped.empty();
}

}  // namespace meshmq::node
