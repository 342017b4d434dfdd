#pragma once
// Messages between a node's threads. They are plain values, moved through mailboxes.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/one_of.hpp"
#include "broker/access_findings.hpp"
#include "broker/acl/access_policy.hpp"
#include "broker/contract/messages/origin.hpp"
#include "broker/contract/messages/publish_refusal.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/ports/admission.hpp"
#include "broker/contract/ports/claim_failure.hpp"
#include "broker/contract/ports/running_processes.hpp"
#include "broker/contract/settings/flapping.hpp"
#include "broker/contract/settings/memory_use.hpp"
#include "broker/observe/topic_metrics.hpp"
#include "broker/observe/tracing.hpp"
#include "broker/session/moving.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "cluster/routing/slot.hpp"
#include "mqtt/message.hpp"
#include "node/contract/access_messages.hpp"
#include "node/contract/fwd.hpp"
#include "node/contract/journal_messages.hpp"
#include "node/contract/queries.hpp"

namespace meshmq::node {

/// `node` is about to request the session.
struct DescribeSession {
  std::string client_id;
  std::string node;
  std::uint64_t request = 0;
};
struct SessionDescribed {
  std::string node;
  std::uint64_t request = 0;
  std::string subscriptions;  ///< broker::ExpectedSessions::describe()
};
struct ExpectSession {
  std::string client_id;
  std::uint64_t request = 0;
  std::string subscriptions;
};
/// All nodes know the routes of its subscriptions.
struct SessionExpected {
  std::uint64_t request = 0;
};

/// How a node's session relates to a connecting user. The numbers appear on the wire.
enum class Binding : std::uint8_t {
  no_session = 0,
  same_user = 1,
  other_user = 2,
  unsettled = 3,  ///< the session is still being installed
};

struct CheckBinding {
  std::string client_id;
  std::string username;
  std::string node;  ///< that asks; empty: this one
  std::uint64_t request = 0;
};
struct BindingChecked {
  std::string client_id;
  std::string node;
  std::uint64_t request = 0;
  Binding binding = Binding::unsettled;  ///< also if the worker has no such session
  std::string username{};                ///< of the session
};
struct ClaimRefused {
  std::uint64_t token = 0;
  broker::ClaimFailure why{};
};

struct IntegrationCommand;
struct IntegrationReport;
struct QueueCommand;
struct QueueReport;
struct StreamCommand;
struct StreamReport;

using cluster::Slot;

// ---------------------------------------------------------------- worker -> control

struct SubscribeRequest {
  WorkerIndex worker;
  Token token = 0;
  std::vector<broker::SubscribeFilter> filters;
  std::vector<std::size_t> refused{};  ///< indices of the filters refused so far
  /// Filters that await a decision of ExclusiveClaims: the index of each, and its claim.
  std::vector<std::pair<std::size_t, cluster::RowStamp>> claims{};
  TimePoint asked_at{};          ///< by the control core's clock
  std::uint64_t connection = 0;  ///< see broker::Router::subscribe_for(); 0: the worker's own request
};
/// A connection has closed while it waited for SubscribeDone.
struct SubscriberGone {
  WorkerIndex worker;
  std::uint64_t connection = 0;
};
struct UnrouteRequest {
  WorkerIndex worker;
  std::string filter;
};
/// The members of a shared group on one worker.
struct GroupRequest {
  WorkerIndex worker;
  std::string group;
  broker::GroupWeight weight{};
};
/// A session has arrived with an exclusive subscription.
struct ExclusiveArrived {
  WorkerIndex worker;
  std::string name;
  std::string client_id;
};
/// The client has released the subscription, or withdrawn its request.
struct ExclusiveReleased {
  std::string name;
  std::string client_id;
};
struct RetainRequest {
  mqtt::MessagePtr message;
  WorkerIndex worker{};
  Token token = 0;  ///< answered by Retained; 0: nobody waits
};
/// `$delayed/...`; answered by DelayDone if `token` is not 0.
struct DelayRequest {
  WorkerIndex worker;
  Token token = 0;
  mqtt::MessagePtr message;
  WallMillis due = 0;
  bool admitted = false;  ///< see broker::RetainPort::delay()
};
/// Answer to a PublishRequest with a token: the message is committed, or refused.
struct PublishDone {
  Token token = 0;
  broker::PublishRefusal refusal = broker::PublishRefusal::none;
};
/// A worker's hints approach cluster.forward_keep_bytes: the replicas of missing nodes should take over.
struct PromotionWanted {};
/// The nodes to which a worker's links are slow: see LinkPressure.
struct SlowLinks {
  WorkerIndex worker;
  std::vector<std::string> nodes;
};
/// The nodes for which a worker's hints have reached cluster.forward_keep_bytes.
struct FullBuffers {
  WorkerIndex worker;
  std::vector<std::string> nodes;
};
/// The result of Worker::check(), a literal.
struct InvariantViolated {
  std::string_view what;
};
// --- authentication: Admissions
/// A client authenticates or re-authenticates; answered by Admitted.
struct AdmitRequest {
  WorkerIndex worker;
  Token token = 0;
  broker::AdmissionRequest request;
};
/// The client's next message in the same exchange; answered by Admitted.
struct AdmitMore {
  WorkerIndex worker;
  Token token = 0;
  std::string data;
};
/// The client has disconnected and needs no answer.
struct AdmitNoMore {
  WorkerIndex worker;
  Token token = 0;
};
/// See broker::AdmissionPort::abandon().
struct AdmitAbandoned {
  WorkerIndex worker;
  Token token = 0;
};
/// Answer to ReviewAccess.
struct AccessReviewed {
  broker::AccessFindings findings;
};
struct ClientFlapping {
  broker::FlappingClient client;
};
// --- sessions that move between nodes: SessionMoves
/// A client wants to connect; answered by ClaimDone.
struct SessionClaim {
  WorkerIndex worker;
  Token token = 0;
  std::string client_id;
  bool clean_start = false;
};
/// [auth.bind_sessions] A claim that must not touch the session of another user.
struct BoundClaim {
  SessionClaim claim;
  std::string username;
};
/// The client of a SessionClaim has disconnected.
struct SessionUnclaimed {
  WorkerIndex worker;
  Token token = 0;
};
/// A client has connected; answered by SessionKnown if `waits`.
struct SessionRegistered {
  WorkerIndex worker;
  Token token = 0;  ///< of its SessionClaim, if it had one
  std::string client_id;
  bool clean_start = false;
  bool waits = false;
};
struct SessionReleased {
  std::string client_id;
};
/// Answer to SessionExport; without a snapshot, the session no longer exists.
struct SessionExported {
  std::string client_id;
  std::optional<std::string> snapshot;
  bool durable = false;
};
/// A session has arrived; an earlier SessionReleased referred to an older one.
struct SessionImported {
  std::string client_id;
  bool relays = false;  ///< its former owner may have messages to relay
};
struct SessionRelay {
  std::string client_id;
  std::string bytes;
};
struct SessionAdopted {
  std::string client_id;
};
// --- messages in transit: FlushBarriers
/// This worker has received all barriers of a node.
struct FlushBarrierPassed {
  std::string node;
  std::uint64_t round = 0;
};
/// A barrier that the worker waits for may have been lost with its link.
struct FlushBarrierWanted {};
// --- wills, replicated in case this node fails: Wills
struct WillLeft {
  std::string client_id;
  mqtt::MessagePtr message;
  std::uint32_t delay_s = 0;
  WallMillis detached_at = 0;  ///< 0: the client is connected
};
struct WillDropped {
  std::string client_id;
};
// --- moving clients to other nodes: Evacuation
/// Answer to SendAway.
struct SentAway {
  WorkerIndex worker;
  std::size_t sent = 0;
  std::size_t connections = 0;  ///< remaining
  std::size_t sessions = 0;
};
// --- shutdown and restart: CleanStop, ShutdownSnapshots
/// Answer to ShutDown: all connections are closed.
struct ClientsGone {
  WorkerIndex worker;
  std::vector<std::string> client_ids{};  ///< of those with a persistent session
};
/// Answer to SnapshotSessions; empty when all sessions are done.
struct SessionsSnapshotted {
  WorkerIndex worker;
  std::vector<broker::SessionSnapshot> sessions;
};
/// Answer to RestoreEnd.
struct SessionsRestored {
  WorkerIndex worker;
};
/// Sent by one worker and relayed by Control to the others.
struct QuotaUsed {
  WorkerIndex worker;
  std::shared_ptr<const broker::QuotaUse> use;
};
/// See node/streams/messages.hpp.
struct ToControlStreams {
  std::shared_ptr<StreamReport> report;
};
/// See node/queues/messages.hpp.
struct ToControlQueues {
  std::shared_ptr<QueueReport> report;
};
/// See node/integration/messages.hpp.
struct ToControlIntegration {
  std::shared_ptr<IntegrationReport> report;
};
/// A class of its own, so that it can be forward-declared.
struct ToControl
    : OneOf<SubscribeRequest, UnrouteRequest, GroupRequest, ExclusiveArrived, ExclusiveReleased,
            RetainRequest, DelayRequest, PublishDone, PromotionWanted, std::unique_ptr<QueryReply>,
            std::unique_ptr<AdmitRequest>, AdmitMore, AdmitNoMore, AdmitAbandoned, ClientFlapping,
            AccessReviewed, SessionClaim, SessionUnclaimed, SessionRegistered, SessionReleased,
            SessionExported, SessionImported, SessionRelay, SessionAdopted, SessionDescribed, SessionExpected,
            BoundClaim, BindingChecked, FlushBarrierPassed, FlushBarrierWanted, WillLeft, WillDropped,
            SentAway, ClientsGone, SessionsSnapshotted, SessionsRestored, JournalChanges, JournalStored,
            WorkerAcksEnabled, SessionCommitted, JournalRead, PageTurn, JournalBarrier, LongQueuesListed,
            BacklogPageRead, BacklogStaged, MessagesEvicted, SurplusGrew, SurplusTrimmed, SlowLinks,
            HintsHandedOver, HintsHeld, GroupsDrained, MovableSessions, QuotaUsed, SubscriberGone,
            SessionMeasured, FullBuffers, InvariantViolated, ToControlIntegration, ToControlQueues,
            ToControlStreams, std::unique_ptr<CommandRequest>> {
  using OneOf::OneOf;
};
// A variant is as large as its largest message, so large ones are passed by pointer.
static_assert(sizeof(ToControl) <= 136);

// ---------------------------------------------------------------- control -> worker

struct SubscribeDone {
  Token token = 0;
  std::vector<std::vector<mqtt::MessagePtr>> retained;
  std::vector<std::size_t> refused{};  ///< filters that another client holds exclusively
};
/// `winner` holds the same exclusive subscription and keeps it.
struct ExclusiveLost {
  std::string name;
  std::string client_id;
  std::string winner;
};
struct DelayDone {
  Token token = 0;
  broker::PublishRefusal refusal = broker::PublishRefusal::none;
  bool overdue = false;  ///< an admitted message still waits for the disk, and another answer follows
};
/// See Publishing::set_delayed_refusal().
struct DelayedRefusal {
  broker::PublishRefusal refusal = broker::PublishRefusal::none;
};
/// While it is on, publishers of retained messages are not read: the links to other nodes are too slow.
struct TablesCongested {
  bool on = false;
};
/// The change of a RetainRequest is on disk and on a second node, or needs no write.
struct Retained {
  Token token = 0;
  broker::PublishRefusal refusal = broker::PublishRefusal::none;
};
/// A member is reachable: open a forwarding link to it. `incarnation` changes whenever that node's process
/// starts.
struct PeerUp {
  Slot slot;
  std::string node;
  std::uint64_t incarnation = 0;
  bool knows_occasional = false;  ///< see mqtt::MessageParts::occasional
};
/// A member is unreachable. Unacknowledged forwards are retained for a bounded time.
struct PeerDown {
  Slot slot;
};
/// A node is no longer a member: messages that wait for it are dropped and counted, and their waits end.
struct PeerGone {
  Slot slot;
};
struct MembersChanged {
  bool alone = true;         ///< there are no other members, reachable or not
  bool complete = true;      ///< all others are reachable
  bool may_resend = false;   ///< see RecoveryReports::hints_may_exist()
  bool older_nodes = false;  ///< a member is not known to have cluster::wire::feature_identity
  bool legacy_ids = false;   ///< the same for cluster::wire::feature_message_ids

