#pragma once
// PUBLISH from clients: checks, routing, and the order and timing of acknowledgements.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/channel/ack_queue.hpp"
#include "broker/channel/publish/pacing.hpp"
#include "broker/channel/publish/publish_checks.hpp"
#include "broker/channel/world.hpp"
#include "broker/contract/messages/origin.hpp"
#include "broker/contract/ports/rule_port.hpp"
#include "broker/session/older_nodes.hpp"
#include "mqtt/message.hpp"
#include "mqtt/packet.hpp"
#include "topic/topic_table.hpp"

namespace meshmq::broker {

class Hooking;

/// The receiving half of sessions. Published messages go through enter(); $SYS messages (publish_system())
/// and records for sinks bypass it. A message is settled when all durable sessions that it matches, or hints
/// for them, are committed. A client's PUBACK or PUBREC and the completion of submit() both wait for that.
/// Thread rule: one owner.
class Publishing {
 public:
  Publishing(World& world, Pacing& pacing) : world_(world), pacing_(pacing), checks_(world) {}

  Verdict handle(Channel& channel, const mqtt::Publish& packet, Now now);
  /// Replaces handle() for a PUBLISH that exceeds a quota. Its topic alias still takes effect.
  Verdict handle_over_quota(Channel& channel, const mqtt::Publish& packet, PublishRefusal why);
  /// [MQTT-4.3.3-2] The sender knows that the message was received; the id may be reused.
  void handle_pubrel(Channel& channel, const mqtt::Ack& packet);

  /// Publishes one of the broker's own system messages and gives it an id. It is not counted as a client's
  /// publish, and not retained here.
  void publish_system(const mqtt::MessagePtr& message, Now now);
  using Completion = std::function<void(PublishRefusal)>;
  /// Publishes a message that no PUBLISH packet carries. `done` may be called before this returns.
  void submit(mqtt::MessageParts parts, Origin origin, Completion done, Now now);
  /// Publishes what rules have made of a message that came from a sink. Unless it is `acknowledged`, nothing
  /// is awaited or refused.
  void submit(const RuleOutputs& outputs, bool acknowledged, Completion done, Now now);
  std::uint64_t next_message_id() { return world_.next_message_id(); }
  /// Publishes what rules have made of events.
  void emit_events(Now now);
  /// Routes the records whose lanes exist by now.
  void release_held(Now now);
  /// Response to an unsettled Router::route(): every node that needs the message has it, or the wait has
  /// timed out.
  void settled(PublishToken token);
  /// [MQTT-4.8.0-2] The message could not be stored. MQTT 5 clients are told why. Returns the channel if
  /// closing it is the only way to report the failure, otherwise null.
  Channel* refused(PublishToken token, PublishRefusal why);
  /// The message was not written in time. MQTT 5 clients are told so; MQTT 3 cannot report it and keeps
  /// waiting.
  void overdue(PublishToken token, PublishRefusal why = PublishRefusal::session_store);
  /// Routes a message again, with its original id, that the node was routing when it crashed.
  void resume_inbound_qos2(InboundQos2Record qos2_record, Now now);
  /// Writes a replica's record together with its packet id, which a crash must not leave on disk alone.
  void inherit_inbound_qos2(const InboundQos2Record& qos2_record);
  /// The connection is ending: the client has no PUBREC for unrouted messages, and will send them again.
  void cancel_inbound_qos2(Session& session);
  /// [node.session_store_max] The queues of durable sessions that hold at least `bytes_min` bytes.
  void long_queues(std::size_t bytes_min, Now now, std::function<void(LongQueues)> done);
  /// QoS 1 and 2 messages that match these filters are refused. `here`: this node is among the full ones.
  void set_full_queues(const std::vector<std::string>& filters, bool here);
  /// While this is set, Router::lacks_room_for_hints() is checked for each QoS 1 and 2 message.
  void set_hints_near_limit(bool near) { hints_near_limit_ = near; }
  /// Why no delayed message can be stored. Messages that a rule would delay are refused before routing.
  void set_delayed_refusal(PublishRefusal why) { delayed_refusal_ = why; }
  OlderNodes& older_nodes() { return older_nodes_; }
  /// The journal has wills or QoS 2 messages that a restart would route a second time.
  bool has_unsettled_records() const { return !unsettled_.empty(); }
  /// The token is of a delayed message or a stored QoS 2 message that has been routed. After a refusal it
  /// would be published again, or taken for accepted.
  bool is_beyond_refusal(PublishToken token) const;
  /// Resumes reading, unless too many of the client's acknowledgements are pending.
  void resume_reading(Channel& channel);
  /// The congestion that route() reported for this RouteResult::bottleneck has cleared.
  void resume_publishers(std::uint32_t bottleneck = 0);
  /// [MQTT-3.3.4-7] How many publishes a client may have outstanding without PUBACK or PUBCOMP.
  static std::uint16_t receive_maximum(const Config& config);
  /// For a message that its caller gives up instead of submitting it.
  void discard(Discard why) { count_discard(world_.metrics, why); }

