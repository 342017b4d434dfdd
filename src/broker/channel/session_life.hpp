#pragma once
// Beginning and end of sessions, and the wills that come with an end.

#include <cstddef>
#include <deque>
#include <memory>
#include <set>
#include <vector>

#include "broker/channel/presence.hpp"
#include "broker/channel/publishing.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

enum class WillFate : std::uint8_t {
  publish,  ///< the connection ended without a proper goodbye
  discard,  ///< [MQTT-3.14.4-3] DISCONNECT with reason 0
};

/// What the counters call it.
enum class SessionEnd : std::uint8_t {
  terminated,  ///< its time was over
  discarded,   ///< a new connection of the same client id did not want it
};

/// Keeps channel and session tied or apart, and the deadlines of those apart. Thread rule: one owner.
class SessionLife {
 public:
  SessionLife(World& world, Publishing& publishing, Presence& presence)
      : world_(world), publishing_(publishing), presence_(presence) {}

  /// CONNECT was accepted: the session, new or resumed, belongs to this channel now.
  void attach(Session& session, Channel& channel, Now now);
  /// The channel's connection ends. The session may end with it: it is not to be touched afterwards.
  void detach(Channel& channel, WillFate fate, SessionEnd if_over, Now now);
  /// Forgets everything; a will that still waits is published. The session must have no channel.
  void end(Session& session, SessionEnd how, Now now);
  /// Ends what is left of a session that the registry does not have any more: a slice now, the rest by
  /// work().
  void forget(std::unique_ptr<Session> session);
  void work();
  bool has_work() const { return !ending_.empty(); }
  /// For ZoneHistory::keep_only().
  void add_zones(std::set<const Config*>& used) const {
    for (const auto& session : ending_) used.insert(session->zone);
  }
  /// Wills, session expiry and sweeps of expired messages that are due.
  void tick(Now now);
  /// The session has come here with a will, or waits with it from now on: others are to know.
  void leave_will(const Session& session);
  /// [MQTT-3.1.2-10], [MQTT-3.1.3-9]
  void drop_will(Session& session);
  /// Before the session goes where its will would count as its own.
  void drop_delegated_will(Session& session) {
    if (session.will && session.will->owner == WillOwner::peers) drop_will(session);
  }
  /// Gives all wills that are WillOwner::undecided to `owner`.
  void assign_wills(WillOwner owner);
  /// Makes the session durable, or not, as its expiry and its zone say now.
  void update_journal(Session& session);
  /// Erases the session from the disk.
  void close_journal(Session& session);
  /// The disk has all batches up to this one: packets that have waited for them leave.
  void journal_written(BatchNumber batch, Now now);

 private:
  /// So many subscriptions end in one turn, and so many messages: less than a millisecond's work.
  static constexpr std::size_t slice = 256;

  /// Each call ends one slice of the session at most; false: there is more to end.
  bool unsubscribe_some(Session& session);
  bool take_apart(Session& session);
  /// The session's memberships end; messages on their way to it stay.
  void leave_groups(Session& session);
  void leave_queue(Session& session, Now now);
  void update_groups(Session& session);
  /// To the other members of the groups by way of which it came.
  void give_back(const std::vector<Outgoing>& left);
  /// [MQTT-3.1.2-8], [MQTT-3.1.3-9]
  void publish_will(Session& session, Now now);

  World& world_;
  Publishing& publishing_;
  Presence& presence_;
  std::deque<std::unique_ptr<Session>> ending_;
};

}  // namespace meshmq::broker
