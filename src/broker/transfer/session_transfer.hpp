#pragma once
// One worker's part in moving sessions between nodes.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "broker/channel/connect/closing.hpp"
#include "broker/channel/connect/session_life.hpp"
#include "broker/channel/subscribe/subscribing.hpp"
#include "broker/channel/world.hpp"
#include "broker/transfer/arrival_buffer.hpp"
#include "broker/transfer/backlog_transfer.hpp"
#include "broker/transfer/expected_sessions.hpp"
#include "broker/transfer/session_merger.hpp"
#include "broker/transfer/session_snapshot.hpp"

namespace meshmq::broker {

struct ReplayedSession;

/// A session lives on one node at a time. It leaves a forwarding entry at its former owner, whose
/// subscriptions catch the messages still routed there and relay them. The new owner delivers the relayed
/// messages first, then the direct ones, each once.
///
///     former owner:  export_snapshot() -> leaving --------------------------------> end_leaving()
///     new owner:               import() -> arriving, buffering -> caught_up() -> arrival_over()
///
/// node::SessionMoves decides which node owns it, and when each stage begins. Thread rule: one owner.
class SessionTransfer final : public Diversion {
 public:
  /// How long a straggler waits for the messages that it would overtake.
  static constexpr Duration straggler_wait = Duration(200);

  SessionTransfer(World& world, SessionLife& life, Closing& closing, Subscribing& subscribing)
      : world_(world), life_(life), closing_(closing) {
    life_.on_exclusive_left = std::bind_front(&Subscribing::release_if_unused, &subscribing);
    world_.delivery.set_diversion(*this);
  }

  // --- former owner
  /// Closes the client's connection ([MQTT-3.1.4-3]). Returns nothing if no session outlives it.
  std::optional<std::string> export_snapshot(std::string_view client_id, Now now,
                                             Departure departure = Departure::to_client);
  /// Ends connection and session after a clean start on another node. False: there was no session.
  bool discard(std::string_view client_id, Now now);
  /// The session, or its forwarding entry, is in the journal.
  bool is_durable(std::string_view client_id) const;
  /// The session, or else its forwarding entry; nullptr if there is neither.
  const Session* session_or_forwarder(std::string_view client_id) const;
  /// The new owner has committed the session, so the forwarding entry is erased from this journal.
  void committed_elsewhere(std::string_view client_id);
  /// Ends the forwarding entry.
  void end_leaving(std::string_view client_id);
  /// The new owner is lost, so the session is restored here. `arriving`: its own former owner still relays.
  void take_back(std::string_view client_id, bool arriving, Now now);

  // --- new owner
  /// Call before import() or promote_replica(). True: the session is large, and must wait for `done`.
  bool stage(std::string_view snapshot, BacklogId backlog, SubscriptionStaging::Done done);
  bool stage(const std::shared_ptr<const ReplayedSession>& replayed, BacklogId backlog,
             SubscriptionStaging::Done done);
  SubscriptionStaging& staging() { return staging_; }
  /// The session waits for its client, and for its routes to be replicated: SessionPort::adopted(). If there
  /// is one here already, after a partition, the older is merged into the newer, whose packet ids the client
  /// knows. True: the former owner may have messages to relay. `clock_ahead`: of this node, compared with
  /// that one.
  Result<bool> import(std::string_view snapshot, Now now, bool newer = false, WallMillis clock_ahead = 0,
                      BacklogId backlog = 0);
  /// A message from the former owner.
  void relayed(std::string_view client_id, std::string_view outgoing, Relayed how, Now now,
               WallMillis clock_ahead = 0);
  void caught_up(std::string_view client_id, Now now);
  void arrival_over(std::string_view client_id, Now now);
  void tick(Now now);
  ArrivalBuffer& arrivals() { return arrivals_; }
  ExpectedSessions& expected() { return expected_; }

  // --- disk
  /// Up to `count` more persistent in-memory sessions, by client id; none: that was all. Durable ones write
  /// their last changes. From the first call on, the worker must be frozen.
  std::vector<SessionSnapshot> snapshot_for_shutdown(std::size_t count, Now now);
  /// Restores such a session in a new process. A will or an expiry that fell due meanwhile is delayed by
  /// `grace`, so that other nodes can report that the client has connected there.
  Result<void> restore(std::string_view snapshot, Duration grace, Now now);
  /// The same for the sessions of the journal. Their routes are added together, before any client connects.
  void restore(std::span<ReplayedSession> sessions, Duration grace, Now now);
  /// See SessionJournal::begin(). Sessions that were restored from snapshots become durable.
  void begin_journal(RowNumber first);
  /// Offline sessions keep their remaining time, or count the step as downtime: see TimeStep.
  void time_stepped(const TimeStep& step, Now now);
  /// While on, restored sessions collect their messages in HeldMessages.
  void hold_for_restored(bool on, Now now) { arrivals_.hold_for_restored(on, now); }

