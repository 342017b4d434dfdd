#pragma once
// The frames between the control threads of two nodes: docs/wire/control-v1.md. Frozen once released.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/one_of.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/contract/heal_record.hpp"
#include "cluster/contract/membership.hpp"
#include "cluster/contract/origin_log.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "cluster/contract/version_vector.hpp"

namespace meshmq::cluster::wire {

/// The supported protocol versions. Peers use the highest that both support.
inline constexpr std::uint16_t version_min = 1;
inline constexpr std::uint16_t version_max = 1;

/// Feature bits; peers use those that both have. This one: digests exclude tombstones, and come with the
/// version vector.
inline constexpr std::uint64_t feature_heard = 1;
/// A session's new owner confirms when it has committed the session.
inline constexpr std::uint64_t feature_kept = 2;
/// The node has cluster.partition_handling = pause_minority. It is a setting, and so not among `features`.
inline constexpr std::uint64_t feature_quorum = 134217728;
/// Journal replication, snapshots with former owners, and hint replay.
inline constexpr std::uint64_t feature_copies = 4;
/// Snapshots of sessions with their attributes, such as the zone.
inline constexpr std::uint64_t feature_attributes = 8;
/// Long queues are copied page by page before their sessions move.
inline constexpr std::uint64_t feature_backlog = 32;
/// The frame FreeSpace.
inline constexpr std::uint64_t feature_free_space = 1U << 14;
/// Forwarded messages may be marked as occasional.
inline constexpr std::uint64_t feature_occasional = feature_free_space;
/// Duplicates are recognized by the id of the message alone, whatever its Subscription Identifiers.
inline constexpr std::uint64_t feature_message_ids = feature_free_space;
/// A primary keeps its replica on a stopping node if no other node can take it.
inline constexpr std::uint64_t feature_last_replica = feature_free_space;
/// A replica node confirms each piece of a batch, and moves have the frame Awaited.
inline constexpr std::uint64_t feature_byte_budget = feature_free_space;
/// Replicas catch up from their position, and a node that promotes one answers requests for its sessions.
inline constexpr std::uint64_t feature_resume = 65536;
/// Nodes exchange their profiles: settings that should agree, and the seed of client keys.
inline constexpr std::uint64_t feature_profile = 64;
/// The node runs rules, and the consumers of lanes.
inline constexpr std::uint64_t feature_rules = 128;
/// The node serves declared queues and their consumers.
inline constexpr std::uint64_t feature_queues = 262144;
/// The node serves streams and their readers.
inline constexpr std::uint64_t feature_streams = std::uint64_t{1} << 42;
/// ACL lists, and bans by regular expression or network.
inline constexpr std::uint64_t feature_acl_lists = 256;
/// The frame Cleared, and settings whose default differs from the same value set explicitly.
inline constexpr std::uint64_t feature_identity = 1048576;
/// Takes over the hints of a node that stops or leaves.
inline constexpr std::uint64_t feature_handover = 4096;
/// Wills and delayed messages may carry the attributes of their client.
inline constexpr std::uint64_t feature_client_attributes = 1U << 23;
/// The node tells whose a session is, for auth.bind_sessions.
inline constexpr std::uint64_t feature_binding = std::uint64_t{1} << 32;
/// The frames of docs/wire/recovery-v1.md.
inline constexpr std::uint64_t feature_recovery = std::uint64_t{1} << 33;
/// The node writes the Sparkplug births that it sees to their shared table.
inline constexpr std::uint64_t feature_births = 1U << 29;
/// A resource may have the setting give_up_after, and a queue clean_returns.
inline constexpr std::uint64_t feature_retry_limits = 1U << 30;
/// The frames CreditRequest, Credit and Piece.
inline constexpr std::uint64_t feature_flow_control = std::uint64_t{1} << 47;
inline constexpr std::uint64_t features =
    feature_recovery | feature_client_attributes | feature_handover | feature_acl_lists | feature_rules |
    feature_profile | feature_backlog | feature_attributes | feature_heard | feature_kept | feature_copies |
    feature_resume | feature_queues | feature_identity | feature_free_space | feature_births |
    feature_retry_limits | feature_binding | feature_streams | feature_flow_control;

/// The first frame from each side.
struct Hello {
  std::uint16_t version_min = wire::version_min;
  std::uint16_t version_max = wire::version_max;
  std::uint64_t incarnation = 0;
  ClusterId cluster{};
  MemberRecords records{};
  bool open = true;  ///< no operator has removed this node
  std::uint64_t features = wire::features;
  WallMillis sent_at = 0;  ///< by the sender's clock; 0: not sent
  std::string rack{};      ///< node.rack
  /// cluster.static.seeds; empty with any other kind of discovery.
  std::vector<std::string> seeds{};
  WallMillis system_ahead = 0;  ///< see Clocks::system_ahead()

