#include "broker/session/session.hpp"

namespace meshmq::broker {

void remember_waiting(Session& session, mqtt::QoS from) {
  const auto remember = [&](const Outgoing& outgoing) {
    if (outgoing.qos >= from && !outgoing.group && outgoing.message->id() != 0)
      session.arrival->seen.insert(copy_id(outgoing));
  };
  for (const InflightEntry* entry : session.inflight.in_order()) {
    if (entry->state != InflightState::awaiting_pubcomp) remember(entry->outgoing);
  }
  if (session.queue) session.queue->for_each(remember);
}

}  // namespace meshmq::broker
