#include "node/integration/worker_dead_letters.hpp"

#include <algorithm>

#include "broker/channel/publishing.hpp"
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

}  // namespace

void WorkerDeadLetters::store(const std::string& lane, const std::vector<SetAside>& rejected,
                              const rule::SinkOptions* options, Now now) {
  std::vector<mqtt::MessagePtr> records;
  broker::RuleOutputs outputs;
  rule::Record record;
  for (const SetAside& one : rejected) {
    records.push_back(one.record);
    if (record.decode(*one.record) && rules_.run_fallbacks(record, sink_of_lane(lane), outputs)) continue;
    outputs.push_back(make_dead_letter(one, worker_.broker.publishing().next_message_id(), now));
    announce(one, options, outputs, now);
    wanted_.insert(lane);
  }
  transfers_.start(lane, std::move(records), std::move(outputs), now);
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
                        resource, outputs);
}

void WorkerDeadLetters::order(const OrderDeadLetters& m) {
  const auto backlog = worker_.broker.lanes().backlog(m.lane);
  if (!backlog) return;
  std::deque<Order>& orders = orders_[m.lane];
  if (m.only.empty()) orders.clear();
  orders.push_back({m, backlog->records - std::min(backlog->records, transfers_.records_of(m.lane))});
}

void WorkerDeadLetters::forget_absent_lanes() {
  std::erase_if(orders_, [this](const auto& item) { return !worker_.broker.lanes().backlog(item.first); });
}

bool WorkerDeadLetters::advance(const std::string& lane, const rule::SinkOptions* options, Now now) {
  if (transfers_.is_busy(lane)) return false;
  std::deque<Order>& orders = orders_[lane];
  while (!orders.empty() && orders.front().remaining == 0) orders.pop_front();
  if (!orders.empty()) return carry_out(orders.front(), options, now);
  return options != nullptr && enforce_limit(lane, *options, now);
}

std::vector<mqtt::MessagePtr> WorkerDeadLetters::oldest(const std::string& lane, Now now) {
  broker::Lanes& lanes = worker_.broker.lanes();
  std::vector<mqtt::MessagePtr> letters = lanes.in_flight(lane);
  const std::size_t bytes = footprint_of_letters(letters);
  if (letters.size() < shown_max && bytes < dead_letter_page.bytes) {
    for (mqtt::MessagePtr& letter :
         lanes.take_more(lane, {shown_max - letters.size(), dead_letter_page.bytes - bytes}, now))
      letters.push_back(std::move(letter));
  }
  letters.resize(std::min(letters.size(), shown_max));
  return letters;
}

bool WorkerDeadLetters::carry_out(Order& order, const rule::SinkOptions* options, Now now) {
  const OrderDeadLetters& what = order.what;
  broker::Lanes& lanes = worker_.broker.lanes();
  if (lanes.backlog(what.lane)->records == 0 || (what.order == DeadLetterOrder::replay && options == nullptr))
    order.remaining = 0;
  std::vector<mqtt::MessagePtr> letters = lanes.take(what.lane, dead_letter_page, now);
  // The next page is being read.
  if (letters.empty()) return false;
  std::erase_if(letters, [&](const auto& letter) {
    return !what.only.empty() && std::ranges::find(what.only, letter) == what.only.end();
  });
  letters.resize(std::min(letters.size(), order.remaining));
  order.remaining = what.only.empty() ? order.remaining - letters.size() : 0;
  broker::RuleOutputs replayed;
  for (const mqtt::MessagePtr& letter : letters) {
    if (what.order == DeadLetterOrder::replay)
      replayed.push_back(
          make_replayed(*letter, options->lanes, worker_.broker.publishing().next_message_id(), now));
  }
  transfers_.start(what.lane, std::move(letters), std::move(replayed), now);
  return true;
}

bool WorkerDeadLetters::enforce_limit(const std::string& lane, const rule::SinkOptions& options, Now now) {
  broker::Lanes& lanes = worker_.broker.lanes();
  const std::size_t queued = lanes.backlog(lane)->bytes;
  if (queued + dead_letter_page.bytes <= options.dead_letter_bytes_max) return false;
  std::size_t bytes = queued + footprint_of_letters(lanes.in_flight(lane));
  if (bytes <= options.dead_letter_bytes_max) return false;
  std::vector<mqtt::MessagePtr> dropped;
  for (const mqtt::MessagePtr& letter : lanes.take(lane, dead_letter_page, now)) {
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
