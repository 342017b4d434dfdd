#pragma once
// What nodes say to each other about copies of their journals: docs/wire/copies-v1.md.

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
#include "node/contract/peer_frames.hpp"
#include "node/contract/store.hpp"

namespace meshmq::node {

/// Names a journal from its first row on: an empty disk has another one.
using LogId = std::uint64_t;
using ReplicaId = std::uint64_t;

/// How far a journal has come. A new term begins before anything counts as kept without a copy that was
/// waited for until then.
struct LogPosition {
  LogId log = 0;
  std::uint64_t term = 0;
  std::uint64_t batch = 0;

  bool includes(const LogPosition& other) const {
    return log == other.log && std::tie(term, batch) >= std::tie(other.term, other.batch);
  }
  friend bool operator==(const LogPosition&, const LogPosition&) = default;
};

/// What has become of a journal. All nodes pass it on, and both numbers only grow.
struct JournalStatus {
  std::string primary{};
  std::uint64_t term = 0;  ///< the latest that anybody has heard of
  LogPosition promoted{};  ///< all that counted as kept up to here has woken elsewhere

  friend bool operator==(const JournalStatus&, const JournalStatus&) = default;
};
using JournalStatuses = std::map<LogId, JournalStatus>;

/// A complete copy, as its keeper tells of it.
struct ReplicaInfo {
  enum class State : std::uint8_t { streaming, detached, promoting, routes_published };

  std::string primary{};
  LogPosition position{};
  State state = State::detached;
  bool exact = false;  ///< the copy has all that was kept in its term: its keeper has not crashed since
  std::uint64_t included_by = 0;  ///< the incarnation of its home that is known to have all of it

  /// The position up to which waking this copy leaves nothing out.
  LogPosition reach() const { return {position.log, position.term, exact ? UINT64_MAX : position.batch}; }
};

/// Pairs of running nodes: the first one's routes do not reach the second.
using BrokenLinks = std::set<std::pair<std::string, std::string>>;

namespace replica_wire {

/// A node's own journal and the copies that it keeps; sent to all whenever it changes.
struct Report {
  static constexpr PeerFrame kind = PeerFrame::replica_report;
  std::uint64_t incarnation = 0;
  LogPosition start{};       ///< what this process found on its disk
  bool settled = false;      ///< the node knows which of those sessions are still its own
  bool syncing = false;      ///< a copy of its journal is being made
  bool has_room = true;      ///< for copies
  bool any_durable = false;  ///< some node has had a durable session
  std::vector<ReplicaInfo> replicas{};
  JournalStatuses statuses{};
  BrokenLinks broken_links{};
};
/// Changed rows, or rows of the snapshot. The pieces of one batch count together.
struct Rows {
  static constexpr PeerFrame kind = PeerFrame::replica_rows;
  ReplicaId replica = 0;
  std::uint64_t number = 0;  ///< from 1; 0: more pieces of this batch follow
  bool complete = false;     ///< the snapshot is through
  LogPosition position{};
  std::string_view rows{};
};
struct Replicated {
  static constexpr PeerFrame kind = PeerFrame::replicated;
  ReplicaId replica = 0;
  std::uint64_t number = 0;
};
/// The home goes on without this copy.
struct Released {
  static constexpr PeerFrame kind = PeerFrame::replica_released;
  ReplicaId replica = 0;
};
/// A client asks for a session of this node.
struct Promote {
  static constexpr PeerFrame kind = PeerFrame::promote;
  std::string primary;
};
/// Messages that the home of a woken copy may have routed already.
struct Duplicates {
  static constexpr PeerFrame kind = PeerFrame::duplicates;
  std::vector<std::uint64_t> ids;
};
/// `cluster verify` asks a home to compare its copies.
struct Verify {
  static constexpr PeerFrame kind = PeerFrame::replica_verify;
  std::uint64_t id = 0;
};
/// What a home has found of one copy.
struct Finding {
  enum class Outcome : std::uint8_t { compared, incomplete, silent };

  std::string replica_node;
  Outcome outcome = Outcome::incomplete;
  std::uint64_t rows = 0;
  std::uint64_t unequal = 0;
};
struct Verified {
  static constexpr PeerFrame kind = PeerFrame::replica_verified;
  std::uint64_t id = 0;
  bool done = false;  ///< false: the home is still at work, and has no findings
  std::vector<Finding> findings{};
};
/// The rows of a journal in [from, to), behind all Rows so far.
struct Sums {
  static constexpr PeerFrame kind = PeerFrame::replica_sums;
  ReplicaId replica = 0;
  std::uint64_t page = 0;
  std::string from;
  std::string to;
  std::map<std::string, std::uint64_t> rows{};  ///< keys, and the hashes of their values
};
/// How many rows of that page differ in the copy.
struct Unequal {
  static constexpr PeerFrame kind = PeerFrame::replica_unequal;
  std::uint64_t page = 0;
  std::uint64_t rows = 0;
};
using Frame =
    std::variant<Report, Rows, Replicated, Released, Promote, Duplicates, Verify, Verified, Sums, Unequal>;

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
