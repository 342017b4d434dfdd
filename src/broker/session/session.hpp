#pragma once
// What the broker knows about one client id, connected or not.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/hash.hpp"
#include "base/short_text.hpp"
#include "base/time.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/containers/one_or_many.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/reports/traffic.hpp"
#include "broker/session/access_state.hpp"
#include "broker/session/awaiting_rel.hpp"
#include "broker/session/inflight.hpp"
#include "broker/session/journal_state.hpp"
#include "broker/session/message_queue.hpp"
#include "broker/session/moving.hpp"
#include "broker/session/retained_backlog.hpp"
#include "broker/session/stream_state.hpp"
#include "broker/session/suspension.hpp"
#include "broker/session/topic_view.hpp"
#include "mqtt/packet.hpp"

namespace meshmq::broker {

class SubscriberList;
struct SharedGroup;

/// A session's side of a subscription; the filter's list holds the other.
struct SubscriptionRef {
  SubscriberList* list = nullptr;
  std::uint32_t index = 0;  ///< in the list
};

/// A session's side of its membership in a shared group.
struct SharedRef {
  SharedGroup* group = nullptr;
  std::uint32_t index = 0;  ///< in the group's list
};

/// Who publishes a will. After a crash the surviving nodes do (node::DeadWills), from their memory. The
/// durable session keeps the will nevertheless, in case they crash too.
enum class WillOwner : std::uint8_t {
  session,
  undecided,  ///< after a crash of this node, until it knows whether a peer has survived
  peers,      ///< the session drops it when they must have published it
};

/// [MQTT-3.1.2-8] Published if the connection ends without DISCONNECT.
struct PendingWill {
  mqtt::MessagePtr message;
  std::uint32_t delay_s = 0;
  WillOwner owner = WillOwner::session;

  /// From the end of the connection until the session publishes or drops the will.
  Duration wait() const {
    constexpr std::chrono::seconds peers_need{3};
    if (owner == WillOwner::undecided) return std::chrono::seconds(UINT32_MAX);
    return std::chrono::seconds(delay_s) + (owner == WillOwner::peers ? peers_need : std::chrono::seconds(0));
  }
};

/// Stored: see SessionAttributes.
enum class SessionKind : std::uint8_t {
  client = 0,
  lane = 1,  ///< the backlog of a sink, a queue or a stream
};

/// The parts that few sessions have. They share one pointer, so that a delivery needs one test for all.
struct SessionExtras {
  TopicView view{};                          ///< each connection replaces it
  std::unique_ptr<Suspension> suspension{};  ///< outlasts connections
  std::unique_ptr<StreamState> stream{};     ///< only for the lane of a stream
};

inline constexpr std::uint32_t expiry_never = 0xFFFFFFFF;

/// [MQTT5 4.1] Session state: subscriptions, messages in flight in both directions, and the queue. Created by
/// CONNECT; ends with its connection (expiry 0), by expiry, by a clean start, or by an operator. Owned by the
/// SessionRegistry. The fan-out reads the first 64 bytes of every subscriber, and each packet updates the
/// next: keep them together.
struct Session {
  Inflight inflight;
  /// Absent until a message has to wait; trim() frees it.
  std::unique_ptr<MessageQueue> queue;
  ConnId conn;  ///< valid while online
  /// Position in the dispatcher's list of sessions that several filters matched. Meaningless outside of one
  /// dispatch.
  std::uint32_t merged_at = 0;
  const Config* zone = nullptr;        ///< of the last connection
  std::uint32_t packet_bytes_max = 0;  ///< [MQTT-3.1.2-24] the client's Maximum Packet Size
  mqtt::Version version = mqtt::Version::v3_1_1;
  bool online = false;
  /// More than Config::output_bytes_max wait for this connection, or `access` pauses deliveries.
  bool congested = false;
  Moving moving = Moving::none;
  std::unique_ptr<SessionExtras> extras;  ///< nearly always absent
  std::unique_ptr<JournalState> journal;  ///< absent: the session is in memory only
  Traffic traffic;                        ///< of the connection, or of the last one that it had here
  ShortText client_id;

