#pragma once
// The frames of journal replication: docs/wire/copies-v1.md. For fields(), see base/fields.hpp.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "node/contract/peer_frames.hpp"
#include "node/contract/store.hpp"

namespace meshmq::node {

/// Identifies a journal for its whole life: an empty disk gets a new id.
using LogId = std::uint64_t;
using ReplicaId = std::uint64_t;

/// A position in a journal. The primary begins a new term before it commits anything without a replica that
/// was in sync until then.
struct LogPosition {
  LogId log = 0;
  std::uint64_t term = 0;
  std::uint64_t batch = 0;

  bool includes(const LogPosition& other) const {
    return log == other.log && std::tie(term, batch) >= std::tie(other.term, other.batch);
  }
  friend bool operator==(const LogPosition&, const LogPosition&) = default;
  static void fields(auto& io, auto& f) { io(f.log, f.term, f.batch); }
};

/// Gossiped by all nodes; both numbers only grow.
struct JournalStatus {
  std::string primary{};
  std::uint64_t term = 0;  ///< the latest known to any node
  LogPosition promoted{};  ///< all that was committed up to here has failed over

  friend bool operator==(const JournalStatus&, const JournalStatus&) = default;
};
using JournalStatuses = std::map<LogId, JournalStatus>;

/// A complete replica, as its node reports it.
struct ReplicaInfo {
  /// Older nodes take `some_published` for `promoting`.
  enum class State : std::uint8_t { streaming, detached, promoting, routes_published, some_published };

  std::string primary{};
  LogPosition position{};
  State state = State::detached;
  bool exact = false;             ///< it has all commits of its term: its node has not restarted since
  std::uint64_t included_by = 0;  ///< the primary's incarnation that is known to contain it

  /// Promoting this replica covers everything up to this position.
  LogPosition reach() const { return {position.log, position.term, exact ? UINT64_MAX : position.batch}; }
  static void fields(auto& io, auto& f) { io(f.primary, f.position, f.state, f.exact, f.included_by); }
};

/// Pairs of running nodes: the first one's routes do not reach the second.
using BrokenLinks = std::set<std::pair<std::string, std::string>>;

namespace replica_wire {

/// A node's own journal and the replicas that it holds; broadcast on every change.
struct Report {
  static constexpr PeerFrame kind = PeerFrame::replica_report;
  std::uint64_t incarnation = 0;
  LogPosition start{};       ///< what this process found on its disk
  bool settled = false;      ///< the node knows which of those sessions it still owns
  bool syncing = false;      ///< its older replicas are still needed
  bool has_room = true;      ///< for replicas
  bool any_durable = false;  ///< some node has had a durable session
  std::vector<ReplicaInfo> replicas{};
  JournalStatuses statuses{};
  BrokenLinks broken_links{};
  static void fields(auto& io, auto& f);
};
/// Changed rows, or rows of the initial sync. The pieces of one batch are applied together.
struct Rows {
  static constexpr PeerFrame kind = PeerFrame::replica_rows;
  ReplicaId replica = 0;
  std::uint64_t number = 0;  ///< from 1; 0: more pieces of this batch follow
  bool complete = false;     ///< the initial sync, or the catch-up, is complete
  LogPosition position{};
  std::string_view rows{};
  static void fields(auto& io, auto& f) {
    io(f.replica, f.number, f.complete, f.position);
    io.bytes32(f.rows);
  }
};
struct Replicated {
  static constexpr PeerFrame kind = PeerFrame::replicated;
  ReplicaId replica = 0;
  std::uint64_t number = 0;  ///< 0: one more piece has arrived
  static void fields(auto& io, auto& f) { io(f.replica, f.number); }
};
/// The primary continues without this replica.
struct Released {
  static constexpr PeerFrame kind = PeerFrame::replica_released;
  ReplicaId replica = 0;
  static void fields(auto& io, auto& f) { io(f.replica); }
};
/// The primary wants to continue a replica that it has released.
struct Resume {
  static constexpr PeerFrame kind = PeerFrame::replica_resume;
  ReplicaId replica = 0;
  std::uint64_t number = 0;  ///< in the sequence of the replica's Rows, which continues after it
  static void fields(auto& io, auto& f) { io(f.replica, f.number); }
};
struct Position {
  static constexpr PeerFrame kind = PeerFrame::replica_position;
  ReplicaId replica = 0;
  std::uint64_t number = 0;
  LogPosition position{};  ///< all zero: the replica cannot be continued
  static void fields(auto& io, auto& f) { io(f.replica, f.number, f.position); }
};
/// Instead of a page of the initial sync, which an older replica may have: the rows in [from, to).
struct PageOffer {
  static constexpr PeerFrame kind = PeerFrame::page_offer;
  ReplicaId replica = 0;
  std::string from;
  std::string to;
  std::uint64_t rows = 0;
  std::uint64_t checksum = 0;
  static void fields(auto& io, auto& f) {
    io(f.replica);
    io.bytes32(f.from);
    io.bytes32(f.to);
    io(f.rows, f.checksum);
  }
};
struct PageReused {
  static constexpr PeerFrame kind = PeerFrame::page_reused;
  enum class Outcome : std::uint8_t { copied, differs, no_replica };