  friend bool operator==(const MembersChanged&, const MembersChanged&) = default;
};
/// The access policy has changed.
struct AccessChanged {
  broker::AccessPolicy policy;
};
/// The ACL rules of individual clients have changed.
struct AclChanged {
  struct Rules {
    broker::AclSubject whom = broker::AclSubject::client_id;
    std::string name;
    broker::AclRulesPtr rules;  ///< nullptr: there are none
  };
  std::vector<Rules> changes;
};
struct ReviewAccess {
  std::shared_ptr<const broker::ReviewOptions> options;
};
struct CommandsDone {
  Token token = 0;
};
struct AclSourcesChanged {
  bool has_backends = false;
};
/// The node cannot apply its access policy, so all clients must use another node.
struct AccessPolicyFailed {};
struct AnswersForgotten {
  broker::Forgetting what;
};
struct Admitted {
  Token token = 0;
  broker::Admission admission;
};
/// A message that no client of this node has sent: see Submissions.
struct PublishRequest {
  mqtt::MessagePtr message;
  /// A $SYS message: not counted as a client's publish, and already stored if it is retained.
  bool system = false;
  broker::Origin origin = broker::Origin::api;
  Token token = 0;  ///< answered by PublishDone; 0: nobody waits
};
/// The node's memory pressure has changed.
struct MemoryChanged {
  broker::MemoryUse use = broker::MemoryUse::normal;
};
/// The traces and the per-topic metrics have changed.
struct WatchesChanged {
  broker::TracesPtr traces;
  broker::WatchedTopics topics;
};
/// New settings; see Worker.
struct ConfigChanged {
  std::shared_ptr<const Config> config;
};
struct ShutDown {};
/// Disconnects all clients and refuses new ones, or ends that: see DiskFence.
struct FenceClients {
  bool on = false;
};
/// The same without wills: see MinorityPause.
struct PauseClients {
  bool on = false;
};
/// From this time on, publishers are acknowledged only after the next QuorumLease.
struct QuorumLease {
  TimePoint end{};
};
/// See SessionLife::restore_will().
struct RestoreWill {
  std::string client_id;
  mqtt::MessagePtr message;
  std::uint32_t delay_s = 0;
};
/// Disconnects this many clients.
struct SendAway {
  std::size_t count = 0;
  bool turn_away = false;  ///< also refuse new clients
};
// --- sessions that move between nodes: SessionMoves
struct ClaimDone {
  Token token = 0;
  bool superseded = false;   ///< a newer CONNECT with this id arrived elsewhere
  bool left_behind = false;  ///< an older session is unreachable
  bool busy = false;         ///< the session exists but has not arrived in time: the client must try again
};
struct SessionKnown {
  Token token = 0;
};
struct SessionExport {
  enum class Streaming : std::uint8_t { unsupported, if_long, next_page };

