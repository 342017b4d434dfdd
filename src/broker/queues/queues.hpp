#pragma once
// Declared queues on one worker: those whose lanes are here, and the clients that consume from any queue.

#include <map>
#include <string>
#include <vector>

#include "broker/queues/backlogs.hpp"
#include "broker/queues/consumers.hpp"
#include "broker/queues/served_queue.hpp"

namespace meshmq::broker {

/// Does nothing before the first queue is declared. Thread rule: one owner.
class Queues {
 public:
  Queues(World& world, Publishing& publishing, Closing& closing)
      : world_(world), publishing_(publishing), context_{world, outbox_}, consumers_(context_, closing) {}

  void set_port(LeasePort& port) { context_.port = &port; }
  /// `serving` is false while restored lanes may yet be discarded in favor of their replicas.
  void set_catalog(QueueCatalogPtr catalog, bool serving);

  /// It is handled by the next work().
  void receive(LeaseBatch batch) { inbox_.push_back(std::move(batch)); }
  void node_down(std::uint16_t node);

  void work(Now now);
  bool has_work() const;
  void tick(Now now);

  /// Of a lane on this worker, declared or not.
  std::optional<QueueStats> stats(const std::string& lane);
  /// The same for each lane whose figures have changed since the last call.
  std::map<std::string, std::optional<QueueStats>> take_changed_stats();
  /// Whether this node routes messages to the queue and to its dead letters.
  bool is_routed(std::string_view name);
  /// Also serves sinks and clients, with or without a declared queue.
  Backlogs& backlogs() { return backlogs_; }

 private:
  /// nullptr unless the lane is here and its queue is declared. Makes the lane active.
  ServedQueue* served(const std::string& lane);
  void handle(LeaseBatch& batch, Now now);
  void flush(Now now);

  World& world_;
  Publishing& publishing_;
  LeaseOutbox outbox_;
  ConsumerContext context_;
  QueueConsumers consumers_;
  std::vector<LeaseBatch> inbox_;
  std::map<std::string, ServedQueue> served_;  ///< by lane
  std::set<std::string> active_;               ///< idle lanes cost no time
  std::map<std::string, QueueStats> reported_;
  bool serving_ = false;
  Backlogs backlogs_{world_, publishing_, [this](const std::string& lane) { return served(lane); }};
};

}  // namespace meshmq::broker
