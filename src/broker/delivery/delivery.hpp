#pragma once
// Delivers a message to one session's client: at once, or through its queue.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

#include "base/node_time.hpp"
#include "base/time.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/messages/outgoing.hpp"
#include "broker/contract/metrics.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/ports/running_processes.hpp"
#include "broker/delivery/evictions.hpp"
#include "broker/delivery/overload.hpp"
#include "broker/delivery/publish_frames.hpp"
#include "broker/journal/session_journal.hpp"
#include "broker/observe/observation.hpp"
#include "broker/session/session.hpp"
#include "broker/session/session_registry.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// Stores the messages that the lane of a stream accepts.
class StreamAppender {
 public:
  virtual ~StreamAppender() = default;
  virtual void append(Session& lane, Outgoing outgoing, Now now) = 0;
};

/// The sending half of a session.
///
///   QoS 0:     connected, send buffer has room, no QoS 0 queued   -> sent
///              otherwise (Config::queue_store_qos0)               -> queue
///              connected, and the queue is full                   -> dropped, except the last value of a
///                                                                    retained topic
///   QoS 1, 2:  connected, has room, window open, queue empty      -> sent
///              otherwise                                          -> queue
///
/// A full offline queue evicts its oldest QoS 0 message or, if it has none, its oldest message. QoS 1 and 2
/// are never dropped for a connected client: Overload slows its publishers, and finally disconnects it. Nor
/// are they for `reconnect_grace` after the broker has interrupted a connection.
///
/// Messages leave in this order: those in flight before a reconnect, the queue, then retained messages for
/// new subscriptions, none of them after a newer message of its topic. Every dropped message is counted with
/// its reason. Thread rule: one owner.
class Delivery {
 public:
  static constexpr Duration reconnect_grace = std::chrono::seconds(60);

  Delivery(const Config& config, Output& output, Metrics& metrics, Observation& observation,
           SessionJournal& journal, SessionRegistry& sessions)
      : config_(config),
        output_(output),
        metrics_(metrics),
        observation_(observation),
        journal_(journal),
        sessions_(sessions),
        upgrades_qos_(in_some_zone(config)) {}

  /// The configuration has changed. Existing sessions keep the settings of their zone.
  void reconfigured() { upgrades_qos_ = upgrades_qos_ || in_some_zone(config_); }

  const NodeTime& time() const { return time_; }
  void set_time(NodeTime time) { time_ = std::move(time); }
  /// [MQTT-3.3.2-5]
  bool has_expired(const mqtt::Message& message, Now now) const {
    return message.expired(now.wall) && message.expired(expiry_clock(message, now));
  }

  struct Grant {
    mqtt::QoS qos = mqtt::QoS::at_most_once;  ///< already the smaller of message and subscription
    bool retain = false;
    GroupName* group = nullptr;  ///< of the shared subscription that it comes by