  SessionKind kind : 2 = SessionKind::client;
  bool clean_start : 1 = true;
  bool attached_here : 1 = false;  ///< a client has connected since it was created, restored or moved here
  bool bridge : 1 = false;  ///< another broker: gets retain flags as published, and not its own messages
  /// A crash, a shutdown or a move ended the last connection, so the client is expected back.
  bool interrupted : 1 = false;
  bool listed : 1 = false;  ///< it is a client's, and in the registry
  // --- of the last connection to this worker, for AccessReview
  bool anonymous : 1 = false;
  AccessState access;
  std::uint16_t keepalive_s = 0;
  std::uint32_t expiry_s = 0;  ///< expiry_never: no end
  std::uint32_t serial = 0;    ///< tells the sessions of a worker apart, and breaks ties of time
  /// Changes when a promoted replica goes into use, because its original may live on. Only a replica of the
  /// same branch is an earlier state of this session.
  std::uint16_t branch = 0;
  std::uint16_t connections = 0;  ///< counts them on all nodes, and wraps
  ShortText username;
  ShortText peername;  ///< of the last connection
  OneOrMany<SubscriptionRef> subscriptions;
  std::unique_ptr<std::vector<SharedRef>> shared;  ///< absent: member of no group
  AwaitingRel awaiting_rel;
  std::unique_ptr<PendingWill> will;
  std::unique_ptr<Arrival> arrival;  ///< set while moving is arriving, and as long as late copies may come
  /// Retained messages that a subscription asked for, and later values at QoS 0, which the connection had no
  /// room for.
  std::unique_ptr<RetainedBacklog> retained_backlog;
  std::uint64_t enqueued_count = 0;
  std::uint64_t dropped_count = 0;
  WallMillis created_at = 0;
  WallMillis connected_at = 0;  ///< 0: an older version has stored it, without its connection and mountpoint
  WallMillis disconnected_at = 0;
  /// Unique in the cluster, and the same in its snapshots and replicas; 0: an older version has stored it.
  std::uint64_t id = 0;
  /// Earlier messages may have missed the session, even if it had a forwarding entry here: that may have
  /// relayed to a duplicate.
  DispatchPosition installed_at = 0;
  DispatchPosition subscribed_at = 0;  ///< earlier messages may have missed its newest subscription
  TimePoint detached_at{};             ///< valid while offline
  TimePoint deadline{};                ///< its entry in the registry's schedule; TimePoint{}: none

  /// [MQTT5 4.1] Of both kinds.
  std::size_t subscription_count() const { return subscriptions.size() + (shared ? shared->size() : 0); }
  SessionExtras& ensure_extras() {
    if (!extras) extras = std::make_unique<SessionExtras>();
    return *extras;
  }
  Suspension* suspension() const { return extras ? extras->suspension.get() : nullptr; }
  Suspension& ensure_suspension() {
    if (suspension() == nullptr) ensure_extras().suspension = std::make_unique<Suspension>();
    return *suspension();
  }
  std::size_t suspended_count() const { return suspension() == nullptr ? 0 : suspension()->filters.size(); }
  bool is_suspended(std::string_view filter) const {
    return suspension() != nullptr && suspension()->filters.contains(filter);
  }
  /// Whether there is anything to store for SessionChecks.
  bool has_access_state() const { return access.needs_storing() || suspension() != nullptr; }
  /// Until the next check. It sets `congested`, which every delivery tests anyway.
  void pause_deliveries() {
    if (online) access.apply(AccessEvent::check_requested);
    congested = online;
  }
  StreamState* stream_state() const { return extras ? extras->stream.get() : nullptr; }
  StreamState& ensure_stream_state() {
    if (stream_state() == nullptr) ensure_extras().stream = std::make_unique<StreamState>();
    return *stream_state();
  }
  /// Packets to its client wait for a commit.
  bool defers_packets() const { return journal && journal->awaited != 0; }
  bool has_waiting() const { return queue && !queue->empty(); }
  bool has_paged() const { return queue && queue->has_paged(); }
  std::string_view mountpoint() const {
    return extras ? std::string_view(extras->view.mountpoint) : std::string_view();
  }
  topic::AttributesView client_attributes() const {
    return extras ? extras->view.attributes : topic::AttributesView();
  }
  void set_client_attributes(topic::AttributesView attributes) {
    if (extras || !attributes.empty())
      ensure_extras().view.attributes.assign(attributes.begin(), attributes.end());
  }
  /// Of the current connection, or of the last one.
  std::uint64_t connection_id() const { return hash_mix(id, connections); }
  bool knows_mountpoint() const { return connected_at != 0; }
  const MessageCut* cutover() const { return arrival ? arrival->cutover.get() : nullptr; }
  /// Hints that this cut covers are older than the session. Null: unknown, or too long ago to matter.
  CutPtr creation_cut() const {
    if (arrival && arrival->created_after) return arrival->created_after;
    return journal ? journal->created_after.lock() : nullptr;
  }
  bool is_dormant() const { return arrival && arrival->former_owners.is_dormant(); }
  /// A client has connected to the promoted replica, or it is too old to give way to its original.
  void end_dormancy(std::string_view node) {
    if (!is_dormant()) return;
    arrival->former_owners.client_connected();
    const std::uint64_t step = hash_mix(hash_bytes(node), connection_id()) % UINT16_MAX + 1;
    branch = static_cast<std::uint16_t>(branch + step);
  }
  /// Frees the memory of a past burst. Called periodically.
  void trim() {
    if (queue && queue->empty() && !queue->parked_keys()) queue.reset();
    inflight.trim();
    awaiting_rel.trim();
  }
  TimePoint expires_at() const { return detached_at + std::chrono::seconds(expiry_s); }
  bool has_expired(TimePoint now) const { return !online && expiry_s != expiry_never && expires_at() <= now; }
  TimePoint will_due_at() const { return detached_at + will->wait(); }
};

// Allocations grow by 16 bytes.
static_assert(sizeof(Session) <= 312);

/// Marks the resident messages of this QoS or above as received, because they arrive again if an older
/// session elsewhere has them too. The session must have an Arrival. Paged-out ones are marked when they are
/// paged in.
void remember_waiting(Session& session, mqtt::QoS from = mqtt::QoS::exactly_once);
void remember_waiting(Arrival& arrival, const Outgoing& outgoing, mqtt::QoS from = mqtt::QoS::exactly_once);

}  // namespace meshmq::broker
