#pragma once
// Anti-entropy of the shared table: nodes compare sums and pull the buckets in which they differ.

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

namespace meshmq::cluster {

/// New writes travel in the origin logs; this finds what they could not bring: rows of nodes that are down
/// now, or that a peer wrote while the link was. When peers meet they compare at once: each says what it had
/// when it began to send its log, so that no row falls between the two. Later they compare now and then, and
/// only a difference that has stood still on both sides counts: rows under way are no difference.
///
/// With its sums a node says what it has heard of (VersionVector). A row that a peer brings, that this node
/// has heard of and does not have, was deleted: it is not taken, and the peer is told. So a node that was
/// away, or was restored from an old copy of its disk, takes over what was deleted; what is really new it
/// brings along. docs/adr/0014-deleted-rows.md. Thread rule: one owner. Limit: one pull at a time,
/// `part_bytes_max`.
class SharedSync final : public Deletions {
 public:
  static constexpr Duration interval = std::chrono::seconds(10);
  static constexpr Duration pull_wait = std::chrono::seconds(30);
  static constexpr std::size_t part_bytes_max = 256 * 1024;
  /// Nodes of earlier versions keep marks of deletion for so long, and count them.
  static constexpr Duration early_mark_keep = std::chrono::hours(1);

  /// `writer`: this life of the node, other than any before.
  SharedSync(SharedRows& rows, ClusterPorts& ports, Clocks& clocks, Logger log, std::uint64_t writer,
             ClusterId cluster)
      : rows_(rows), ports_(ports), clocks_(clocks), log_(log), writer_(writer), cluster_(cluster) {}

  /// For a row that is written here now.
  RowStamp stamp(std::uint64_t time) {
    heard_.raise(writer_, time);
    return {time, writer_};
  }

  /// What was deleted in another cluster says nothing in this one: who joins brings rows, and deletes none.
  void belong_to(ClusterId cluster);
  /// `cluster`: of which both are members. `hears`: it says what it has heard of.
  void peer_up(const std::string& node, bool hears, ClusterId cluster);
  /// The log that `node` gets of ours begins here and now.
  void log_begins(const std::string& node);
  void peer_down(const std::string& node);
  /// Entries of that node's log have been applied, up to the last one.
  void logged(const std::string& node, const std::vector<LogEntry>& entries);
  /// Its log goes on behind a gap.
  void log_broke(const std::string& node);
  /// Nodes were found to differ: all compare at once, and what differs is pulled whether it stands still or
  /// not.
  void compare_anew();
  /// True if nothing is known to be missing here that `node` has.
  bool in_sync_with(const std::string& node) const;

  void handle(const std::string& node, const wire::SharedDigest& frame, Now now);
  void handle(const std::string& node, const wire::SharedRequest& frame);
  void handle(const std::string& node, const wire::SharedPart& frame, Now now);
  void tick(Now now);
  /// Sends the sums, and with them this node's time.
  void announce_to_all();
  /// Counts rows, by the first byte of their keys: what the answer to VerifyRequest says of them.
  void count(wire::VerifyReply& reply) const;
  /// Rows that came from peers and were newer.
  std::uint64_t rows_changed() const { return rows_changed_; }

  // --- Deletions
  /// Before a sweep: who has to hear of what is deleted. `time`: of a stamp that is made now.
  void set_members(const MemberRecords& records, const std::string& self, std::uint64_t time);
  bool known_to_all(RowStamp mark) const override;
  void forget_until(std::uint64_t time) override;

  // --- what this node has heard of, for its disk
  std::string image() const;
  /// Only if the rows are those that were there with the image.
  void restore(std::string_view image);

 private:
  struct Peer {
    bool hears = false;
    std::optional<BucketDigests> theirs;  ///< what they said last
    BucketDigests ours{};                 ///< what we had then
    bool met = false;                     ///< the first comparison is done
    bool log_begun = false;               ///< they have our sums of that moment, and none earlier
    bool suspect = false;                 ///< compare_anew(): the next one counts at once
    /// What it had heard of when the comparison of all buckets began, and those in which we have what it has.
    std::optional<VersionVector> goal;
    BucketSet agreed;
    bool caught_up = false;     ///< with its log we have everything that it writes
    bool agrees = false;        ///< since settle_early_rows() looked for it
    bool late_parts = false;    ///< a pull was given up: parts of it may still come
    VersionVector log_heard;    ///< what its log has brought
    std::uint64_t refused = 0;  ///< rows of the pull under way that had been deleted
  };

  void announce(const std::string& node, const Peer& peer);
  /// As this peer sums up.
  BucketDigests sums_for(const Peer& peer) const;
  void request(const std::string& node, const BucketSet& wanted, Now now);
  void pull_next(Now now);
  void listen(const std::string& node, Peer& peer, const wire::SharedDigest& frame,
              const BucketDigests& ours);
  void agree(Peer& peer, const BucketSet& buckets);
  bool was_deleted(const std::string& node, const wire::SharedRow& row) const;
  /// What nodes of earlier versions wrote is known to all as soon as all members run and hold the same.
  void settle_early_rows(const MemberRecords& records, const std::string& self, std::uint64_t time);
  std::uint64_t early_marks_since() const;

  SharedRows& rows_;
  ClusterPorts& ports_;
  Clocks& clocks_;
  const Logger log_;
  std::uint64_t writer_;
  ClusterId cluster_;  ///< to which heard_ belongs
  VersionVector heard_;
  std::uint64_t forgotten_until_ = 0;  ///< as forget_until() said
  std::map<std::string, Peer> peers_;
  std::map<std::string, VersionVector> known_;  ///< what others have heard of, also those that are away
  std::set<std::string> early_;                 ///< members of an earlier version
  std::optional<VersionVector> common_;  ///< what all members have heard of; nothing: there are no others
  bool settling_early_ = false;
  bool early_settled_ = false;
  std::string pulling_from_;
  BucketSet pulling_;
  TimePoint pull_deadline_{};
  TimePoint next_round_{};
  std::uint64_t rows_changed_ = 0;
};

}  // namespace meshmq::cluster