  // --- for Hooking
  struct KeptId {
    std::uint64_t id = 0;  ///< 0: the message gets a new one
    bool sequenced = false;
  };
  /// The client of a will, whose session may have ended or been replaced while the will was held.
  struct FormerClient {
    std::string username{};
    std::string peername{};
  };
  struct Hooked {
    const mqtt::Message& message;  ///< its payload and QoS replace the packet's
    KeptId kept;
  };
  /// nullptr: no message is intercepted.
  void set_hooking(Hooking* hooking) { hooking_ = hooking; }
  /// The rest of handle(). The acknowledgement follows the packet's QoS.
  Verdict accept_hooked(Channel& channel, const mqtt::Publish& packet, const PublishTarget& target,
                        const Hooked& hooked, Now now);
  /// Answers a packet that is not published: with an error if the hook has `failed`, and otherwise as if it
  /// had no subscribers.
  Verdict reject_hooked(Channel& channel, const mqtt::Publish& packet, bool failed, Now now);
  /// Publishes a message whose connection has ended.
  void accept_orphan(const mqtt::Message& message, const PublishTarget& target, Now now);
  /// Publishes a message of a rule or a bridge. Rules have already seen it. `admitted`: its original has
  /// passed storage_refusal().
  RouteResult republish(const mqtt::MessagePtr& message, PublishToken token, bool admitted, Now now);
  /// The rest of submit(). `former` may be null.
  void submit_now(mqtt::MessageParts parts, Origin origin, Completion done, KeptId kept,
                  const FormerClient* former, Now now);
  /// Why a QoS 1 or 2 message could not be stored for all its recipients.
  PublishRefusal storage_refusal(const PublishTarget& target) const;

 private:
  /// What rules need to know besides the message.
  struct Entry {
    const Session* publisher = nullptr;  ///< nullptr: not a client of this worker
    bool seen_by_rules = false;
    bool admitted = false;                          ///< see RetainPort::delay()
    const topic::Attributes* attributes = nullptr;  ///< of a publisher without a session here
    const FormerClient* former = nullptr;

    mqtt::EventClient client(const mqtt::Message& message) const;
  };
  /// The single entry point for messages. `due`: the message is delayed until then. Without a token, nothing
  /// waits for the outcome.
  RouteResult enter(const mqtt::MessagePtr& message, const std::optional<WallMillis>& due, PublishToken token,
                    const Entry& entry, Now now) {
    return due ? delay(message, *due, token, entry) : publish(message, token, entry, now);
  }
  /// In order: the retained store, the rest of the node, this worker's own subscribers, the rules.
  RouteResult publish(const mqtt::MessagePtr& message, PublishToken token, const Entry& entry, Now now);
  RouteResult delay(const mqtt::MessagePtr& message, WallMillis due, PublishToken token, const Entry& entry);
  /// Determines the topic, with or without an alias.
  static Verdict resolve_alias(Channel& channel, const mqtt::Publish& packet, std::string_view& topic);
  /// Stores, routes and acknowledges a packet that has passed all checks. `hooked` may be null.
  Verdict accept(Channel& channel, const mqtt::Publish& packet, const PublishTarget& target,
                 const Hooked* hooked, Now now);
  static Verdict check_quota(const Channel& channel);
  /// True if the packet is a retransmission, which has then been acknowledged.
  bool answer_known(Channel& channel, const mqtt::Publish& packet);
  /// Refuses a message that PublishChecks has rejected.
  Verdict refuse(Channel& channel, const mqtt::Publish& packet, std::string_view topic,
                 const PublishTarget& target, TimePoint now);
  [[gnu::cold]] void log_refusal(const Channel& channel, std::string_view topic, std::string_view reason);
  /// For a PUBLISH that leads to a reserved topic. `topic` is as the client wrote it.
  [[gnu::cold]] Verdict take_commands(Channel& channel, const mqtt::Publish& packet, std::string_view topic,
                                      TimePoint now);
  /// The ACL denies the message.
  Verdict forbid(Channel& channel, const mqtt::Publish& packet, std::string_view topic);
  /// For traces and topic metrics.
  void note_received(const Session& session, const mqtt::Message& message, const mqtt::Publish& packet);
  void identify(mqtt::MessageParts& parts, Origin origin);
  void note_dropped(const mqtt::Message& message, const Entry& entry);
  /// Refuses through the acknowledgement, if the QoS has one.
  void refuse(Channel& channel, const mqtt::Publish& packet, mqtt::ReasonCode reason);
  struct Owed {
    Channel* channel;
    PendingAck* ack;
  };
  /// The publisher's channel and pending acknowledgement; null if nothing is waiting any more.
  Owed take(PublishToken token);
  void acknowledge(Channel& channel, PendingAck ack);
  void flush(Channel& channel);
  void count_received(Session& session, mqtt::QoS qos);
  RouteResult distribute(const mqtt::MessagePtr& message, PublishToken token, bool stored, Now now);