  /// Whether both sides share a version. If not, only the two version numbers are meaningful.
  [[nodiscard]] bool is_understood() const {
    return version_min <= wire::version_max && version_max >= wire::version_min;
  }
};
/// Membership changed.
struct View {
  ClusterId cluster;
  MemberRecords records;
};
/// The sender left that cluster at this stamp, so the receiver's record of that term is obsolete.
struct Left {
  ClusterId cluster;
  Stamp since;
  std::uint32_t term = 0;
};
struct JoinRequest {
  bool proof = false;  ///< accept only if the receiver can connect back
};
struct JoinAccept {
  ClusterId cluster;
  MemberRecords records;
  std::vector<std::string> running;
};
struct JoinRefuse {
  std::string reason;
};
/// The sender's position in the receiver's log. The response is Append or SnapshotPart.
struct SyncRequest {
  std::uint64_t incarnation = 0;
  std::uint64_t seq = 0;
};
struct Append {
  std::uint64_t incarnation = 0;
  std::uint64_t first_seq = 0;
  std::vector<LogEntry> entries;
};
/// A part of all rows as they were at log position `seq`.
struct SnapshotPart {
  std::uint64_t incarnation = 0;
  std::uint64_t seq = 0;
  bool first = false;
  bool last = false;
  std::vector<LogEntry> rows;
};
/// The receiver has room for one more part.
struct SnapshotAck {
  std::uint64_t seq = 0;
};
struct Ack {
  std::uint64_t incarnation = 0;
  std::uint64_t seq = 0;
};
/// Number of rows, and the XOR of their digests.
struct TableSum {
  std::uint64_t rows = 0;
  std::uint64_t digest = 0;

