#include "broker/observe/observation.hpp"

#include "broker/session/session_registry.hpp"

namespace meshmq::broker {

void Observation::sent(const Session& session, const mqtt::Message& message, mqtt::QoS qos, Now now) {
  if (topics.any()) topics.out(message.topic(), qos);
  raise(mqtt::EventKind::message_delivered, session, message, qos);
  if (tracing.on()) {
    tracing.write(LogLevel::debug, about(session, message.topic()),
                  "PUBLISH sent: qos={}, retain={}, {} bytes, published by '{}'", static_cast<int>(qos),
                  message.retain(), message.payload().size(), message.publisher());
  }
  const bool counts_now = slow.settings().kind == SlowKind::internal ||
                          (slow.settings().kind == SlowKind::whole && qos == mqtt::QoS::at_most_once);
  if (counts_now) note_late(session, message, now.wall - message.created_at(), now);
}

void Observation::queued(const Session& session, const mqtt::Message& message) {
  if (!tracing.on()) return;
  tracing.write(LogLevel::debug, about(session, message.topic()), "PUBLISH queued: {}",
                session.online ? "the in-flight window (zone.*.max_inflight) or the send buffer is full"
                               : "the client is offline");
}

void Observation::lost(const Session& session, std::string_view topic, std::string_view why) {
  if (!tracing.on()) return;
  tracing.write(LogLevel::info, about(session, topic), "PUBLISH dropped: {}", why);
}

void Observation::dropped(const Session& session, std::string_view topic, Discard why, std::uint64_t count) {
  if (session.kind != SessionKind::client) return;
  refusals.add(refusal_of(RefusalKind::delivery, session, topic, count), explanation(why));
}

void Observation::acknowledged(const Session& session, const mqtt::Message& message, TimePoint sent_at,
                               Now now) {
  if (tracing.on()) {
    tracing.write(LogLevel::debug, about(session, message.topic()), "PUBLISH acknowledged after {} ms",
                  (now.mono - sent_at).count());
  }
  raise(mqtt::EventKind::message_acked, session, message, message.qos());
  const SlowKind kind = slow.settings().kind;
  if (kind == SlowKind::whole) note_late(session, message, now.wall - message.created_at(), now);
  if (kind == SlowKind::response) note_late(session, message, (now.mono - sent_at).count(), now);
}

void Observation::raise(mqtt::EventKind kind, const Session& session, const mqtt::Message& message,
                        mqtt::QoS qos, std::string_view reason) {
  if (!events.wants(kind)) return;
  // A message does not carry its publisher's username, so it is known only on the publisher's own worker.
  const Session* publisher = sessions_ == nullptr ? nullptr : sessions_->find(message.publisher());
  const std::string_view username = publisher == nullptr ? std::string_view() : publisher->username.view();
  events.raise(session,
               {.kind = kind, .message = &message, .from_username = username, .qos = qos, .reason = reason});
}

void Observation::note_late(const Session& session, const mqtt::Message& message, std::int64_t latency_ms,
                            Now now) {
  // A message that was queued while the client was offline, or was retained, does not show how fast it is.
  if (latency_ms < slow_after_ || message.created_at() < session.connected_at) return;
  slow.add(session.client_id, message.topic(), latency_ms, now);
}

}  // namespace meshmq::broker
