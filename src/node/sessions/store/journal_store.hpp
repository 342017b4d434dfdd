#pragma once
// The journals of all workers, on one disk.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/histogram.hpp"
#include "broker/journal/journal_replay.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/control_part.hpp"
#include "node/sessions/sessions.hpp"
#include "node/sessions/store/journal_reads.hpp"
#include "node/sessions/store/repeated_messages.hpp"
#include "node/tables/disk_watch.hpp"

namespace meshmq::node {

ClientRow client_row_of(const broker::ReplayedSession& replayed);

/// How the journal's changes reach its replicas.
class JournalReplication {
 public:
  virtual ~JournalReplication() = default;
  /// The batch goes to the disk, and may get more rows.
  virtual void writing(StoreBatch& batch) = 0;
  virtual void written(Now now) = 0;
  /// The newest change number of StoreWriter that is both durable and replicated.
  virtual std::uint64_t committed() const = 0;
};

/// Group commit: the workers' batches become one write, and each worker is told when its batch is committed.
/// At a start, sessions go to the workers that own their client ids now. Thread rule: one owner.
class JournalStore final : public ControlPart, private StorePort {
 public:
  JournalStore(const Config& config, ControlPorts& ports, const cluster::Cluster& cluster, Sessions& sessions,
               Alarms& alarms, Logger log);

  /// See RecoveryReports::hints_may_exist().
  std::function<bool()> hints_may_exist;

  // --- start
  /// False: the row cannot be read.
  [[nodiscard]] bool load(std::string_view key, std::string_view value);
  /// Whether the journal's session is at least as new as a snapshot with this timestamp. If it is older, it
  /// is discarded.
  bool supersedes(std::string_view client_id, RowStamp snapshot);
  /// Returns the number of restored sessions. `grace`: as in SessionRestore.
  std::size_t loaded(bool damaged, Duration grace, Now now);
  void routes_restored();
  /// Once the node has rejoined its cluster.
  void resume_qos2_records();
  /// The restored sessions have failed over to another node.
  void discard_restored();

  void set_replication(JournalReplication& feed) { replication_ = &feed; }
  /// Calls `passed` when all that the workers have been given so far is committed.
  void await_workers(std::function<void(Now)> passed);
  void handle(const JournalBarrier& m, Now now);
  void handle(JournalRead& m, Now now) { reads_.handle(m, now); }
  void handle(PageTurn& m, Now now);
  void handle(JournalChanges& m, Now now);
  void handle(JournalStored& m, Now now);
  void handle(const WorkerAcksEnabled&, Now) { --unaware_workers_; }
  void tick(Now now) override;
  bool answer_waiting(Now now) override;

  /// Records a clean stop: no other node publishes the wills of these sessions.
  void note_stop();
  std::size_t size() const;
  std::size_t message_bytes() const { return message_bytes_; }
  /// The part of message_bytes() that takes no disk space.
  std::uint64_t repeated_bytes() const;
  std::uint64_t spared_messages() const { return spared_; }
  std::uint64_t delayed_reads() const { return delayed_reads_; }
  /// Ids that were erased early: see DedupLimits::stored_ids.
  std::uint64_t dedup_overflow() const { return dedup_overflow_; }
  const Histogram& commit_latency() const { return commit_latency_; }
  JournalReads& reads() { return reads_; }
  StoreWriter& writer() { return writer_; }
  const StoreWriter& writer() const { return writer_; }
  DiskWatch& disk() { return disk_; }
  const DiskWatch& disk() const { return disk_; }

 private:
  struct Batch {
    WorkerIndex worker;
    broker::BatchNumber number = 0;
    TimePoint since{};
    std::uint64_t change = 0;          ///< its last one
    std::vector<std::string> saved{};  ///< client ids whose shutdown snapshots it replaces
  };
  struct DedupRow {
    broker::RowNumber row = 0;
    std::size_t ids = 0;
    TimePoint since{};
  };

  void store(StoreBatch batch) override;
  void open_workers(broker::Replayed& replayed);
  void distrust(broker::ReplayedSession& replayed) const;
  void restore(std::vector<broker::ReplayedSession> sessions, Duration grace);
  void erase_garbage();
  void schedule(const broker::JournalBatch& changes, std::uint64_t after, Now now);
  void write_head(broker::JournalBatch::Head& head);
  void erase(broker::RowKind kind, broker::RowNumber row);
  void remember_dedup_ids(broker::RowNumber row, std::size_t ids, Now now);
  void enable_worker_acks(bool on);

  const Config& config_;
  ControlPorts& ports_;
  const cluster::Cluster& cluster_;
  Sessions& sessions_;
  StoreWriter writer_;
  DiskWatch disk_;
  JournalReads reads_;
  JournalReplication* replication_ = nullptr;
  std::deque<Batch> batches_;
  /// Barriers by number: how many workers have not passed, and who waits.
  std::map<std::uint64_t, std::pair<std::uint16_t, std::function<void(Now)>>> barriers_;
  std::uint64_t last_barrier_ = 0;
  std::size_t message_bytes_ = 0;
  RepeatedMessages repeated_;
  std::uint64_t spared_ = 0;
  std::uint64_t delayed_reads_ = 0;
  TimePoint last_message_at_{};
  Histogram commit_latency_;
  std::unique_ptr<broker::JournalReplay> replay_ = std::make_unique<broker::JournalReplay>(config_.broker);
  bool readable_ = true;
  std::vector<broker::InboundQos2Record> qos2_records_;  ///< until the node has rejoined
  broker::MessageReaders readers_;
  broker::PagedIndex garbage_;  ///< messages that no session needed at the start
  std::deque<DedupRow> dedup_rows_;
  std::size_t dedup_id_count_ = 0;
  std::uint64_t dedup_overflow_ = 0;
  TimePoint incomplete_at_{};       ///< when a member was last unreachable
  std::vector<std::size_t> sizes_;  ///< durable sessions of each worker
  bool worker_acks_ = false;
  std::size_t unaware_workers_ = 0;  ///< that have not confirmed EnableWorkerAcks
};

}  // namespace meshmq::node
