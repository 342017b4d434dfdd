#pragma once
// Retained and delayed messages, which are replicated to all nodes.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "broker/contract/messages/publish_refusal.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/fwd.hpp"
#include "node/retained/delayed.hpp"
#include "node/retained/publisher_pace.hpp"
#include "node/retained/retained_store.hpp"
#include "node/retained/retained_writer.hpp"
#include "node/tables/disk_gate.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {

class MemoryGuard;
class SilenceJudge;
class Submissions;
class Wills;
struct DelayRequest;
struct RetainRequest;

/// Workers submit the messages. A publisher is acknowledged when its delayed message is on the disk and on
/// all peers, or its retained message is on the disk and on one peer. Thread rule: one owner.
class RetainedAndDelayed final : public ControlPart {
 public:
  /// The arguments must outlive it.
  RetainedAndDelayed(const Config& config, ControlPorts& ports, cluster::Cluster& cluster,
                     SharedTables& tables, SharedWriter& writer, StoreWriter& store,
                     const MemoryGuard& memory, Submissions& submissions, const SilenceJudge& silence,
                     Logger log, Now now);
  ~RetainedAndDelayed() override;

  /// A retained will that Wills refutes is replaced again with the message that was retained before it.
  void undo_refuted(Wills& wills);

  void handle(const DelayRequest& m, Now now);
  void handle(const RetainRequest& m, Now now);
  void tick(Now now) override;
  void write_rows(Now now) override;
  bool answer_waiting(Now now) override;
  /// Answers the publishers of retained messages whose waits are over.
  void stored(Now now);

  /// Publishes a message below `$SYS/brokers`. An identical retained message is not stored again.
  void publish_system(const mqtt::MessagePtr& message, Now now);

  std::vector<mqtt::MessagePtr> retained(std::string_view filter) const { return retained_.match(filter, 0); }
  /// Deletes the matching messages on all nodes, in one step; returns how many.
  std::size_t clean_retained(std::string_view filter, Now now) { return retainer_.clean(filter, now); }
  RetainedStore& retained_store() { return retained_; }
  const RetainedStore& retained_store() const { return retained_; }
  Delayed& delayed() { return delayed_; }
  const Delayed& delayed() const { return delayed_; }

 private:
  struct Publisher {
    WorkerIndex worker;
    Token token = 0;
  };
  struct Gates;
  struct RefutedWill {
    mqtt::MessagePtr will;  ///< null: it has deleted the topic
    mqtt::MessagePtr previous;
  };

  void publish_delayed(const mqtt::MessagePtr& message, const std::string& key, Now now);
  void announce_refusal();
  void answer_delaying(Now now);
  bool lacks_memory(const mqtt::Message& message) const;

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  StoreWriter& store_;
  const MemoryGuard& memory_;
  Submissions& submissions_;
  const SilenceJudge& silence_;
  const Logger log_;
  RetainedStore retained_;
  RetainedWriter retainer_;
  PublisherPace pace_{config_.store_commit_delay};
  Delayed delayed_;
  const std::unique_ptr<Gates> gates_;
  DiskGate<Publisher> overdue_;  ///< admitted, and waiting beyond their deadlines
  broker::PublishRefusal announced_ = broker::PublishRefusal::none;
  DiskGate<Publisher> retaining_;               ///< replicated; waiting for the disk
  bool congested_ = false;                      ///< as last sent to the workers
  std::map<std::string, RefutedWill> refuted_;  ///< by topic, within one iteration
};

}  // namespace meshmq::node
