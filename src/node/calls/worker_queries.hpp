#pragma once
// Queries to all workers of this node, and their replies.

#include <cstdint>
#include <map>
#include <vector>

#include "base/time.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// A query ends in ControlPorts::query_done(), with fewer replies if a worker timed out. Thread rule: one
/// owner.
class WorkerQueries final : public ControlPart {
 public:
  static constexpr Duration answer_wait = std::chrono::seconds(3);

  WorkerQueries(const Config& config, ControlPorts& ports) : config_(config), ports_(ports) {}

  /// Assigns the number of `query`.
  void ask(OperationId operation, Query query, Now now);
  void handle(QueryReply& reply, Now now);
  void tick(Now now) override;

 private:
  struct Running {
    OperationId operation;
    TimePoint deadline;
    std::vector<QueryReply> replies;
  };
  void finish(std::map<QueryId, Running>::iterator it);

  const Config& config_;
  ControlPorts& ports_;
  std::map<QueryId, Running> running_;
  std::uint64_t last_ = 0;
};

}  // namespace meshmq::node
