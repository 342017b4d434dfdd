#pragma once
// What a node's threads say to each other about durable sessions.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "broker/delivery/evictions.hpp"
#include "broker/journal/journal_rows.hpp"
#include "cluster/routing/slot.hpp"
#include "node/contract/store.hpp"

namespace meshmq::broker {
struct BacklogMessage;
struct ReplayedSession;
}  // namespace meshmq::broker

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
/// A page goes to the control thread without its values, and comes back with them.
struct PageTurn {
  broker::WorkerIndex worker;
  std::shared_ptr<broker::QueuePage> page;
};
/// A barrier goes to all workers, and comes back when what they were given before it is kept.
struct JournalBarrier {
  std::uint64_t number = 0;
};
/// Answers a SessionExport in place of SessionExported, as long as a long queue is being streamed.
struct BacklogPageRead {
  std::string client_id;
  std::string page;  ///< empty: the stream has been cancelled
};
/// Answer to StageBacklog, once its messages are committed.
struct BacklogStaged {
  std::uint64_t backlog = 0;
};
struct MessagesEvicted {
  broker::Evictions evictions;
};
/// Answer to ListLongQueues.
struct LongQueuesListed {
  broker::LongQueues queues;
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
/// The node has met its cluster: what it was routing when it crashed is routed anew.
struct ResumeInboundQos2 {
  broker::InboundQos2Record qos2_record;  ///< row 0: it comes from a copy
};
struct JournalWritten {
  broker::BatchNumber batch = 0;
};
/// The node has durable sessions, or none any more: see WorkerAcks.
struct EnableWorkerAcks {
  bool on = false;
};
/// Members whose routes this process does not know yet: see HintedHandoff.
struct UnmetMembers {
  std::vector<std::string> nodes;
};
/// The old home of a session wants to hear when the disk has all that came from there.
struct CommitSession {
  std::string client_id;
  SessionCommitted answer;
};
/// The new home of a session has said so.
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

/// A session from the copy of another node's journal; answered by SessionImported.
struct SessionPromoted {
  std::string client_id;
  std::shared_ptr<broker::ReplayedSession> session;
  bool newer = false;         ///< than what is here
  std::uint64_t backlog = 0;  ///< under which its queue may have been staged
};
/// Messages that the home of such a copy kept for other nodes.
struct HintsInherited {
  std::vector<broker::JournalHint> envelopes;
};
/// The sessions that came from this node's disk have woken elsewhere.
struct DiscardRestored {};
/// Decides on the wills that came from the disk after a crash: see broker::WillOwner.
struct AssignWills {
  bool to_peers = false;
};
/// See Dispatcher::expect_duplicates().
struct ExpectDuplicates {
  std::vector<std::uint64_t> ids;
};
/// See HintReplay::expect_stragglers().
struct ExpectStragglers {};
/// What is known of where the cluster's durable sessions are: see HintReplay.
struct SessionPlacement {
  bool any_durable = false;
  bool complete = true;                     ///< every session is on a node that runs, and its routes are here
  std::vector<std::string> stale_routes{};  ///< nodes whose routes may lack those of their sessions
  std::vector<std::string> partitioned{};  ///< nodes whose new routes do not come here: see PartialPartitions
  std::vector<std::string> missing{};      ///< nodes whose sessions are not running anywhere
  std::vector<std::string> promoted{};     ///< nodes whose sessions run elsewhere
  std::vector<cluster::Slot> replay_targets{};  ///< running nodes that know late messages
  std::vector<std::string> replica_nodes{};     ///< of this node's copies
  bool restored_in_doubt = false;               ///< the sessions from this node's disk may have failed over

  friend bool operator==(const SessionPlacement&, const SessionPlacement&) = default;
};
struct PlacementChanged {
  std::shared_ptr<const SessionPlacement> now;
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
