#pragma once
// Observation of individual deliveries: traces, topic metrics, slow subscribers, latencies, events for rules.

#include <cstdint>
#include <deque>
#include <limits>
#include <string>
#include <string_view>

#include "base/histogram.hpp"
#include "base/log.hpp"
#include "base/printable.hpp"
#include "base/time.hpp"
#include "broker/contract/reports/discards.hpp"
#include "broker/contract/reports/slow_subscribers.hpp"
#include "broker/observe/connection_log.hpp"
#include "broker/observe/events.hpp"
#include "broker/observe/refusal_log.hpp"
#include "broker/observe/taps.hpp"
#include "broker/observe/topic_metrics.hpp"
#include "broker/observe/tracing.hpp"
#include "broker/session/session.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// The counter discards.session_ended includes the messages of those that are forgotten.
class ExpiredSessions {
 public:
  static constexpr std::size_t records_max = 100;

  struct Record {
    std::string client_id;
    std::uint32_t expiry_s = 0;
    bool set_by_zone = false;  ///< MQTT 3 clients cannot choose their expiry
    std::size_t zone = 0;
    TimePoint at{};
  };

  void add(const Session& session, std::size_t zone, TimePoint now) {
    if (records_.size() == records_max) records_.pop_front();
    records_.push_back({shortened(session.client_id, 256), session.expiry_s,
                        session.version != mqtt::Version::v5, zone, now});
  }
  const std::deque<Record>& records() const { return records_; }

 private:
  std::deque<Record> records_;
};

class SessionRegistry;

/// Hot path: a delivery costs one comparison while nothing is observed and nothing is late. Thread rule: one
/// owner.
class Observation {
 public:
  Observation(Logger log, const SlowSettings& slow_settings, const SessionRegistry* sessions = nullptr)
      : tracing(log),
        slow(slow_settings),
        refusals(log),
        sessions_(sessions),
        slow_after_(late_after(slow_settings)) {}

  Tracing tracing;
  Events events;
  TopicMetrics topics;
  Taps taps;
  SlowSubscribers slow;
  /// From publish to sending, for clients that were connected throughout.
  Histogram delivery;
  RefusalLog refusals;
  ConnectionLog connections;
  ExpiredSessions expired;

  void watch(TracesPtr traces, const std::vector<std::string>& watched_topics) {
    tracing.set(std::move(traces));
    topics.set(watched_topics);
    update();
  }
  void set_rules(RulePort* rules, mqtt::EventMask wanted) {
    events.set(rules, wanted);
    update();
  }
  void set_listener(EventListener* listener, mqtt::EventMask wanted) {
    events.set_listener(listener, wanted);
    update();
  }
  bool watching() const { return watching_; }
  void reconfigure(const SlowSettings& slow_settings) {
    slow.reconfigure(slow_settings);
    slow_after_ = late_after(slow_settings);
  }

  /// Hot path: whether sent() has anything to do.
  bool looks_at(const mqtt::Message& message, Now now) const {
    return watching_ || now.wall - message.created_at() >= slow_after_;
  }
  void sent(const Session& session, const mqtt::Message& message, mqtt::QoS qos, Now now);
  /// Replaces sent() for a message that is queued behind others.
  void queued(const Session& session, const mqtt::Message& message);
  /// `why` names the relevant key. The topic of a paged-out message is unknown, and empty.
  void lost(const Session& session, std::string_view topic, std::string_view why);
  /// For the refusal log, whether or not anything is watched.
  void dropped(const Session& session, std::string_view topic, Discard why, std::uint64_t count = 1);
  /// On PUBACK or PUBREC. Hot path like sent(), but calls looks_at() itself.
  void acknowledged(const Session& session, const mqtt::Message& message, TimePoint sent_at, Now now);

  /// An event of a message on its way to this session.
  void raise(mqtt::EventKind kind, const Session& session, const mqtt::Message& message, mqtt::QoS qos,
             std::string_view reason = {});

  /// For many clients at once; messages published before a client connected must not be included.
  void count(const mqtt::Message& message, std::uint64_t sent_count, Now now) {
    if (sent_count != 0) delivery.add_ms(now.wall - message.created_at(), sent_count);
  }
  void tick(Now now) {
    topics.tick(now);
    if (taps.any()) taps.expire(now);
    slow.expire(now);
    refusals.tick(now);
  }

 private:
  void update() { watching_ = tracing.on() || topics.any() || events.any(); }
  static std::int64_t late_after(const SlowSettings& settings) {
    return settings.on ? settings.threshold.count() : std::numeric_limits<std::int64_t>::max();
  }
  void note_late(const Session& session, const mqtt::Message& message, std::int64_t latency_ms, Now now);

  const SessionRegistry* sessions_;
  std::int64_t slow_after_;
  bool watching_ = false;
};

/// The log context of a session.
inline LogContext about(const Session& session, std::string_view topic = {}) {
  return {session.client_id, session.peername, topic};
}

}  // namespace meshmq::broker
