#pragma once
// Messages that all nodes keep: retained ones, and those that are published later.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/peer_gate.hpp"
#include "node/contract/ports.hpp"
#include "node/contract/submissions.hpp"
#include "node/memory_guard.hpp"
#include "node/retained/delayed.hpp"
#include "node/retained/retained_store.hpp"
#include "node/retained/retained_writer.hpp"
#include "node/tables/disk_gate.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

/// Workers give messages to be kept, and publishers hear of it when they are: a delayed one when all peers
/// and the disk have it, a retained one when the disk has it. Thread rule: one owner.
class RetainedAndDelayed final : public ControlPart {
 public:
  /// Everything must outlive it.
  RetainedAndDelayed(const Config& config, ControlPorts& ports, cluster::Cluster& cluster,
                     SharedTables& tables, SharedWriter& writer, const StoreWriter& store,
                     const MemoryGuard& memory, Submissions& submissions, Logger log, Now now);

  void handle(const DelayRequest& m, Now now);
  void handle(const RetainRequest& m, Now now);
  void tick(Now now) override;
  bool answer_waiting(Now now) override;
  /// Answers those who have waited for the disk alone.
  void stored(Now now);

  /// What the broker says of itself, below `$SYS/brokers`. What is retained already is not stored again.
  void publish_system(const mqtt::MessagePtr& message, Now now);

  std::vector<mqtt::MessagePtr> retained(std::string_view filter) const { return retained_.match(filter, 0); }
  /// Deletes on all nodes what matches; returns how many.
  std::size_t clean_retained(std::string_view filter, Now now) { return retainer_.clean(filter, now); }
  const RetainedStore& retained_store() const { return retained_; }
  Delayed& delayed() { return delayed_; }
  const Delayed& delayed() const { return delayed_; }

 private:
  struct Publisher {
    WorkerIndex worker;
    Token token = 0;
  };
  /// One whose delayed message is on its way to the peers.
  struct Delaying {
    Publisher publisher;
    std::uint64_t change = 0;  ///< for the disk
    TimePoint deadline{};
  };

  void publish_delayed(const mqtt::MessagePtr& message, const std::string& key, Now now);
  bool lacks_memory(const mqtt::Message& message) const;

  const Config& config_;
  ControlPorts& ports_;
  const cluster::Cluster& cluster_;
  const StoreWriter& store_;
  const MemoryGuard& memory_;
  Submissions& submissions_;
  const Logger log_;
  RetainedStore retained_;
  RetainedWriter retainer_;
  Delayed delayed_;
  PeerGate<Delaying> delaying_;
  DiskGate<Publisher> delayed_here_;  ///< the peers have theirs
  DiskGate<Publisher> retaining_;
};

}  // namespace meshmq::node
