#pragma once
// Replication of owned rows: sends this node's origin log to every peer, and applies every peer's log.

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <functional>
#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/contract/clocks.hpp"
#include "cluster/contract/origin_log.hpp"
#include "cluster/contract/ports.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "cluster/contract/wire.hpp"
#include "cluster/replication/client_rows.hpp"
#include "cluster/replication/deferred_rows.hpp"
#include "cluster/replication/flow_control.hpp"
#include "cluster/replication/owned_rows.hpp"
#include "cluster/replication/owned_tables.hpp"
#include "cluster/replication/snapshot.hpp"
#include "cluster/replication/stale_rows.hpp"
#include "cluster/routing/routes.hpp"

namespace meshmq::cluster {

/// Rows are stored only in their tables; this class tracks each side's position. A returning peer receives
/// the entries that it missed if the log still has them, and otherwise a streamed snapshot. Digests detect
/// unexpected differences. Thread rule: one owner. Limits: `log_entries_max` entries of history,
/// `parts_in_flight_max` parts per snapshot.
class Replicator {
 public:
  static constexpr std::size_t rows_per_part_max = Snapshot::part_rows_max;
  static constexpr unsigned parts_in_flight_max = 4;
  static constexpr Duration digest_interval = std::chrono::seconds(10);
  static constexpr Duration sync_wait = std::chrono::seconds(5);

  /// Slots below `own_slots` are this node's workers. `routes` and `ports` must outlive this object.
  Replicator(std::uint64_t incarnation, std::uint32_t own_slots, std::size_t log_entries_max,
             RouteWriter& routes, ClientRows& clients, SharedRows& shared, const Clocks& clocks,
             ClusterPorts& ports, FlowControl& flow, Logger log);

  /// Registers another owned table. Call before any peer is up.
  void add_table(LogEntry::Table id, OwnedRows& table) { tables_[id] = &table; }

  // --- own rows: each returns the number of its entry
  /// Logs a change that has already been applied to its table.
  std::uint64_t append(const LogEntry& entry, RowChange change);
  /// Applies a change to its table and logs it.
  std::uint64_t write(const LogEntry& entry);
  /// The node's first local subscriber of `filter` was added, or its last one removed.
  std::uint64_t append_route(std::string_view filter, bool add);
  /// A session started here, or its client reconnected.
  std::uint64_t set_client(ClientKey key, const ClientRow& row);
  void erase_client(ClientKey key);
  /// The members of a shared group on this node changed from `before` to `now`.
  std::uint64_t append_group(std::string_view group, topic::GroupWeight before, topic::GroupWeight now);
  /// A row of a shared table was written here.
  std::uint64_t append_shared(std::string_view key, RowStamp stamp, std::string_view value);
  /// A route changed in a way that peers need not know (another local worker has it too). Commits at
  /// end_of_turn().
  void note_local_change() { routes_changed_ = true; }
  /// Number of the newest own entry.
  std::uint64_t last() const { return log_.last(); }
  /// The newest own entry that every live peer has applied; last() if no peer is up. Late peers are ignored.
  std::uint64_t acknowledged_by_all() const;
  /// The peer has let a wait time out, and has not caught up since.
  bool is_late(const std::string& node) const;
  /// A wait for this entry timed out. Peers that lack it count as late until they have it.
  void give_up(std::uint64_t entry);
  std::vector<std::string> late_peers() const;

  // --- own shared rows, which can arrive after their entries are acknowledged: see DeferredRows
  /// The newest entry waits for further ones, until release_batch() or an entry that is not batched.
  void batch_last() {
    if (std::exchange(batch_last_, last()) + 1 != last()) batch_after_ = last() - 1;
  }
  void release_batch() { batch_last_ = 0; }
  /// What the live peers have of the shared row of an entry.
  enum class Copy : std::uint8_t {
    made,     ///< one of them has it
    pending,  ///< it is on its way to one that is not late
    skipped,  ///< all get the log only from a later entry on
    nowhere,  ///< no peer is up, or all are late
  };
  Copy copy_of(std::uint64_t entry) const;
  /// Appends a shared row again, and returns its new entry. Nothing if the log has dropped it.
  std::optional<std::uint64_t> repeat(std::uint64_t entry);
  /// A live peer has yet to confirm a deferred row up to this entry.
  bool has_deferred_rows(std::uint64_t entry, bool even_if_stalled) const;
  /// Shared rows are written faster than a working link carries them.
  bool is_congested() const;

  // --- peers
  void peer_up(const std::string& node, Slot slot, Now now);
  /// Keeps the rows, so that the peer's return needs only a delta.
  void peer_down(const std::string& node);
  /// Deletes the rows. Many routes and sessions take several turns.
  void forget(const std::string& node);
  /// True if this node has all rows of `node`, and `node` has all that were ours when it last came up.
  bool in_sync_with(const std::string& node) const;

  /// Calls `log_begins` at the point from which the peer gets every entry: later, if a snapshot takes time.
  void handle(const std::string& node, const wire::SyncRequest& frame, std::function<void()> log_begins);
  void handle(const std::string& node, const wire::Append& frame);
  void handle(const std::string& node, const wire::SnapshotPart& frame);
  void handle(const std::string& node, const wire::SnapshotAck& frame);
  void handle(const std::string& node, const wire::Ack& frame);
  void handle(const std::string& node, const wire::Digest& frame);

  /// Commits the routes if any changed, then sends new entries. An acknowledgement is sent one turn after its
  /// commit, so that rows written without knowledge of the routes precede it. Returns true if one is pending,
  /// or work in slices remains: call again after the pending events are handled.
  [[nodiscard]] bool end_of_turn();
  /// Shows the workers the routes that have changed in this turn, without waiting for its end.
  void commit_routes();
  void tick(Now now);

