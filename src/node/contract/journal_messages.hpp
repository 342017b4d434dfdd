#pragma once
// Messages between a node's threads about durable sessions.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "broker/delivery/evictions.hpp"
#include "broker/journal/journal_rows.hpp"
#include "cluster/routing/slot.hpp"
#include "node/contract/recovery_task.hpp"
#include "node/contract/store.hpp"

namespace meshmq::broker {
struct BacklogMessage;
struct ReplayedSession;
}  // namespace meshmq::broker

namespace meshmq::cluster {
class RouteReader;
}

namespace meshmq::node {

// ---------------------------------------------------------------- to control

/// Answered by JournalWritten.
struct JournalChanges {
  broker::WorkerIndex worker;
  std::shared_ptr<broker::JournalBatch> batch;
};
/// From ControlPorts::journal_disk().
struct JournalStored {
  StoreOutcome outcome;
};
struct JournalRead {
  Result<StorePage> page;
};
/// A read request: the page goes to the control thread without its values, and returns with them.
struct PageTurn {
  broker::WorkerIndex worker;
  std::shared_ptr<broker::QueuePage> page;
};
/// Sent to all workers; each returns it once everything that it received earlier is committed.
struct JournalBarrier {
  std::uint64_t number = 0;
};
/// Answers a SessionExport in place of SessionExported, as long as a long queue is being streamed.
struct BacklogPageRead {
  std::string client_id;
  std::string page;             ///< empty: the stream has been cancelled
  std::size_t queue_bytes = 0;  ///< of its messages, counted as in SessionMeasured
};
/// Answers a SessionExport whose session exceeds its `bytes_max`, and has not been touched.
struct SessionMeasured {
  std::string client_id;
  std::size_t bytes = 0;
};
/// Answer to StageBacklog, once its messages are committed.
struct BacklogStaged {
  std::uint64_t backlog = 0;
};
/// Answer to HandOverHints: the successor has committed them.
struct HintsHandedOver {
  std::uint64_t round = 0;
};
/// A worker's outboxes that are not empty. It is sent when they change.
struct HintsHeld {
  broker::WorkerIndex worker;
  std::vector<RecoveryTask> outboxes;
};
/// Answer to DrainGroups.
struct GroupsDrained {
  std::uint64_t ticket = 0;
};
struct MessagesEvicted {
  broker::Evictions evictions;
};
struct SurplusGrew {
  std::uint64_t messages = 0;
};
/// Answer to TrimSurplus, once its evictions are committed.
struct SurplusTrimmed {
  broker::Surplus remaining;
};
/// Answer to ListLongQueues.
struct LongQueuesListed {
  broker::LongQueues queues;
};
/// Answer to ListMovableSessions: see broker::Clients::movable_sessions().
struct MovableSessions {
  std::uint64_t round = 0;
  std::vector<std::pair<std::string, std::size_t>> sessions;
  bool last = true;  ///< of this worker
};
/// Answer to EnableWorkerAcks.
struct WorkerAcksEnabled {};
/// Answer to CommitSession.
struct SessionCommitted {
  std::string node;
  std::uint64_t request = 0;
};

// ---------------------------------------------------------------- to workers

struct JournalOpened {
  broker::RowNumber first_row = 0;
  bool restoring = false;  ///< no message may be routed here before RoutesRestored
  std::vector<broker::JournalHint> handoff{};
  std::vector<broker::JournalHint> late{};
};
struct SessionsReplayed {
  std::shared_ptr<std::vector<broker::ReplayedSession>> sessions;
  Duration grace{0};  ///< as in SessionRestore
};
/// The routes of all sessions that were on disk are committed.
struct RoutesRestored {};
/// The node has rejoined its cluster: a message that it was routing when it crashed is routed again.
struct ResumeInboundQos2 {
  broker::InboundQos2Record qos2_record;  ///< row 0: it comes from a replica
};
struct JournalWritten {
  broker::BatchNumber batch = 0;
};
/// Whether the node has durable sessions: see WorkerAcks.
struct EnableWorkerAcks {
  bool on = false;
};
/// Members whose routes this process does not know yet: see HintedHandoff.
struct UnmetMembers {
  std::vector<std::string> nodes;
  /// For some of them, a peer has supplied the topics that they need: see StoppedMembers.
  std::map<std::string, std::shared_ptr<const cluster::RouteReader>> filters{};