  friend bool operator==(const TableSum&, const TableSum&) = default;
};
/// A table that is not listed is empty.
using TableSums = std::map<LogEntry::Table, TableSum>;
inline TableSum sum_of(const TableSums& sums, LogEntry::Table table) {
  const auto it = sums.find(table);
  return it == sums.end() ? TableSum() : it->second;
}
/// Checksums of the sender's own rows at `seq`. A receiver that disagrees about a known table requests a
/// snapshot.
struct Digest {
  std::uint64_t incarnation = 0;
  std::uint64_t seq = 0;
  TableSums sums{};
};

/// Checksums of the shared tables.
struct SharedDigest {
  BucketDigests digests{};
  /// These two are sent only between nodes that have feature_heard.
  std::optional<VersionVector> heard{};
  WallMillis sent_at = 0;
  WallMillis system_ahead = 0;  ///< see Clocks::system_ahead()
};
/// Requests the receiver's rows in these buckets.
struct SharedRequest {
  BucketSet buckets;
};
struct SharedRow {
  std::string key;
  RowStamp stamp;
  std::string value;
};
struct SharedPart {
  bool last = false;
  std::vector<SharedRow> rows;
};

/// Opaque bytes between the owners of two Cluster objects.
struct Message {
  std::string bytes;
};

/// The nodes to which the sender has an established link, including itself. Sent on every change.
struct Sight {
  std::vector<std::string> running;
};
/// The sender is shutting down gracefully.
struct Shutdown {
  bool soon = false;  ///< not yet, but it accepts no more sessions
};

// --- healing a partition: see Healing
/// The members that the sender saw running during the partition, including itself.
struct HealReport {
  std::vector<std::string> view;
  WallMillis split_at = 0;
};
struct HealBegin {
  HealRecord heal;
};
/// The sender is in sync with all members.
struct HealDone {
  std::uint64_t id = 0;
  Merged merged;
};
struct HealOver {
  HealRecord heal;
};
/// An operator requests healing, with cluster.autoheal = off.
struct HealNow {};

// --- consistency check: see Verification
struct VerifyRequest {
  std::uint64_t id = 0;
};
/// The sender's position in an owner's log, and the checksums of that owner's rows.
struct OwnerState {
  std::uint64_t incarnation = 0;
  std::uint64_t seq = 0;
  TableSums sums{};
};
struct VerifyReply {
  std::uint64_t id = 0;
  MemberRecords records{};
  std::map<std::string, OwnerState> owners{};
  std::map<std::uint8_t, TableSum> shared{};  ///< by table number; with the last hour's tombstones
  std::optional<std::map<std::uint8_t, TableSum>> rows{};  ///< the same without tombstones
};
/// The receiver must fetch this owner's rows again. Without an owner, it must compare the shared tables.
struct Resync {
  std::string owner;
};

// --- leases, between nodes with feature_quorum: see Quorum
struct LeaseRequest {
  std::uint64_t round = 0;
  Duration hold{0};  ///< how long a vote binds the voter
  bool active = false;
  bool wants_vote = false;              ///< the sender is recorded as stopped
  std::vector<std::string> unlinked{};  ///< the members to which it has no link
  bool on_probation = false;            ///< it wants no lease yet

  bool lacks(const std::string& node) const { return std::ranges::count(unlinked, node) != 0; }
};
struct LeaseReply {
  std::uint64_t round = 0;
  bool granted = false;
  bool active = false;                ///< the voter itself
  std::vector<std::string> denied{};  ///< the unlinked members that get no vote while this one holds
  bool dispensable = false;           ///< a majority serves all sessions without the requester
  std::vector<std::string> hears{};   ///< the active nodes whose requests keep arriving
};

// --- flow control of bulk data: see FlowControl
struct CreditRequest {
  std::uint64_t number = 0;
};
/// The sender has handled everything before that request.
struct Credit {
  std::uint64_t number = 0;
};
/// A part of an encoded frame. Other frames may come between its pieces.
struct Piece {
  bool first = false;
  bool last = false;
  std::string bytes;
};

using Frame = OneOf<Hello, View, Left, JoinRequest, JoinAccept, JoinRefuse, SyncRequest, Append, SnapshotPart,
                    SnapshotAck, Ack, Digest, SharedDigest, SharedRequest, SharedPart, Message, Sight,
                    Shutdown, HealReport, HealBegin, HealDone, HealOver, HealNow, VerifyRequest, VerifyReply,
                    Resync, LeaseRequest, LeaseReply, CreditRequest, Credit, Piece>;

std::string encode(const Frame& frame);
Result<Frame> decode(std::string_view bytes);

void write(ByteWriter& w, const Stamp& stamp);
void write(ByteWriter& w, const MemberRecords& records);
void write(ByteWriter& w, RowStamp stamp);
void write_version_vector(ByteWriter& w, const VersionVector& heard);
VersionVector read_version_vector(ByteReader& r);
Stamp read_stamp(ByteReader& r);
RowStamp read_row_stamp(ByteReader& r);
/// Empty if the input is truncated; the reader's ok() is then false.
MemberRecords read_records(ByteReader& r);

}  // namespace meshmq::cluster::wire
