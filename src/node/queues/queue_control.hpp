#pragma once
// The control thread's part of queues: their lanes, figures and alarms.

#include <map>
#include <memory>
#include <set>
#include <string>

#include "node/contract/control_part.hpp"
#include "node/integration/lane_creation.hpp"
#include "node/queues/declarations.hpp"
#include "node/queues/messages.hpp"

namespace meshmq::node {

struct ToControlQueues;

/// Thread rule: one owner.
class QueueControl final : public ControlPart {
 public:
  QueueControl(IntegrationContext context, std::function<bool(std::string_view)> has_route)
      : context_(std::move(context)), has_route_(std::move(has_route)) {}

  bool delays_start() const { return declarations_.delays_start(); }
  Declarations& declarations() { return declarations_; }
  const broker::QueueCatalog& catalog() const { return *declarations_.table().catalog(); }
  /// The statistics of this node's queues by name, up to a tick old.
  std::map<std::string, broker::QueueStats> stats() const;
  /// The same for one queue and its dead letters.
  std::map<std::string, broker::QueueStats> stats(std::string_view name) const;
  /// Asks the worker that would have the backlog. Fills `reply`, then calls ControlPorts::operation_done().
  void ask(OperationId operation, QueueRequest request, std::shared_ptr<broker::BacklogReply> reply, Now now);

  void handle(ToControlQueues& m, Now now);
  void write_rows(Now now) override;
  void tick(Now now) override;

 private:
  struct Asked {
    std::shared_ptr<broker::BacklogReply> reply;
    TimePoint deadline;
  };

  void tell_home_of(std::string_view session, QueueCommand command);
  bool is_review_due(Now now);
  void review_all_queues(Now now);
  void note_lane(const std::string& lane);
  void create_if_missing(const std::string& lane, Now now);
  void discard_deleted_lanes();
  void announce_full_queues();
  Declarations::AlarmTexts backlog_alarms() const;
  template <class Visit>
  void for_each_notable_lane(Visit&& visit) const;

  const IntegrationContext context_;
  const std::function<bool(std::string_view)> has_route_;
  Declarations declarations_{context_, cluster::SharedTable::queues};
  LaneCreation creation_{context_};
  QueuesChanged told_;
  std::map<std::string, broker::QueueStats> lanes_;
  std::set<std::string> notable_;           ///< lanes that are full, undeclared, or have dead letters
  std::vector<std::size_t> circumstances_;  ///< see is_review_due()
  TimePoint unsettled_until_{};
  std::size_t ticks_ = 0;
  std::map<WorkerIndex, std::string> stalled_members_;
  std::map<OperationId, Asked> asked_;
  std::vector<std::string> full_;
};

}  // namespace meshmq::node
