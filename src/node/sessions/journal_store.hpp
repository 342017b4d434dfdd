#pragma once
// The journals of all workers, on one disk.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/journal/journal_replay.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/control_part.hpp"
#include "node/sessions/sessions.hpp"
#include "node/tables/disk_gate.hpp"
#include "node/tables/disk_watch.hpp"

namespace meshmq::node {

/// Workers' batches become one write, and each worker hears when the disk has its own. At a start the
/// sessions go to the workers that are their homes now. Thread rule: one owner.
class JournalStore final : public ControlPart, private StorePort {
 public:
  /// Ids of messages of QoS 2 stay on disk until all members have run for so long: nobody sends them again.
  static constexpr Duration taken_wait = std::chrono::seconds(30);
  static constexpr std::size_t taken_max = 1'000'000;

  JournalStore(const Config& config, ControlPorts& ports, const cluster::Cluster& cluster, Sessions& sessions,
               Alarms& alarms, Logger log);

  // --- the beginning
  /// False: the row cannot be read.
  [[nodiscard]] bool load(std::string_view key, std::string_view value);
  /// Whether the journal has this session, and none that is older than an image with this stamp. If not, it
  /// gives its own up.
  bool supersedes(std::string_view client_id, RowStamp image);
  /// Returns how many sessions have come back. `grace`: as in SessionRestore.
  std::size_t loaded(Duration grace, Now now);
  void routes_restored();
  /// The node has met its cluster.
  void resume_intakes();

  void handle(JournalChanges& m, Now now);
  void handle(JournalStored& m, Now now);
  void handle(const AsksForReceipts&, Now) { --unaware_workers_; }
  void tick(Now now) override;
  bool answer_waiting(Now now) override;

  /// The node has said goodbye: no other one publishes the wills of its sessions.
  void note_stop();
  std::size_t size() const;
  const StoreWriter& writer() const { return writer_; }
  const DiskWatch& disk() const { return disk_; }

 private:
  struct Batch {
    WorkerIndex worker;
    broker::BatchNumber number = 0;
    std::vector<std::string> imaged{};  ///< client ids whose images it replaces
  };
  struct Taken {
    broker::RowNumber row = 0;
    std::size_t ids = 0;
    TimePoint since{};
  };

  void store(StoreBatch batch) override { ports_.journal_disk()->store(std::move(batch)); }
  void open_workers(broker::Replayed& replayed);
  void restore(broker::ReplayedSession replayed, bool crashed, Duration grace);
  void write_head(broker::JournalBatch::Head& head);
  void erase(broker::RowKind kind, broker::RowNumber row);
  void remember_taken(broker::RowNumber row, std::size_t ids, Now now);
  void ask_for_receipts(bool on);

  const Config& config_;
  ControlPorts& ports_;
  const cluster::Cluster& cluster_;
  Sessions& sessions_;
  StoreWriter writer_;
  DiskWatch disk_;
  DiskGate<Batch> batches_{writer_};
  std::unique_ptr<broker::JournalReplay> replay_ = std::make_unique<broker::JournalReplay>();
  bool readable_ = true;
  std::vector<broker::JournalIntake> intakes_;  ///< until the cluster is met
  broker::MessageReaders readers_;
  std::deque<Taken> taken_;
  std::size_t taken_ids_ = 0;
  TimePoint incomplete_at_{};       ///< when a member was last out of reach
  std::vector<std::size_t> sizes_;  ///< durable sessions of each worker
  bool receipts_ = false;
  std::size_t unaware_workers_ = 0;  ///< that do not ask for receipts yet
};

}  // namespace meshmq::node