  // --- verification
  /// This node's position in a peer's log, without checksums.
  wire::OwnerState position_of(const std::string& node) const;
  /// The rows of all tables and owners.
  using TableRow = std::pair<LogEntry::Table, OwnedRow>;
  Cursor<TableRow> scan() const;
  /// Whether scan() may still find rows that the peer no longer has.
  bool has_stale_rows(const std::string& node) const;
  /// The checksums that are updated with each change.
  const wire::TableSums& own_sums() const { return own_sums_; }
  wire::TableSums sums_of(const std::string& node) const;
  /// Distrusts the local replica of this peer's rows, and fetches them again.
  void fetch_anew(const std::string& node);

  /// Corrupts one replicated row of `node`, as a bug or bad memory would. For tests of the repair.
  void damage_for_test(const std::string& node, std::string_view filter);

  std::uint64_t bytes_sent() const { return bytes_sent_; }
  /// The number of peers' rows that have changed here.
  std::uint64_t rows_changed() const { return rows_changed_; }
  /// The number of shared table rows that peers have changed here.
  std::uint64_t shared_rows_changed() const { return shared_rows_changed_; }

 private:
  /// Our position in a peer's log.
  struct Incoming {
    std::uint64_t incarnation = 0;
    std::uint64_t applied = 0;
    wire::TableSums sums{};
    bool sync_requested = false;
    bool has_leftovers = false;  ///< erasing its earlier rows was interrupted
    TimePoint ask_again{};       ///< when an unanswered request is repeated
    bool ack_due = false;
    /// Entries were applied whose Ack must follow our shared rows. SUBACK relies on that to find them.
    bool ack_follows_rows = false;
    std::optional<wire::Ack> ack{};  ///< sent at the end of the next turn
    /// Each waits until our rows up to that entry are on the link.
    std::deque<std::pair<wire::Ack, std::uint64_t>> held_acks{};
    bool snapshot = false;  ///< one is streaming in
    /// Set from the start of a snapshot that replaces earlier rows until those are erased. Once the snapshot
    /// is complete, `sums` does not include them.
    std::unique_ptr<StaleRows> stale{};
    wire::TableSums snapshot_sums{};
  };
  /// A peer's position in our log.
  struct Outgoing {
    bool streaming = false;  ///< it requested the log; every new entry is sent
    std::uint64_t sent = 0;
    std::uint64_t acknowledged = 0;
    std::uint64_t given_up = 0;  ///< the entry for which a wait timed out
    std::uint64_t goal = 0;      ///< last() at the time of its request
    /// last() at the time of its first request on this link, when it compares the shared tables.
    std::optional<std::uint64_t> compared_at{};
    std::uint64_t snapshot_seq = 0;
    bool awaits_snapshot = false;
    /// The position in the request that a snapshot answers, until the peer has acknowledged all of it.
    std::optional<std::uint64_t> requested_at{};
    std::function<void()> log_begins{};
    std::shared_ptr<const Snapshot> snapshot;  ///< set while it streams out
    std::size_t parts_sent = 0;
    unsigned parts_in_flight = 0;
  };
  struct Peer {
    Peer(FlowControl& flow, const std::string& node) : deferred(flow, node) {}

    Slot slot;
    bool up = false;
    Incoming in;
    Outgoing out;
    DeferredRows deferred;
  };

  void send(const std::string& node, const wire::Frame& frame);

  void prefetch(std::span<const LogEntry> rows) const;
  void request_sync(const std::string& node, Peer& peer, std::uint64_t incarnation);
  void apply(Peer& peer, const std::string& node, const LogEntry& entry);
  void count(wire::TableSums& sums, LogEntry::Table table, RowChange change);
  void continue_snapshot();
  void send_snapshot(const std::string& node, Peer& peer, std::shared_ptr<const Snapshot> snapshot);
  void start_snapshot(const std::string& node, Peer& peer);
  void send_parts(const std::string& node, Peer& peer);
  void finish_snapshot(Incoming& in);
  static void cancel_snapshot(Incoming& in);
  /// One slice for each peer that has some. Returns whether any are left.
  bool erase_stale_rows();
  void send_entries(const std::string& node, Peer& peer);
  void send_acks(const std::string& node, Peer& peer);
  Peer* find_up(const std::string& node);

  std::uint64_t incarnation_;
  OriginLog log_;
  RouteWriter& routes_;
  ClientRows& clients_;
  RouteRows route_rows_;
  SessionRows session_rows_;
  GroupRows group_rows_;
  std::map<LogEntry::Table, OwnedRows*> tables_;
  SharedRows& shared_;
  const Clocks& clocks_;
  ClusterPorts& ports_;
  FlowControl& flow_;
  Logger logger_;
  std::map<std::string, Peer> peers_;
  std::list<StaleRows> forgotten_;
  std::shared_ptr<Snapshot> next_snapshot_;  ///< set while it is being made
  std::weak_ptr<const Snapshot> last_snapshot_;
  std::uint64_t last_snapshot_seq_ = 0;
  std::uint64_t batch_after_ = 0;  ///< the entries after this one, up to batch_last_, may wait
  std::uint64_t batch_last_ = 0;
  bool routes_changed_ = false;
  wire::TableSums own_sums_;
  std::uint64_t bytes_sent_ = 0;
  std::uint64_t rows_changed_ = 0;
  std::uint64_t shared_rows_changed_ = 0;
  TimePoint next_digest_{};
};

}  // namespace meshmq::cluster
