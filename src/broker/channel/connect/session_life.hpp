#pragma once
// The life cycle of sessions, and the wills that are published when they end.

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "broker/channel/connect/presence.hpp"
#include "broker/channel/publish/publishing.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

enum class WillAction : std::uint8_t {
  publish,  ///< the connection ended without a normal DISCONNECT
  discard,  ///< [MQTT-3.14.4-3] DISCONNECT with reason 0
};

/// Named as in the metrics.
enum class SessionEnd : std::uint8_t {
  terminated,   ///< it expired
  discarded,    ///< a new connection with the same client id requested a clean start
  failed_over,  ///< its replica has taken its place, with its messages
};

/// Attaches sessions to channels, detaches them, and tracks the deadlines of detached ones. Thread rule: one
/// owner.
class SessionLife {
 public:
  SessionLife(World& world, Publishing& publishing, Presence& presence)
      : world_(world), publishing_(publishing), presence_(presence) {}

  /// An ended or moved session has left an exclusive subscription. Its client may hold that again by then.
  std::function<void(std::string_view client_id, std::string_view name)> on_exclusive_left;

  /// The client id must have no session here.
  Session& create(std::string_view client_id, SessionKind kind, Now now);
  /// CONNECT was accepted: the session, new or resumed, belongs to this channel now.
  void attach(Session& session, Channel& channel, Now now);
  /// The channel's connection is ending. The session may end with it, so it must not be used afterwards.
  void detach(Channel& channel, WillAction disposition, SessionEnd if_over, Now now);
  /// Destroys the session; a pending will is published. The session must have no channel.
  void end(Session& session, SessionEnd how, Now now);
  /// Tears down a session that is no longer in the registry: one slice now, the rest in a job.
  void forget(std::unique_ptr<Session> session);
  /// Erases the rows that the session's subscriptions have under a number without a head, in a job.
  void erase_subscription_rows(const Session& session, RowNumber number);
  /// For ZoneHistory::keep_only().
  void add_zones(std::set<const Config*>& used) const {
    for (const auto& session : ending_) used.insert(session->zone);
  }
  /// Wills, session expiry and sweeps of expired messages that are due.
  void tick(Now now);
  /// Replicates the will to the other nodes: the session has arrived with it, or its delay has begun.
  void leave_will(const Session& session);
  /// Gives a replicated will back to its session, unless the client has had another connection since.
  void restore_will(std::string_view client_id, const mqtt::Message& will, std::uint32_t delay_s);
  /// [MQTT-3.1.2-10], [MQTT-3.1.3-9]
  void drop_will(Session& session);
  /// The client has connected to another node, with a new will, while this one was unreachable.
  void drop_replaced_will(std::string_view client_id);
  /// Call before the session moves to a place that would treat the will as its own.
  void drop_delegated_will(Session& session) {
    (void)assign_will(session);
    if (session.will && session.will->owner == WillOwner::peers) drop_will(session);
  }
  /// Gives all wills that are WillOwner::undecided to `owner`.
  void assign_wills(WillOwner owner, Now now);
  void set_running(const RunningProcesses& running) { world_.delivery.set_running(running); }
  /// While on, a replica of this node's sessions may be serving their clients: see node::ReplicaDoubt.
  void keep_expired(bool on) { keeps_expired_ = on; }
  /// The session has expired here, but goes on queuing for its replica. No client can resume it.
  bool outlives_expiry(const Session& session, Now now) const;
  /// Tells its shared groups that the session has connected, disconnected, arrived or left.
  void update_groups(Session& session);
  /// Makes the session durable, or not, according to its current expiry and zone.
  void update_journal(Session& session);
  /// Erases the session from the disk.
  void close_journal(Session& session);
  /// All batches up to this one are on disk: sends the packets that have waited for them.
  void journal_written(BatchNumber batch, Now now);

 private:
  /// The subscriptions, and the messages, removed in one turn: less than a millisecond of work.
  static constexpr std::size_t slice = 256;

  /// False: more deadlines are due.
  bool handle_due(Budget& budget, Now now);
  /// Each call tears down at most one slice of the session; false: more remains.
  bool unsubscribe_some(Session& session);
  bool take_apart(Session& session);
  bool take_apart_ended(Budget& budget, Now now);
  /// Applies assign_wills() to one session. False: its will was not undecided.
  bool assign_will(Session& session) const;
  void leave_queue(Session& session, Now now);
  void report_group(SharedGroup& group, const Session& member);
  bool report_groups(Budget& budget, Now now);
  /// Redispatches the messages to other members of the groups that they came through.
  void give_back(const std::vector<Outgoing>& left);
  /// [MQTT-3.1.2-8], [MQTT-3.1.3-9]
  void publish_will(Session& session, Now now);

  World& world_;
  Publishing& publishing_;
  Presence& presence_;
  WillOwner assigned_owner_ = WillOwner::undecided;
  bool keeps_expired_ = false;
  bool handling_due_ = false;
  bool reporting_groups_ = false;
  std::deque<std::unique_ptr<Session>> ending_;
};

}  // namespace meshmq::broker
