#pragma once
// The primary's side of journal replication.

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <memory>
#include <set>
#include "node/replication/journal_tail.hpp"
#include "node/replication/replica_link.hpp"
#include "node/replication/replication_context.hpp"
#include "node/replication/slow_replica_nodes.hpp"
#include "node/replication/term_gate.hpp"

namespace meshmq::node {

/// A replica node gets an initial sync page by page, interleaved with each batch that the disk has confirmed.
/// A replica is therefore never ahead of an intact disk. One whose node was silent or down catches up from
/// the JournalTail instead. Thread rule: one owner.
class ReplicationStreams final : public JournalReplication {
 public:
  /// A replica node that is silent this long is replaced, before cluster.forward_ack_wait refuses publishers.
  static constexpr Duration replica_timeout = std::chrono::seconds(2);
  /// The longest wait for a replica node that is busy, not unreachable.
  static constexpr Duration busy_replica_timeout = std::chrono::seconds(10);
  /// Commits wait this long for an initial sync, so a small journal is never without a replica.
  static constexpr Duration snapshot_wait = std::chrono::seconds(1);
  /// The tail is kept this long for a replica whose node is silent or down.
  static constexpr Duration resume_wait = std::chrono::minutes(10);

  explicit ReplicationStreams(ReplicationContext& context) : context_(context) {}

  bool load(ByteReader& r);
  /// The disk may have lost rows: every replica of its term is ahead of it.
  void distrust_disk() { start_.batch = 0; }
  const LogPosition& start() const { return start_; }
  /// Continues the journal from the disk's position. Nothing is replicated before this.
  void begin(Now now);
  /// The node has paused. start() becomes the last position that may have been committed.
  void pause();
  /// The replicas have the disconnections and wills of a shutdown, which may therefore end in this term.
  void allow_closing() { may_close_ = true; }
  bool begun() const { return first_term_change_ != 0; }
  /// The first term of this process is committed.
  bool settled() const { return settled_; }
  /// The position that the disk has.
  const LogPosition& position() const { return written_; }

  /// `candidates`: nodes that can hold a replica, the preferred first.
  void choose(std::vector<std::string> candidates, Now now);
  void handle(const std::string& node, const replica_wire::Replicated& f, Now now);
  void handle(const std::string& node, const replica_wire::Position& f, Now now);
  void handle(const std::string& node, const replica_wire::PageReused& f);
  void peer_down(const std::string& node, Now now);
  /// Continues without this node's replica. The node may be chosen for a new one.
  void release(const std::string& node, Now now);
  void advance(Now now);
  /// See ReplicaLink.
  void send_behind_rows(const std::string& node, const replica_wire::Frame& frame) {
    if (streams_.contains(node)) streams_.at(node).link->send_behind_rows(frame);
  }

  void writing(StoreBatch& batch) override;
  void written(Now now) override;
  std::uint64_t committed() const override;

  /// Nodes that have a complete replica.
  std::vector<std::string> replica_nodes() const;
  /// Nodes that have a replica, or are in their initial sync.
  std::vector<std::string> chosen() const;
  /// Appends the initial syncs.
  void list_tasks(std::vector<RecoveryTask>& tasks) const;
  /// 0: the node has no complete replica.
  ReplicaId complete_replica(const std::string& node) const;
  /// Rows with smaller keys are replicated.
  static std::string end_of_replicated();
  bool syncing() const { return replica_nodes().size() < streams_.size(); }
  /// A replica node that is silent may yet catch up, so it must not erase its replica.
  bool expects_resume() const;
  /// Commits wait for the majority to settle a broken link, which is no reason to refuse publishers.
  bool holds_commits() const { return holds_commits_; }
  /// The age of the oldest unacknowledged batch.
  Duration lag() const { return lag_; }
  /// The first invariant that is violated, as a literal; empty: none.
  std::string_view check() const;

 private:
  enum class Stage : std::uint8_t { syncing, sent, complete };
  struct Sent {
    std::uint64_t number = 0;
    std::uint64_t change = 0;  ///< what its acknowledgement confirms; 0: in the initial sync
    TimePoint at{};
  };
  struct Stream {
    ReplicaId replica = 0;
    TimePoint began{};
    Stage stage = Stage::syncing;
    bool in_sync = true;
    std::uint64_t last_number = 0;
    std::uint64_t page_number = 0;  ///< its acknowledgement triggers the next page
    std::string next_key{};
    std::deque<Sent> unanswered{};
    std::uint64_t replicated = 0;
    /// While it catches up: the position sent so far, which is zero until its node has reported one.
    std::optional<LogPosition> behind{};
    std::string offered_until{};  ///< the end of the page whose replica_wire::PageOffer is unanswered
    bool offers_pages = true;
    bool page_differs = false;
    std::uint64_t reused_pages = 0;
    std::uint64_t synced_bytes = 0;
    std::unique_ptr<ReplicaLink> link{};
  };
  /// A replica that may be resumed.
  struct Suspended {
    ReplicaId replica = 0;
    std::uint64_t last_number = 0;
    LogPosition position{};  ///< it cannot be beyond this
    TimePoint since{};
  };

  bool is_worth_waiting_for(const std::string& node, const Stream& stream, Now now) const;
  void begin_term(Now now);
  void begin_stream(const std::string& node, bool in_sync, Now now);
  /// As release(), but the replica may be resumed.
  void suspend(const std::string& node, Now now);
  void catch_up(const std::string& node, Stream& stream, Now now);
  void trim_tail(Now now);
  void confirm_term(Now now);
  bool must_keep_term() const;
  void read_page(const std::string& node, const Stream& stream);
  bool offer_page(const std::string& node, Stream& stream, const StorePage& page);
  void send_page(const std::string& node, Stream& stream, const StorePage& page, Now now);
  void send(Stream& stream, std::string_view rows, Now now);

  ReplicationContext& context_;
  std::string owner_;  ///< the name under which the disk was written
  LogPosition start_;
  LogPosition next_;
  LogPosition writing_;
  LogPosition written_;
  LogPosition confirmed_;  ///< the last position in a term that a majority knows
  TermGate gate_{context_.cluster.quorum()};
  std::optional<std::string> rows_;  ///< of the batch being written, if any replica needs them
  std::uint64_t term_change_ = 0;    ///< nothing is committed before this is durable
  std::uint64_t first_term_change_ = 0;
  bool settled_ = false;
  bool may_close_ = false;
  bool holds_commits_ = false;
  std::set<std::string> released_;  ///< nodes whose replicas have all commits, until the next term
  bool closed_ = false;             ///< by a shutdown
  std::map<std::string, Stream> streams_;
  SlowReplicaNodes slow_;
  std::map<std::string, Suspended> suspended_;
  JournalTail tail_;
  Duration lag_{0};
};

}  // namespace meshmq::node