  std::string client_id;
  bool discard = false;  ///< end the session instead
  broker::Departure departure = broker::Departure::to_client;
  Streaming streaming = Streaming::unsupported;
  bool replaces_will = false;        ///< see wire::TakeOver
  bool measure = false;              ///< a session above `bytes_max` is answered by SessionMeasured
  std::size_t bytes_max = SIZE_MAX;  ///< a longer queue is streamed in pages of this size
};
struct SessionImport {
  std::string client_id;
  std::string snapshot;
  bool newer = false;          ///< than the local session of that client id
  WallMillis clock_ahead = 0;  ///< of this node, compared with the one that made the snapshot
  std::uint64_t backlog = 0;   ///< under which its queue was staged; 0: the snapshot has all of it
};
struct SessionRelayed {
  std::string client_id;
  std::string bytes;
  broker::Relayed how = broker::Relayed::in_order;
  WallMillis clock_ahead = 0;
};
struct SessionCaughtUp {
  std::string client_id;
};
struct SessionArrivalOver {
  std::string client_id;
};
struct SessionLeavingOver {
  std::string client_id;
};
struct SessionTakeBack {
  std::string client_id;
  bool arriving = false;  ///< its own former owner still relays
};
struct ProcessesChanged {
  broker::RunningProcesses running;
};
// --- messages in transit: FlushBarriers
/// The barrier follows all messages for that node. A slot of this node means all of its own workers.
struct SendFlushBarrier {
  Slot slot;
  std::uint64_t round = 0;
};
/// Requests snapshots of up to `count` more sessions. The first request stops all other work of the worker.
struct SnapshotSessions {
  std::size_t count = 0;
};
/// A session restored from its shutdown snapshot.
struct SessionRestore {
  std::string client_id;
  std::string snapshot;
  Duration grace{0};  ///< a will or expiry that fell due meanwhile waits this long
};
/// All sessions have been sent.
struct RestoreEnd {};
struct ToWorkerStreams {
  std::shared_ptr<const StreamCommand> command;
};
struct ToWorkerQueues {
  std::shared_ptr<const QueueCommand> command;
};
struct ToWorkerIntegration {
  std::shared_ptr<const IntegrationCommand> command;
};
using ToWorker =
    OneOf<SubscribeDone, RestoreWill, DescribeSession, ExpectSession, ExclusiveLost, Retained, DelayDone,
          DelayedRefusal, PeerUp, PeerDown, PeerGone, MembersChanged, ConfigChanged, MemoryChanged,
          WatchesChanged, AccessChanged, AclChanged, AclSourcesChanged, AccessRevoked, ReviewAccess,
          AnswersForgotten, Admitted, PublishRequest, Query, ShutDown, SendAway, ClaimDone, SessionKnown,
          SessionExport, SessionImport, SessionRelayed, SessionCaughtUp, SessionArrivalOver,
          SessionLeavingOver, SessionTakeBack, SendFlushBarrier, CheckBinding, ClaimRefused, SnapshotSessions,
          SessionRestore, RestoreEnd, JournalOpened, SessionsReplayed, RoutesRestored, ResumeInboundQos2,
          JournalWritten, EnableWorkerAcks, UnmetMembers, CommitSession, SessionCommittedElsewhere, PageTurn,
          JournalBarrier, SessionPromoted, HintsInherited, DiscardRestored, HoldForRestored, AssignWills,
          KeepExpired, ProcessesChanged, ExpectDuplicates, ExpectStragglers, PlacementChanged, RepeatReplay,
          DrainGroups, ListLongQueues, StageBacklog, DiscardBacklog, CancelBacklogStream, FullQueues,
          TrimSurplus, HandOverHints, FenceClients, PauseClients, QuorumLease, ListMovableSessions, QuotaUsed,
          ToWorkerIntegration, ToWorkerQueues, ToWorkerStreams, CommandsDone, AccessPolicyFailed,
          TablesCongested>;

}  // namespace meshmq::node