  void pause_if_congested(Channel& channel, const RouteResult& result);

  // --- QoS 2 from durable sessions
  struct UnroutedQos2 {
    InboundQos2Record qos2_record;
    PublishToken token;
    ConnId conn;
    mqtt::PacketId packet_id = 0;
  };
  void begin_inbound_qos2(Channel& channel, mqtt::PacketId packet_id, InboundQos2Record qos2_record);
  void qos2_record_written(RowNumber row, Now now);
  /// `resumed`: after a crash, and so out of its sequence.
  RouteResult route_inbound_qos2(const InboundQos2Record& qos2_record, PublishToken token, bool resumed,
                                 Now now);
  void end_inbound_qos2(PublishToken token, Session* publisher);

  // --- full queues
  Verdict refuse_for_store(Channel& channel, const mqtt::Publish& packet, PublishRefusal why);
  void count_store_refusal(PublishRefusal why);

  /// Whether some queue or buffer is at its bound.
  bool may_refuse() const {
    return full_queues_ || hints_near_limit_ || held_bytes_ != 0 || delayed_refusal_ != PublishRefusal::none;
  }

  // --- outputs of rules
  struct HeldRecord {
    mqtt::MessagePtr record;
    PublishToken token;
  };
  void apply_rules(const mqtt::Message& message, const Entry& entry, PublishToken token, RouteResult& result,
                   Now now);
  RouteResult emit(const RuleOutputs& outputs, PublishToken token, Now now, bool of_will = false);
  RouteResult enqueue_record(const mqtt::MessagePtr& record, PublishToken token, Now now);
  PublishRefusal lane_refusal(std::string_view lane) const;
  /// `was_delayed`: the original leaves the table of delayed messages, so one copy can take its place.
  PublishRefusal storage_refusal(const RuleOutputs& outputs, bool was_delayed = false) const;
  /// Includes what the rules would make of the message.
  PublishRefusal storage_refusal(const PublishTarget& target, mqtt::MessageParts parts,
                                 const Session* publisher, bool was_delayed = false) const;

  // --- messages without a connection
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
  Hooking* hooking_ = nullptr;
  PublishChecks checks_;
  AckTokens tokens_;
  std::unique_ptr<topic::TopicTable<PublishRefusal>> full_queues_;
  bool hints_near_limit_ = false;
  PublishRefusal delayed_refusal_ = PublishRefusal::none;
  std::uint32_t wills_published_ = 0;
  std::unordered_map<PublishToken, Submitted> submitted_;
  RuleOutputs outputs_;                                               ///< scratch
  std::map<std::string, std::vector<HeldRecord>, std::less<>> held_;  ///< by lane
  std::size_t held_bytes_ = 0;
  std::map<std::uint32_t, std::vector<PausedPublisher>> paused_;  ///< by bottleneck
  std::unordered_map<RowNumber, UnroutedQos2> unrouted_;
  std::unordered_map<std::uint64_t, RowNumber> inherited_;  ///< inbound QoS 2 records by id, until resumed
  std::unordered_map<PublishToken, InboundQos2Record> unsettled_;
  OlderNodes older_nodes_;
};

}  // namespace meshmq::broker