  friend bool operator==(const UnmetMembers&, const UnmetMembers&) = default;
};
/// The former owner of a session waits until everything that it has sent is committed here.
struct CommitSession {
  std::string client_id;
  SessionCommitted answer;
};
/// The new owner has committed the session.
struct SessionCommittedElsewhere {
  std::string client_id;
};

/// Queued messages that precede their sessions: see broker::BacklogTransfer.
struct StageBacklog {
  std::uint64_t backlog = 0;
  std::shared_ptr<std::vector<broker::BacklogMessage>> messages;
};
/// No further session will claim what was staged.
struct DiscardBacklog {
  std::uint64_t backlog = 0;
};
/// The session whose queue was being streamed stays here.
struct CancelBacklogStream {
  std::string client_id;
};

/// A session from the replica of another node's journal; answered by SessionImported.
struct SessionPromoted {
  std::string client_id;
  std::shared_ptr<broker::ReplayedSession> session;
  bool newer = false;         ///< than the local session of that client id
  std::uint64_t backlog = 0;  ///< under which its queue may have been staged
};
/// Hints that the primary of a promoted replica had stored for other nodes.
struct HintsInherited {
  std::vector<broker::JournalHint> envelopes;
};
/// See DrainingLinks.
struct DrainGroups {
  std::vector<cluster::Slot> nodes;
  std::uint64_t ticket = 0;
  bool departs = false;  ///< this node, not those
};
/// See HintHandover. It cancels an earlier round.
struct HandOverHints {
  cluster::Slot successor;
  std::uint64_t round = 0;
};
/// The sessions that were restored from this node's disk have failed over to another node.
struct DiscardRestored {};
/// See SessionTransfer::hold_for_restored().
struct HoldForRestored {
  bool on = false;
};
/// See SessionLife::keep_expired().
struct KeepExpired {
  bool on = false;
};
/// Decides on the wills that came from the disk after a crash: see broker::WillOwner.
struct AssignWills {
  bool to_peers = false;
};
/// See Dispatcher::expect_duplicates().
struct ExpectDuplicates {
  std::vector<std::uint64_t> ids;
};
/// See HintReplay::repeat_beside().
struct RepeatReplay {
  cluster::Slot slow;
};
/// See UnflushedPeers.
struct ExpectStragglers {
  std::uint64_t round = 0;
};
/// Where the cluster's durable sessions are, as far as this node knows: see HintReplay.
struct SessionPlacement {
  bool any_durable = false;
  bool complete = true;                     ///< all sessions are on running nodes with known routes
  std::vector<std::string> stale_routes{};  ///< nodes whose routes may lack those of their sessions
  std::vector<std::string> partitioned{};   ///< nodes whose new routes do not arrive: see PartialPartitions
  std::vector<std::string> missing{};       ///< nodes whose sessions are not running anywhere
  std::vector<std::string> promoted{};      ///< nodes whose sessions run elsewhere
  std::vector<cluster::Slot> replay_targets{};  ///< running nodes that support hint replay
  std::vector<std::string> replica_nodes{};     ///< that hold this node's replicas
  std::vector<std::string> cleaned{};           ///< autocleaned nodes that may return with their sessions
  bool restored_in_doubt = false;               ///< the sessions from this node's disk may have failed over
  bool awaits_promotion = false;  ///< for so long that not every peer still stores hints for them
  bool promoting = false;         ///< some node is promoting a replica
  std::vector<std::string> partly_promoted{};  ///< nodes of which a wave of sessions waits for its hints
  /// The `promoted` members whose replica may have been behind, so that they can return with other sessions.
  std::vector<std::string> may_have_more{};
  /// As `complete`, but nodes may have stopped gracefully: no session runs on two nodes.
  bool unambiguous = false;
  bool holds_commits = false;  ///< see ReplicationStreams::holds_commits()
  std::vector<cluster::Slot> promoting_peers{};
  bool promoting_here = false;
  /// Running nodes that have all routes of their sessions, but will discard those sessions after a failover.
  std::vector<cluster::Slot> provisional{};
  /// The replay targets whose routes are beyond doubt. They need only the hints that match those routes.
  cluster::SlotSet known_routes{};

  friend bool operator==(const SessionPlacement&, const SessionPlacement&) = default;
};
struct PlacementChanged {
  std::shared_ptr<const SessionPlacement> now;
};
/// See Delivery::trim_surplus(). By default it only measures.
struct TrimSurplus {
  std::uint64_t bytes_max = UINT64_MAX;
  broker::Shortage shortage{};
};
struct ListMovableSessions {
  std::uint64_t round = 0;
};
struct ListLongQueues {
  std::size_t bytes_min = 0;
};
/// See Publishing::set_full_queues().
struct FullQueues {
  std::vector<std::string> filters;
  bool here = false;
};

}  // namespace meshmq::node
