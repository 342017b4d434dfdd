#pragma once
// Merges two sessions of one client id, after a partition or a failover.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/channel/world.hpp"
#include "broker/transfer/arrival_buffer.hpp"
#include "broker/transfer/backlog_transfer.hpp"
#include "broker/transfer/session_snapshot.hpp"
#include "broker/transfer/subscription_staging.hpp"

namespace meshmq::broker {

/// A session that belongs to no worker yet, whether it was a snapshot or rows of a journal.
struct IncomingSession {
  std::unique_ptr<Session> session = std::make_unique<Session>();
  std::vector<SavedSubscription> subscriptions{};
  SessionAttributes attributes{};
  std::size_t zone_index = 0;  ///< in a journal of version 0.1
  /// The session that it is merged into has a forwarding entry here, which got the recent messages instead.
  bool meets_forwarder = false;
  /// If set, `subscriptions` has only the shared ones.
  std::optional<SubscriptionStaging::Staged> staged{};

  /// For Predecessors. It changes when a client connects, or when a merge or the API adds a subscription.
  std::uint64_t fingerprint() const;
};

/// The local session keeps its subscriptions and gets the other's messages, except those that either has
/// delivered already. The subscriptions that it inherits are left for the caller to add.
/// Thread rule: one owner.
class SessionMerger {
 public:
  SessionMerger(World& world, ArrivalBuffer& arrivals, BacklogTransfer& backlogs)
      : world_(world), arrivals_(arrivals), backlogs_(backlogs) {}

  void merge(Session& session, IncomingSession& incoming, Now now);

  bool merges_in_pages(const Session& local, BacklogId backlog, bool newer);
  /// As merge(), for a session whose queue is staged on the disk.
  void begin_paged_merge(Session& session, IncomingSession& incoming, BacklogId backlog, Now now);
  /// Merges the next page. False: call again when it has been read.
  bool continue_merge(std::string_view client_id, Now now);
  bool is_merging(std::string_view client_id) const { return merging_.contains(client_id); }

 private:
  /// Selects messages that a session is not to inherit; empty: none.
  using Unwanted = std::function<bool(Session&, const Outgoing&)>;
  /// A long queue that is merged page by page after the rest of its session. Its source keeps it meanwhile.
  struct PagedMerge {
    BacklogId backlog = 0;
    std::uint64_t serial = 0;     ///< of the session here
    WallMillis connected_at = 0;  ///< of that session, at the start
    Unwanted needless{};
    Unwanted redundant{};
    bool other_identity = false;
    /// By sessions of earlier merges. The other session's own ids include the messages of its queue.
    MessageIds delivered_earlier{};
    /// Queued here, and either delivered by the other session or still in its queue.
    std::vector<Outgoing> suspects{};
    SiblingCopies siblings{};
  };

  /// An expired session lives on only in a session with the same id. Returns the test for paged messages.
  Unwanted strip_unwanted(Session& session, IncomingSession& incoming, Now now);
  /// If `incoming` is an unused replica of this very session, keeps only its messages that are still wanted
  /// and have not been delivered. Returns the test for the others.
  Unwanted strip_if_same_session(Session& session, IncomingSession& incoming);
  /// If `incoming` is one of the session's Predecessors, removes the subscriptions that have ended since.
  /// Returns the test for their messages, and for the messages of groups that `session` has too.
  Unwanted strip_redundant(Session& session, IncomingSession& incoming);
  /// Removes from `incoming` what `session` may not inherit, if user, zone or mountpoint differ: true.
  bool strip_if_other_identity(Session& session, IncomingSession& incoming);
  void merge_state(Session& session, Session& other, Now now);
  /// `complete`: `incoming` has all its queued messages.
  void merge_messages(Session& session, IncomingSession& incoming, const Unwanted& redundant, bool complete,
                      Now now);
  /// Since the session arrived here.
  void note_delivered(const Session& session, Delivered& delivered) const;
  /// Delivers a message of the other session's queue. `is_new`: according to the session's ReceivedMessages.
  void inherit(Session& session, Outgoing outgoing, bool is_new, SiblingCopies& siblings, Now now);
  void drop_delivered_by_merged(Session& session);
  void merge_paged_message(Session& session, PagedMerge& merging, Outgoing outgoing, Now now);
  void end_paged_merge(Session& session, const PagedMerge& merging);

  World& world_;
  ArrivalBuffer& arrivals_;
  BacklogTransfer& backlogs_;
  std::map<std::string, PagedMerge, std::less<>> merging_;
};

}  // namespace meshmq::broker
