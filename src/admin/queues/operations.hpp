#pragma once
// What the command line and the API do with queues, and with the declarations of streams.

#include <functional>

#include "admin/context/ask_nodes.hpp"
#include "admin/context/context.hpp"
#include "broker/contract/queues/queue_definition.hpp"
#include "broker/explain.hpp"
#include "json/value.hpp"

namespace meshmq::node {
class Declarations;
}

namespace meshmq::admin {

/// Receives an operation's result once, perhaps before the operation returns.
using QueueDone = std::function<void(const Result<json::Value>&)>;

/// The operations on the declarations of one kind: queue_operations or stream_operations.
struct DeclarationOperations {
  std::string_view noun;
  node::Declarations& (*declarations)(Context& context);
  void (*survey)(Context& context, const std::vector<std::string>& words, Now now, NodesAnswered done);
  void (*list)(Context& context, Now now, const QueueDone& done);
  void (*show)(Context& context, const std::string& name, Now now, const QueueDone& done);

  /// Succeeds once every running node routes messages to the new queue or stream.
  void create(Context& context, const broker::QueueFields& fields, Now now, const QueueDone& done) const;
  void update(Context& context, const std::string& name, const broker::QueueFields& fields, Now now,
              const QueueDone& done) const;
  /// Also deletes its messages and dead letters.
  Result<void> remove(Context& context, const std::string& name, Now now) const;
};

/// Its list omits the queues of dead letters.
extern const DeclarationOperations queue_operations;

/// One step for each queue that stores the topic.
void explain_queues(Context& context, const std::string& topic, mqtt::QoS qos, Now now,
                    const std::function<void(const std::vector<broker::ExplainStep>&)>& done);

}  // namespace meshmq::admin
