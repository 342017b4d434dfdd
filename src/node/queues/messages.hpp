#pragma once
// What the control thread and the workers tell each other about queues.

#include <map>
#include <optional>
#include <string>
#include <variant>

#include "broker/contract/queues/backlog.hpp"
#include "broker/contract/queues/queue_catalog.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

struct QueuesChanged {
  broker::QueueCatalogPtr catalog;
  bool serving = false;  ///< see broker::Queues::set_catalog()
};
struct OpenQueueLane {
  std::string lane;
};
struct DiscardQueueLane {
  std::string lane;
};
/// BacklogReply::found says whether the queue has got its routes in time.
struct AwaitRoutes {
  std::string queue;
};
using QueueRequest = std::variant<broker::BacklogRequest, AwaitRoutes>;
struct AskBacklog {
  OperationId operation;
  QueueRequest request;
};
struct QueueCommand {
  std::variant<QueuesChanged, OpenQueueLane, DiscardQueueLane, AskBacklog> what;
};

/// The lanes whose figures have changed. One without figures has left.
struct QueueLanesListed {
  std::map<std::string, std::optional<broker::QueueStats>> lanes;
};
struct BacklogAnswered {
  OperationId operation;
  broker::BacklogReply reply;
};
/// See broker::StrandedMessages::stalled().
struct MemberStalled {
  WorkerIndex worker;
  std::string description;  ///< empty: none is any more
};
struct QueueReport {
  std::variant<QueueLanesListed, BacklogAnswered, MemberStalled> what;
};

}  // namespace meshmq::node
