#include "node/contract/control_message.hpp"

namespace meshmq::node {

ControlKind control_kind(const mqtt::Message& message) {
  const std::string_view topic = message.topic();
  if (topic.starts_with(flush_barrier_topic)) return ControlKind::flush_barrier;
  if (topic == slow_down_topic) return ControlKind::slow_down;
  if (topic == lease_topic) return ControlKind::lease;
  if (topic == stream_topic) return ControlKind::stream;
  if (topic == stranded_topic && !message.payload().empty()) return ControlKind::stranded_signal;
  // The remaining kinds never name a publisher.
  if (!message.publisher().empty()) return ControlKind::none;
  if (topic == worker_acks_topic) return ControlKind::worker_acks;
  if (topic == hint_batch_topic) return ControlKind::hint_batch;
  if (topic == handover_topic) return ControlKind::handover;
  return ControlKind::none;
}

}  // namespace meshmq::node
