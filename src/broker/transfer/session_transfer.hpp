#pragma once
// Sessions that move between nodes, as one worker sees them.

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "broker/channel/closing.hpp"
#include "broker/channel/session_life.hpp"
#include "broker/channel/subscribing.hpp"
#include "broker/channel/world.hpp"
#include "broker/transfer/backlog_transfer.hpp"
#include "broker/transfer/session_snapshot.hpp"

namespace meshmq::broker {

struct ReplayedSession;

/// A session is found in one place at a time. At its old home it stays as a stub: its subscriptions still
/// catch what was sent there, and every message follows it. At its new home it takes what comes from the
/// stub first and what comes directly behind that, each message once.
///
///     old home:  export_snapshot() -> leaving ----------------------------------> end_leaving()
///     new home:             import() -> arriving, buffering -> caught_up() -> arrival_over()
///
/// Which node has it, and when the stages begin, is decided by node::SessionMoves. Thread rule: one owner.
class SessionTransfer final : public Diversion {
 public:
  /// Held messages of one arriving session; what would be more is let through.
  static constexpr std::size_t buffered_max = 100'000;
  /// How long what comes directly waits for an old home that has stopped to answer. Order is worth so much
  /// and no more.
  static constexpr Duration buffering_max = std::chrono::seconds(3);
  /// How long a straggler waits for what it would overtake.
  static constexpr Duration straggler_wait = Duration(200);
  /// QoS 2 messages that a session with an older one out of reach remembers; later ones may come twice.
  static constexpr std::size_t remembered_max = 10'000;

  SessionTransfer(World& world, SessionLife& life, Closing& closing, Subscribing& subscribing)
      : world_(world), life_(life), closing_(closing), subscribing_(subscribing) {
    world_.delivery.set_diversion(*this);
  }

  // --- old home
  /// Ends the client's connection ([MQTT-3.1.4-3]); nothing if there is no session that outlives it.
  std::optional<std::string> export_snapshot(std::string_view client_id, Now now,
                                             Departure departure = Departure::to_client);
  /// Ends connection and session: another node has begun anew. False: there was none.
  bool discard(std::string_view client_id, Now now);
  /// The session is on disk, or the stub that it has left here.
  bool is_durable(std::string_view client_id) const;
  /// The new home has it on disk: the stub goes from this one.
  void committed_elsewhere(std::string_view client_id);
  /// The new home is on its own from now on.
  void end_leaving(std::string_view client_id);
  /// The new home is lost: the session waits here again.
  /// `arriving`: its own old home still relays.
  void take_back(std::string_view client_id, bool arriving, Now now);

  // --- new home
  /// The session waits for its client, and its routes to be known: SessionPort::adopted(). If there is one
  /// here already (the cluster was split), the newer one takes the other one in: it is the one that its
  /// client knows, with the packet ids of what is under way. True: its old home may have something to relay.
  /// `clock_ahead`: how far the clock here is ahead of that of the node which made the image.
  Result<bool> import(std::string_view snapshot, Now now, bool newer = false, WallMillis clock_ahead = 0,
                      BacklogId backlog = 0);
  /// A message from the old home.
  void relayed(std::string_view client_id, std::string_view outgoing, Relayed how, Now now,
               WallMillis clock_ahead = 0);
  void caught_up(std::string_view client_id, Now now);
  void arrival_over(std::string_view client_id, Now now);
  void tick(Now now);

  // --- disk: session_restart.cpp
  /// Up to `count` more sessions that outlive their connection and are not durable, by client id; none: these
  /// were all. Durable ones write their last changes. The worker must be at rest from the first call on: no
  /// event changes a session any more.
  std::vector<SessionSnapshot> snapshot_for_shutdown(std::size_t count, Now now);
  /// One of those, in a new process: it waits for its client as if nothing had happened. A will or an end
  /// that was due meanwhile comes after `grace`: by then other nodes have said if the client was there.
  Result<void> restore(std::string_view snapshot, Duration grace, Now now);
  /// Sessions of the journal come back likewise. Their routes are made together, before any client comes.
  void restore(std::span<ReplayedSession> sessions, Duration grace, Now now);
  /// See SessionJournal::begin(). Sessions that have come back as images become durable.
  void begin_journal(RowNumber first);

  // --- copies and paged queues: session_failover.cpp
  /// As import(), for a session from the copy of another node's journal.
  void promote_replica(ReplayedSession& replayed, bool newer, Now now, BacklogId backlog = 0);
  /// A message that has waited for a node goes to the durable sessions that have left that node.
  void follow(const JournalHint& late, Now now);
  /// The sessions that came from the disk end without a trace: their copies have woken elsewhere. Rows from
  /// `first_row` on are not in those.
  void discard_restored(RowNumber first_row, Now now);
  /// The client sends an unrouted message of QoS 2 again elsewhere, and a crash here would route it too.
  /// So this ends its connection, and is false until the disk has erased the message, a second at most.
  bool cancel_inbound_qos2(std::string_view client_id, Now now);

