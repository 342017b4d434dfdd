#pragma once
// Anti-entropy for the shared tables: nodes compare checksums and pull the buckets that differ.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/contract/clocks.hpp"
#include "cluster/contract/membership.hpp"
#include "cluster/contract/ports.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "cluster/contract/version_vector.hpp"
#include "cluster/contract/wire.hpp"
#include "cluster/replication/flow_control.hpp"

namespace meshmq::cluster {

/// New writes travel in the origin logs. This class finds what those cannot bring: rows of nodes that are now
/// down, or that a peer wrote while the link was down. Peers compare as soon as they connect, each with the
/// checksums from when it started sending its log, so that no row falls in between. Later they compare
/// periodically, and act only on a difference that is stable on both sides, because rows may be in flight.
///
/// A node sends its VersionVector with its checksums. If a peer offers a row that the local vector covers and
/// that is missing here, the row was deleted: it is rejected, and the peer is told. A node that was down, or
/// was restored from an old disk, thus applies the deletions and still contributes its new rows. See
/// docs/adr/0014-deleted-rows.md. Thread rule: one owner. Limit: one pull at a time, `part_bytes_max`.
class SharedSync final : public Deletions {
 public:
  static constexpr Duration interval = std::chrono::seconds(10);
  static constexpr Duration pull_wait = std::chrono::seconds(30);
  static constexpr std::size_t part_bytes_max = 256 * 1024;
  /// Nodes of earlier versions keep tombstones for this long, and include them in their checksums.
  static constexpr Duration early_mark_keep = std::chrono::hours(1);

  /// `writer` identifies this run of the node, and differs from all earlier ones.
  SharedSync(SharedRows& rows, ClusterPorts& ports, FlowControl& flow, Clocks& clocks, Logger log,
             std::uint64_t writer, ClusterId cluster)
      : rows_(rows),
        ports_(ports),
        flow_(flow),
        clocks_(clocks),
        log_(log),
        writer_(writer),
        cluster_(cluster) {}

  /// The stamp for a row that is written here now.
  RowStamp stamp(std::uint64_t time) {
    version_vector_.raise(writer_, time);
    last_stamp_time_ = time;
    return {time, writer_};
  }
  std::uint64_t last_stamp_time() const { return last_stamp_time_; }
  /// The version vector of a live peer shows that it has what was written here up to that time.
  bool is_seen_by_peer(std::uint64_t time) const;

  /// Deletions in another cluster do not apply in this one: a joining node contributes rows and deletes none.
  void belong_to(ClusterId cluster);
  /// `cluster`: the one that both belong to. `hears`: the peer sends its version vector.
  void peer_up(const std::string& node, bool hears, ClusterId cluster);
  /// Marks the point from which `node` receives our log.
  void log_begins(const std::string& node);
  void peer_down(const std::string& node);
  /// Entries of that node's log have been applied, up to the last one.
  void logged(const std::string& node, const std::vector<LogEntry>& entries);
  /// That node's log continues after a gap.
  void log_broke(const std::string& node);
  /// Nodes were found to differ: all compare immediately, and pull differences even if they are not stable.
  void compare_anew();
  /// True if nothing is known to be missing here that `node` has.
  bool in_sync_with(const std::string& node) const;

  void handle(const std::string& node, const wire::SharedDigest& frame, Now now);
  void handle(const std::string& node, const wire::SharedRequest& frame);
  void handle(const std::string& node, const wire::SharedPart& frame, Now now);
  /// A large part takes long on a slow link, which is no reason to abandon a pull.
  void piece_arrived(const std::string& node, Now now) {
    if (node == pulling_from_) pull_deadline_ = now.mono + pull_wait;
  }
  void tick(Now now);
  /// Sends one more part to a peer that pulls. True: call again without waiting for an event.
  [[nodiscard]] bool end_of_turn();
  /// Sends the checksums, together with this node's time.
  void announce_to_all();
  /// Fills in the row counts and checksums of a VerifyReply, by the first byte of the keys.
  /// One slice, as SharedRows::scan_buckets().
  bool count(wire::VerifyReply& reply, std::string& next, Budget& budget) const;
  /// The number of newer rows received from peers.
  std::uint64_t rows_changed() const { return rows_changed_; }

  // --- Deletions
  /// Call before a sweep with the members that must see deletions. `time` is that of a stamp made now.
  void set_members(const MemberRecords& records, const std::string& self, std::uint64_t time);
  bool known_to_all(RowStamp tombstone) const override;
  void forget_until(std::uint64_t time) override;

  // --- the version vector, for the disk
  std::string image() const;
  /// Call only if the rows are those that were stored with the image.
  void restore(std::string_view image);

 private:
  /// A peer's request that is being answered.
  struct Pull {
    std::string node;
    BucketSet buckets;
    std::string next{};
  };
  struct Peer {
    bool hears = false;
    std::optional<BucketDigests> theirs;  ///< the peer's last checksums
    BucketDigests ours{};                 ///< our checksums at that time
    bool met = false;                     ///< the first comparison is done
    bool log_begun = false;  ///< the peer has our checksums from the start of the log, and none earlier
    bool suspect = false;    ///< compare_anew(): act on the next difference immediately
    /// The peer's version vector at the start of the full comparison, and the buckets in which we have its
    /// rows.
    std::optional<VersionVector> goal;
    BucketSet agreed;
    bool caught_up = false;     ///< its log gives us everything that it writes
    bool agrees = false;        ///< since settle_early_rows() last checked
    bool late_parts = false;    ///< a pull was abandoned, and its parts may still arrive
    VersionVector log_vector;   ///< what its log has delivered
    std::uint64_t refused = 0;  ///< rows of the current pull that had been deleted
  };

  void announce(const std::string& node, const Peer& peer);
  /// Our checksums, computed the way this peer computes them.
  BucketDigests sums_for(const Peer& peer) const;
  void request(const std::string& node, const BucketSet& wanted, Now now);
  void pull_next(Now now);
  void send_part(Pull pull);
  void cancel_pull(const std::string& node);
  void listen(const std::string& node, Peer& peer, const wire::SharedDigest& frame,
              const BucketDigests& ours);
  void agree(Peer& peer, const BucketSet& buckets);
  bool was_deleted(const std::string& node, const wire::SharedRow& row) const;
  /// Rows written by earlier versions count as seen by all once all members are running and in sync.
  void settle_early_rows(const MemberRecords& records, const std::string& self, std::uint64_t time);
  std::uint64_t early_tombstones_since() const;

  SharedRows& rows_;
  ClusterPorts& ports_;
  FlowControl& flow_;
  Clocks& clocks_;
  const Logger log_;
  std::uint64_t writer_;
  ClusterId cluster_;  ///< to which version_vector_ belongs
  VersionVector version_vector_;
  std::uint64_t last_stamp_time_ = 0;
  std::uint64_t forgotten_until_ = 0;  ///< set by forget_until()
  std::map<std::string, Peer> peers_;
  std::map<std::string, VersionVector> known_;  ///< other nodes' vectors, also of those that are down
  std::set<std::string> early_;                 ///< members of an earlier version
  std::optional<VersionVector> common_;         ///< what all members have seen; nullopt: there are no others
  bool settling_early_ = false;
  bool early_settled_ = false;
  std::vector<Pull> pulls_;  ///< in the order of their turns
  std::string pulling_from_;
  BucketSet pulling_;
  TimePoint pull_deadline_{};
  TimePoint next_round_{};
  std::uint64_t rows_changed_ = 0;
};

}  // namespace meshmq::cluster
