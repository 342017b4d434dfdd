#include "bench/meshmq_bench/subscriber.hpp"

#include <algorithm>
#include <utility>

#include "bench/meshmq_bench/load_thread.hpp"
#include "bench/meshmq_bench/publisher.hpp"
#include "bench/meshmq_bench/stamp.hpp"
#include "mqtt/encoder.hpp"

namespace meshmq::bench {

Subscriber::Subscriber(RunState& run, ClientPlan plan, LoadThread& thread, std::uint32_t first,
                       std::uint32_t publishers)
    : Client(run.options, std::move(plan), thread), run_(run), first_(first), checks_(publishers) {}

void Subscriber::handle_publish(const mqtt::Publish& publish) {
  options().respond&& checks_.empty() ? respond(publish) : count(publish);
  if (publish.qos == mqtt::QoS::at_least_once) send_ack(mqtt::PacketType::puback, publish.packet_id);
  if (publish.qos == mqtt::QoS::exactly_once) send_ack(mqtt::PacketType::pubrec, publish.packet_id);
}

void Subscriber::handle_ack(const mqtt::Ack& ack) {
  if (ack.type == mqtt::PacketType::pubrel) send_ack(mqtt::PacketType::pubcomp, ack.packet_id);
  if (ack.type == mqtt::PacketType::pubrec && !is_error(ack.reason))
    send_ack(mqtt::PacketType::pubrel, ack.packet_id);
}

void Subscriber::respond(const mqtt::Publish& request) {
  const std::string topic = std::string(request.topic) + response_suffix;
  mqtt::Publish response;
  response.topic = topic;
  response.payload = request.payload;
  response.qos = options().qos;
  response_id_ = static_cast<mqtt::PacketId>(response_id_ % 65535 + 1);
  response.packet_id = response_id_;
  mqtt::encode_packet(response, options().version, out());
  flush_later();
}

void Subscriber::count(const mqtt::Publish& publish) {
  Counters& counters = thread().counters();
  Stamp stamp;
  const bool ours = stamp.read(publish.payload) && stamp.run == run_.run && stamp.publisher >= first_ &&
                    stamp.publisher - first_ < checks_.size();
  if (!ours) {
    ++counters.foreign;
    return;
  }
  const SequenceCheck::Verdict verdict = check(stamp.publisher, stamp.sequence);
  if (verdict == SequenceCheck::Verdict::duplicate) {
    ++counters.duplicates;
    return;
  }
  if (verdict == SequenceCheck::Verdict::late) ++counters.late;
  const Nanos now = thread().now();
  const Nanos since = std::max(stamp.sent_at, run_.returned_at.load(std::memory_order_relaxed));
  thread().latencies().record(now > since ? now - since : 0);
  ++counters.delivered;
  counters.last_progress_at = now;
  Lane& lane = *run_.lanes[stamp.publisher];
  if (lane.window != nullptr && lane.window->received(stamp.sequence)) thread().window_moved(lane);
}

SequenceCheck::Verdict Subscriber::check(std::uint32_t publisher, std::uint64_t sequence) {
  if (!run_.options.shared) return checks_[publisher - first_].receive(sequence);
  Lane& lane = *run_.lanes[publisher];
  const std::lock_guard lock(lane.shared_mutex);
  const SequenceCheck::Verdict verdict = lane.shared_check.receive(sequence);
  // Which of the receivers reads first is chance, so order means nothing.
  return verdict == SequenceCheck::Verdict::late ? SequenceCheck::Verdict::in_order : verdict;
}

std::uint64_t Subscriber::lost() const {
  std::uint64_t lost = 0;
  if (run_.options.shared) return lost;
  for (std::uint32_t i = 0; i < checks_.size(); ++i) {
    lost += checks_[i].lost(run_.lanes[first_ + i]->publisher->published());
  }
  return lost;
}

}  // namespace meshmq::bench
