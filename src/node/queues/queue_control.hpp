#pragma once
// The control thread's part of queues: their lanes, figures and alarms.

#include <map>
#include <memory>
#include <set>
#include <string>

#include "node/contract/control_part.hpp"
#include "node/integration/integration_context.hpp"
#include "node/queues/messages.hpp"
#include "node/queues/queue_declarations.hpp"

namespace meshmq::node {

struct ToControlQueues;

/// Thread rule: one owner.
class QueueControl final : public ControlPart {
 public:
  QueueControl(IntegrationContext context, std::function<bool(std::string_view)> has_route)
      : context_(std::move(context)),
        has_route_(std::move(has_route)),
        declarations_(context_.config, context_.tables, context_.writer) {}

  /// A starting node accepts no clients before its configured queues store their messages.
  bool delays_start() const { return !started_ && !context_.config.queues.empty(); }
  QueueDeclarations& declarations() { return declarations_; }
  const broker::QueueCatalog& catalog() const { return *declarations_.table().catalog(); }
  /// By name, for the queues whose lanes are on this node; up to a tick old.
  std::map<std::string, broker::QueueStats> stats() const;
  /// Of one queue and its dead letters.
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
  using AlarmTexts = std::map<std::string, std::string>;

  void tell_home_of(std::string_view session, QueueCommand command);
  bool is_review_due(Now now);
  void review_all_queues(Now now);
  void note_lane(const std::string& lane);
  void create_if_missing(const std::string& lane, Now now);
  bool is_first_choice_for(const broker::DeclaredQueue& queue) const;
  void advance_start(Now now);
  void discard_deleted_lanes();
  void announce_full_queues();
  AlarmTexts backlog_alarms() const;
  void set_alarms(AlarmTexts alarms, Now now);
  template <class Visit>
  void for_each_notable_lane(Visit&& visit) const;

  const IntegrationContext context_;
  const std::function<bool(std::string_view)> has_route_;
  bool started_ = false;
  TimePoint start_deadline_{};
  QueueDeclarations declarations_;
  QueuesChanged told_;
  std::map<std::string, broker::QueueStats> lanes_;
  std::set<std::string> notable_;                 ///< lanes that are full, undeclared, or have dead letters
  std::map<std::string, std::string> unapplied_;  ///< see QueueDeclarations::apply_configuration()
  std::vector<std::size_t> circumstances_;        ///< see is_review_due()
  TimePoint unsettled_until_{};
  std::size_t ticks_ = 0;
  std::map<WorkerIndex, std::string> stalled_members_;
  std::map<std::string, TimePoint> missing_since_;
  std::map<OperationId, Asked> asked_;
  std::vector<std::string> full_;
  AlarmTexts alarms_;
};

}  // namespace meshmq::node
