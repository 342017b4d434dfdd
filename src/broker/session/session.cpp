#include "broker/session/session.hpp"

namespace meshmq::broker {

void remember_waiting(Arrival& arrival, const Outgoing& outgoing, mqtt::QoS from) {
  if (outgoing.qos >= from && !outgoing.group && outgoing.message->id() != 0)
    arrival.received.ids().insert(outgoing.message->id());
}

void remember_waiting(Session& session, mqtt::QoS from) {
  const auto remember = [&](const Outgoing& outgoing) { remember_waiting(*session.arrival, outgoing, from); };
  for (const InflightEntry* entry : session.inflight.in_order()) {
    if (entry->state != InflightState::awaiting_pubcomp) remember(entry->outgoing);
  }
  if (session.queue) session.queue->for_each(remember);
}

}  // namespace meshmq::broker