    Outgoing copy_of(const mqtt::MessagePtr& message, const SubscriptionIds& ids) const {
      return {.message = message,
              .subscription_ids = ids,
              .qos = qos,
              .retain = retain,
              .group = GroupNamePtr(group)};
    }
  };
  /// Hot path: a message that has just been published. Returns whether the session accepted it.
  bool deliver(Session& session, const mqtt::MessagePtr& message, Grant grant, const SubscriptionIds& ids,
               PublishFrames& frames, Now now) {
    // A copy for a shared group is the only one, even if the session is moving.
    if (may_intercept(session) && grant.group == nullptr &&
        intercept(session, {message, ids, grant.qos, grant.retain}, now))
      return true;
    return deliver_accepted(session, message, grant, ids, frames, now);
  }
  static bool may_intercept(const Session& session) {
    return session.moving != Moving::none || (session.journal && session.journal->dedup_window);
  }
  /// Once for all copies of a message. True: it is a duplicate, or a move has taken it.
  bool intercept(Session& session, const Outgoing& outgoing, Now now);
  bool deliver_accepted(Session& session, const mqtt::MessagePtr& message, Grant grant,
                        const SubscriptionIds& ids, PublishFrames& frames, Now now);
  /// [MQTT-3.8.4-8] The smaller one, unless zone.*.upgrade_qos says the larger.
  mqtt::QoS qos_for(const Session& session, mqtt::QoS message, mqtt::QoS subscription) const {
    const bool upgrades = upgrades_qos_ && session.zone->upgrade_qos;
    return upgrades ? mqtt::max_qos(message, subscription) : mqtt::min_qos(message, subscription);
  }
  /// Whether a message would be sent or find room in the queue; `at_once`: sent.
  bool has_place(const Session& session, std::string_view topic, mqtt::QoS qos, bool at_once) const;
  /// Whether a QoS 0 message of this size that cannot be sent at once may be queued.
  bool queues_qos0(const Session& session, std::size_t bytes) const;
  /// [MQTT-3.3.2-5] Drops the expired messages of an offline queue, and sets MessageQueue::sweep_at().
  void sweep(Session& session, Now now);
  /// Acknowledged messages of this session were evicted by the limit with this key, a literal.
  void count_evicted(const Session& session, std::uint64_t count, std::string_view key);
  Evictions take_evictions() { return std::exchange(evictions_, {}); }
  static bool keeps_surplus(const Session& session) {
    return session.journal && session.zone->keeps_surplus();
  }
  /// What a pass over the sessions has found.
  struct SurplusSurvey {
    std::uint64_t bytes_max = 0;
    std::map<std::pair<std::uint64_t, std::string>, Surplus, std::greater<>> longest{};  ///< by bytes and ID
    Surplus others{};

    void add(const Session& session);
  };
  /// Evicts a portion of the surplus above `bytes_max` of each queue. Returns the surplus that remains.
  Surplus trim_surplus(const SurplusSurvey& survey, Shortage shortage, Now now);
  /// The number of messages that have become surplus since the last call.
  std::uint64_t take_surplus_growth() { return std::exchange(surplus_growth_, 0); }
  /// While set, messages only change queues: see SharedPick::requeued.
  void set_requeuing(bool on) { requeuing_ = on; }
  /// Whether the retained messages of one more subscription fit. If `retained_backlog_factor` times
  /// zone.*.max_mqueue_len are waiting already, they do not, and are counted as dropped.
  bool takes_retained(Session& session, std::size_t count);
  /// A retained message for a new subscription; waits if there is no room.
  void deliver_retained(Session& session, Outgoing outgoing, Now now);
  /// As deliver_accepted(), for a relayed or replayed message; encoded for this session alone.
  void deliver_late(Session& session, Outgoing outgoing, Now now);
  bool can_lease(const Session& session, mqtt::QoS qos) const {
    return can_send(session, qos) && session.inflight.pending_resends() == 0;
  }
  /// Sends a message of a declared queue; only if can_lease(). Returns its packet id, 0 at QoS 0, or nothing
  /// if the client cannot or may not receive it.
  std::optional<mqtt::PacketId> send_leased(Session& session, Outgoing outgoing, Now now);
  /// Sends a message of a stream; only if can_lease().
  void send_replayed(Session& session, Outgoing outgoing, Now now) {
    send_fresh(session, std::move(outgoing), now);
  }

  /// Limits every queue in memory, in addition to the limits of its zone.
  void limit_queues(std::size_t bytes) { queue_bytes_max_ = bytes; }
  /// [node.session_store_max] QoS 0 is not queued while the store is nearly full.
  void set_store_full(bool full) { store_full_ = full; }
  bool is_store_full() const { return store_full_; }
  Overload& overload() { return overload_; }
  const Overload& overload() const { return overload_; }
  void set_running(const RunningProcesses& running) { running_ = running; }
  const RunningProcesses& running() const { return running_; }
  /// Set once, before any session moves.
  void set_diversion(Diversion& diversion) { diversion_ = &diversion; }
  void set_stream_appender(StreamAppender& appender) { stream_appender_ = &appender; }