  // --- paged queues: session_paging.cpp
  /// Loads the whole queue for a snapshot. False: call again after page_in().
  bool load_queue(std::string_view client_id);
  /// The same before a session arrives: if there is one here already, the merge needs both queues.
  bool load_for_merge(std::string_view client_id, BacklogId backlog);
  /// Starts to stream the queue if it is long, and closes the client's connection. True: it is being
  /// streamed.
  bool begin_stream(std::string_view client_id, Departure departure, Now now);
  BacklogTransfer::Step next_page(std::string_view client_id, std::string& page);
  void cancel_stream(std::string_view client_id);
  BacklogTransfer& backlogs() { return backlogs_; }
  void page_in(const QueuePage& page, Now now);

  /// True if the token was one of ours.
  bool routes_done(SubscribeToken token);

  bool divert(Session& session, const Outgoing& outgoing, Now now) override;
  /// For ZoneHistory::keep_only().
  void add_zones_of_forwarders(std::set<const Config*>& used) const {
    for (const auto& [client_id, leaving] : leaving_) used.insert(leaving.forwarder->zone);
  }

 private:
  /// A session that belongs to no worker yet, whether it was a snapshot or rows of a journal.
  struct Incoming {
    std::unique_ptr<Session> session = std::make_unique<Session>();
    std::vector<SavedSubscription> subscriptions{};
    SessionAttributes attributes{};
    std::size_t zone_index = 0;  ///< in a journal of version 0.1
  };
  enum class Origin : std::uint8_t {
    move,     ///< its former owner relays messages
    replica,  ///< hints that were stored for its primary follow
    disk,     ///< this node's own, at a start
  };
  static Result<Incoming> decode(std::string_view snapshot, Now now, WallMillis clock_ahead = 0);
  static Incoming decode(ReplayedSession& replayed);
  /// The one way into the registry. The subscriptions are left to the caller.
  Session& install(Incoming& incoming, Origin origin, Now now);
  /// Installs the session, or merges it with the one that is here.
  Session& arrive(Incoming incoming, Origin origin, bool newer, BacklogId backlog, Now now);
  /// Schedules the will and the expiry of a session from the disk, for no sooner than after `grace`.
  void resume_timers(Session& session, Duration grace, Now now);
  void complete_journal(Session& session);
  /// Its filters have a subscriber now; SessionPort::adopted() when everybody knows.
  void subscribe_all(Session& session, const std::vector<SavedSubscription>& subscriptions);
  /// Appends to `filters` what the router has to hear of.
  void add_subscriptions(Session& session, const std::vector<SavedSubscription>& subscriptions,
                         SubscribeToken token, std::vector<SubscribeFilter>& filters);
  void merge(Session& session, Session& other, const std::vector<SavedSubscription>& of_other, Now now);
  /// Leaves of a dormant copy of this very session only the messages that it still wants and has not got.
  void strip_if_same_session(Session& session, Session& other, std::vector<SavedSubscription>& of_other);
  /// Removes from `incoming` what `session` may not inherit, if user, zone or mountpoint differ.
  void strip_if_other_identity(Session& session, Incoming& incoming);
  /// Since it came here.
  void note_delivered(const Session& session, Delivered& delivered) const;
  void forget_got_there(Session& session);
  static bool got_directly(const Arrival& arrival, const Outgoing& outgoing);
  static bool got_there(const Arrival& arrival, const Outgoing& outgoing);
  static bool has_got(const Arrival& arrival, const Outgoing& outgoing);
  static bool note(Arrival& arrival, const Outgoing& outgoing);
  void relayed(std::string_view client_id, Outgoing outgoing, Relayed how, Now now);
  bool is_known(std::string_view client_id, const Outgoing& outgoing) const;
  void keep(Session& forwarder, Outgoing outgoing);
  /// For Arrival::buffered.
  Outgoing provisional(Session& session, Outgoing outgoing);
  void linger(Session& session, Now now);
  void drain(Session& session, Now now);
  void join_group(Session& session, const SavedSubscription& wanted);

  struct Leaving {
    std::unique_ptr<Session> forwarder;
    std::vector<SavedSubscription> groups;  ///< which it was a member of
    Departure departure = Departure::to_client;
    std::uint64_t evicted = 0;  ///< acknowledged messages that keep() had no room for
  };
  void end_departure(std::string_view client_id, const std::vector<SavedSubscription>& groups);

  World& world_;
  SessionLife& life_;
  Closing& closing_;
  Subscribing& subscribing_;
  BacklogTransfer backlogs_{world_};
  std::map<std::string, Leaving, std::less<>> leaving_;
  std::map<SubscribeToken, std::string> adopting_;
  struct Straggler {
    TimePoint due;
    std::string client_id;
    Outgoing outgoing;
  };
  std::deque<Straggler> stragglers_;
  /// When arrivals stop to hold back, if they have not come anew since.
  std::deque<std::pair<TimePoint, std::string>> buffering_;
  /// The same of arrivals that are over, until no late copy can come any more.
  std::deque<std::pair<TimePoint, std::string>> lingering_;
  /// Client ids that rest() has not reached yet, the last one first.
  std::optional<std::vector<std::string>> to_snapshot_;
};

}  // namespace meshmq::broker