  ReplicaId replica = 0;
  Outcome outcome = Outcome::no_replica;
  static void fields(auto& io, auto& f) { io(f.replica, f.outcome); }
};
/// The replicas that a node has but does not report: see HeldBackReplicas.
struct HeldBack {
  static constexpr PeerFrame kind = PeerFrame::held_back;
  std::vector<LogPosition> positions{};
  static void fields(auto& io, auto& f) { io.repeated(f.positions); }
};
/// A client needs a session of this primary.
struct Promote {
  static constexpr PeerFrame kind = PeerFrame::promote;
  std::string primary;
  Duration delay{0};  ///< for the primary to return; older nodes ignore it
  static void fields(auto& io, auto& f);
};
/// A client waits for the replica that is being promoted.
struct SessionWanted {
  static constexpr PeerFrame kind = PeerFrame::session_wanted;
  std::string client_id;
  static void fields(auto& io, auto& f) { io(f.client_id); }
};
/// The replica at this position has no session of that client, or the session is running by now.
struct SessionAbsent {
  static constexpr PeerFrame kind = PeerFrame::session_absent;
  std::string client_id;
  LogPosition position{};
  static void fields(auto& io, auto& f) { io(f.client_id, f.position); }
};
/// Messages that the primary of a promoted replica may already have routed.
struct Duplicates {
  static constexpr PeerFrame kind = PeerFrame::duplicates;
  std::vector<std::uint64_t> ids;
  static void fields(auto& io, auto& f) { io.repeated(f.ids); }
};
/// `cluster verify` asks a primary to compare its replicas.
struct Verify {
  static constexpr PeerFrame kind = PeerFrame::replica_verify;
  std::uint64_t id = 0;
  static void fields(auto& io, auto& f) { io(f.id); }
};
/// The result for one replica.
struct Finding {
  enum class Outcome : std::uint8_t { compared, incomplete, silent };

  std::string replica_node;
  Outcome outcome = Outcome::incomplete;
  std::uint64_t rows = 0;
  std::uint64_t unequal = 0;
  static void fields(auto& io, auto& f) { io(f.replica_node, f.outcome, f.rows, f.unequal); }
};
struct Verified {
  static constexpr PeerFrame kind = PeerFrame::replica_verified;
  std::uint64_t id = 0;
  bool done = false;  ///< false: a progress report without findings
  std::vector<Finding> findings{};
  static void fields(auto& io, auto& f) {
    io(f.id, f.done);
    io.repeated(f.findings);
  }
};
/// Checksums of the rows in [from, to), after all Rows sent so far.
struct Sums {
  static constexpr PeerFrame kind = PeerFrame::replica_sums;
  ReplicaId replica = 0;
  std::uint64_t page = 0;
  std::string from;
  std::string to;
  std::map<std::string, std::uint64_t> rows{};  ///< keys, and the hashes of their values
  static void fields(auto& io, auto& f);
};
/// How many rows of that page differ in the replica.
struct Unequal {
  static constexpr PeerFrame kind = PeerFrame::replica_unequal;
  std::uint64_t page = 0;
  std::uint64_t rows = 0;
  static void fields(auto& io, auto& f) { io(f.page, f.rows); }
};
using Frame =
    std::variant<Report, Rows, Replicated, Released, Resume, Position, Promote, SessionWanted, SessionAbsent,
                 Duplicates, Verify, Verified, Sums, Unequal, PageOffer, PageReused, HeldBack>;

std::string encode(const Frame& frame);
/// Rows borrow from `bytes`.
Result<Frame> decode(std::string_view bytes);

void write_row(std::string& rows, const StoreChange& change);
Result<StoreBatch> read_rows(std::string_view rows);
void write_position(ByteWriter& w, const LogPosition& position);
LogPosition read_position(ByteReader& r);
void write_statuses(ByteWriter& w, const JournalStatuses& statuses);
JournalStatuses read_statuses(ByteReader& r);

}  // namespace replica_wire

}  // namespace meshmq::node