  /// Sends queued messages, as far as the inflight window and the connection allow.
  void pump(Session& session, Now now);
  /// [MQTT-4.4.0-1] After CONNACK with session present: resends unacknowledged packets in order, then the
  /// queue.
  void resume(Session& session, Now now);
  /// Sends PUBREL for a packet id that the client may hold from another instance of its session.
  void release(Session& session, mqtt::PacketId packet_id, Now now);
  /// Sends the packets whose batch has been committed, and the messages queued behind them.
  void send_deferred(Session& session, Now now);
  /// Resends what a 3.x client has not acknowledged since `sent_before`.
  void retry(Session& session, TimePoint sent_before, Now now);
  /// The caller has removed a message from the session that its client may not receive.
  void drop_unauthorized(Session& session, const Outgoing& outgoing) {
    drop(session, outgoing, Discard::not_authorized);
  }

 private:
  static bool in_some_zone(const Config& config) {
    return config.in_any_zone([](const Config& zone) { return zone.upgrade_qos; });
  }

  static constexpr std::size_t retained_backlog_factor = 64;
  /// An alias saves a topic but costs a frame of its own; larger payloads rather share theirs.
  static constexpr std::size_t aliased_payload_bytes_max = 4096;

  bool has_room(const Session& session) const { return session.online && !session.congested; }
  bool window_open(const Session& session) const {
    return has_room(session) && !session.has_waiting() && !session.inflight.full() &&
           session.inflight.pending_resends() == 0;
  }
  bool deliver_qos0(Session& session, const mqtt::MessagePtr& message, Grant grant,
                    const SubscriptionIds& ids, PublishFrames& frames, Now now);
  /// The frame for a client with a TopicView.
  static PublishFrames::Slot& seen_slot(Session& session, const mqtt::Message& message, PublishForm form,
                                        const SubscriptionIds& ids, PublishFrames& frames);
  /// Whether the view's filter rejects the message, which then counts as dropped.
  bool is_filtered_out(Session& session, const mqtt::Message& message);
  /// Whether queued messages that the view's filter rejects are withheld instead of dropped.
  bool withholds_filtered(const Session& session) const;
  /// The message is allowed again, and must not overtake the withheld ones. Requests their release.
  bool follows_withheld(Session& session, const mqtt::Message& message);
  /// A queued message must wait until SessionChecks has withheld it, or has released earlier ones.
  bool awaits_check(Session& session, const mqtt::Message& message, Now now);
  /// The topic as this client sees it: without its mountpoint, and by an alias where that helps.
  static TopicForm seen(TopicView& view, const mqtt::Message& message);
  /// Undoes seen() for a message that was not sent.
  static void unsee(TopicView& view, TopicForm topic);
  void send(Session& session, const FramePtr& frame, mqtt::PacketId packet_id);
  /// The caller keeps a reference to the message.
  void enqueue(Session& session, Outgoing outgoing, Now now);
  void enqueue_offline(Session& session, Outgoing&& outgoing, Now now);
  void enforce_length(Session& session, std::uint16_t priority, bool spared, Now now);
  void evict_bytes(Session& session, std::size_t new_bytes, mqtt::QoS new_qos, Now now);
  void slow_producers(Session& session, const mqtt::Message& newest, Now now);
  static std::size_t zone_bytes_max(const Session& session) {
    return session.zone->queue_messages_max == 0 ? SIZE_MAX : session.zone->queue_bytes_max;
  }
  /// A queue that pages to disk frees no memory by evicting.
  bool is_memory_limited(const Session& session) const {
    return queue_bytes_max_ < zone_bytes_max(session) && !session.has_paged() &&
           (session.online || !session.journal);
  }
  std::size_t queue_bytes_max(const Session& session) const {
    return is_memory_limited(session) ? queue_bytes_max_ : zone_bytes_max(session);
  }
  bool queue_has_room(const Session& session, std::string_view topic) const;
  /// [MQTT-4.6.0-6] A QoS 0 message must not overtake queued ones.
  static bool qos0_waits(const Session& session) {
    return session.has_waiting() && session.queue->has_qos0();
  }
  /// A message of this topic is being sent: retained ones accepted up to `until` must not follow it.
  static void outdate_retained(Session& session, std::string_view topic, WallMillis until = INT64_MAX) {
    if (session.retained_backlog) [[unlikely]]
      session.retained_backlog->outdate(topic, until);
  }
  /// For a retained QoS 0 message without room: a client that gets old values must also get the last one.
  bool keep_last_value(Session& session, Outgoing outgoing);
  /// Encodes a queued message for this session alone. The connection has room and, for QoS 1 and 2, the
  /// window is open.
  void send_fresh(Session& session, Outgoing outgoing, Now now);
  /// False if it exceeds the Maximum Packet Size of the current connection.
  [[nodiscard]] bool send_again(Session& session, const InflightEntry& entry, Now now);
  void send_pubrel(Session& session, mqtt::PacketId packet_id);
  bool can_send(const Session& session, mqtt::QoS qos) const {
    return has_room(session) && (qos == mqtt::QoS::at_most_once || !session.inflight.full());
  }
  void pump_resends(Session& session, Now now);
  void pump_queue(Session& session, Now now);
  void pump_retained(Session& session, Now now);
  /// EMQ X's word for it.
  static std::string_view name_of(Discard why);
  /// The limit behind an eviction, for operators.
  static std::string_view limit_of(Discard why);
  /// `message` is nullptr if it is paged out.
  void count_drop(Session& session, std::string_view topic, const mqtt::Message* message, Discard why);
  void drop(Session& session, const mqtt::Message& message, Discard why) {
    count_drop(session, message.topic(), &message, why);
  }
  void drop(Session& session, const Outgoing& outgoing, Discard why) {
    journal_.drop(session, outgoing);
    drop(session, *outgoing.message, why);
  }
  void drop_evicted(Session& session, const Removed& removed, Discard why, Now now);
  /// Adds it to the inflight window; returns its packet id.
  mqtt::PacketId put_in_flight(Session& session, Outgoing&& outgoing, Now now) {
    if (session.journal) return put_in_flight_durably(session, std::move(outgoing), now);
    return session.inflight.add(std::move(outgoing), now.mono).packet_id;
  }
  mqtt::PacketId put_in_flight_durably(Session& session, Outgoing&& outgoing, Now now);
  void defer(Session& session, const FramePtr& frame, mqtt::PacketId packet_id);
  void note_sent(const Session& session, const mqtt::Message& message, mqtt::QoS qos, Now now) {
    if (observation_.looks_at(message, now)) [[unlikely]]
      observation_.sent(session, message, qos, now);
  }

  /// The time against which the message's expiry interval is checked.
  WallMillis expiry_clock(const mqtt::Message& message, Now now) const {
    if (message.expiry_s() == mqtt::Message::no_expiry) [[likely]]
      return now.wall;
    return time_.now_for(message.created_at(), now.wall);
  }

  const Config& config_;
  Output& output_;
  Metrics& metrics_;
  Observation& observation_;
  SessionJournal& journal_;
  SessionRegistry& sessions_;
  bool upgrades_qos_;  ///< in some zone
  bool store_full_ = false;
  bool requeuing_ = false;
  std::uint64_t surplus_growth_ = 0;
  Diversion* diversion_ = nullptr;
  RunningProcesses running_;
  Overload overload_;
  Evictions evictions_;
  std::size_t queue_bytes_max_ = SIZE_MAX;
  StreamAppender* stream_appender_ = nullptr;
  NodeTime time_;
};

}  // namespace meshmq::broker
