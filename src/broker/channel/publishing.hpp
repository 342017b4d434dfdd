#pragma once
// PUBLISH from clients: checks, routing, and acknowledgements in the right order at the right time.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/channel/ack_queue.hpp"
#include "broker/channel/pacing.hpp"
#include "broker/channel/publish_checks.hpp"
#include "broker/channel/world.hpp"
#include "broker/contract/origin.hpp"
#include "mqtt/message.hpp"
#include "mqtt/packet.hpp"
#include "topic/topic_table.hpp"

namespace meshmq::broker {

/// The receiving half of sessions. Every message of every origin goes through enter(), and is settled when
/// all durable sessions that it matches, or hints for them, are committed. A client's PUBACK or PUBREC and
/// the completion of submit() both wait for that. Thread rule: one owner.
class Publishing {
 public:
  Publishing(World& world, Pacing& pacing) : world_(world), pacing_(pacing), rules_(world) {}

  Verdict handle(Channel& channel, const mqtt::Publish& packet, Now now);
  /// In the place of handle(), for a PUBLISH beyond a quota. Its topic alias counts all the same.
  Verdict handle_over_quota(Channel& channel, const mqtt::Publish& packet, PublishRefusal why);
  /// [MQTT-4.3.3-2] The sender knows that we have it; the id may be used again.
  void handle_pubrel(Channel& channel, const mqtt::Ack& packet);

  /// What the broker says of itself: no client's publish, not counted as one, and not retained here. It gets
  /// an id.
  void publish_system(const mqtt::MessagePtr& message, Now now);
  using Completion = std::function<void(PublishRefusal)>;
  /// Publishes a message that no PUBLISH packet carries. `done` may be called before this returns.
  void submit(mqtt::MessageParts parts, Origin origin, Completion done, Now now);
  /// Answer to an unsettled Router::route(): every node that needs the message has it (or the wait is over).
  void settled(PublishToken token);
  /// [MQTT-4.8.0-2] Nobody could keep the message now. The channel that has no other way to hear of it than
  /// its end, or null: MQTT 5 is told why.
  Channel* refused(PublishToken token, PublishRefusal why);
  /// The disk has not taken the message in time. MQTT 5 is told so; MQTT 3 has no word for it, and waits on.
  void overdue(PublishToken token);
  /// A message that the node was routing when it crashed is routed anew, under its id.
  void resume_inbound_qos2(InboundQos2Record qos2_record, Now now);
  /// Writes that of a copy together with its packet id, which a crash must not leave on disk alone.
  void inherit_inbound_qos2(const InboundQos2Record& qos2_record);
  /// The connection ends: its client has no PUBREC for what is not routed yet, and sends that again.
  void cancel_inbound_qos2(Session& session);
  /// [node.session_store_max] The queues of durable sessions that have at least so many bytes.
  LongQueues long_queues(std::size_t bytes_min) const;
  /// Messages of QoS 1 and 2 that match these are refused. `here`: this node is among the full ones.
  void set_full_queues(const std::vector<std::string>& filters, bool here);
  /// While this is set, Router::lacks_room_for_hints() is asked about each message of QoS 1 and 2.
  void set_hints_near_limit(bool near) { hints_near_limit_ = near; }
  /// Reads the client again, unless too many of its acknowledgements wait.
  void resume_reading(Channel& channel);
  /// What congested route() has room again.
  void resume_publishers();
  /// [MQTT-3.3.4-7] Publishes that a client may leave without PUBACK or PUBCOMP.
  static std::uint16_t receive_maximum(const Config& config);

 private:
  /// The one way in. `due`: the message is delayed until then. Without a token nobody waits for the outcome.
  RouteResult enter(const mqtt::MessagePtr& message, const std::optional<WallMillis>& due, PublishToken token,
                    Now now) {
    return due ? delay(message, *due, token) : publish(message, token, now);
  }
  /// Retained first, then the rest of the node, then this worker's own subscribers.
  RouteResult publish(const mqtt::MessagePtr& message, PublishToken token, Now now);
  RouteResult delay(const mqtt::MessagePtr& message, WallMillis due, PublishToken token);
  /// What the topic is, with or without an alias.
  static Verdict resolve_alias(Channel& channel, const mqtt::Publish& packet, std::string_view& topic);
  static Verdict check_quota(const Channel& channel);
  /// True if it is a repetition, which has then been answered.
  bool answer_known(Channel& channel, const mqtt::Publish& packet);
  /// What its rules have said.
  Verdict refuse(Channel& channel, const mqtt::Publish& packet, std::string_view topic,
                 const PublishTarget& target);
  /// No rule allows it.
  Verdict forbid(Channel& channel, const mqtt::Publish& packet, std::string_view topic);
  /// For those who watch.
  void note_received(const Session& session, const mqtt::Message& message, const mqtt::Publish& packet);
  void note_dropped(const mqtt::Message& message);
  /// By its acknowledgement, if it has one.
  void refuse(Channel& channel, const mqtt::Publish& packet, mqtt::ReasonCode reason);
  struct Owed {
    Channel* channel;
    PendingAck* ack;
  };
  /// Whose message it was and what is to be said of it; null if nobody waits any more.
  Owed take(PublishToken token);
  void acknowledge(Channel& channel, PendingAck ack);
  void flush(Channel& channel);
  void count_received(Session& session, mqtt::QoS qos);
  RouteResult distribute(const mqtt::MessagePtr& message, PublishToken token, bool stored, Now now);

  void pause_if_congested(Channel& channel, const RouteResult& result);

  // --- QoS 2 from durable sessions: channel_inbound_qos2.cpp
  struct UnroutedQos2 {
    InboundQos2Record qos2_record;
    PublishToken token;
    ConnId conn;
    mqtt::PacketId packet_id = 0;
  };
  void begin_inbound_qos2(Channel& channel, mqtt::PacketId packet_id, InboundQos2Record qos2_record);
  void qos2_record_written(RowNumber row, Now now);
  RouteResult route_inbound_qos2(const InboundQos2Record& qos2_record, PublishToken token, Now now);
  void end_inbound_qos2(PublishToken token, Session* publisher);

  // --- channel_full_queues.cpp
  /// Why a message of QoS 1 or 2 could not be stored for all who are owed it.
  PublishRefusal storage_refusal(const PublishTarget& target) const;
  Verdict refuse_for_store(Channel& channel, const mqtt::Publish& packet, PublishRefusal why);

  // --- channel_submit.cpp
  struct Submitted {
    Origin origin;
    Completion done;
  };
  void record_until_settled(InboundQos2Record record, PublishToken token);
  void complete(PublishToken token, PublishRefusal why);

  struct PausedPublisher {
    ConnId conn;
    std::uint32_t generation;
  };

  World& world_;
  Pacing& pacing_;
  PublishChecks rules_;
  AckTokens tokens_;
  std::unique_ptr<topic::TopicTable<int>> full_queues_;
  bool hints_near_limit_ = false;
  std::unordered_map<PublishToken, Submitted> submitted_;
  std::vector<PausedPublisher> paused_;
  std::unordered_map<RowNumber, UnroutedQos2> unrouted_;
  std::unordered_map<std::uint64_t, RowNumber> inherited_;  ///< intakes by their ids, until they are resumed
  std::unordered_map<PublishToken, InboundQos2Record> unsettled_;
};

}  // namespace meshmq::broker