  // --- failover
  /// As import(), for a session from a replica.
  void promote_replica(ReplayedSession& replayed, bool newer, Now now, BacklogId backlog = 0);
  /// Delivers a hint for a node to the durable sessions that have left that node.
  void follow(const JournalHint& hint, Now now, HintNumber number = {});
  /// A job that drops the sessions that were read from the disk, because their replica has been promoted
  /// elsewhere. It lacks the rows from `first_row` on.
  Jobs::Step discard_restored(RowNumber first_row);
  /// The client resends an unrouted QoS 2 message elsewhere, and a crash here would route it too. This closes
  /// the connection, and returns false until the record is erased, for a second at most.
  bool cancel_inbound_qos2(std::string_view client_id, Now now);

  // --- paged queues
  /// About what a move of the session would send.
  std::size_t move_bytes(std::string_view client_id);
  /// Loads the whole queue for a snapshot. False: call again after page_in().
  bool load_queue(std::string_view client_id);
  /// The same before a session arrives, for what a merge with the one that is here needs in memory.
  bool load_for_merge(std::string_view client_id, BacklogId backlog, bool newer);
  /// After a session has arrived: merges the next page of its long queue. False: call again after page_in().
  bool continue_merge(std::string_view client_id, Now now) { return merger_.continue_merge(client_id, now); }
  const SessionMerger& merger() const { return merger_; }
  /// Starts to stream the queue if it is long, and closes the client's connection. True: it is being
  /// streamed.
  bool begin_stream(std::string_view client_id, Departure departure, Now now,
                    std::size_t page_bytes = SIZE_MAX);
  BacklogTransfer::Step next_page(std::string_view client_id, std::string& page,
                                  std::size_t page_bytes = SIZE_MAX);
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
  /// For discard_restored() after a pause, when the promoted replica has every session.
  static constexpr RowNumber all_rows = UINT64_MAX;

 private:
  enum class Origin : std::uint8_t {
    move,     ///< its former owner relays messages
    replica,  ///< hints that were stored for its primary follow
    disk,     ///< this node's own, at a start
  };
  static Result<IncomingSession> decode(std::string_view snapshot, Now now, WallMillis clock_ahead = 0,
                                        bool staged = false);
  static IncomingSession decode(ReplayedSession& replayed);
  std::string snapshot_for_move(Session& session, Departure departure, Now now);
  bool needs_staging(std::string_view client_id, std::size_t subscriptions) const;
  /// The number that an arriving session will have in the journal; 0: it will be in memory.
  RowNumber future_number(std::string_view client_id, const Config& zone, BacklogId backlog);
  /// The one way into the registry. The subscriptions are left to the caller.
  Session& install(IncomingSession& incoming, Origin origin, Now now);
  /// Installs the session, or merges it with the one that is here.
  Session& arrive(IncomingSession incoming, Origin origin, bool newer, BacklogId backlog, Now now);
  /// Schedules the will and the expiry of a session from the disk, for no sooner than after `grace`.
  void resume_timers(Session& session, Duration grace, Now now);
  void complete_journal(Session& session);
  /// Its filters have a subscriber now; SessionPort::adopted() when everybody knows.
  void subscribe_all(Session& session, const IncomingSession& incoming);
  /// Appends to `filters` what the router must be told.
  void add_subscriptions(Session& session, const std::vector<SavedSubscription>& subscriptions,
                         SubscribeToken token, std::vector<SubscribeFilter>& filters);
  void relayed(std::string_view client_id, Outgoing outgoing, Relayed how, Now now);
  bool is_known(std::string_view client_id, const Outgoing& outgoing) const;
  void take_hint(Session& session, Outgoing outgoing, Now now);
  void relay_and_keep(Session& forwarder, const Outgoing& outgoing);
  void keep(Session& forwarder, Outgoing outgoing);
  void keep_copy(Session& forwarder, Outgoing outgoing);
  void join_group(Session& session, const SavedSubscription& wanted);

  struct Leaving {
    std::unique_ptr<Session> forwarder;
    Departure departure = Departure::to_client;
    std::uint64_t evicted = 0;  ///< acknowledged messages that keep() had no room for
  };

  World& world_;
  SessionLife& life_;
  Closing& closing_;
  BacklogTransfer backlogs_{world_};
  ArrivalBuffer arrivals_{world_};
  ExpectedSessions expected_{world_, life_};
  SubscriptionStaging staging_{world_, life_};
  SessionMerger merger_{world_, arrivals_, backlogs_};
  std::map<std::string, Leaving, std::less<>> leaving_;
  std::map<SubscribeToken, std::string> adopting_;
  struct Straggler {
    TimePoint due;
    std::string client_id;
    Outgoing outgoing;
  };
  std::deque<Straggler> stragglers_;
  /// Client ids that snapshot_for_shutdown() has not reached yet, in reverse order.
  std::optional<std::vector<std::string>> to_snapshot_;
};

}  // namespace meshmq::broker
