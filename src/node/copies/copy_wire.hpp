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
using CopyId = std::uint64_t;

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
struct LogFate {
  std::string home{};
  std::uint64_t term = 0;  ///< the latest that anybody has heard of
  LogPosition woken{};     ///< all that counted as kept up to here has woken elsewhere

  friend bool operator==(const LogFate&, const LogFate&) = default;
};
using LogFates = std::map<LogId, LogFate>;

/// A complete copy, as its keeper tells of it.
struct CopyInfo {
  enum class State : std::uint8_t { fed, resting, waking, routed };

  std::string home{};
  LogPosition position{};
  State state = State::resting;
  bool exact = false;  ///< the copy has all that was kept in its term: its keeper has not crashed since
  std::uint64_t included_by = 0;  ///< the incarnation of its home that is known to have all of it

  /// The position up to which waking this copy leaves nothing out.
  LogPosition reach() const { return {position.log, position.term, exact ? UINT64_MAX : position.batch}; }
};

/// Pairs of running nodes: the first one's routes do not reach the second.
using Cuts = std::set<std::pair<std::string, std::string>>;

namespace copy_wire {

/// A node's own journal and the copies that it keeps; sent to all whenever it changes.
struct Report {
  static constexpr PeerFrame kind = PeerFrame::copy_report;
  std::uint64_t incarnation = 0;
  LogPosition start{};       ///< what this process found on its disk
  bool settled = false;      ///< the node knows which of those sessions are still its own
  bool seeding = false;      ///< a copy of its journal is being made
  bool has_room = true;      ///< for copies
  bool any_durable = false;  ///< some node has had a durable session
  std::vector<CopyInfo> copies{};
  LogFates fates{};
  Cuts cuts{};
};
/// Changed rows, or rows of the snapshot. The pieces of one batch count together.
struct Rows {
  static constexpr PeerFrame kind = PeerFrame::copy_rows;
  CopyId copy = 0;
  std::uint64_t number = 0;  ///< from 1; 0: more pieces of this batch follow
  bool complete = false;     ///< the snapshot is through
  LogPosition position{};
  std::string_view rows{};
};
struct Copied {
  static constexpr PeerFrame kind = PeerFrame::copied;
  CopyId copy = 0;
  std::uint64_t number = 0;
};
/// The home goes on without this copy.
struct Released {
  static constexpr PeerFrame kind = PeerFrame::copy_released;
  CopyId copy = 0;
};
/// A client asks for a session of this node.
struct Wake {
  static constexpr PeerFrame kind = PeerFrame::wake;
  std::string home;
};
/// Messages that the home of a woken copy may have routed already.
struct Twice {
  static constexpr PeerFrame kind = PeerFrame::twice;
  std::vector<std::uint64_t> ids;
};
/// `cluster verify` asks a home to compare its copies.
struct Verify {
  static constexpr PeerFrame kind = PeerFrame::copy_verify;
  std::uint64_t id = 0;
};
/// What a home has found of one copy.
struct Finding {
  enum class Outcome : std::uint8_t { compared, incomplete, silent };

  std::string keeper;
  Outcome outcome = Outcome::incomplete;
  std::uint64_t rows = 0;
  std::uint64_t unequal = 0;
};
struct Verified {
  static constexpr PeerFrame kind = PeerFrame::copy_verified;
  std::uint64_t id = 0;
  bool done = false;  ///< false: the home is still at work, and has no findings
  std::vector<Finding> findings{};
};
/// The rows of a journal in [from, to), behind all Rows so far.
struct Sums {
  static constexpr PeerFrame kind = PeerFrame::copy_sums;
  CopyId copy = 0;
  std::uint64_t page = 0;
  std::string from;
  std::string to;
  std::map<std::string, std::uint64_t> rows{};  ///< keys, and the hashes of their values
};
/// How many rows of that page differ in the copy.
struct Unequal {
  static constexpr PeerFrame kind = PeerFrame::copy_unequal;
  std::uint64_t page = 0;
  std::uint64_t rows = 0;
};
using Frame = std::variant<Report, Rows, Copied, Released, Wake, Twice, Verify, Verified, Sums, Unequal>;

std::string encode(const Frame& frame);
/// Rows borrow from `bytes`.
Result<Frame> decode(std::string_view bytes);

void write_row(std::string& rows, const StoreChange& change);
Result<StoreBatch> read_rows(std::string_view rows);
void write_position(ByteWriter& w, const LogPosition& position);
LogPosition read_position(ByteReader& r);
void write_fates(ByteWriter& w, const LogFates& fates);
LogFates read_fates(ByteReader& r);

}  // namespace copy_wire

}  // namespace meshmq::node
